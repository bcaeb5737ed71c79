//! Events of requests and transactions as futures.
//!
//! A transaction stays alive only through its own requests: whoever awaits one of them inside a transaction goes on in
//! a microtask of its event, where the next request may be made.

use std::collections::VecDeque;

use futures::channel::oneshot;
use ottla_core::effect::{Outcome, StorageError, StorageErrorKind};
use wasm_bindgen::{JsCast, JsValue, prelude::Closure};
use web_sys::{Event, EventTarget, IdbRequest, IdbTransaction};

use super::failed;

/// Requests that are made before the first of them is answered.
const AHEAD: usize = 32;

/// The first of some events of one target. Stops listening when it is dropped.
pub(super) struct First {
    target: EventTarget,
    names: &'static [&'static str],
    listener: Closure<dyn FnMut(Event)>,
    happened: oneshot::Receiver<String>,
}

impl First {
    pub(super) fn of(target: &EventTarget, names: &'static [&'static str]) -> Self {
        let (sender, happened) = oneshot::channel();
        let mut sender = Some(sender);
        let listener = Closure::new(move |event: Event| {
            // A failed request is told by its transaction; nothing is left for the page's own handler.
            if event.type_() == "error" {
                event.prevent_default();
            }
            if let Some(sender) = sender.take() {
                let _ = sender.send(event.type_());
            }
        });
        let target = target.clone();
        for name in names {
            let _ = target.add_event_listener_with_callback(name, Closure::as_ref(&listener).unchecked_ref());
        }
        Self { target, names, listener, happened }
    }

    /// The event's name.
    pub(super) async fn happened(mut self) -> String {
        (&mut self.happened).await.unwrap_or_default()
    }
}

impl Drop for First {
    fn drop(&mut self) {
        for name in self.names {
            let listener = Closure::as_ref(&self.listener).unchecked_ref();
            let _ = self.target.remove_event_listener_with_callback(name, listener);
        }
    }
}

/// What a request of a transaction gives.
pub(super) async fn result(request: &IdbRequest) -> Result<JsValue, StorageError> {
    match First::of(request, &["success", "error"]).happened().await.as_str() {
        "success" => request.result().map_err(failed),
        _ => Err(error_of(request)),
    }
}

pub(super) fn error_of(request: &IdbRequest) -> StorageError {
    failed(request.error().ok().flatten().map_or(JsValue::NULL, JsValue::from))
}

/// Many requests of one transaction, each with what it is for. The way to the database and back takes longer than most answers, so
/// some are always under way. The platform answers in order, and each in a task of its own: none is missed.
pub(super) struct Ahead<T, Requests> {
    requests: Requests,
    made: VecDeque<(T, IdbRequest)>,
}

impl<T, Requests: Iterator<Item = Result<(T, IdbRequest), JsValue>>> Ahead<T, Requests> {
    pub(super) fn new(requests: Requests) -> Self {
        Self { requests, made: VecDeque::new() }
    }

    /// Nothing else may be waited for between two calls.
    pub(super) async fn next(&mut self) -> Result<Option<(T, JsValue)>, StorageError> {
        for request in self.requests.by_ref().take(AHEAD - self.made.len()) {
            self.made.push_back(request.map_err(failed)?);
        }
        let Some((purpose, request)) = self.made.pop_front() else { return Ok(None) };
        Ok(Some((purpose, result(&request).await?)))
    }
}

/// How a transaction ends. Made before its first request.
pub(super) struct End {
    transaction: IdbTransaction,
    first: First,
}

impl End {
    pub(super) fn of(transaction: &IdbTransaction) -> Self {
        Self { transaction: transaction.clone(), first: First::of(transaction, &["complete", "abort"]) }
    }

    /// `complete` is the only success. An abort undid everything.
    pub(super) async fn reached(self) -> Result<(), StorageError> {
        match self.first.happened().await.as_str() {
            "complete" => Ok(()),
            _ => match self.transaction.error() {
                Some(why) => Err(failed(why.into())),
                None => Err(StorageError {
                    outcome: Outcome::Definite,
                    kind: StorageErrorKind::Aborted,
                    detail: "the transaction was aborted".to_owned(),
                }),
            },
        }
    }
}
