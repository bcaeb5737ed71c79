//! Transactions that are wrong: another epoch's end, markers of who was followed, offsets and records that nobody announced.

use std::collections::BTreeMap;

use kafka_wire::{
    AddOffsetsToTxnRequest, AddPartitionsToTxnRequest, AddPartitionsToTxnResponse, DeleteGroupsRequest,
    DescribeProducersRequest, DescribeProducersResponse, DescribeTransactionsRequest, DescribeTransactionsResponse,
    EndTxnRequest, FindCoordinatorRequest, InitProducerIdRequest, ListTransactionsRequest, ListTransactionsResponse,
    ProduceRequest, ProduceResponse, TxnOffsetCommitRequest, WriteTxnMarkersRequest, WriteTxnMarkersResponse,
    add_partitions_to_txn_request::AddPartitionsToTxnTopic,
    describe_producers_request::TopicRequest,
    produce_request::{PartitionProduceData, TopicProduceData},
    txn_offset_commit_request::{TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic},
    write_txn_markers_request::{WritableTxnMarker, WritableTxnMarkerTopic},
};
use ottla_core::{error::ErrorCode, wire::Api};

use super::{
    Both, Side, compare,
    groups::{fetching, find},
    offsets::listing,
    records::batch_at,
    text, with,
};

const ID: &str = "wrong";
const TOPIC: &str = "transactions";
const GROUP: &str = "strangers";

/// Of each side, by its name.
type Ids = BTreeMap<&'static str, i64>;

pub(super) fn init(id: &str) -> InitProducerIdRequest {
    with(|request: &mut InitProducerIdRequest| {
        (request.transactional_id, request.transaction_timeout_ms) = (Some(text(id)), 60_000);
    })
}

/// Both give the id to a producer, and know who coordinates the group.
pub(super) fn begin(both: &mut Both, id: &str) -> Ids {
    let begin_one = |side: &mut Side| {
        for (kind, key) in [(0, GROUP), (1, id)] {
            let find = with(|request: &mut FindCoordinatorRequest| (request.key_type, request.key) = (kind, text(key)));
            side.ask_until(3, &find, |told| told.error_code == 0);
        }
        (side.name, side.ask_until(4, &init(id), |told| told.error_code == 0).producer_id)
    };
    [&mut both.kafka, &mut both.ours].map(begin_one).into_iter().collect()
}

pub(super) fn adding(id: &str, producer: i64, epoch: i16, partition: i32) -> AddPartitionsToTxnRequest {
    with(|request: &mut AddPartitionsToTxnRequest| {
        request.v3_and_below_transactional_id = text(id);
        (request.v3_and_below_producer_id, request.v3_and_below_producer_epoch) = (producer, epoch);
        let topic = with(|topic: &mut AddPartitionsToTxnTopic| {
            (topic.name, topic.partitions) = (text(TOPIC), vec![0, partition]);
        });
        request.v3_and_below_topics = vec![topic];
    })
}

pub(super) fn ending(id: &str, producer: i64, epoch: i16, committed: bool) -> EndTxnRequest {
    with(|request: &mut EndTxnRequest| {
        (request.transactional_id, request.committed) = (text(id), committed);
        (request.producer_id, request.producer_epoch) = (producer, epoch);
    })
}

pub(super) fn producing(id: Option<&str>, producer: i64, epoch: i16, sequence: i32) -> ProduceRequest {
    let batch = batch_at(1_000, &[b"one"]).by_producer(producer, epoch, sequence);
    let records = batch.with(|batch| batch.attributes = 1 << 4).bytes();
    with(|request: &mut ProduceRequest| {
        (request.transactional_id, request.acks, request.timeout_ms) = (id.map(text), -1, 10_000);
        let partition = with(|partition: &mut PartitionProduceData| partition.records = Some(records));
        request.topic_data = vec![with(|topic: &mut TopicProduceData| {
            (topic.name, topic.partition_data) = (text(TOPIC), vec![partition]);
        })];
    })
}

