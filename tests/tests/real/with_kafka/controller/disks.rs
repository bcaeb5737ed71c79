//! The log dirs that brokers name: replaced, added, failed (KIP-858) and cordoned (KIP-1066).

use ottla_core::{
    controller::Heartbeat,
    ids::{BrokerId, DirectoryId},
};

use super::history::{History, uuid};

pub fn disk(broker: BrokerId, number: i32) -> DirectoryId {
    DirectoryId(uuid(broker.0 * 10 + number))
}

/// Their count, and each.
pub fn words(disks: &[DirectoryId]) -> String {
    disks.iter().fold(disks.len().to_string(), |words, disk| format!("{words} {}", disk.0[15]))
}

impl History {
    pub fn disks_of(&self, broker: BrokerId) -> Vec<DirectoryId> {
        self.image().broker(broker).map_or(vec![disk(broker, 0)], |known| known.directories.clone())
    }

    /// Those of a run that begins. A few cannot be.
    pub fn next_disks(&mut self, broker: BrokerId, run: i32) -> Vec<DirectoryId> {
        let is_same_run = self.image().broker(broker).is_some_and(|known| known.incarnation.0 == uuid(run));
        if !self.do_disks_change || is_same_run || !self.rng.one_in(3) {
            return self.disks_of(broker);
        }
        let owner = BrokerId(broker.0 + self.slip());
        (0..self.rng.one_of(&[0, 1, 1, 1, 1, 2, 2, 2])).map(|_| disk(owner, self.rng.one_of(&[0, 1, 2]))).collect()
    }

    /// In a heartbeat that asks for nothing else. Kafka decides on both from the state before, and so edits partitions twice.
    pub fn tell_of_disks(&mut self, broker: BrokerId) {
        let plain = Heartbeat { wants_fence: !self.image().is_active(broker), ..self.alive(broker) };
        if plain.wants_shutdown {
            return;
        }
        let mut heartbeat = plain.clone();
        if self.rng.one_in(2) {
            heartbeat.offline_directories.push(disk(broker, self.rng.one_of(&[0, 1, 2])));
        }
        if self.rng.one_in(2) {
            heartbeat.cordoned_directories =
                Some(self.disks_of(broker).into_iter().filter(|_| self.rng.one_in(4)).collect());
        }
        self.heartbeat(&heartbeat);
        // With any change to a registration Kafka forgets how far that broker has followed.
        self.heartbeat(&plain);
    }
}
