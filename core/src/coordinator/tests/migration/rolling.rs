//! Consumers that are switched from one protocol to the other, in any order.

use proptest::{prop_assert, prop_assert_eq, proptest};

use super::*;
use crate::{coordinator::group::classic::Leaving, sorted::sort};

/// A consumer that keeps to whichever protocol it speaks. Its requests have its index.
#[derive(Clone, Debug, Default)]
struct Client {
    is_classic: bool,
    is_cooperative: bool,
    /// What it reads; and what it was last told to, which is all that it keeps when it is heard of next.
    owned: Vec<PartitionIndex>,
    told: Vec<PartitionIndex>,
    id: MemberId,
    epoch: i32,
    next: Next,
}

#[derive(Clone, Debug, Default, PartialEq)]
enum Next {
    #[default]
    Join,
    Sync(Joined),
    Heartbeat,
    Wait,
}

impl Client {
    fn step(&mut self, index: u64, stage: &mut Stage) {
        if !self.is_classic {
            self.owned.clone_from(&self.told);
            let beaten = stage.beat(&beating(&format!("m{index}"), self.epoch, &self.owned)).unwrap();
            (self.told, self.epoch) = (given(&beaten), beaten.epoch);
            return self.take();
        }
        match std::mem::replace(&mut self.next, Next::Wait) {
            Next::Join => {
                self.owned.retain(|partition| self.is_cooperative && self.told.contains(partition));
                stage.ask_to_join(joining(index, &self.id, &self.owned));
            }
            Next::Sync(joined) => {
                let given = assign(&joined);
                let given: Vec<_> = given.iter().map(|(member, given)| (member, &given[..])).collect();
                stage.coordinator.sync(at(0), &OneTopic, &"g".into(), syncing(index, &joined, &given), stage.room);
            }
            Next::Heartbeat => match stage.coordinator.heartbeat(at(0), &"g".into(), (&self.id, None, self.epoch)) {
                Ok(()) => self.next = Next::Heartbeat,
                Err(error) => self.on_error(error),
            },
            Next::Wait => {}
        }
    }

    fn take(&mut self) {
        let new: Vec<_> = self.told.iter().filter(|partition| !self.owned.contains(partition)).copied().collect();
        self.owned.extend(new);
    }

    fn on_told(&mut self, told: Told) {
        match told {
            Told::Joined(Joined { error: Some(error), member, .. }) => {
                self.id = member;
                self.on_error(error);
            }
            Told::Joined(joined) => {
                (self.id, self.epoch) = (Arc::clone(&joined.member), joined.generation);
                self.next = Next::Sync(joined);
            }
            Told::Synced(Ok(synced)) => {
                self.told = listed(Assignment::decode(&synced.assignment).unwrap().partitions);
                self.take();
                self.next = if self.owned.len() > self.told.len() { Next::Join } else { Next::Heartbeat };
            }
            Told::Synced(Err(error)) => self.on_error(error),
            Told::Stored(_) => {}
        }
    }

    fn on_error(&mut self, error: ErrorCode) {
        match error {
            ErrorCode::RebalanceInProgress => {}
            ErrorCode::IllegalGeneration => self.owned.clear(),
            error => panic!("{error:?}"),
        }
        self.next = Next::Join;
    }

    /// It ends in good order, and begins anew with the other protocol.
    fn switch(&mut self, index: u64, stage: &mut Stage) {
        if self.is_classic {
            let leaving = [Leaving { member: Some(Arc::clone(&self.id)), instance: None }];
            _ = stage.coordinator.leave(at(0), &OneTopic, (RequestId(u64::MAX), &"g".into()), &leaving);
        } else if self.epoch > 0 {
            stage.beat(&beating(&format!("m{index}"), LEAVING, &[])).unwrap();
        }
        *self = Self { is_classic: !self.is_classic, is_cooperative: self.is_cooperative, ..Self::default() };
    }
}

/// As a leader: in turns, but nothing that another one says it has.
fn assign(joined: &Joined) -> Vec<(MemberId, Vec<PartitionIndex>)> {
    let owned = |at: usize| listed(Subscription::decode(&joined.members[at].2).unwrap().owned);
    let count = joined.members.len();
    let is_for = |at: usize, partition: PartitionIndex| {
        partition as usize % count == at && (0..count).all(|other| other == at || !owned(other).contains(&partition))
    };
    let given = |at: usize| (Arc::clone(&joined.members[at].0), (0..2).filter(|of| is_for(at, *of)).collect());
    (0..count).map(given).collect()
}

proptest! {
    // G1 by what the members read, after every step; G4, G8 and L7 at the end.
    #[test]
    fn members_switch_in_any_order_and_never_share_a_partition(seed: u64, count in 1_u64..5, is_cooperative: bool) {
        let (mut rng, mut stage) = (Rng::new(seed), Stage::new());
        let mut clients = vec![Client { is_classic: true, is_cooperative, ..Client::default() }; count as usize];
        for step in 0..200 {
            let index = if step < 120 { rng.below(count) } else { step % count };
            let client = &mut clients[index as usize];
            match step < 120 && client.next != Next::Wait && rng.below(10) == 0 {
                true => client.switch(index, &mut stage),
                false => client.step(index, &mut stage),
            }
            for (RequestId(index), told) in stage.settle(0) {
                clients.get_mut(index as usize).into_iter().for_each(|client| client.on_told(told.clone()));
            }
            let mut read: Vec<_> = clients.iter().flat_map(|client| client.owned.clone()).collect();
            sort(&mut read);
            prop_assert!(read.windows(2).all(|two| two[0] != two[1]), "G1 in step {step}: {clients:?}");
            prop_assert!(step < 199 || read == [0, 1], "L7: {clients:?}");
        }
        let kind = if clients.iter().all(|client| client.is_classic) { "classic" } else { "consumer" };
        prop_assert_eq!(stage.kind(), [(kind, "Stable")]);
        let next = stage.compacted();
        prop_assert_eq!(next.coordinator.committed(), stage.coordinator.committed());
    }
}
