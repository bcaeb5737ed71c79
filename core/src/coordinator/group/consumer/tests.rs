//! Members that heartbeat in any order, whose answers are lost, and who come and go.

use std::assert_matches;

use super::*;
use crate::{
    coordinator::{Refusal, TopicView},
    error::ErrorCode,
    rng::Rng,
};
use proptest::prelude::*;

/// Two topics; the second has `0` partitions more than the first.
#[derive(Debug)]
struct Topics(i32);

impl TopicView for Topics {
    fn version(&self) -> u64 {
        self.0 as u64
    }

    fn topic(&self, name: &str) -> Option<(TopicId, i32)> {
        let number = ["one", "two"].iter().position(|known| *known == name)? as u8;
        Some((TopicId([number + 1; 16]), 5 + i32::from(number) * self.0))
    }

    fn name(&self, topic: TopicId) -> Option<&str> {
        ["one", "two"].get(usize::from(topic.0[0]) - 1).copied()
    }

    fn names(&self) -> Vec<&str> {
        vec!["one", "two"]
    }
}

struct Client {
    id: MemberId,
    epoch: i32,
    owned: Assigned,
    is_gone: bool,
}

struct Stage {
    id: GroupId,
    group: ConsumerGroup,
    topics: Topics,
    clients: Vec<Client>,
}

impl Stage {
    fn new(clients: u64) -> Self {
        let client =
            |index| Client { id: format!("m{index}").into(), epoch: 0, owned: Assigned::new(), is_gone: false };
        let group = ConsumerGroup::default();
        Self { id: "g".into(), group, topics: Topics(1), clients: (0..clients).map(client).collect() }
    }

    fn decide(&mut self, records: &[OffsetsRecord]) {
        records.iter().for_each(|record| self.group.apply(record));
        let mut held = Assigned::new();
        for member in self.group.members.values() {
            for partition in member.assigned.iter().chain(&member.revoking) {
                assert!(held.insert(*partition), "G1: {partition:?} is given to two members");
            }
        }
    }

    fn beat(&mut self, index: usize, is_lost: bool) -> Result<(), Refusal> {
        let client = &self.clients[index];
        let beating = Beating {
            member: Arc::clone(&client.id),
            epoch: client.epoch,
            rebalance_timeout: Some(1000),
            topics: Some(vec!["one".into(), "two".into()]),
            owned: Some(client.owned.clone()),
            ..Beating::default()
        };
        let before = self.group.members.get(&client.id).map_or(0, |member| member.epoch);
        let (records, beaten) = heartbeat((&self.id, &self.group), &beating, &self.topics, true)?;
        assert!(beaten.epoch >= before, "G2: its epoch fell from {before} to {}", beaten.epoch);
        self.decide(&records);
        if !is_lost {
            let client = &mut self.clients[index];
            client.epoch = beaten.epoch;
            client.owned = beaten.assignment.unwrap_or_else(|| client.owned.clone());
        }
        Ok(())
    }

    /// Its session is over: it has nothing, wherever it is.
    fn expire(&mut self, index: usize) {
        let id = Arc::clone(&self.clients[index].id);
        if self.group.members.contains_key(&id) {
            let records = remove((&self.id, &self.group), &[id], &self.topics);
            self.decide(&records);
        }
        (self.clients[index].epoch, self.clients[index].owned) = (0, Assigned::new());
    }

    fn beat_or_rejoin(&mut self, index: usize, is_lost: bool) {
        match self.beat(index, is_lost) {
            Ok(()) => {}
            Err(refusal) => {
                assert_matches!(refusal.error, ErrorCode::FencedMemberEpoch | ErrorCode::UnknownMemberId);
                self.expire(index);
            }
        }
    }
}

/// G4, where the next coordinator's log has only the first batches of a dismissal.
#[test]
fn whatever_part_of_a_dismissal_is_kept_those_who_stay_get_all_partitions() {
    let settle = |stage: &mut Stage, clients: usize| {
        (0..5).for_each(|_| (0..clients).for_each(|index| stage.beat_or_rejoin(index, false)));
        stage.clients[..clients].iter().map(|client| client.owned.len()).sum::<usize>()
    };
    for kept in 0..=7 {
        let mut stage = Stage::new(4);
        assert_eq!(settle(&mut stage, 4), 11);
        let records = remove((&stage.id, &stage.group), &["m2".into(), "m3".into()], &stage.topics);
        assert_eq!(records.len(), 7);
        stage.decide(&records[..kept]);
        [2, 3].into_iter().for_each(|index| stage.expire(index));
        assert_eq!(settle(&mut stage, 2), 11, "with {kept} of its records");
    }
}

