//! A database that is closed for a while under a broker that runs, to which that is a slow disk.
//!
//! Chromium counts its own files against the quota, and tidies them up only once no database of the site has been open for
//! a while. Until then nothing that is removed makes room.

use std::{rc::Rc, time::Duration};

use futures::{FutureExt, channel::oneshot};
use gloo_timers::future::sleep;
use ottla_core::effect::StorageError;
use wasm_bindgen_futures::spawn_local;

use super::{
    IdbStorage, Inner,
    directory::Directory,
    open::{Database, gone},
};

/// Longer than Chromium keeps its files open for nobody.
pub const REST: Duration = Duration::from_secs(3);

impl IdbStorage {
    /// Behind what was called so far, and before all that comes. A database that is another one afterwards stays closed.
    pub fn rest(&self) {
        let (inner, (ended, last)) = (Rc::clone(&self.0), oneshot::channel::<()>());
        let before = inner.last.replace(last.shared());
        spawn_local(async move {
            let _ = before.await;
            // Loads that waited for the same begin first.
            sleep(Duration::ZERO).await;
            if inner.rest().await.is_err() {
                inner.database().close();
            }
            drop(ended);
        });
    }
}

impl Inner {
    async fn rest(&self) -> Result<(), StorageError> {
        let before = self.database();
        before.let_go();
        sleep(REST).await;
        before.check_open()?;
        let database = Database::open(&self.name, false).await?;
        if Directory::read(&database.read()?).await?.list("") != self.directory.borrow().list("") {
            return Err(gone("the database was changed while it was closed"));
        }
        before.check_open()?;
        self.database.replace(Rc::new(database));
        Ok(())
    }
}