pub(super) fn offsets(id: &str, producer: i64, epoch: i16, member: (&str, i32)) -> TxnOffsetCommitRequest {
    with(|request: &mut TxnOffsetCommitRequest| {
        (request.transactional_id, request.group_id) = (text(id), text(GROUP));
        (request.producer_id, request.producer_epoch) = (producer, epoch);
        (request.member_id, request.generation_id_or_member_epoch) = (text(member.0), member.1);
        let partition = with(|partition: &mut TxnOffsetCommitRequestPartition| partition.committed_offset = 5);
        request.topics = vec![with(|topic: &mut TxnOffsetCommitRequestTopic| {
            (topic.name, topic.partitions) = (text(TOPIC), vec![partition]);
        })];
    })
}

fn marking(producer: i64, epoch: i16, coordinator: i32) -> WriteTxnMarkersRequest {
    let topic = with(|topic: &mut WritableTxnMarkerTopic| {
        (topic.name, topic.partition_indexes) = (text(TOPIC), vec![0, 9]);
    });
    let marker = with(|marker: &mut WritableTxnMarker| {
        (marker.producer_id, marker.producer_epoch, marker.coordinator_epoch) = (producer, epoch, coordinator);
        marker.topics = vec![topic];
    });
    with(|request: &mut WriteTxnMarkersRequest| request.markers = vec![marker])
}

/// Kafka tells of what it refuses first.
fn in_order(told: &mut AddPartitionsToTxnResponse) {
    for topic in &mut told.results_by_topic_v3_and_below {
        topic.results_by_partition.sort_by_key(|row| row.partition_index);
    }
}

/// T4: the one in epoch 0 never had a transaction, and is told that it is committed.
#[test]
fn only_kafka_takes_the_end_of_a_fenced_producer_for_that_of_an_older_client() {
    const SHARED: &str = "shared";
    let mut both = Both::connect();
    both.create(SHARED, 1, &[]);
    let ids = begin(&mut both, SHARED);
    let told = [&mut both.kafka, &mut both.ours].map(|side| {
        let id = ids[side.name];
        assert_eq!(side.ask(4, &init(SHARED)).answer().expect("an answer").producer_epoch, 1);
        let mut adding = adding(SHARED, id, 1, 0);
        adding.v3_and_below_topics[0].name = text(SHARED);
        side.ask(3, &adding).answer().expect("an answer");
        assert_eq!(side.ask(3, &ending(SHARED, id, 1, true)).answer().expect("an answer").error_code, 0);
        // Until its markers are written.
        side.ask_until(3, &ending(SHARED, id, 1, true), |told| told.error_code == 0);
        let told = side.ask(5, &ending(SHARED, id, 0, true)).answer().expect("an answer");
        (told.error_code, told.producer_epoch)
    });
    assert_eq!(told, [(0, 1), (ErrorCode::ProducerFenced.code(), -1)]);
}

#[test]
fn ends_and_partitions_of_transactions_that_are_not() {
    compare(|both| {
        both.create(TOPIC, 1, &[]);
        let ids = begin(both, ID);
        let id = |side: &Side| ids[side.name];
        for version in 0..=4 {
            both.ask("nothing was begun", version, |side| ending(ID, id(side), 0, true));
            both.ask("another epoch", version, |side| ending(ID, id(side), 3, true));
            both.ask("another producer", version, |side| ending(ID, id(side) + 1_000_000, 0, true));
            both.ask("nobody's id", version, |side| ending("nobody", id(side), 0, true));
            both.ask("no id", version, |side| ending("", id(side), 0, true));
        }
        for version in 0..=3 {
            both.ask_settled("a partition that is not there", version, |side| adding(ID, id(side), 0, 7), in_order);
            both.ask("another epoch", version, |side| adding(ID, id(side), 1, 0));
            both.ask("nobody's id", version, |side| adding("nobody", id(side), 0, 0));
            for topic in ["__transaction_state", "__consumer_offsets"] {
                both.ask(topic, version, |side| {
                    let mut request = adding(ID, id(side), 0, 0);
                    (request.v3_and_below_topics[0].name, request.v3_and_below_topics[0].partitions) =
                        (text(topic), vec![0]);
                    request
                });
            }
        }
        both.ask("another epoch", 3, |side| {
            with(|request: &mut AddOffsetsToTxnRequest| {
                (request.transactional_id, request.group_id) = (text(ID), text(GROUP));
                (request.producer_id, request.producer_epoch) = (id(side), 4);
            })
        });
        both.ask("records that were not announced", 11, |side| producing(Some(ID), id(side), 0, 0));
        both.ask("records that were not announced", 9, |side| producing(Some(ID), id(side), 0, 0));
        both.ask("offsets that were not announced", 4, |side| offsets(ID, id(side), 0, ("", -1)));
        both.ask("offsets that were not announced", 3, |side| offsets(ID, id(side), 0, ("", -1)));
        mark(both);
    });
}