proptest! {
    // G1, G2, G3 and G4 after every heartbeat, L7 at the end.
    #[test]
    fn a_group_settles_and_nobody_ever_shares_a_partition(seed: u64, clients in 1_u64..6) {
        let mut rng = Rng::new(seed);
        let mut stage = Stage::new(clients);
        for _ in 0..120 {
            let index = rng.below(clients) as usize;
            match rng.below(20) {
                0 => stage.clients[index].is_gone = !stage.clients[index].is_gone,
                1 => stage.topics.0 += 1,
                _ => {}
            }
            match stage.clients[index].is_gone {
                true => stage.expire(index),
                false => stage.beat_or_rejoin(index, rng.below(6) == 0),
            }
        }
        stage.clients.iter_mut().for_each(|client| client.is_gone = false);
        for _ in 0..8 {
            (0..clients as usize).for_each(|index| stage.beat_or_rejoin(index, false));
        }
        prop_assert_eq!(stage.group.state_name(), "Stable");
        let mut all = 0;
        for client in &stage.clients {
            prop_assert_eq!(Some(&client.owned), stage.group.targets.get(&client.id), "G3");
            prop_assert_eq!(client.epoch, stage.group.epoch, "G3");
            all += client.owned.len() as i32;
        }
        prop_assert_eq!(all, 10 + stage.topics.0, "G4");
    }
}

#[test]
fn a_partition_waits_until_its_owner_gave_it_up() {
    // G05
    let mut stage = Stage::new(2);
    stage.beat(0, false).unwrap();
    assert_eq!(stage.clients[0].owned.len(), 11);
    stage.beat(1, false).unwrap();
    assert!(stage.clients[1].owned.is_empty());
    // It is told, and says that it has the rest.
    stage.beat(0, false).unwrap();
    stage.beat(1, false).unwrap();
    assert!(stage.clients[1].owned.is_empty(), "nothing is given up yet");
    stage.beat(0, false).unwrap();
    stage.beat(1, false).unwrap();
    let owned = |index: usize| stage.clients[index].owned.len();
    assert_eq!(owned(0) + owned(1), 11);
    assert!(owned(1) >= 5);
}

#[test]
fn who_is_behind_or_ahead_is_fenced() {
    let mut stage = Stage::new(2);
    stage.beat(0, false).unwrap();
    stage.clients[0].epoch = 7;
    assert_eq!(stage.beat(0, false).unwrap_err().error, ErrorCode::FencedMemberEpoch);
    stage.clients[1].epoch = 1;
    assert_eq!(stage.beat(1, false).unwrap_err().error, ErrorCode::UnknownMemberId);
}

#[test]
fn who_did_not_hear_that_there_is_more_to_give_up_is_not_fenced() {
    let mut stage = Stage::new(3);
    [0, 1, 0, 2].into_iter().for_each(|index| stage.beat(index, false).unwrap());
    let before = stage.clients[0].owned.len();
    stage.beat(0, true).unwrap();
    assert!(stage.group.members[&stage.clients[0].id].assigned.len() < before);
    stage.beat(0, false).unwrap();
    assert!(stage.clients[0].owned.len() < before);
}

#[test]
fn an_expression_stands_for_the_topics_there_are() {
    let mut stage = Stage::new(1);
    let mut beating = Beating {
        member: "m0".into(),
        rebalance_timeout: Some(1000),
        topics: Some(vec!["one".into()]),
        regex: Some("t.*".into()),
        owned: Some(Assigned::new()),
        ..Beating::default()
    };
    let mut beat = |stage: &mut Stage, regex: &str| {
        beating.regex = Some(regex.into());
        let (records, beaten) = heartbeat((&stage.id, &stage.group), &beating, &stage.topics, true)?;
        stage.decide(&records);
        (beating.epoch, beating.owned) = (beaten.epoch, Some(beaten.assignment.clone().unwrap_or_default()));
        Ok::<_, Refusal>(beaten.assignment.map(|assignment| assignment.len()))
    };
    assert_eq!(beat(&mut stage, "t.*"), Ok(Some(11)));
    let unread = |group: &ConsumerGroup| {
        let mut topics = SortedSet::from_iter(["two", "three"]);
        group.remove_subscribed(&mut topics);
        topics
    };
    assert!(unread(&stage.group).is_empty());
    let refused = beat(&mut stage, "t(").unwrap_err();
    assert_eq!(refused.error, ErrorCode::InvalidRegularExpression);
    assert_eq!(beat(&mut stage, ""), Ok(Some(5)));
    assert!(unread(&stage.group).contains("two"));
}
