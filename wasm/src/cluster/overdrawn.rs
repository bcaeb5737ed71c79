//! Deleting a topic when the browser takes no write at all.
//!
//! Other clusters of the site, or Chromium's own files, can go past the quota by more than the room that was kept back.
//! Then not even the decision to delete can be written. A transaction that only deletes is still taken, and its room comes back
//! once every database was closed for a while. So the logs go first, under brokers that have ended, and the decision follows.

use std::{rc::Rc, time::Duration};

use gloo_timers::future::sleep;
use ottla_core::{effect::WriteOp, host::Storage, log::layout};
use ottla_js::error::Refusal;

use super::{Cluster, STARTS_MAX, seat::Seat};
use crate::{idb::REST, together};

/// Between two looks, and how many there are: longer than the reserve takes to help, and a read-only dir to try again.
const LOOK: Duration = Duration::from_millis(200);
const LOOKS: u32 = 70;
/// Of all that is stored a topic has one part in so many at least. For less, brokers that can be read are not ended.
const SHARE: u64 = 10;

impl Cluster {
    /// Whether there is no room, and the topic takes enough of it and may be deleted.
    pub(super) async fn needs_room_of(&self, topic: &str) -> bool {
        let seats = self.0.seats().unwrap_or_default();
        let config = self.0.home.options.broker_config(self.0.home.brokers);
        let may_go = !topic.starts_with("__") && config.is_ok_and(|config| config.delete_topics);
        if !may_go || !is_out_of_room(&seats).await {
            return false;
        }
        let (mut of_topic, mut of_all) = (0, 0);
        for seat in &seats {
            let (bytes, used) = self.logs_of(seat, topic, false).await.unwrap_or_default();
            (of_topic, of_all) = (of_topic + bytes, of_all + used);
        }
        of_topic * SHARE > of_all
    }

    /// Removes the logs of a topic that is being deleted, unless room comes without that. Whether it did.
    pub(super) async fn make_room_of(&self, topic: &str) -> Result<bool, Refusal> {
        let seats = self.0.seats()?;
        for _ in 0..LOOKS {
            // Cuts outlast the brokers, and no decision might follow.
            if !is_out_of_room(&seats).await || self.has_cut_link() {
                return Ok(false);
            }
            sleep(LOOK).await;
        }
        // The cluster may have been stopped meanwhile, and be another tab's.
        let seats = self.0.seats()?;
        let ran: Vec<_> = seats.iter().filter(|seat| seat.is_running()).collect();
        for seat in &seats {
            seat.end();
            seat.may_be_shorter.set(true);
        }
        // What stays where that fails goes with the topic.
        together::all(seats.iter().map(|seat| self.logs_of(seat, topic, true))).await;
        let mut started = Ok(());
        for _ in 0..STARTS_MAX {
            ran.iter().for_each(|seat| seat.end());
            sleep(REST).await;
            self.0.seats()?;
            ran.iter().for_each(|seat| drop(seat.trouble.replace(Some(Refusal::closed()))));
            started = self.reopen().await;
            if started.is_ok() {
                break;
            }
        }
        started.map(|()| true)
    }

    /// Bytes of the topic's logs in a log dir, and of everything there.
    async fn logs_of(&self, seat: &Seat, topic: &str, removes: bool) -> Result<(u64, u64), Refusal> {
        let storage = self.0.home.storage(seat).await.map_err(Refusal::of_opening)?;
        let of = |file: &str| Some(layout::parse_partition_dir(layout::parse(file)?.0)?.0 == topic);
        let mut files = storage.list(String::new()).await?;
        files.retain(|entry| of(&entry.file) == Some(true));
        let bytes = (files.iter().map(|entry| entry.len).sum(), storage.used());
        if removes {
            storage.commit(files.into_iter().map(|entry| WriteOp::Remove { file: entry.file }).collect(), true).await?;
        }
        Ok(bytes)
    }
}

/// Whether the browser has no room for most brokers. One that has ended does not say so (`Seat::figures`).
pub(super) async fn is_out_of_room(seats: &[Rc<Seat>]) -> bool {
    let figures = together::all(seats.iter().map(|seat| seat.figures())).await;
    figures.iter().filter(|figures| figures.is_out_of_room()).count() * 2 > seats.len()
}
