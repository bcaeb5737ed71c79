//! Our uniform assignor beside Apache Kafka's (KIP-848). Who gets which partition hangs on Java's hash tables there, so what is
//! compared is what it is for: how even the shares are, and how many partitions members have to give up.

use ottla_core::{
    coordinator::group::assign::{Subscriber, Subscribers, assign},
    ids::TopicId,
    rng::Rng,
    sorted::SortedMap,
};

use crate::tools::{java, run};

#[derive(Clone, Copy, Debug, Default)]
struct Cost {
    taken: usize,
    /// The sum of the squares of the shares, above that of equal ones.
    unevenness: usize,
}

impl Cost {
    fn of(taken: usize, shares: &[usize]) -> Self {
        let equal = |at: usize| (shares.iter().sum::<usize>() + at) / shares.len();
        let least: usize = (0..shares.len()).map(|at| equal(at).pow(2)).sum();
        Self { taken, unevenness: shares.iter().map(|share| share.pow(2)).sum::<usize>() - least }
    }

    fn plus(self, other: Self) -> Self {
        Self { taken: self.taken + other.taken, unevenness: self.unevenness + other.unevenness }
    }
}

/// Members come and go, and topics grow. Each epoch as `Spread.java` reads it, and what our assignment costs.
fn epochs(seed: u64, read_the_same: bool) -> Vec<(String, Cost)> {
    let mut rng = Rng::new(seed);
    let mut topics: SortedMap<_, _> =
        (0..rng.one_of(&[1, 2, 3, 5])).map(|topic| (TopicId([topic; 16]), 1 + rng.below(24) as i32)).collect();
    let mut members = Subscribers::new();
    let epoch = |_| {
        topics.values_mut().for_each(|count| *count += rng.one_of(&[0, 0, 0, 0, 1, 5]));
        members.retain(|_, _| !rng.one_in(6));
        for _ in 0..rng.below(3) + u64::from(members.is_empty()) {
            let surely = rng.below(topics.len() as u64) as u8;
            let read = topics.keys().filter(|topic| read_the_same || topic.0[0] == surely || rng.one_in(2));
            let member = Subscriber { topics: read.copied().collect(), ..Subscriber::default() };
            members.insert(rng.next_u64().to_string().into(), member);
        }
        let (line, targets) = (line(&topics, &members), assign("uniform", &members, &topics));
        let mut taken = 0;
        for (id, member) in members.iter_mut() {
            taken += member.before.iter().filter(|had| !targets[id].contains(had)).count();
            member.before = targets[id].clone();
        }
        (line, Cost::of(taken, &Vec::from_iter(targets.values().map(|target| target.len()))))
    };
    (0..10).map(epoch).collect()
}

fn line(topics: &SortedMap<TopicId, i32>, members: &Subscribers) -> String {
    let mut line: String = topics.values().map(|count| format!("{count} ")).collect();
    for member in members.values() {
        line += ";";
        line.extend(member.topics.iter().map(|topic| format!("{} ", topic.0[0])));
        line.extend(member.before.iter().map(|had| format!("{}-{} ", had.topic.0[0], had.partition)));
    }
    line + "\n"
}

#[test]
fn our_uniform_assignor_is_as_even_and_as_sticky_as_that_of_apache_kafka() {
    let [alike, unlike] = [true, false].map(|same| Vec::from_iter((0..300).flat_map(|seed| epochs(seed, same))));
    let script: String = alike.iter().chain(&unlike).map(|(line, _)| &**line).collect();
    let said = run(&mut java("assignor/Spread.java"), script.as_bytes()).expect_success();
    let mut said = std::str::from_utf8(&said).unwrap().lines().map(|line| {
        let numbers: Vec<usize> = line.split(' ').map(|word| word.parse().expect("a number")).collect();
        Cost::of(numbers[0], &numbers[1..])
    });
    for (line, ours) in &alike {
        let theirs = said.next().expect("a line for each epoch");
        assert!(ours.unevenness == 0 && ours.taken <= theirs.taken, "{line}{ours:?}, and Kafka {theirs:?}");
    }
    // Where members read different topics neither finds the best there is, and now one is better, now the other.
    let ours = unlike.iter().map(|(_, cost)| *cost).fold(Cost::default(), Cost::plus);
    let theirs = said.fold(Cost::default(), Cost::plus);
    let is_as_even = ours.unevenness <= theirs.unevenness + theirs.unevenness / 500;
    assert!(is_as_even && ours.taken <= theirs.taken, "{ours:?}, and Kafka {theirs:?}");
}
