//! Whom a transactional producer asks: the coordinator of its id, and for offsets that of their group.

use crate::{client::group::find_coordinator, ids::BrokerId};

#[derive(Clone, Debug, Default)]
pub(super) struct Coordinators {
    own: Option<BrokerId>,
    /// The last one that offsets were sent for.
    group: String,
    of_group: Option<BrokerId>,
    /// Which of the two is asked, or looked for. The answer may come when its step has been given up.
    is_for_group: bool,
}

impl Coordinators {
    /// Before a request, while none is under way. `None`: to its own.
    pub fn turn_to(&mut self, group: Option<&str>) {
        self.is_for_group = group.is_some();
        if let Some(group) = group.filter(|group| *group != self.group) {
            (self.group, self.of_group) = (group.to_owned(), None);
        }
    }

    pub fn is_for_group(&self) -> bool {
        self.is_for_group
    }

    /// The one that it has turned to. `None`: it is to be looked for.
    pub fn current(&mut self) -> &mut Option<BrokerId> {
        if self.is_for_group { &mut self.of_group } else { &mut self.own }
    }

    /// The kind and the key by which FindCoordinator finds that one.
    pub fn key<'a>(&'a self, transactional_id: &'a str) -> (i8, &'a str) {
        match self.is_for_group {
            true => (find_coordinator::GROUP, &self.group),
            false => (find_coordinator::TRANSACTION, transactional_id),
        }
    }

    pub fn forget(&mut self, is_meant: impl Fn(BrokerId) -> bool) {
        for known in [&mut self.own, &mut self.of_group] {
            known.take_if(|broker| is_meant(*broker));
        }
    }
}
