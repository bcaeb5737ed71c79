//! Connections within the page, as a machine sees them.

use std::{cell::RefCell, future::poll_fn, ops::ControlFlow, rc::Rc};

use bytes::Bytes;
use futures::{FutureExt, poll};
use ottla_core::{
    effect::{Address, Effect, Frame, Input, Listener},
    host::{self, Host, InputSender, MemoryStorage, Observer, Transport, inbox},
    ids::{ConnectionId, DialId},
    machine::Machine,
    time::{Instant, Now},
};
use ottla_wasm::{
    channel::{ChannelTransport, Fault, LinkFault, Router, Wire},
    clock::PageClock,
};
use wasm_bindgen_futures::spawn_local;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::MessageChannel;

/// Notes what it is given, and does nothing.
#[derive(Clone, Default)]
struct Notes(Rc<RefCell<Vec<String>>>);

impl Machine for Notes {
    type Call = ();
    type Answer = ();

    fn handle(&mut self, _: Now, input: Input<()>, _: &mut Vec<Effect<()>>) {
        self.0.borrow_mut().push(match input {
            Input::Opened { connection, .. } => format!("{connection} opened"),
            Input::Dialled { dial, connection } => format!("{connection} dialled {dial}"),
            Input::DialFailed { dial, .. } => format!("dial {dial} failed"),
            Input::Bytes { connection, bytes } => format!("{connection} {}", String::from_utf8_lossy(&bytes)),
            Input::Closed { connection } => format!("{connection} closed"),
            other => format!("{other:?}"),
        });
    }

    fn next_deadline(&self) -> Option<Instant> {
        None
    }
}

struct Nobody;

impl Observer<Notes> for Nobody {
    fn on_answer(&mut self, (): ()) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }
}

struct Running {
    notes: Notes,
    transport: ChannelTransport<()>,
    _inbox: InputSender<()>,
}

impl Running {
    /// Waits until it has noted all of these, and nothing else. Messages between ports take as long as the browser likes.
    async fn notes(&self, expected: &[&str]) {
        for _ in 0..2_000 {
            if *self.notes.0.borrow() == *expected {
                return;
            }
            settle().await;
        }
        assert_eq!(*self.notes.0.borrow(), *expected);
    }
}

fn run(router: &Router) -> Running {
    let notes = Notes::default();
    let (sender, inbox) = inbox(4);
    let transport = ChannelTransport::new(router.clone(), sender.clone());
    let host = Host {
        storage: MemoryStorage::default(),
        transport: transport.clone(),
        clock: PageClock::new().expect("a clock"),
        observer: Nobody,
    };
    spawn_local(host::run(notes.clone(), inbox, host).map(drop));
    Running { notes, transport, _inbox: sender }
}

fn address() -> Address {
    Address { host: "here".to_owned(), port: 1 }
}

/// A machine that listens, and one end of a connection to it.
async fn connected() -> (Running, Wire) {
    let router = Router::default();
    let server = run(&router);
    let incoming = router.listen(address());
    spawn_local({
        let transport = server.transport.clone();
        async move { transport.accept(incoming, Listener::Client).await }
    });
    let wire = router.dial(&address()).await.expect("somebody listens");
    settle().await;
    (server, wire)
}

/// Routers as two Workers have them, and the one where their ports meet. Somebody listens at `two`.
async fn apart() -> (Router, Router, Running) {
    let (middle, one, two) = (Router::default(), Router::default().of("one"), Router::default().of("two"));
    for (host, router) in [("one", &one), ("two", &two)] {
        let channel = MessageChannel::new().expect("a channel");
        middle.join(Some(host), channel.port1());
        router.join(None, channel.port2());
    }
    let server = run(&two);
    let (incoming, accepting) = (two.listen(address_of("two")), server.transport.clone());
    spawn_local(async move { accepting.accept(incoming, Listener::Broker).await });
    settle().await;
    (middle, one, server)
}

fn address_of(host: &str) -> Address {
    Address { host: host.to_owned(), port: 1 }
}

async fn settle() {
    gloo_timers::future::TimeoutFuture::new(5).await;
}

fn frame(text: &'static str) -> Frame {
    Bytes::from_static(text.as_bytes()).into()
}

async fn read(wire: &Wire) -> Option<Bytes> {
    poll_fn(|context| wire.poll_read(context)).await
}

const FIRST: ConnectionId = ConnectionId(1);

#[wasm_bindgen_test]
async fn what_is_written_arrives_in_order_and_the_end_after_it() {
    let (server, wire) = connected().await;
    for text in ["one", "two", "three", "four", "five", "six", "seven"] {
        wire.write(Bytes::from_static(text.as_bytes()));
    }
    wire.close();
    server.notes(&["1 opened", "1 one", "1 two", "1 three", "1 four", "1 five", "1 six", "1 seven", "1 closed"]).await;
}

