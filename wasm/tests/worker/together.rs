//! Waiting for several things at once.

use std::future::pending;

use futures::{FutureExt, channel::oneshot};
use ottla_wasm::together;
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test]
fn results_come_in_the_order_of_the_work_whichever_ends_first() {
    let (senders, receivers): (Vec<_>, Vec<_>) = (0..3).map(|_| oneshot::channel()).unzip();
    let mut all = Box::pin(together::all(receivers));
    for (number, sender) in senders.into_iter().enumerate().rev() {
        assert_eq!((&mut all).now_or_never(), None);
        sender.send(number).unwrap();
    }
    assert_eq!(all.now_or_never(), Some(vec![Ok(0), Ok(1), Ok(2)]));
}

#[wasm_bindgen_test]
fn a_failure_does_not_wait_for_the_others() {
    let work = [Some(Ok(1)), None, Some(Err("third")), None].map(|outcome| async move {
        match outcome {
            Some(outcome) => outcome,
            None => pending().await,
        }
    });
    assert_eq!(together::try_all(work).now_or_never(), Some(Err("third")));
}
