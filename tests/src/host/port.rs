//! A port that stays its broker's while the broker is down.

use std::{
    io,
    net::{Ipv4Addr, SocketAddr},
};

use tokio::net::TcpSocket;

use super::CannotStart;

/// Whoever connects while nobody listens is refused, and nobody else is given the port: connections that go out take any
/// that is free.
#[derive(Debug)]
pub(super) struct HeldPort {
    address: SocketAddr,
    /// Bound, and never listening. Elsewhere than on Linux it would keep the broker itself away.
    _socket: Option<TcpSocket>,
}

impl HeldPort {
    /// 0: any free one.
    pub fn take(port: u16) -> Result<Self, CannotStart> {
        let bind = || {
            let socket = TcpSocket::new_v4()?;
            socket.set_reuseaddr(true)?;
            socket.bind((Ipv4Addr::LOCALHOST, port).into())?;
            io::Result::Ok((socket.local_addr()?, socket))
        };
        let (address, socket) = bind().map_err(|why| CannotStart::bind(port, why))?;
        Ok(Self { address, _socket: cfg!(target_os = "linux").then_some(socket) })
    }

    pub fn address(&self) -> SocketAddr {
        self.address
    }
}

#[cfg(test)]
mod tests {
    use std::{
        assert_matches,
        net::{TcpListener, TcpStream},
    };

    use super::*;

    #[test]
    fn a_held_port_refuses_until_its_broker_listens() {
        let held = HeldPort::take(0).unwrap();
        for _ in 0..2 {
            assert_eq!(TcpStream::connect(held.address()).unwrap_err().kind(), io::ErrorKind::ConnectionRefused);
            let listener = TcpListener::bind(held.address()).unwrap();
            TcpStream::connect(held.address()).unwrap();
            assert_matches!(HeldPort::take(held.address().port()), Err(CannotStart::PortInUse(_)));
            drop(listener);
        }
    }
}
