//! A live cluster in a tab, over IndexedDB or memory, and its JavaScript surface.
//!
//! Exports take `&self` and give promises that hold a handle of their own: no borrow of an exported object outlives its
//! call. JavaScript is called between turns only, never in one.

#![deny(clippy::unwrap_used)]

pub mod broker;
pub mod channel;
pub mod client;
mod clients;
pub mod clock;
pub mod cluster;
mod connection;
mod convert;
mod events;
mod exports;
mod held;
pub mod idb;
pub mod lock;
mod random;
pub mod slice;
pub mod storage;
pub mod together;
pub mod transfer;
pub mod world;

use std::rc::Rc;

use js_sys::{Promise, Uint8Array};
use ottla_js::value::from_js;
use wasm_bindgen::prelude::*;
use web_sys::{AbortSignal, MessagePort};

use broker::Broker;
use clients::{LiveConsumer, LiveProducer};
use cluster::{Cluster, Listener, start_apart};
use connection::LiveConnection;
use exports::{FileSink, JsListener, promise};
use transfer::Import;

/// Opens a cluster and gives it as a `LiveCluster` once its brokers serve.
#[wasm_bindgen(js_name = startCluster)]
pub fn start_cluster(options: JsValue, listener: JsListener) -> Promise {
    promise(async move {
        let cluster = Cluster::start(from_js(options)?, Rc::new(listener)).await?;
        Ok(LiveCluster(cluster).into())
    })
}

/// This very module, compiled: another Worker need not do it again.
#[wasm_bindgen(js_name = compiledModule)]
pub fn compiled_module() -> JsValue {
    wasm_bindgen::module()
}

/// Starts a broker that has this Worker to itself, and gives it as a `LiveBroker` once its recovery is over. `place`: as
/// its cluster named it; `port`: its way to the others.
#[wasm_bindgen(js_name = startBroker)]
pub fn start_broker(options: JsValue, place: JsValue, port: MessagePort, listener: JsListener) -> Promise {
    promise(async move {
        let on_recovery = Rc::new(move |done, total| Listener::on_recovery(&listener, done, total));
        let broker = start_apart(&from_js(options)?, &from_js(place)?, port, on_recovery).await?;
        Ok(LiveBroker(broker).into())
    })
}

/// A broker that runs here for a cluster elsewhere.
#[wasm_bindgen]
pub struct LiveBroker(Rc<Broker>);

#[wasm_bindgen]
impl LiveBroker {
    /// What its cluster asks.
    pub fn ask(&self, question: JsValue) -> Promise {
        let broker = Rc::clone(&self.0);
        promise(async move { broker.answer(from_js(question)?).await })
    }
}

/// A cluster that runs here. What callers give comes as any value, since the glue believes a signature: it cuts numbers to size,
/// takes `undefined` for 0, and writes outside its allocation for a text that is none.
#[wasm_bindgen]
pub struct LiveCluster(Cluster);

#[wasm_bindgen]
impl LiveCluster {
    /// `{name, clusterId, mode, storage, brokers, build}`.
    pub fn about(&self) -> JsValue {
        exports::about(&self.0)
    }

