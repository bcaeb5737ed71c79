//! Brokers whose databases were lost since the cluster last ran (decision 37).

use ottla_core::{
    host::Storage,
    log::layout::{self, LogFile, METADATA_TOPIC},
};
use ottla_js::error::Refusal;

use crate::storage::PageStorage;

/// Their ids. None where nobody has records to lose.
///
/// # Errors
/// Where most are: they could elect one of their own, and whoever has a log of a topic which that one lacks removes it.
pub(super) async fn find(storages: &[Result<PageStorage, Refusal>]) -> Result<Vec<i32>, Refusal> {
    let (mut emptied, mut has_records) = (Vec::new(), false);
    let of_metadata = layout::partition_dir(METADATA_TOPIC, 0);
    for (storage, id) in storages.iter().zip(1..) {
        let Ok(storage) = storage else { continue };
        let Ok(files) = storage.list(String::new()).await else { continue };
        let mut has_metadata = false;
        for found in files.iter().filter(|found| found.len > 0) {
            if let Some((dir, LogFile::Log(_) | LogFile::Checkpoint(..))) = layout::parse(&found.file) {
                *(if *dir == *of_metadata { &mut has_metadata } else { &mut has_records }) = true;
            }
        }
        if !has_metadata {
            emptied.push(id);
        }
    }
    // A broker on its own has no metadata log.
    if !has_records || storages.len() == 1 {
        return Ok(Vec::new());
    }
    let why = "most brokers' databases are lost or damaged, and the other's logs would be removed";
    if emptied.len() * 2 > storages.len() { Err(Refusal::new("cannot-open", why)) } else { Ok(emptied) }
}