#[wasm_bindgen_test]
async fn a_paused_connection_is_not_read_until_it_is_resumed() {
    let (server, wire) = connected().await;
    server.transport.pause(FIRST);
    wire.write(Bytes::from_static(b"later"));
    settle().await;
    assert_eq!(*server.notes.0.borrow(), ["1 opened"]);
    server.transport.resume(FIRST);
    server.notes(&["1 opened", "1 later"]).await;
}

#[wasm_bindgen_test]
async fn what_a_machine_wrote_before_it_closed_is_read() {
    let (server, wire) = connected().await;
    server.transport.write(FIRST, frame("last words"));
    server.transport.close(FIRST);
    wire.write(Bytes::from_static(b"for nobody"));
    assert_eq!(read(&wire).await.as_deref(), Some(&b"last words"[..]));
    assert_eq!(read(&wire).await, None);
    settle().await;
    assert_eq!(*server.notes.0.borrow(), ["1 opened"]);
}

#[wasm_bindgen_test]
async fn who_does_not_take_answers_is_read_no_further() {
    let (server, wire) = connected().await;
    server.transport.write(FIRST, Bytes::from(vec![0; 5 << 20]).into());
    wire.write(Bytes::from_static(b"more"));
    settle().await;
    assert_eq!(*server.notes.0.borrow(), ["1 opened"]);
    assert_eq!(read(&wire).await.map(|bytes| bytes.len()), Some(5 << 20));
    server.notes(&["1 opened", "1 more"]).await;
}

#[wasm_bindgen_test]
async fn who_takes_nothing_at_all_is_given_up() {
    let (server, wire) = connected().await;
    let piece = Bytes::from(vec![0; 64 << 20]);
    for _ in 0..5 {
        server.transport.write(FIRST, piece.clone().into());
    }
    server.notes(&["1 opened", "1 closed"]).await;
    assert_eq!(read(&wire).await, None);
}

#[wasm_bindgen_test]
async fn the_end_of_a_machine_ends_its_connections() {
    let (server, wire) = connected().await;
    let mut end = Box::pin(read(&wire));
    assert!(poll!(&mut end).is_pending());
    server.transport.close_all();
    assert_eq!(end.await, None);
}

#[wasm_bindgen_test]
async fn a_dial_is_answered_by_a_connection_or_by_why_not() {
    let router = Router::default();
    let (server, client) = (run(&router), run(&router));
    client.transport.dial(DialId(1), address());
    client.notes(&["dial 1 failed"]).await;
    let incoming = router.listen(address());
    let accepting = server.transport.clone();
    spawn_local(async move { accepting.accept(incoming, Listener::Client).await });
    client.transport.dial(DialId(2), address());
    client.notes(&["dial 1 failed", "1 dialled 2"]).await;
    client.transport.write(FIRST, frame("hello"));
    server.notes(&["1 opened", "1 hello"]).await;
    server.transport.write(FIRST, frame("good day"));
    client.notes(&["dial 1 failed", "1 dialled 2", "1 good day"]).await;
}

#[wasm_bindgen_test]
async fn between_workers_all_that_was_written_arrives_and_the_end_after_it() {
    let (_middle, one, server) = apart().await;
    let wire = one.dial(&address_of("two")).await.expect("somebody listens");
    wire.write(Bytes::from_static(b"a question"));
    server.notes(&["1 opened", "1 a question"]).await;
    server.transport.write(FIRST, frame("an answer"));
    server.transport.close(FIRST);
    assert_eq!(read(&wire).await.as_deref(), Some(&b"an answer"[..]));
    assert_eq!(read(&wire).await, None);
    let nobody = Address { port: 2, ..address_of("two") };
    assert!(one.dial(&nobody).await.is_none(), "nobody listens there");
    assert!(one.dial(&address_of("three")).await.is_none(), "there is no such host");
}

#[wasm_bindgen_test]
async fn connections_with_a_worker_that_has_ended_are_closed() {
    let (middle, one, _server) = apart().await;
    let wire = one.dial(&address_of("two")).await.expect("somebody listens");
    let mut end = Box::pin(read(&wire));
    assert!(poll!(&mut end).is_pending());
    middle.forget("two");
    assert_eq!(end.await, None);
    assert!(one.dial(&address_of("two")).await.is_none());
}

