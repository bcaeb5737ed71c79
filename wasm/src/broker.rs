//! One broker process: the core's `Node` in the core's loop, and a look into it between two turns.

mod answer;
mod indexes;

use std::{
    cell::{Ref, RefCell},
    ops::ControlFlow,
    pin::pin,
    rc::Rc,
    time::Duration,
};

use futures::{
    FutureExt,
    channel::oneshot,
    future::{AbortHandle, Either, Shared, abortable, select},
};
use ottla_core::{
    effect::{Address, Effect, Input, Listener, NodeAnswer, NodeCall, StorageErrorKind},
    error::{ErrorCode, Fatal},
    host::{self, Host, InputSender, Observer, inbox},
    ids::BrokerId,
    log::DirState,
    machine::Machine,
    node::{Node, NodeOptions},
    time::{Instant, Now},
};
use ottla_js::error::Refusal;
use wasm_bindgen_futures::spawn_local;

pub use answer::{Committed, Decided, Figures, LogStanding, Question, Told, Troubles, word};
pub use indexes::Indexes;

use crate::{channel::ChannelTransport, clock::PageClock, held::Held, storage::PageStorage, world::World};

/// Small, so that a batch of turns is short.
const INBOX_DEPTH: u16 = 32;

/// A node that others may look into while no turn is taken. A turn never calls out of the core, so that no turn is
/// ever interrupted by a look.
#[derive(Clone, Debug)]
pub struct SharedNode(Rc<RefCell<Node>>);

impl SharedNode {
    pub fn new(node: Node) -> Self {
        Self(Rc::new(RefCell::new(node)))
    }

    pub fn look(&self) -> Ref<'_, Node> {
        self.0.borrow()
    }
}

impl Machine for SharedNode {
    type Call = NodeCall;
    type Answer = NodeAnswer;

    fn handle(&mut self, now: Now, input: Input<NodeCall>, effects: &mut Vec<Effect<NodeAnswer>>) {
        self.0.borrow_mut().handle(now, input, effects);
    }

    fn next_deadline(&self) -> Option<Instant> {
        self.0.borrow().next_deadline()
    }
}

/// A broker that was started. Ends mid-air when it is dropped, as a crash of its process would end it.
#[derive(Debug)]
pub struct Broker {
    id: BrokerId,
    world: World,
    /// Where clients are taken once it is ready.
    address: RefCell<Option<Address>>,
    node: SharedNode,
    storage: PageStorage,
    clock: PageClock,
    held: Held,
    inbox: InputSender<NodeCall>,
    transport: ChannelTransport<NodeCall>,
    running: AbortHandle,
    listening: RefCell<Vec<AbortHandle>>,
    ready: Shared<oneshot::Receiver<Result<(), Fatal>>>,
    ended: Shared<oneshot::Receiver<()>>,
    offline: Shared<oneshot::Receiver<Result<StorageErrorKind, Fatal>>>,
}

/// Told of bytes read of bytes to read, whenever another hundredth is read, and at the end: the page draws each time.
pub type OnRecovery = Rc<dyn Fn(u64, u64)>;

struct Watch {
    /// Recovery is over.
    opened: Option<oneshot::Sender<Result<(), Fatal>>>,
    /// Clients are served.
    ready: Option<oneshot::Sender<Result<(), Fatal>>>,
    /// Its log dir is offline, or it cannot go on at all.
    offline: Option<oneshot::Sender<Result<StorageErrorKind, Fatal>>>,
    on_recovery: OnRecovery,
    /// Bytes read when it was last told.
    told: u64,
}

impl Observer<SharedNode> for Watch {
    fn after_turn(&mut self, _: Now, node: &SharedNode, _: &mut Vec<NodeCall>) {
        if self.offline.is_none() {
            return;
        }
        let node = node.look();
        let Some(topics) = node.topics() else { return };
        tell(&mut self.opened, Ok(()));
        if let DirState::Offline(why) = topics.dir.state() {
            tell(&mut self.offline, Ok(why));
        }
    }

    fn on_answer(&mut self, answer: NodeAnswer) -> ControlFlow<()> {
        match answer {
            NodeAnswer::Recovering { done, total } => {
                if done == total || done - self.told >= total / 100 {
                    self.told = done;
                    (self.on_recovery)(done, total);
                }
            }
            NodeAnswer::Ready => tell(&mut self.ready, Ok(())),
            // The page has it from the trace.
            NodeAnswer::Disconnected(_) => {}
            NodeAnswer::Stopped => return ControlFlow::Break(()),
            NodeAnswer::CannotOpen(why) => {
                tell(&mut self.opened, Err(why.clone()));
                tell(&mut self.ready, Err(why.clone()));
                tell(&mut self.offline, Err(why));
                return ControlFlow::Break(());
            }
        }
        ControlFlow::Continue(())
    }
}

