//! Web Locks: of one origin's tabs and Workers, one at a time holds a name.
//!
//! A lock goes with its holder, however that ends. A page that was just reloaded may come before its former self is
//! quite gone, so that a lock in use is asked for a moment longer.

use std::{pin::pin, time::Duration};

use futures::{
    channel::oneshot,
    future::{Either, select},
};
use js_sys::{Function, Promise};
use wasm_bindgen::{JsCast, JsValue, prelude::*};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::AbortController;

use crate::clock;

#[wasm_bindgen]
extern "C" {
    /// Not in the stable part of the bindings.
    type LockManager;

    #[wasm_bindgen(method, catch)]
    fn request(this: &LockManager, name: &str, options: &JsValue, callback: &Function) -> Result<Promise, JsValue>;
}

/// A lock that is held. Let go of when it is dropped.
#[derive(Debug)]
pub struct WebLock {
    /// Resolves the promise that the platform holds the lock for.
    release: Function,
}

impl Drop for WebLock {
    fn drop(&mut self) {
        let _ = self.release.call0(&JsValue::UNDEFINED);
    }
}

impl WebLock {
    /// `None`: somebody else has it, and has kept it for as long as `patience`.
    ///
    /// # Errors
    /// This page has no Web Locks, or is refused them, as where site data is blocked.
    pub async fn take(name: &str, patience: Duration) -> Result<Option<Self>, JsValue> {
        // Only the browser can say that somebody has it, no clock can: a busy one takes seconds to grant a free lock.
        let if_free = async || Self::request(name, "ifAvailable", &JsValue::TRUE).await;
        if let Some(free) = if_free().await? {
            return Ok(Some(free));
        }
        let controller = AbortController::new()?;
        let signal = controller.signal();
        let (in_turn, over) = (Self::request(name, "signal", &signal), clock::patience(patience));
        if let Either::Left((granted, _)) = select(pin!(in_turn), pin!(over)).await {
            return granted;
        }
        controller.abort();
        if_free().await
    }

    /// With one option of the platform's. `None`: it was asked for `ifAvailable`, and is not.
    async fn request(name: &str, option: &str, value: &JsValue) -> Result<Option<Self>, JsValue> {
        let (answer, answered) = oneshot::channel();
        let mut answer = Some(answer);
        let callback = Closure::<dyn FnMut(JsValue) -> Promise>::new(move |granted: JsValue| {
            Promise::new(&mut |resolve, _| {
                // Where nobody waits any more, the lock is let go of at once.
                let lock = Self { release: resolve };
                if let Some(answer) = answer.take() {
                    drop(answer.send((!granted.is_null()).then_some(lock)));
                }
            })
        });
        let options = js_sys::Object::new();
        js_sys::Reflect::set(&options, &option.into(), value)?;
        let held = manager()?.request(name, &options, callback.as_ref().unchecked_ref())?;
        // Rejected where it was given up or refused. The callback lives for as long as the platform may call it.
        spawn_local(async move {
            let _ = JsFuture::from(held).await;
            drop(callback);
        });
        answered.await.map_err(|_| JsValue::UNDEFINED)
    }
}

fn manager() -> Result<LockManager, JsValue> {
    let navigator = js_sys::Reflect::get(&js_sys::global(), &"navigator".into())?;
    let locks = js_sys::Reflect::get(&navigator, &"locks".into())?;
    if locks.is_object() { Ok(locks.unchecked_into()) } else { Err(locks) }
}