/// Markers of those who were followed end nothing.
fn mark(both: &mut Both) {
    begin(both, "marked");
    // Epoch 1 now.
    let ids = begin(both, "marked");
    let id = |side: &Side| ids[side.name];
    both.ask("a partition", 3, |side| adding("marked", id(side), 1, 0));
    both.ask("its records", 11, |side| producing(Some("marked"), id(side), 1, 0));
    let outside = |side: &Side| {
        let mut request = producing(None, id(side), 1, 1);
        let batch = batch_at(1_000, &[b"two"]).by_producer(id(side), 1, 1);
        request.topic_data[0].partition_data[0].records = Some(batch.bytes());
        request
    };
    both.ask("records outside of it", 11, outside);
    for (replica, time) in [(-1, -1), (-1, 0), (0, -1), (0, 0), (0, -3)] {
        let mut request = listing(9, TOPIC, 0, -1, time);
        (request.replica_id, request.isolation_level) = (replica, 1);
        both.ask(&format!("what {replica} sees of it at {time}"), 9, |_| request.clone());
    }
    let settle = |told: &mut DescribeProducersResponse| {
        for producer in &mut told.topics[0].partitions[0].active_producers {
            (producer.producer_id, producer.last_timestamp) = (0, 0);
        }
    };
    let describing = |_: &Side| {
        with(|request: &mut DescribeProducersRequest| {
            request.topics = vec![with(|topic: &mut TopicRequest| {
                (topic.name, topic.partition_indexes) = (text(TOPIC), vec![0, 5]);
            })];
        })
    };
    let anybody = |told: &mut WriteTxnMarkersResponse| {
        told.markers[0].producer_id = 0;
        told.markers[0].topics[0].partitions.sort_by_key(|row| row.partition_index);
    };
    both.ask_settled("while it is open", 0, describing, settle);
    both.ask_settled("a marker of an earlier epoch", 1, |side| marking(id(side), 0, 5), anybody);
    both.ask_settled("a marker", 1, |side| marking(id(side), 1, 5), anybody);
    both.ask_settled("a marker of a coordinator that was followed", 1, |side| marking(id(side), 1, 4), anybody);
    both.ask_settled("a marker of nobody", 1, |_| marking(4_711_000, 0, 4), anybody);
    both.ask_settled("when it is over", 0, describing, settle);
}

fn only_error(told: &mut ProduceResponse) {
    let told = &mut told.responses[0].partition_responses[0];
    (told.log_start_offset, told.error_message) = (-1, None);
}

#[test]
fn a_transaction_begins_at_its_first_batch_and_goes_on_whatever_a_zombie_sends() {
    compare(|both| {
        both.create("haunted", 1, &[]);
        begin(both, "haunted");
        let ids = begin(both, "haunted");
        for (what, epoch, sequence) in
            [("the second first", 1, 1), ("the first", 1, 0), ("a zombie's", 0, 0), ("the second", 1, 1)]
        {
            let request = |side: &Side| {
                let mut request = producing(Some("haunted"), ids[side.name], epoch, sequence);
                request.topic_data[0].name = text("haunted");
                request
            };
            both.ask_settled(what, 12, request, only_error);
        }
    });
}