/// Once. Whoever does not wait any more has dropped its end.
fn tell<T>(waits: &mut Option<oneshot::Sender<T>>, what: T) {
    if let Some(waits) = waits.take() {
        let _ = waits.send(what);
    }
}

impl Broker {
    /// Starts a broker and waits until recovery is over. Its peers reach it from the start, clients once it is ready.
    pub async fn start(
        world: &World,
        options: NodeOptions,
        storage: PageStorage,
        on_recovery: OnRecovery,
    ) -> Result<Rc<Self>, Refusal> {
        let (inbox_sender, inbox) = inbox(INBOX_DEPTH);
        let world = World { router: world.router.of(&options.address.host), ..world.clone() };
        let transport = ChannelTransport::new(world.router.clone(), inbox_sender.clone());
        let (opened, is_opened) = oneshot::channel();
        let (ready, is_ready) = oneshot::channel();
        let (offline, is_offline) = oneshot::channel();
        let (ended, has_ended) = oneshot::channel();
        let peers = options.cluster.as_ref().map(|cluster| cluster.address.clone());
        let (id, address) = (options.id, RefCell::new(Some(options.address.clone())));
        let node = SharedNode::new(Node::new(options));
        let (clock, held) = (world.clock.another(), Held::default());
        let host = Host {
            storage: storage.clone(),
            transport: transport.clone(),
            clock: clock.clone(),
            observer: Watch { opened: Some(opened), ready: Some(ready), offline: Some(offline), on_recovery, told: 0 },
        };
        let (slices, machine, connections) = (world.slices.clone(), node.clone(), transport.clone());
        let process = held.clone().run(host::run(machine, inbox, host));
        let (run, running) = abortable(async move { _ = slices.run(process).await });
        spawn_local(async move {
            let _ = run.await;
            connections.close_all();
            let _ = ended.send(());
        });
        let broker = Rc::new(Self {
            id,
            world,
            address,
            node,
            storage,
            clock,
            held,
            inbox: inbox_sender,
            transport,
            running,
            listening: RefCell::default(),
            ready: is_ready.shared(),
            ended: has_ended.shared(),
            offline: is_offline.shared(),
        });
        if let Some(address) = peers {
            broker.take_from(address, Listener::Broker);
        }
        match is_opened.await {
            Ok(Ok(())) => Ok(broker),
            Ok(Err(why)) => Err(why.into()),
            Err(oneshot::Canceled) => Err(Refusal::closed()),
        }
    }

    fn take_from(&self, address: Address, listener: Listener) {
        let (transport, incoming) = (self.transport.clone(), self.world.router.listen(address));
        let (accept, listening) = abortable(async move { transport.accept(incoming, listener).await });
        self.listening.borrow_mut().push(listening);
        spawn_local(async move { _ = accept.await });
    }

    pub fn look(&self) -> Ref<'_, Node> {
        self.node.look()
    }

    pub fn storage(&self) -> &PageStorage {
        &self.storage
    }

    /// Whether its process is there.
    pub fn is_running(&self) -> bool {
        !self.running.is_aborted() && self.ended.peek().is_none()
    }

    /// Waits until it can serve clients, which one of a cluster can once the controller has unfenced it, and takes them.
    async fn ready(&self) -> Result<(), Refusal> {
        let ready = match select(pin!(self.ready.clone()), pin!(self.offline())).await {
            Either::Left((ready, _)) => ready,
            Either::Right((Ok(None) | Err(_), ready)) => ready.await,
            Either::Right((Ok(Some(why)), _)) => {
                let detail = format!("the log dir of broker {} is offline ({})", self.id, word(why));
                return Err(Refusal::kafka(ErrorCode::KafkaStorageError, Some(detail)));
            }
        };
        ready.map_err(|oneshot::Canceled| Refusal::closed())??;
        if let Some(address) = self.address.take() {
            self.take_from(address, Listener::Client);
        }
        Ok(())
    }

    /// Waits until the log dir is offline. `None`: the broker was ended before.
    ///
    /// # Errors
    /// Why it ended by itself.
    async fn offline(&self) -> Result<Option<StorageErrorKind>, Fatal> {
        self.offline.clone().await.ok().transpose()
    }

    /// A clean shutdown: everything is synced, the clean marker written, every connection closed. `how`: whether others are
    /// to lead first what it leads.
    async fn stop(&self, how: NodeCall) {
        self.held.set(false);
        if matches!(how, NodeCall::StopWithAll) {
            // Nobody could take that trouble back from here on.
            self.storage.slow_down(Duration::ZERO);
        }
        self.inbox.clone().send(Input::Call(how)).await;
        let _ = self.ended.clone().await;
    }

    /// The end, mid-air. Its state can be looked at as it was then.
    pub fn end(&self) {
        self.running.abort();
        self.listening.borrow().iter().for_each(AbortHandle::abort);
        self.transport.close_all();
        self.storage.close();
    }
}

impl Drop for Broker {
    fn drop(&mut self) {
        self.end();
    }
}
