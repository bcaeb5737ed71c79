//! What time does to transactions: those that last too long are aborted, and ids that nobody uses are forgotten.

use std::sync::Arc;

use super::{Status, Transaction, TransactionCoordinator, TransactionalId};
use crate::time::{self, Now};

impl TransactionCoordinator {
    /// T8: no transaction stays open for longer than its producer said, whatever became of that.
    pub(super) fn abort_late(&mut self, now: Now) {
        let is_late = |known: &Transaction| {
            known.status == Status::Ongoing && known.started.0.saturating_add(i64::from(known.timeout_ms)) < now.wall.0
        };
        let late: Vec<_> = self.select(is_late);
        late.iter().for_each(|(id, known)| self.fence(now, id, known));
    }

    pub(super) fn expire(&mut self, now: Now) {
        let expiration = time::long_millis(self.options.expiration);
        let is_expired =
            |known: &Transaction| is_idle(known) && known.updated.0.saturating_add(expiration) <= now.wall.0;
        for (id, _) in self.select(is_expired) {
            self.decide(&id, None, None);
        }
    }

    /// The one that would expire first.
    pub(super) fn longest_idle(&self) -> Option<TransactionalId> {
        let idle = self.decided().iter().filter(|(_, known)| is_idle(known));
        idle.min_by_key(|(_, known)| known.updated.0).map(|(id, _)| Arc::clone(id))
    }

    fn select(&self, is_it: impl Fn(&Transaction) -> bool) -> Vec<(TransactionalId, Transaction)> {
        let found = self.decided().iter().filter(|(_, known)| is_it(known));
        found.map(|(id, known)| (Arc::clone(id), known.clone())).collect()
    }
}

fn is_idle(known: &Transaction) -> bool {
    matches!(known.status, Status::Empty | Status::CompleteCommit | Status::CompleteAbort)
}