    #[wasm_bindgen(js_name = takeOver)]
    pub fn take_over(&self) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.take_over().await.map(|()| JsValue::UNDEFINED) })
    }

    #[wasm_bindgen(js_name = createTopic)]
    pub fn create_topic(&self, topic: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.create_topic(topic).await })
    }

    #[wasm_bindgen(js_name = deleteTopic)]
    pub fn delete_topic(&self, name: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.delete_topic(from_js(name)?).await })
    }

    pub fn topics(&self) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.topics().await })
    }

    /// Every group that a broker coordinates.
    pub fn groups(&self) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.groups().await })
    }

    pub fn configs(&self, topic: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.configs(from_js(topic)?).await })
    }

    #[wasm_bindgen(js_name = alterConfigs)]
    pub fn alter_configs(&self, topic: JsValue, edits: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.alter_configs(from_js(topic)?, edits).await })
    }

    #[wasm_bindgen(js_name = deleteRecords)]
    pub fn delete_records(&self, topic: JsValue, partition: JsValue, before: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.delete_records(from_js(topic)?, from_js(partition)?, from_js(before)?).await })
    }

    pub fn produce(&self, request: JsValue, signal: Option<AbortSignal>) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.produce(request, signal).await })
    }

    pub fn fetch(&self, request: JsValue, signal: Option<AbortSignal>) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.fetch(request, signal).await })
    }

    pub fn offset(&self, topic: JsValue, partition: JsValue, at: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.offset(from_js(topic)?, from_js(partition)?, at).await })
    }

    pub fn status(&self) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.status().await })
    }

    /// What each broker is up to, and its replicas of `topic`.
    pub fn brokers(&self, topic: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.tell_brokers(from_js::<Option<String>>(topic)?.as_deref()).await })
    }

    /// The newest records of the metadata log as that broker has it.
    pub fn metadata(&self, broker: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.metadata(from_js(broker)?).await })
    }

    /// A broker's events from number `after` on, a bounded number of them at once.
    pub fn trace(&self, broker: JsValue, after: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.trace(from_js(broker)?, from_js(after)?).await })
    }

    /// Gives `sink` every file of each broker's log dir as they stand at one moment.
    pub fn export(&self, sink: FileSink) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.export(&sink).await })
    }

    /// With configs by Kafka's names.
    #[wasm_bindgen(js_name = openProducer)]
    pub fn open_producer(&self, client_id: String, configs: JsValue) -> Result<LiveProducer, JsValue> {
        self.0.check_writable()?;
        let (world, bootstrap) = self.0.for_clients()?;
        Ok(LiveProducer::open(world, bootstrap, client_id, configs)?)
    }

    #[wasm_bindgen(js_name = openConsumer)]
    pub fn open_consumer(&self, client_id: String, configs: JsValue) -> Result<LiveConsumer, JsValue> {
        let (world, bootstrap) = self.0.for_clients()?;
        Ok(LiveConsumer::open(world, bootstrap, client_id, configs)?)
    }

    /// Gives a `LiveConnection`.
    pub fn connect(&self, broker: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { Ok(LiveConnection::new(cluster.connect(from_js(broker)?).await?).into()) })
    }

    #[wasm_bindgen(js_name = killBroker)]
    pub fn kill_broker(&self, broker: JsValue) -> Result<(), JsValue> {
        Ok(self.0.kill_broker(from_js(broker)?)?)
    }

    #[wasm_bindgen(js_name = stopBroker)]
    pub fn stop_broker(&self, broker: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.stop_broker(from_js(broker)?).await.map(|()| JsValue::UNDEFINED) })
    }

    #[wasm_bindgen(js_name = startBroker)]
    pub fn start_broker(&self, broker: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.start_broker(from_js(broker)?).await.map(|()| JsValue::UNDEFINED) })
    }

    /// From one broker to another nothing gets through, or everything again.
    #[wasm_bindgen(js_name = cutLink)]
    pub fn cut_link(&self, from: JsValue, to: JsValue, is_cut: JsValue) -> Result<(), JsValue> {
        Ok(self.0.cut_link(from_js(from)?, from_js(to)?, from_js(is_cut)?)?)
    }

    /// What one broker sends another comes so many milliseconds late.
    #[wasm_bindgen(js_name = delayLink)]
    pub fn delay_link(&self, from: JsValue, to: JsValue, millis: JsValue) -> Result<(), JsValue> {
        Ok(self.0.delay_link(from_js(from)?, from_js(to)?, from_js(millis)?)?)
    }

    /// `changes`: what is to be another in its `BrokerTroubles`.
    pub fn trouble(&self, broker: JsValue, changes: JsValue) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.trouble(from_js(broker)?, changes).await })
    }

    /// Opens log dirs that are offline again.
    pub fn reopen(&self) -> Promise {
        let cluster = self.0.clone();
        promise(async move { cluster.reopen().await.map(|()| JsValue::UNDEFINED) })
    }

    /// A clean shutdown.
    pub fn stop(&self) -> Promise {
        let cluster = self.0.clone();
        promise(async move {
            cluster.stop().await;
            Ok(JsValue::UNDEFINED)
        })
    }

    /// The end, mid-air.
    pub fn kill(&self) {
        self.0.kill();
    }
}

/// A cluster that is being made from files.
#[wasm_bindgen]
pub struct LiveImport(Rc<Import>);

#[wasm_bindgen(js_name = beginImport)]
pub fn begin_import(options: JsValue, brokers: u16, replace: bool) -> Promise {
    promise(async move { Ok(LiveImport(Rc::new(Import::begin(&from_js(options)?, brokers, replace).await?)).into()) })
}

#[wasm_bindgen]
impl LiveImport {
    /// The next file of a broker, and its size.
    pub fn file(&self, broker: u16, name: String, len: f64) -> Promise {
        let import = Rc::clone(&self.0);
        promise(async move { import.file(broker, &name, len as u64).await.map(|()| JsValue::UNDEFINED) })
    }

    /// The next bytes of the file.
    pub fn write(&self, bytes: &Uint8Array) -> Promise {
        let (import, bytes) = (Rc::clone(&self.0), bytes.to_vec());
        promise(async move { import.write(bytes.into()).await.map(|()| JsValue::UNDEFINED) })
    }

    /// Gives a `LiveCluster` that serves, and has yet to take over.
    pub fn start(&self, options: JsValue, listener: JsListener) -> Promise {
        let import = Rc::clone(&self.0);
        promise(async move { Ok(LiveCluster(import.start(from_js(options)?, Rc::new(listener)).await?).into()) })
    }

    #[wasm_bindgen(js_name = giveUp)]
    pub fn give_up(&self) -> Promise {
        let import = Rc::clone(&self.0);
        promise(async move {
            import.give_up().await;
            Ok(JsValue::UNDEFINED)
        })
    }
}

/// Whether a log dir takes a file of this name. Throws why not.
#[wasm_bindgen(js_name = checkFileName)]
pub fn check_file_name(name: &str) -> Result<(), JsValue> {
    Ok(transfer::check_file_name(name)?)
}
