//! ElectLeaders, AlterPartitionReassignments and ListPartitionReassignments, where there is one broker to lead and to move to.

use kafka_wire::{
    AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse, ElectLeadersRequest, ElectLeadersResponse,
    ListPartitionReassignmentsRequest,
    alter_partition_reassignments_request::{ReassignablePartition, ReassignableTopic},
    elect_leaders_request::TopicPartitions,
    list_partition_reassignments_request::ListPartitionReassignmentsTopics,
};
use kafka_wire_core::StrBytes;
use ottla_core::wire::Api;

use super::{Both, compare, compare_clusters, with};

fn electing(kind: i8, topics: Option<&[(&str, &[i32])]>) -> ElectLeadersRequest {
    with(|request: &mut ElectLeadersRequest| {
        request.election_type = kind;
        request.timeout_ms = 30_000;
        let asked = |(name, partitions): &(&str, &[i32])| {
            with(|topic: &mut TopicPartitions| {
                (topic.topic, topic.partitions) = (StrBytes::from(*name), partitions.to_vec());
            })
        };
        request.topic_partitions = topics.map(|topics| topics.iter().map(asked).collect());
    })
}

/// Each in an order of its own; other tests have topics too.
fn settle_elected(answer: &mut ElectLeadersResponse, name: &str) {
    answer.replica_election_results.retain(|topic| [name, "elected-missing"].contains(&&*topic.topic));
    answer.replica_election_results.sort_by(|left, right| left.topic.cmp(&right.topic));
}

#[test]
fn leaders_are_elected_or_need_not_be() {
    compare(|both| elect(both, "elected-alone"));
    compare_clusters(|both| elect(both, "elected"));
}

fn elect(both: &mut Both, name: &str) {
    both.create(name, 2, &[]);
    for version in Api::ElectLeaders.served() {
        let kinds: &[i8] = if version == 0 { &[0] } else { &[0, 1, 2, -1] };
        for &kind in kinds {
            for (what, topics) in [
                ("led", Some(&[(name, &[0, 1][..])][..])),
                ("missing", Some(&[(name, &[7, -1]), ("elected-missing", &[0])])),
                ("no partitions", Some(&[(name, &[])])),
                ("nothing", Some(&[])),
                ("everything", None),
            ] {
                let what = format!("{what}, {kind}");
                both.ask_settled(&what, version, |_| electing(kind, topics), |answer| settle_elected(answer, name));
            }
        }
    }
}

fn moving(topic: &str, partitions: &[(i32, Option<&[i32]>)]) -> AlterPartitionReassignmentsRequest {
    with(|request: &mut AlterPartitionReassignmentsRequest| {
        request.timeout_ms = 30_000;
        request.topics = vec![with(|asked: &mut ReassignableTopic| {
            asked.name = StrBytes::from(topic);
            let partitions = partitions.iter().map(|(index, replicas)| {
                with(|asked: &mut ReassignablePartition| {
                    (asked.partition_index, asked.replicas) = (*index, replicas.map(<[i32]>::to_vec));
                })
            });
            asked.partitions = partitions.collect();
        })];
    })
}

fn settle_moved(answer: &mut AlterPartitionReassignmentsResponse) {
    answer.responses.sort_by(|left, right| left.name.cmp(&right.name));
}

#[test]
fn partitions_move_or_are_refused() {
    compare(|both| reassign(both, "moved-alone"));
    compare_clusters(|both| reassign(both, "moved"));
}

fn reassign(both: &mut Both, name: &str) {
    both.create(name, 2, &[]);
    for version in Api::AlterPartitionReassignments.served() {
        type Moves<'a> = &'a [(i32, Option<&'a [i32]>)];
        let cases: &[(&str, &str, Moves<'_>)] = &[
            ("where it is", name, &[(0, Some(&[1]))]),
            ("nowhere", name, &[(0, Some(&[]))]),
            ("to nobody", name, &[(0, Some(&[2])), (1, Some(&[-1]))]),
            ("twice to one", name, &[(0, Some(&[1, 1]))]),
            ("back", name, &[(0, None)]),
            ("a missing partition", name, &[(5, Some(&[1])), (5, None)]),
            ("a missing topic", "moved-missing", &[(0, Some(&[1])), (0, None)]),
            ("no partitions", name, &[]),
        ];
        for (what, topic, partitions) in cases {
            for may_change in [true, false] {
                if !may_change && version == 0 {
                    continue;
                }
                let mut request = moving(topic, partitions);
                request.allow_replication_factor_change = may_change;
                let what = format!("{what}, {may_change}");
                both.ask_settled(&what, version, |_| request.clone(), settle_moved);
            }
        }
        both.ask("nothing", version, |_| AlterPartitionReassignmentsRequest::default());
    }
    let listing = |topics: Option<&[(&str, &[i32])]>| {
        let asked = |(name, partitions): &(&str, &[i32])| {
            with(|topic: &mut ListPartitionReassignmentsTopics| {
                (topic.name, topic.partition_indexes) = (StrBytes::from(*name), partitions.to_vec());
            })
        };
        with(|request: &mut ListPartitionReassignmentsRequest| {
            request.topics = topics.map(|topics| topics.iter().map(asked).collect());
        })
    };
    both.ask("all moves", 0, |_| listing(None));
    both.ask("no moves", 0, |_| listing(Some(&[])));
    both.ask("some moves", 0, |_| listing(Some(&[(name, &[0, 9]), ("moved-missing", &[0])])));
}
