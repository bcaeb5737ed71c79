//! Between the exports and what they stand for.

use std::pin::Pin;

use js_sys::{Promise, Uint8Array};
use ottla_core::effect::{Outcome, StorageError, StorageErrorKind};
use ottla_js::value::to_js;
use serde::Serialize;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::future_to_promise;
use web_sys::MessagePort;

use crate::{
    broker::OnRecovery,
    cluster::{Cluster, Listener, Told},
    idb::Piece,
    storage::PageStorage,
    together,
};

#[wasm_bindgen]
extern "C" {
    /// Called between turns.
    pub type JsListener;
    #[wasm_bindgen(method, js_name = onRecovery)]
    fn on_recovery(this: &JsListener, done: f64, total: f64);
    #[wasm_bindgen(method, js_name = onGone)]
    fn on_gone(this: &JsListener, why: &str);
    /// Gives an `Elsewhere`.
    #[wasm_bindgen(method)]
    fn launch(this: &JsListener, place: &JsValue, port: MessagePort, on_recovery: &JsValue) -> Promise;

    /// Takes each broker's files one after the other: a name and a size, then as many bytes.
    pub type FileSink;
    #[wasm_bindgen(method, catch)]
    fn file(this: &FileSink, broker: i32, name: &str, len: f64) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn bytes(this: &FileSink, broker: i32, bytes: &Uint8Array) -> Result<(), JsValue>;
}

impl Listener for JsListener {
    fn on_recovery(&self, done: u64, total: u64) {
        Self::on_recovery(self, done as f64, total as f64);
    }

    fn on_gone(&self, why: &str) {
        Self::on_gone(self, why);
    }

    fn launch(&self, place: &JsValue, port: MessagePort, on_recovery: OnRecovery) -> Promise {
        let on_recovery = Closure::<dyn Fn(f64, f64)>::new(move |done, total| on_recovery(done as u64, total as u64));
        Self::launch(self, place, port, &on_recovery.into_js_value())
    }
}

pub(crate) fn promise(work: impl Future<Output = Told> + 'static) -> Promise {
    boxed(Box::pin(work))
}

/// The machinery of a promise is there once, not once for each call.
fn boxed(work: Pin<Box<dyn Future<Output = Told>>>) -> Promise {
    future_to_promise(async move { work.await.map_err(JsValue::from) })
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct About<'a> {
    name: &'a str,
    cluster_id: &'a str,
    mode: &'static str,
    storage: &'static str,
    brokers: u16,
    workers: &'static str,
    /// Version of the engine.
    build: &'static str,
}

pub(crate) fn about(cluster: &Cluster) -> JsValue {
    to_js(&About {
        name: cluster.name(),
        cluster_id: cluster.cluster_id(),
        mode: if cluster.is_read_only() { "read-only" } else { "read-write" },
        storage: if cluster.is_in_memory() { "memory" } else { "indexeddb" },
        brokers: cluster.brokers(),
        workers: if cluster.is_apart() { "each" } else { "one" },
        build: env!("CARGO_PKG_VERSION"),
    })
}

impl Cluster {
    /// Every broker's files, as they are at almost one moment: a log of before a broker has caught up must not come with metadata
    /// of after it.
    pub(crate) async fn export(&self, sink: &FileSink) -> Told {
        let refused = |why: JsValue| StorageError {
            outcome: Outcome::Definite,
            kind: StorageErrorKind::Broken,
            detail: format!("the export was refused: {why:?}"),
        };
        let snapshot = async |(storage, id): (Option<PageStorage>, i32)| {
            let Some(storage) = storage else { return Ok(()) };
            let snapshot = storage.snapshot(|piece| match piece {
                Piece::File { name, len } => sink.file(id, &name, len as f64).map_err(refused),
                Piece::Bytes(bytes) => sink.bytes(id, &bytes).map_err(refused),
            });
            snapshot.await
        };
        together::all_ok(self.storages().await?.into_iter().zip(1..).map(snapshot)).await?;
        Ok(JsValue::UNDEFINED)
    }
}
