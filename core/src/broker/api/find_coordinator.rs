//! FindCoordinator (key 10, versions 0–6)
//!
//! Behaviour
//! - Tells which broker coordinates a group or a transactional id: the leader of the partition of `__consumer_offsets` or
//!   `__transaction_state` that its name falls to. A topic that is missing is created, whatever `auto.create.topics.enable` says,
//!   and clients ask again (COORDINATOR_NOT_AVAILABLE).
//!
//! Versions
//! - 1 kinds of keys, error message · 3 flexible · 4 several keys · 6 share groups
//!
//! Differs from Kafka
//! - An error comes without words.
//! - In a cluster of fewer brokers than `offsets.topic.replication.factor` or `transaction.state.log.replication.factor` the topic
//!   gets a replica on each; Kafka has no coordinator until there are enough.
//! - There are no share groups, so their coordinators are never available.

use kafka_wire::{FindCoordinatorRequest, FindCoordinatorResponse, find_coordinator_response::Coordinator};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{
    broker::Topics,
    config::topic::{OFFSETS_TOPIC, TRANSACTIONS_TOPIC},
    controller::catalog::ToldBroker,
    coordinator::partition_of,
    error::ErrorCode,
    ids::*,
    turn::Turn,
};

const GROUP: i8 = 0;
const TRANSACTION: i8 = 1;
const SHARE: i8 = 2;
/// The first versions with several keys, and with share groups.
const SEVERAL_FROM: i16 = 4;
const SHARE_FROM: i16 = 6;

impl Topics {
    pub(in crate::broker) fn on_find_coordinator(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: FindCoordinatorRequest,
    ) -> Handled {
        let mut response = FindCoordinatorResponse::default();
        let is_several = ask.version >= SEVERAL_FROM;
        if is_several && request.coordinator_keys.is_empty() {
            return ask.reply(&response);
        }
        let topic = self.topic_of_coordinators(turn, ask, request.key_type);
        let find = |key: &str| topic.and_then(|topic| self.find_coordinator(topic, key));
        if is_several {
            for key in request.coordinator_keys {
                let mut told = told(turn, ask, find(&key));
                told.key = key;
                response.coordinators.push(told);
            }
            return ask.reply(&response);
        }
        let found = find(&request.key);
        let is_found = found.is_ok();
        let told = told(turn, ask, found);
        response.error_code = told.error_code;
        // Kafka says so where nothing is wrong.
        response.error_message = is_found.then(|| StrBytes::from("NONE"));
        (response.node_id, response.host, response.port) = (told.node_id, told.host, told.port);
        ask.reply(&response)
    }

    /// Its id, and how many partitions it has.
    fn topic_of_coordinators(&mut self, turn: &mut Turn<'_>, ask: Ask, kind: i8) -> Result<(TopicId, i32), ErrorCode> {
        let name = match kind {
            GROUP => OFFSETS_TOPIC,
            TRANSACTION => TRANSACTIONS_TOPIC,
            SHARE if ask.version >= SHARE_FROM => return Err(ErrorCode::CoordinatorNotAvailable),
            _ => return Err(ErrorCode::InvalidRequest),
        };
        let Some(topic) = self.catalog.topic_named(name) else {
            self.create_internal(turn, name);
            return Err(ErrorCode::CoordinatorNotAvailable);
        };
        Ok((topic.id, topic.partitions))
    }

    fn find_coordinator(&self, (topic, partitions): (TopicId, i32), key: &str) -> Result<ToldBroker, ErrorCode> {
        let id = TopicPartition { topic, partition: partition_of(key, partitions) };
        let leader = self.told_replicas(id).leader;
        let mut brokers = self.catalog.told_brokers().into_iter();
        brokers.find(|broker| broker.id == leader && !broker.is_fenced).ok_or(ErrorCode::CoordinatorNotAvailable)
    }
}

fn told(turn: &mut Turn<'_>, ask: Ask, found: Result<ToldBroker, ErrorCode>) -> Coordinator {
    let mut told = Coordinator::default();
    match found {
        Ok(broker) => {
            told.node_id = broker.id.0;
            told.host = StrBytes::from(broker.address.host.as_str());
            told.port = i32::from(broker.address.port);
        }
        Err(error) => {
            told.error_code = ask.refuse(turn, error);
            (told.node_id, told.port) = (-1, -1);
        }
    }
    told
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{broker::tests::TestBroker, wire::Api};

    fn errors(broker: &mut TestBroker, keys: &[&str]) -> Vec<i16> {
        let mut request = FindCoordinatorRequest::default();
        request.coordinator_keys = keys.iter().copied().map(StrBytes::from).collect();
        let asked = broker.ask((Api::FindCoordinator, SEVERAL_FROM), &request, Topics::on_find_coordinator);
        asked.answer::<FindCoordinatorResponse>().coordinators.iter().map(|told| told.error_code).collect()
    }

    #[test]
    fn the_first_key_has_the_topic_made_and_all_of_its_request_ask_again() {
        let mut broker = TestBroker::new();
        assert_eq!(errors(&mut broker, &[]), []);
        assert_eq!(errors(&mut broker, &["a", "b"]), [ErrorCode::CoordinatorNotAvailable.code(); 2]);
        broker.commit();
        assert_eq!(errors(&mut broker, &["a", "b"]), [0; 2]);
    }
}
