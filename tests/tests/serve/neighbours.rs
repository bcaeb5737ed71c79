//! Between two machines of one process, without a socket.

use std::{
    assert_matches,
    net::TcpListener,
    ops::ControlFlow,
    sync::mpsc::{Receiver, RecvTimeoutError, channel},
    time::Duration,
};

use bytes::Bytes;
use ottla_core::{
    effect::{Address, Effect, Input},
    host::MemoryStorage,
    ids::{ConnectionId, DialId},
    machine::Machine,
    time::{Instant, Now},
};
use ottla_tests::host::{Listeners, Neighbours, Served};

use crate::echo::{Said, serve_at};

const SOON: Duration = Duration::from_secs(10);
const MIB: usize = 1 << 20;

/// Does with its one connection what it is told, and tells what comes.
#[derive(Clone, Default)]
struct Caller(Option<ConnectionId>);

#[derive(Debug)]
enum Do {
    Dial(Address),
    Send(Vec<Bytes>),
    Pause,
    Resume,
    Close,
}

#[derive(Debug, PartialEq)]
enum Heard {
    Dialled,
    Refused,
    Bytes(Bytes),
    Closed,
}

impl Machine for Caller {
    type Call = Do;
    type Answer = Heard;

    fn handle(&mut self, _: Now, input: Input<Do>, effects: &mut Vec<Effect<Heard>>) {
        let connection = self.0.unwrap_or(ConnectionId(0));
        effects.push(match input {
            Input::Call(Do::Dial(address)) => Effect::Dial { dial: DialId(1), address },
            Input::Call(Do::Send(parts)) => {
                effects.extend(parts.into_iter().map(|part| Effect::Write { connection, frame: part.into() }));
                return;
            }
            Input::Call(Do::Pause) => Effect::Pause { connection },
            Input::Call(Do::Resume) => Effect::Resume { connection },
            Input::Call(Do::Close) => Effect::Close { connection },
            Input::Dialled { connection, .. } => {
                self.0 = Some(connection);
                Effect::Answer(Heard::Dialled)
            }
            Input::DialFailed { .. } => Effect::Answer(Heard::Refused),
            Input::Bytes { bytes, .. } => Effect::Answer(Heard::Bytes(bytes)),
            Input::Closed { .. } => Effect::Answer(Heard::Closed),
            _ => return,
        });
    }

    fn next_deadline(&self) -> Option<Instant> {
        None
    }
}

/// An `Echo` behind a door for neighbours, and somebody who has a connection with it.
struct Pair {
    echo: Served<()>,
    storage: MemoryStorage,
    said: Receiver<Said>,
    caller: Served<Do>,
    heard: Receiver<Heard>,
    door: Address,
}

fn listener() -> TcpListener {
    TcpListener::bind(("127.0.0.1", 0)).unwrap()
}

impl Pair {
    fn new() -> Self {
        let (neighbours, brokers) = (Neighbours::default(), listener());
        let door = Address { host: "127.0.0.1".to_owned(), port: brokers.local_addr().unwrap().port() };
        let of = |brokers| Listeners { clients: listener(), brokers, neighbours: neighbours.clone() };
        let storage = MemoryStorage::default();
        let (echo, said) = serve_at(of(Some(brokers)), storage.clone());
        let (tell, heard) = channel();
        let caller = Served::start(of(None), move |_, _| {
            (Caller::default(), MemoryStorage::default(), move |answer| {
                let _ = tell.send(answer);
                ControlFlow::Continue(())
            })
        });
        let pair = Self { echo, storage, said, caller: caller.unwrap(), heard, door };
        pair.dial();
        pair
    }

    fn dial(&self) {
        self.caller.call(Do::Dial(self.door.clone()));
        assert_eq!(self.heard.recv_timeout(SOON), Ok(Heard::Dialled));
    }

    fn send(&self, bytes: &[u8]) {
        self.caller.call(Do::Send(vec![Bytes::copy_from_slice(bytes)]));
    }

    /// The next so many bytes.
    fn take(&self, len: usize) -> Vec<u8> {
        let mut taken = Vec::new();
        while taken.len() < len {
            match self.heard.recv_timeout(SOON) {
                Ok(Heard::Bytes(bytes)) => taken.extend_from_slice(&bytes),
                other => panic!("{other:?} after {} of {len} bytes", taken.len()),
            }
        }
        taken
    }
}

#[test]
fn what_is_sent_comes_back_in_order_however_it_is_cut() {
    let pair = Pair::new();
    let parts = (4..=255_u8).map(|part| Bytes::from(vec![part; usize::from(part) * 50])).collect::<Vec<_>>();
    let all = parts.concat();
    pair.caller.call(Do::Send(parts));
    assert!(pair.take(all.len()) == all, "{} bytes came back changed", all.len());
}

#[test]
fn a_close_comes_after_what_was_written() {
    let pair = Pair::new();
    pair.send(&[9, 2, 0]);
    assert_eq!(pair.take(3 + 64 * MIB).len(), 3 + 64 * MIB);
    assert_eq!(pair.heard.recv_timeout(SOON), Ok(Heard::Closed));
}

#[test]
fn the_others_end_is_handed_in_and_its_own_is_not() {
    let pair = Pair::new();
    pair.send(b"x");
    assert_eq!(pair.take(1), b"x");
    pair.caller.call(Do::Close);
    assert_matches!(pair.said.recv_timeout(SOON), Ok(Said::Closed));
    pair.dial();
    pair.echo.kill();
    assert_eq!(pair.heard.recv_timeout(SOON), Ok(Heard::Closed));
    // Nobody is there any more, by a socket either.
    pair.caller.call(Do::Dial(pair.door.clone()));
    assert_eq!(pair.heard.recv_timeout(SOON), Ok(Heard::Refused));
}

#[test]
fn who_takes_no_answers_is_not_read_and_has_them_all_later() {
    let pair = Pair::new();
    pair.caller.call(Do::Pause);
    pair.send(&[2]);
    assert_eq!(pair.heard.recv_timeout(Duration::from_millis(200)), Err(RecvTimeoutError::Timeout));
    for _ in 0..3 {
        pair.send(&vec![9; MIB]);
    }
    pair.send(&[0]);
    assert_eq!(pair.heard.recv_timeout(Duration::from_millis(200)), Err(RecvTimeoutError::Timeout));
    // One read was waited for already.
    let read = pair.storage.used();
    assert!((1..=1 + MIB as u64).contains(&read), "{read} bytes were read of who takes no answers");
    pair.caller.call(Do::Resume);
    assert_eq!(pair.take(67 * MIB + 2).len(), 67 * MIB + 2);
    assert_eq!(pair.heard.recv_timeout(SOON), Ok(Heard::Closed));
}