/// Of partition 0 of the topic that has the group's name.
fn commit_in(both: &mut Both, (id, ids): (&str, &Ids), group: &str, offset: i64) {
    both.ask("an offset", 5, |side| {
        let mut request = offsets(id, ids[side.name], 0, ("", -1));
        (request.group_id, request.topics[0].name) = (text(group), text(group));
        request.topics[0].partitions[0].committed_offset = offset;
        request
    });
}

/// Commits the transaction, and waits until its markers are written.
fn end(both: &mut Both, id: &str, ids: &Ids) {
    both.ask_settled("its end", 5, |side| ending(id, ids[side.name], 0, true), |told| told.producer_id = 0);
    begin(both, id);
}

fn fetch_stable(both: &mut Both, what: &str, group: &str) {
    both.ask(what, 8, |side| {
        let mut request = fetching(side, 8, group, Some(&[group]));
        request.require_stable = true;
        request
    });
}

#[test]
fn of_two_transactions_the_offset_counts_that_was_sent_last() {
    compare(|both| {
        both.create("raced", 1, &[]);
        find(both);
        let (first, second) = (begin(both, "raced-first"), begin(both, "raced-second"));
        commit_in(both, ("raced-first", &first), "raced", 1);
        commit_in(both, ("raced-second", &second), "raced", 2);
        end(both, "raced-second", &second);
        fetch_stable(both, "while one is open", "raced");
        end(both, "raced-first", &first);
        fetch_stable(both, "after both", "raced");
    });
}

#[test]
fn offsets_of_an_open_transaction_go_with_their_group() {
    compare(|both| {
        both.create("orphaned", 1, &[]);
        find(both);
        let ids = begin(both, "orphaned");
        commit_in(both, ("orphaned", &ids), "orphaned", 3);
        let deleting = with(|request: &mut DeleteGroupsRequest| request.groups_names = vec![text("orphaned")]);
        both.ask("its group", 2, |_| deleting.clone());
        fetch_stable(both, "while it is open", "orphaned");
        end(both, "orphaned", &ids);
        fetch_stable(both, "after it", "orphaned");
    });
}

#[test]
fn transactions_are_described() {
    compare(|both| {
        let ids = begin(both, "told");
        let settle = |told: &mut DescribeTransactionsResponse| {
            for state in told.transaction_states.iter_mut().filter(|state| state.error_code == 0) {
                (state.producer_id, state.producer_epoch) = (0, 0);
            }
        };
        let describing = |_: &Side| {
            with(|request: &mut DescribeTransactionsRequest| {
                request.transactional_ids = ["told", "nobody", ""].map(text).to_vec();
            })
        };
        both.ask_settled("one that is there", 0, describing, settle);
        let listing = |side: &Side, pattern: Option<&str>| {
            with(|request: &mut ListTransactionsRequest| {
                request.producer_id_filters = vec![ids[side.name]];
                request.state_filters = vec![text("Empty"), text("Dead"), text("Unheard")];
                request.transactional_id_pattern = pattern.map(text);
            })
        };
        let anybody = |told: &mut ListTransactionsResponse| {
            told.transaction_states.iter_mut().for_each(|state| state.producer_id = 0);
        };
        for version in Api::ListTransactions.served() {
            both.ask_settled("of one producer", version, |side| listing(side, None), anybody);
        }
        let for_long = |side: &Side| {
            with(|request: &mut ListTransactionsRequest| {
                *request = listing(side, None);
                request.duration_filter = 60_000;
            })
        };
        both.ask_settled("that never began, by its age", 1, for_long, anybody);
        for pattern in ["", "told", "tol", "t[aeiou]+ld|other", "(?i)TO.*", "("] {
            both.ask_settled(&format!("like {pattern:?}"), 2, |side| listing(side, Some(pattern)), anybody);
        }
    });
}
