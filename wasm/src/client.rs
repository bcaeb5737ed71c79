//! The core's clients, asked by promises.

mod asked;

use std::{
    cell::{Cell, RefCell},
    ops::ControlFlow,
    pin::pin,
    rc::Rc,
    time::Duration,
};

use futures::{
    FutureExt,
    channel::oneshot,
    future::{AbortHandle, Either, Shared, abortable, pending, select},
};
use ottla_core::{
    client::{CallId, Client, ClientCall, ClientError, ClientOptions},
    config::ProducerConfig,
    effect::{Address, Input},
    host::{self, Host, InputSender, MemoryStorage, Observer, inbox},
    sorted::SortedMap,
};
use ottla_js::error::Refusal;
use wasm_bindgen::{JsCast, prelude::Closure};
use wasm_bindgen_futures::spawn_local;
use web_sys::AbortSignal;

pub use asked::Asked;

use crate::{channel::ChannelTransport, random, world::World};

const INBOX_DEPTH: u16 = 64;
/// A broker that cannot say yes says so soon: its storage is in the same tab.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);
const API_TIMEOUT: Duration = Duration::from_secs(30);
/// The first rest, which doubles. A broker here has its first producer ids, or hears of a new topic, in a tenth of Kafka's 100 ms.
const RETRY_BACKOFF: Duration = Duration::from_millis(10);

type Result<T> = std::result::Result<T, Refusal>;
type Unanswered<Reply> = Rc<RefCell<SortedMap<CallId, oneshot::Sender<std::result::Result<Reply, ClientError>>>>>;

/// A client that runs until it is dropped. What was not answered then is refused with `closed`.
#[derive(Debug)]
pub struct PageClient<M: Asked = Client> {
    inbox: InputSender<M::Call>,
    transport: ChannelTransport<M::Call>,
    unanswered: Unanswered<M::Reply>,
    next_call: Cell<u64>,
    running: AbortHandle,
}

struct Answers<M: Asked>(Unanswered<M::Reply>);

impl<M: Asked> Observer<M> for Answers<M> {
    fn on_answer(&mut self, answer: M::Answer) -> ControlFlow<()> {
        let (call, result) = M::told(answer);
        // Who does not wait any more has dropped its end.
        if let Some(asked) = self.0.borrow_mut().remove(&call) {
            let _ = asked.send(result);
        }
        ControlFlow::Continue(())
    }
}

impl PageClient {
    pub fn start(world: &World, bootstrap: Vec<Address>) -> Self {
        let options = ClientOptions {
            client_id: "ottla-page".to_owned(),
            producer: ProducerConfig {
                delivery_timeout: DELIVERY_TIMEOUT,
                block_max: DELIVERY_TIMEOUT,
                // A call is a batch already, and Kafka's 5 ms are more than it takes to store one.
                linger: Duration::ZERO,
                ..ProducerConfig::default()
            },
            api_timeout: API_TIMEOUT,
            request_timeout: API_TIMEOUT,
            retry_backoff: RETRY_BACKOFF,
            seed: random::seed(),
            ..ClientOptions::new(bootstrap)
        };
        Self::run(world, Client::new(options))
    }

    /// Any other client waits for a broker that is paused or cut off until its request times out. This one is how the page shows
    /// what the other brokers do meanwhile.
    pub fn set_avoided(&self, host: String, is_avoided: bool) {
        self.transport.set_avoided(host, is_avoided);
    }

    /// See `ClientCall::Doubt`.
    pub fn doubt(&self, brokers: Vec<Address>) {
        let mut inbox = self.inbox.clone();
        spawn_local(async move { _ = inbox.send(Input::Call(ClientCall::Doubt { brokers })).await });
    }
}

impl<M: Asked> PageClient<M> {
    pub fn run(world: &World, machine: M) -> Self {
        let (sender, inbox) = inbox(INBOX_DEPTH);
        let transport = ChannelTransport::new(world.router.of("page"), sender.clone());
        let unanswered = Unanswered::<M::Reply>::default();
        let host = Host {
            // A client keeps nothing.
            storage: MemoryStorage::default(),
            transport: transport.clone(),
            clock: world.clock.clone(),
            observer: Answers::<M>(Rc::clone(&unanswered)),
        };
        let slices = world.slices.clone();
        let run = async move { slices.run(host::run(machine, inbox, host)).await };
        let (run, running) = abortable(run);
        spawn_local(async move { _ = run.await });
        Self { inbox: sender, transport, unanswered, next_call: Cell::new(1), running }
    }

    /// Asks, and waits for the answer. Nothing here borrows the client while it waits.
    pub fn ask(
        &self,
        question: M::Question,
        signal: Option<AbortSignal>,
    ) -> impl Future<Output = Result<M::Reply>> + use<M> {
        self.ask_unless(question, signal, None)
    }

    /// `ask`, called off where `unless` is done first.
    pub fn ask_unless(
        &self,
        question: M::Question,
        signal: Option<AbortSignal>,
        unless: Option<Shared<oneshot::Receiver<()>>>,
    ) -> impl Future<Output = Result<M::Reply>> + use<M> {
        let call = CallId(self.next_call.replace(self.next_call.get() + 1));
        let (asked, answer) = oneshot::channel();
        let (mut inbox, unanswered) = (self.inbox.clone(), Rc::clone(&self.unanswered));
        async move {
            if signal.as_ref().is_some_and(AbortSignal::aborted) {
                return Err(ClientError::Cancelled.into());
            }
            unanswered.borrow_mut().insert(call, asked);
            let cancelling = signal.map(Cancelling::new);
            if !inbox.send(Input::Call(M::ask(call, question))).await {
                return Err(Refusal::closed());
            }
            let answer = answer.map(|told| match told {
                Ok(result) => result.map_err(Refusal::from),
                Err(oneshot::Canceled) => Err(Refusal::closed()),
            });
            let mut cancelling = cancelling;
            let signalled = pin!(async {
                match &mut cancelling {
                    Some(cancelling) => _ = (&mut cancelling.happened).await,
                    None => pending().await,
                }
            });
            let unless = unless.map_or_else(|| pending().left_future(), |unless| unless.map(|_| ()).right_future());
            match select(answer, select(signalled, unless)).await {
                Either::Left((answer, _)) => answer,
                Either::Right((_, answer)) => {
                    // By the same sender, after the question: a call that is not asked yet cannot be cancelled.
                    inbox.send(Input::Call(M::cancel(call))).await;
                    answer.await
                }
            }
        }
    }
}

impl<M: Asked> Drop for PageClient<M> {
    fn drop(&mut self) {
        self.running.abort();
        self.transport.close_all();
        self.unanswered.borrow_mut().clear();
    }
}

/// Hears when a signal says that a call is given up. Stops listening when it is dropped.
struct Cancelling {
    signal: AbortSignal,
    listener: Closure<dyn FnMut()>,
    happened: oneshot::Receiver<()>,
}

impl Cancelling {
    fn new(signal: AbortSignal) -> Self {
        let (sender, happened) = oneshot::channel();
        let mut sender = Some(sender);
        let listener = Closure::<dyn FnMut()>::new(move || {
            if let Some(sender) = sender.take() {
                let _ = sender.send(());
            }
        });
        let _ = signal.add_event_listener_with_callback("abort", listener.as_ref().unchecked_ref());
        Self { signal, listener, happened }
    }
}

impl Drop for Cancelling {
    fn drop(&mut self) {
        let _ = self.signal.remove_event_listener_with_callback("abort", self.listener.as_ref().unchecked_ref());
    }
}
