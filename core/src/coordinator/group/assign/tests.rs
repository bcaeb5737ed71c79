use super::*;
use crate::rng::Rng;
use proptest::prelude::*;

fn topic(number: u8) -> TopicId {
    TopicId([number; 16])
}

/// Members that subscribe to some of the topics, each with what `before` gave it.
fn subscribers(rng: &mut Rng, count: u64, topics: u8, before: &Targets) -> Subscribers {
    let member = |index: u64| {
        let id: MemberId = format!("m{index}").into();
        let topics = (0..topics).filter(|_| rng.below(3) > 0).map(topic).collect();
        (Arc::clone(&id), Subscriber { instance: None, topics, before: before.get(&id).cloned().unwrap_or_default() })
    };
    (0..count).map(member).collect()
}

fn assert_each_once(members: &Subscribers, topics: &SortedMap<TopicId, i32>, targets: &Targets) {
    let mut owners: SortedMap<TopicPartition, &MemberId> = SortedMap::new();
    for (id, target) in targets {
        for partition in target {
            assert!(members[id].topics.contains(&partition.topic), "G4: {id} does not read it");
            assert!(owners.insert(*partition, id).is_none(), "G4: {partition:?} is assigned twice");
        }
    }
    let is_read = |topic: &TopicId| members.values().any(|member| member.topics.contains(topic));
    let expected: i32 = topics.iter().filter(|(topic, _)| is_read(topic)).map(|(_, count)| *count).sum();
    assert_eq!(owners.len() as i32, expected, "G4: every partition that is read is assigned");
}

proptest! {
    #[test]
    fn every_partition_that_is_read_is_assigned_once(seed: u64, members in 1_u64..8, partitions in 0_i32..12) {
        let mut rng = Rng::new(seed);
        let topics: SortedMap<TopicId, i32> = (0..4).map(|number| (topic(number), partitions + i32::from(number))).collect();
        for assignor in ASSIGNORS {
            let mut before = Targets::new();
            for _ in 0..3 {
                let members = subscribers(&mut rng, members, 4, &before);
                before = assign(assignor, &members, &topics);
                assert_each_once(&members, &topics, &before);
            }
        }
    }
}

fn all_of(ids: &[&str], before: &Targets) -> Subscribers {
    let member = |id: &&str| {
        let topics = [topic(1)].into_iter().collect();
        (
            MemberId::from(*id),
            Subscriber { instance: None, topics, before: before.get(*id).cloned().unwrap_or_default() },
        )
    };
    ids.iter().map(member).collect()
}

#[test]
fn little_moves_and_nobody_has_two_more_than_another() {
    let topics: SortedMap<TopicId, i32> = [(topic(1), 10)].into_iter().collect();
    let first = assign("uniform", &all_of(&["a", "b"], &Targets::new()), &topics);
    let second = assign("uniform", &all_of(&["a", "b", "c"], &first), &topics);
    let sizes: Vec<usize> = second.values().map(|target| target.len()).collect();
    assert!(sizes.iter().all(|size| (3..=4).contains(size)), "{sizes:?}");
    for id in ["a", "b"] {
        assert!(second[id].iter().all(|partition| first[id].contains(partition)), "{id} keeps what it has");
    }
}

#[test]
fn who_stays_is_given_nothing_when_another_joins() {
    let ids = ["a", "b", "c", "d", "e", "f"];
    for partitions in 1..40 {
        let topics: SortedMap<TopicId, i32> = [(topic(1), partitions)].into_iter().collect();
        let mut before = assign("uniform", &all_of(&ids[..1], &Targets::new()), &topics);
        for count in 2..=ids.len() {
            let after = assign("uniform", &all_of(&ids[..count], &before), &topics);
            for (id, had) in &before {
                assert!(after[id].iter().all(|partition| had.contains(partition)), "{id} of {count}, {partitions}");
            }
            before = after;
        }
    }
}

#[test]
fn ranges_follow_each_other() {
    let topics: SortedMap<TopicId, i32> = [(topic(1), 5)].into_iter().collect();
    let targets = assign("range", &all_of(&["a", "b"], &Targets::new()), &topics);
    let of = |id: &str| targets[id].iter().map(|partition| partition.partition).collect::<Vec<_>>();
    assert_eq!((of("a"), of("b")), (vec![0, 1, 2], vec![3, 4]));
}
