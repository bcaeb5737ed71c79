//! Our consumers with Apache Kafka's brokers, and who reads what by our word and by Apache Kafka's.

use std::{fmt::Write, sync::Arc};

use ottla_core::{
    client::consumer::assignor::{
        Assigned, Subscriber, Topics,
        subscriber::{Kept, read_assignment},
    },
    config::consumer::{Assignor, Assignors, GroupProtocol},
    config::value::Value,
    rng::Rng,
};
use ottla_tests::{
    moving::records_are_moved_once,
    sharing::three_share_a_topic,
    together::{a_coordinator_tells_of_each_group, a_leader_tells_of_each_partition},
};

use super::apache::apache;
use crate::tools::{java, run};

#[test]
fn our_consumers_share_a_topic_of_apache_kafka() {
    three_share_a_topic(apache(), "shared-by-ours", GroupProtocol::Consumer);
}

#[test]
fn our_consumers_share_a_topic_of_apache_kafka_among_themselves() {
    three_share_a_topic(apache(), "shared-as-ever", GroupProtocol::Classic);
}

#[test]
fn our_producer_moves_records_of_apache_kafka_in_transactions() {
    records_are_moved_once(apache(), "moved-by-ours-from", "moved-by-ours-to");
}

#[test]
fn our_client_asks_apache_kafka_about_many_together() {
    a_leader_tells_of_each_partition(apache(), "led-together");
    a_coordinator_tells_of_each_group(apache(), "coordinated-together");
}

/// A generation of a group.
struct Generation {
    assignor: Assignor,
    topics: Topics,
    members: Vec<Subscriber>,
    assigned: Assigned,
}

/// Members come, go and stay away for a generation, and topics grow.
fn generations(assignor: Assignor, seed: u64) -> Vec<Generation> {
    let mut rng = Rng::new(seed);
    let read_the_same = rng.below(2) == 0;
    let mut topics: Topics = (0..1 + rng.below(4)).map(|topic| (format!("topic-{topic}").into(), 0)).collect();
    let mut members: Vec<(Subscriber, Option<Kept>)> = Vec::new();
    let mut generations = Vec::new();
    for generation in 1..8 {
        topics.values_mut().for_each(|count| *count += rng.below(if generation == 1 { 12 } else { 2 }) as u32);
        if rng.below(3) == 0 && members.len() > 1 {
            members.remove(rng.below(members.len() as u64) as usize);
        }
        for _ in 0..rng.below(3) + u64::from(members.is_empty()) {
            let mut read: Vec<Arc<str>> = topics.keys().cloned().collect();
            if !read_the_same {
                read.retain(|_| rng.below(3) > 0);
            }
            if read.is_empty() {
                read.push("topic-0".into());
            }
            let id = format!("client-{:016x}", rng.next_u64());
            let instance = (rng.below(4) == 0).then(|| format!("instance-{}", rng.below(1_000_000)));
            members.push((Subscriber { id, instance, topics: read, ..Subscriber::default() }, None));
        }
        for (member, kept) in &mut members {
            member.user_data = Kept::user_data(kept.as_ref(), assignor);
            member.generation = kept.as_ref().map(|kept| kept.generation);
            member.owned = match kept {
                Some(kept) if assignor.is_cooperative() => kept.partitions.clone(),
                _ => Vec::new(),
            };
        }
        let said: Vec<Subscriber> = members.iter().map(|(member, _)| member.clone()).collect();
        let assigned = assignor.assign(&topics, &said);
        for ((_, kept), partitions) in members.iter_mut().zip(&assigned) {
            // Some did not hear of it.
            if rng.below(8) > 0 {
                *kept = Some(Kept { assignor, generation, partitions: partitions.clone() });
            }
        }
        generations.push(Generation { assignor, topics: topics.clone(), members: said, assigned });
    }
    generations
}

/// As the Java program reads it.
fn lines(of: &Generation) -> String {
    let mut lines = format!("group {}", Assignors(vec![of.assignor]).print());
    of.topics.iter().for_each(|(topic, count)| write!(lines, " {topic}={count}").unwrap());
    for member in &of.members {
        let instance = member.instance.as_deref().unwrap_or("-");
        write!(lines, "\nmember {} {instance} {}", member.id, hex::encode(member.write())).unwrap();
    }
    lines + "\nassign\n"
}

#[test]
fn members_are_given_what_the_java_client_gives_them() {
    let seeds = Assignor::ALL.into_iter().flat_map(|assignor| (0..60).map(move |seed| (assignor, seed)));
    let all: Vec<Generation> = seeds.flat_map(|(assignor, seed)| generations(assignor, seed)).collect();
    let said = run(&mut java("consumer/Assign.java"), all.iter().map(lines).collect::<String>().as_bytes());
    let said = String::from_utf8(said.expect_success()).unwrap();
    let mut said = said.lines();
    let (mut moved, mut wrong) = (0, Vec::new());
    for (index, generation) in all.iter().enumerate() {
        let mut members: Vec<_> = generation.members.iter().zip(&generation.assigned).collect();
        members.sort_by_key(|(member, _)| &member.id);
        for (member, ours) in members {
            let words: Vec<&str> = said.next().unwrap().split(' ').collect();
            assert_eq!(words[..2], [&member.id, &hex::encode(member.write())]);
            let mut theirs = read_assignment(&hex::decode(words[2]).unwrap()).unwrap();
            let mut ours = ours.clone();
            ours.sort();
            theirs.sort();
            moved += usize::from(ours != member.owned);
            if ours != theirs {
                wrong.push(format!("{index} {:?} {}: {ours:?} and not {theirs:?}", generation.assignor, member.id));
            }
        }
    }
    assert!(moved > 1_000, "{moved}");
    assert!(wrong.is_empty(), "{} of {moved}: {}", wrong.len(), wrong[..wrong.len().min(10)].join("\n"));
}
