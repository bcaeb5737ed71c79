//! Waiting for the same of every broker at once.
//!
//! `futures::future::try_join_all` is made anew for each kind of future, with all that it needs for thousands of them. Here it
//! gets one kind.

use futures::future::{LocalBoxFuture, try_join_all};

/// What each came to, in their order.
pub async fn all<T>(work: impl IntoIterator<Item = impl Future<Output = T>>) -> Vec<T> {
    let Ok(done) = try_all(work.into_iter().map(|one| async { Ok::<T, !>(one.await) })).await;
    done
}

/// The same, or the first one's error of those that have failed.
pub async fn all_ok<T, E>(work: impl IntoIterator<Item = impl Future<Output = Result<T, E>>>) -> Result<Vec<T>, E> {
    all(work).await.into_iter().collect()
}

/// The same, until one fails: then the others are dropped. Not for work on a database, whose requests would call what is freed.
pub async fn try_all<T, E>(work: impl IntoIterator<Item = impl Future<Output = Result<T, E>>>) -> Result<Vec<T>, E> {
    let (work, mut results): (Vec<_>, Vec<_>) = work.into_iter().map(|one| (one, None)).unzip();
    let mut boxed = Vec::<LocalBoxFuture<'_, Result<(), ()>>>::new();
    for (one, result) in work.into_iter().zip(&mut results) {
        boxed.push(Box::pin(async { result.insert(one.await).as_ref().map(drop).map_err(drop) }));
    }
    let _ = try_join_all(boxed).await;
    // Where one has no result, another has an error.
    results.into_iter().flatten().collect()
}