#[wasm_bindgen_test]
async fn what_is_sent_over_a_link_that_is_cut_arrives_once_it_is_mended() {
    let (middle, one, server) = apart().await;
    let wire = one.dial(&address_of("two")).await.expect("somebody listens");
    server.notes(&["1 opened"]).await;
    middle.set_faults(vec![LinkFault { from: "one".to_owned(), to: "two".to_owned(), fault: Fault::Cut }]);
    settle().await;
    wire.write(Bytes::from_static(b"later"));
    server.transport.write(FIRST, frame("the other way"));
    assert_eq!(read(&wire).await.as_deref(), Some(&b"the other way"[..]));
    let address = address_of("two");
    let mut dialling = Box::pin(one.dial(&address));
    settle().await;
    assert!(poll!(&mut dialling).is_pending());
    assert_eq!(*server.notes.0.borrow(), ["1 opened"]);
    middle.set_faults(Vec::new());
    assert!(dialling.await.is_some());
    while !server.notes.0.borrow().contains(&"1 later".to_owned()) {
        settle().await;
    }
}

/// A broker dials again and again.
#[wasm_bindgen_test]
async fn a_dial_over_a_link_that_stays_cut_ends() {
    let (middle, one, _server) = apart().await;
    middle.set_faults(vec![LinkFault { from: "one".to_owned(), to: "two".to_owned(), fault: Fault::Cut }]);
    while !one.of("two").is_cut_from("one") {
        settle().await;
    }
    assert!(one.dial(&address_of("two")).await.is_none());
}

#[wasm_bindgen_test]
async fn what_is_sent_over_a_slow_link_comes_late_and_in_order() {
    let (middle, one, server) = apart().await;
    let wire = one.dial(&address_of("two")).await.expect("somebody listens");
    server.notes(&["1 opened"]).await;
    let fault = Fault::Late(100);
    middle.set_faults(vec![LinkFault { from: "one".to_owned(), to: "two".to_owned(), fault }]);
    settle().await;
    let began = js_sys::Date::now();
    for word in ["first", "second"] {
        wire.write(Bytes::from_static(word.as_bytes()));
        settle().await;
    }
    while server.notes.0.borrow().len() < 3 {
        settle().await;
    }
    // Timers may be a millisecond early.
    assert!(js_sys::Date::now() - began >= 95.0);
    assert_eq!(*server.notes.0.borrow(), ["1 opened", "1 first", "1 second"]);
}

#[wasm_bindgen_test]
async fn who_reads_nothing_in_another_worker_holds_up_whoever_writes() {
    let (_middle, one, server) = apart().await;
    let wire = one.dial(&address_of("two")).await.expect("somebody listens");
    server.notes(&["1 opened"]).await;
    server.transport.pause(FIRST);
    for _ in 0..16 {
        wire.write(Bytes::from(vec![0; 1 << 20]));
    }
    settle().await;
    let waiting = wire.unread_bytes();
    assert!(waiting >= 12 << 20, "{waiting} bytes wait here");
    server.transport.resume(FIRST);
    while wire.unread_bytes() > 0 {
        settle().await;
    }
}

#[wasm_bindgen_test]
async fn parts_that_are_there_leave_the_instance_in_one_piece() {
    let (near, far) = Wire::pair("page", "broker-1");
    ["head", " and ", "body"].into_iter().for_each(|part| far.write(Bytes::from(part)));
    far.close();
    let read = || poll_fn(|context| near.poll_read_array(context));
    assert_eq!(read().await.unwrap().to_vec(), b"head and body");
    assert!(read().await.is_none());
}

/// P3: a loaded range of a log may have a hundred megabytes.
#[wasm_bindgen_test]
async fn a_large_part_leaves_the_instance_in_pieces() {
    let (near, far) = Wire::pair("page", "broker-1");
    let written = Bytes::from_iter((0..(5 << 20) + 9).map(|at: u32| (at % 251) as u8));
    [0..4, 4..(5 << 20) + 4, (5 << 20) + 4..written.len()].into_iter().for_each(|part| far.write(written.slice(part)));
    // What is added to an array ends with its first megabyte.
    for piece in [0..2 << 20, 2 << 20..4 << 20, 4 << 20..(5 << 20) + 4, (5 << 20) + 4..written.len()] {
        let read = poll_fn(|context| near.poll_read_array(context)).await.unwrap().to_vec();
        assert!(read == written[piece.clone()], "{piece:?}");
    }
    assert_eq!(far.unread_bytes(), 0);
}

/// P3.
#[wasm_bindgen_test]
async fn where_all_wires_together_hold_too_much_those_that_hold_most_are_given_up() {
    let log = Bytes::from(vec![0; 60 << 20]);
    let written = |part: Bytes| {
        let (near, far) = Wire::pair("page", "broker-1");
        far.write(part);
        (near, far)
    };
    let modest = written(log.slice(..10));
    // Slices that begin elsewhere count as memory of their own. One end of each has closed.
    let hogs = Vec::from_iter((0..10).map(|at| written(log.slice(at..)).0));
    let mut has_more = Vec::new();
    for near in hogs.iter().chain([&modest.0]) {
        has_more.push(read(near).await.is_some());
    }
    assert_eq!(has_more, [[false; 2].as_slice(), &[true; 9]].concat());
}
