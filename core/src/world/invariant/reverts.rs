//! The unclean election that no record calls one: a move is cancelled while none of the replicas from before it is in sync, and the
//! first of them is declared to be (Kafka's `PartitionReassignmentRevert`).

use crate::{ids::BrokerId, record::internal::metadata::PartitionChangeRecord};

/// Of one partition.
#[derive(Clone, Debug, Default)]
pub(super) struct Revert {
    /// `None`: as when it was made.
    in_sync: Option<Vec<BrokerId>>,
    adding: Vec<BrokerId>,
    /// Until another is in sync.
    pub declared: Option<BrokerId>,
}

impl Revert {
    pub fn on_change(&mut self, change: &PartitionChangeRecord) {
        if let Some(in_sync) = &change.isr {
            let ends_move =
                [&change.adding_replicas, &change.removing_replicas].into_iter().flatten().any(Vec::is_empty);
            let had_none = self.in_sync.as_ref().is_some_and(|before| before.iter().all(|id| self.adding.contains(id)));
            match in_sync[..] {
                [only] if ends_move && had_none && !self.adding.contains(&only) => self.declared = Some(only),
                _ => _ = self.declared.take_if(|declared| in_sync.iter().any(|id| id != declared)),
            }
            self.in_sync = Some(in_sync.clone());
        }
        if let Some(adding) = &change.adding_replicas {
            self.adding.clone_from(adding);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// After changes of who is in sync, and who is being added.
    fn declared(changes: &[(&[i32], &[i32])]) -> Option<BrokerId> {
        let (mut revert, ids) = (Revert::default(), |ids: &[i32]| Some(ids.iter().copied().map(BrokerId).collect()));
        for (in_sync, adding) in changes {
            revert.on_change(&PartitionChangeRecord {
                isr: ids(in_sync),
                adding_replicas: ids(adding),
                ..Default::default()
            });
        }
        revert.declared
    }

    #[test]
    fn only_who_is_put_in_sync_by_a_cancel_is_declared_so() {
        assert_eq!(declared(&[(&[2], &[2]), (&[1], &[])]), Some(BrokerId(1)));
        assert_eq!(declared(&[(&[2], &[2]), (&[1], &[]), (&[1, 3], &[])]), None);
        assert_eq!(declared(&[(&[1, 2], &[2]), (&[1], &[])]), None, "it was in sync");
        assert_eq!(declared(&[(&[], &[2]), (&[2], &[])]), None, "the move came to its end");
    }
}
