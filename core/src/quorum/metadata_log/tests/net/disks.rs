//! What a test does to a member's disk, and finds there.

use super::{Happening, Net};
use crate::{
    effect::{Effect, StorageErrorKind},
    log::tests::world::Fault,
};

impl Net {
    pub fn fail_next_commit(&mut self, member: usize) {
        let world = &mut self.members[member].world;
        world.fault = Some((world.calls, Fault::Definite(StorageErrorKind::Aborted)));
    }

    /// Of a member that runs: not those of a recovery.
    pub fn fail_loads(&mut self, member: usize, count: u32) {
        self.members[member].failing_loads = count;
    }

    pub(super) fn fail_if_a_load(&mut self, member: usize) {
        let found = &mut self.members[member];
        if found.failing_loads > 0 && matches!(found.world.next_call(), Some(Effect::Load { .. })) {
            found.failing_loads -= 1;
            found.world.fault = Some((found.world.calls, Fault::Definite(StorageErrorKind::Aborted)));
        }
    }

    pub fn has_failing_loads(&self, member: usize) -> bool {
        self.members[member].failing_loads > 0
    }

    pub fn has_file(&self, member: usize, ending: &str) -> bool {
        self.members[member].world.disk.names().iter().any(|name| name.ends_with(ending))
    }

    /// Somebody else writes to the first file whose name ends so.
    pub fn damage(&mut self, member: usize, ending: &str, change: impl FnOnce(&mut Vec<u8>)) {
        let disk = &mut self.members[member].world.disk;
        let file = disk.names().into_iter().find(|name| name.ends_with(ending)).expect("there is such a file");
        disk.damage(&file, change);
    }

    pub fn lose_power(&mut self, member: usize) {
        let found = &mut self.members[member];
        if found.running.take().is_some() {
            let call = found.world.next_call().cloned();
            let is_done = found.world.rng.below(2) == 0;
            found.world.crash(call, is_done);
            let down = 10_000 + self.rng.below(3_000_000);
            self.after(down, Happening::Start { member });
        }
    }
}
