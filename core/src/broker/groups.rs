//! Requests of groups, and which coordinator of `__consumer_offsets` they go to.

use std::{net::IpAddr, sync::Arc};

use super::{
    Topics,
    api::{Handled, decode},
    request_queue::Request,
    seats::Seats,
    wait::Released,
};
use crate::{
    controller::GROUP_VERSION,
    coordinator::{Coordinator, Room},
    error::ErrorCode,
    trace::event::CloseReason,
    turn::Turn,
    wire::Api,
};

/// The coordinators of groups that this broker is.
pub type Groups = Seats<Coordinator>;

/// Who sends a request, as it is written down.
#[derive(Clone, Debug)]
pub(super) struct Sender {
    pub client_id: Arc<str>,
    pub host: Arc<str>,
}

impl Sender {
    fn of(client_id: Option<&str>, host: IpAddr) -> Self {
        // As Java prints an address that has no name.
        Self { client_id: client_id.unwrap_or_default().into(), host: format!("/{host}").into() }
    }
}

impl Groups {
    /// # Errors
    /// `UnsupportedVersion` in a cluster that has turned the consumer protocol off.
    pub(super) fn check_consumer_protocol(topics: &Topics) -> Result<(), ErrorCode> {
        match topics.catalog.feature_level(GROUP_VERSION) == 0 {
            true => Err(ErrorCode::UnsupportedVersion),
            false => Ok(()),
        }
    }

    /// The one that all its coordinators share.
    pub(super) fn room(&self) -> Room {
        Room { taken: self.coordinators().map(|(_, coordinator)| coordinator.kept_bytes()).sum() }
    }

    /// What became of a request, and of others by it.
    pub(super) fn handle(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, request: Request) -> Released {
        let ask = request.ask;
        let handled = self.dispatch(turn, topics, request).unwrap_or_else(Handled::Close);
        let mut released = vec![(ask, handled)];
        released.extend(self.carry_out(turn, topics));
        released
    }

    fn dispatch(&mut self, turn: &mut Turn<'_>, topics: &Topics, request: Request) -> Result<Handled, CloseReason> {
        let Request { ask, body, host, client_id, .. } = request;
        Ok(match ask.api {
            Api::JoinGroup => {
                let sender = Sender::of(client_id.as_deref(), host);
                self.on_join_group(turn, topics, ask, (decode(ask, body)?, sender))
            }
            Api::ConsumerGroupHeartbeat => {
                let sender = Sender::of(client_id.as_deref(), host);
                self.on_consumer_group_heartbeat(turn, topics, ask, (decode(ask, body)?, sender))
            }
            Api::ConsumerGroupDescribe => self.on_consumer_group_describe(turn, topics, ask, decode(ask, body)?),
            Api::SyncGroup => self.on_sync_group(turn, topics, ask, decode(ask, body)?),
            Api::Heartbeat => self.on_heartbeat(turn, topics, ask, &decode(ask, body)?),
            Api::LeaveGroup => self.on_leave_group(turn, topics, ask, decode(ask, body)?),
            Api::OffsetCommit => self.on_offset_commit(turn, topics, ask, decode(ask, body)?),
            Api::OffsetFetch => self.on_offset_fetch(turn, topics, ask, decode(ask, body)?),
            Api::OffsetDelete => self.on_offset_delete(turn, topics, ask, decode(ask, body)?),
            Api::ListGroups => self.on_list_groups(turn, ask, &decode(ask, body)?),
            Api::DescribeGroups => self.on_describe_groups(turn, topics, ask, decode(ask, body)?),
            Api::DeleteGroups => self.on_delete_groups(turn, topics, ask, decode(ask, body)?),
            _ => return Err(CloseReason::UnknownApi),
        })
    }

    pub(super) fn on_topics_deleted(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        deleted: &[String],
    ) -> Released {
        let deleted = deleted.iter().map(String::as_str).collect();
        self.coordinators_mut().for_each(|(_, coordinator)| coordinator.on_topics_deleted(&deleted));
        self.carry_out(turn, topics)
    }
}

#[cfg(test)]
mod tests {
    use kafka_wire::offset_commit_request::OffsetCommitRequestTopic;

    use super::*;
    use crate::{
        broker::tests::TestBroker,
        config::topic::OFFSETS_TOPIC,
        controller::Image,
        coordinator::group::consumer::{Beating, LEAVING},
        decider::Decided,
        ids::{RequestId, TopicPartition},
        record::internal::metadata::{FeatureLevelRecord, MetadataRecord},
    };

    #[test]
    fn a_coordinator_whose_log_commits_nothing_stops_deciding() {
        // P3
        let (mut broker, mut groups) = (TestBroker::new(), Groups::default());
        let id =
            TopicPartition { topic: broker.with_topic(OFFSETS_TOPIC, 1, &[("flush.messages", "1")]), partition: 0 };
        broker.turn(|topics, turn| groups.on_touched(turn, topics, id));
        let mut beat = |rack: u64| {
            broker.turn(|topics, turn| {
                let beating = Beating { member: "m".into(), rack: Some(rack.to_string().into()), ..Beating::default() };
                let coordinator = groups.coordinator(topics, "g")?;
                coordinator.beat(turn.now, topics, (RequestId(rack), &"g".into()), &beating, Room::default()).unwrap();
                Ok(groups.carry_out(turn, topics))
            })
        };
        let refused = (0..20_000).find_map(|rack| Some((rack, beat(rack).err()?)));
        assert_eq!(refused, Some((10_000, ErrorCode::CoordinatorNotAvailable)));
    }

    #[test]
    fn its_coordinators_share_one_room_in_which_long_ids_count() {
        // P3
        let (mut broker, mut groups) = (TestBroker::new(), Groups::default());
        let topic = broker.with_topic(OFFSETS_TOPIC, 2, &[]);
        let touch = |broker: &mut TestBroker, groups: &mut Groups| {
            for partition in 0..2 {
                broker.turn(|topics, turn| groups.on_touched(turn, topics, TopicPartition { topic, partition }));
            }
        };
        touch(&mut broker, &mut groups);
        broker.with_topic("t", 200, &[]);
        let long = |number: usize| format!("{number:030000}");
        let mut commit = |group: String| {
            let mut topic = OffsetCommitRequestTopic::default();
            topic.name = "t".into();
            topic.partitions.resize_with(200, Default::default);
            (0..).zip(&mut topic.partitions).for_each(|(index, partition)| partition.partition_index = index);
            let mut request = kafka_wire::OffsetCommitRequest::default();
            (request.group_id, request.topics) = (group.into(), vec![topic]);
            let asked = broker.ask((Api::OffsetCommit, 8), &request, |topics, turn, ask, request| {
                let handled = groups.on_offset_commit(turn, topics, ask, request);
                groups.carry_out(turn, topics);
                handled
            });
            broker.commit();
            touch(&mut broker, &mut groups);
            (!asked.is_parked())
                .then(|| asked.answer::<kafka_wire::OffsetCommitResponse>().topics[0].partitions[0].error_code)
        };
        let refused = (0..20).find_map(|number| Some((number, commit(long(number))?)));
        assert_eq!(refused, Some((16, ErrorCode::InvalidCommitOffsetSize.code())));
        assert_eq!([long(0), "g".repeat(256)].map(commit), [None; 2], "one is there, and one is small");

        // 3.7 MB are left for new groups, and an id that is given out begins with the client's.
        let mut request = kafka_wire::JoinGroupRequest::default();
        (request.protocol_type, request.session_timeout_ms) = ("p".into(), 10_000);
        request.protocols.push(Default::default());
        let refused = (0..200).position(|number| {
            request.group_id = number.to_string().into();
            let asked = broker.ask((Api::JoinGroup, 5), &request, |topics, turn, ask, request| {
                groups.on_join_group(turn, topics, ask, (request, Sender::of(Some(&long(number)), [0; 4].into())))
            });
            asked.answer::<kafka_wire::JoinGroupResponse>().error_code == ErrorCode::GroupMaxSizeReached.code()
        });
        assert_eq!(refused, Some(119));

        let mut request = kafka_wire::ConsumerGroupHeartbeatRequest::default();
        (request.group_id, request.member_id, request.rebalance_timeout_ms) = (long(99).into(), long(0).into(), 1);
        (request.subscribed_topic_names, request.topic_partitions) = (Some(Vec::new()), Some(Vec::new()));
        let asked = broker.ask((Api::ConsumerGroupHeartbeat, 1), &request, |topics, turn, ask, request| {
            groups.on_consumer_group_heartbeat(turn, topics, ask, (request, Sender::of(None, [0; 4].into())))
        });
        let told: kafka_wire::ConsumerGroupHeartbeatResponse = asked.answer();
        assert_eq!(told.error_code, ErrorCode::GroupMaxSizeReached.code());
    }

    /// G8.
    #[test]
    fn a_request_is_answered_once_every_decision_for_it_is_committed() {
        let (mut broker, mut groups) = (TestBroker::new(), Groups::default());
        let topic = broker.with_topic(OFFSETS_TOPIC, 2, &[("flush.messages", "1")]);
        let touch = |broker: &mut TestBroker, groups: &mut Groups, partition| {
            broker.turn(|topics, turn| groups.on_touched(turn, topics, TopicPartition { topic, partition })).len()
        };
        // Two of the second partition, and one of the first.
        let names = ["a", "c", "b"];
        (0..2).for_each(|partition| _ = touch(&mut broker, &mut groups, partition));
        for (name, epoch) in names.into_iter().flat_map(|name| [(name, 0), (name, LEAVING)]) {
            broker.turn(|topics, turn| {
                let beating = Beating { member: "m".into(), epoch, ..Beating::default() };
                let coordinator = groups.coordinator(topics, name).unwrap();
                coordinator
                    .beat(turn.now, topics, (RequestId(u64::MAX), &name.into()), &beating, Room::default())
                    .unwrap();
                groups.carry_out(turn, topics)
            });
        }
        let mut request = kafka_wire::DeleteGroupsRequest::default();
        request.groups_names = names.map(Into::into).to_vec();
        let asked = broker.ask((Api::DeleteGroups, 2), &request, |topics, turn, ask, request| {
            let handled = groups.on_delete_groups(turn, topics, ask, request);
            groups.carry_out(turn, topics);
            handled
        });
        assert!(asked.is_parked());
        broker.commit();
        assert_eq!([1, 0].map(|partition| touch(&mut broker, &mut groups, partition)), [0, 1]);
    }

    #[test]
    fn a_member_that_is_too_large_for_the_log_is_not_sent_elsewhere() {
        let (mut broker, mut groups) = (TestBroker::new(), Groups::default());
        let topic = broker.with_topic(OFFSETS_TOPIC, 1, &[("max.message.bytes", "300")]);
        broker.turn(|topics, turn| groups.on_touched(turn, topics, TopicPartition { topic, partition: 0 }));
        let mut request = kafka_wire::ConsumerGroupHeartbeatRequest::default();
        (request.group_id, request.member_id, request.rebalance_timeout_ms) = ("g".into(), "m".into(), 1);
        (request.subscribed_topic_regex, request.topic_partitions) = (Some("t".repeat(300).into()), Some(Vec::new()));
        let asked = broker.ask((Api::ConsumerGroupHeartbeat, 1), &request, |topics, turn, ask, request| {
            groups.on_consumer_group_heartbeat(turn, topics, ask, (request, Sender::of(None, [0; 4].into())));
            groups.carry_out(turn, topics).remove(0).1
        });
        let told: kafka_wire::ConsumerGroupHeartbeatResponse = asked.answer();
        assert_eq!(told.error_code, ErrorCode::UnknownServerError.code());
    }

    #[test]
    fn a_cluster_may_do_without_the_consumer_protocol() {
        let mut broker = TestBroker::new();
        broker.topics.enter_cluster();
        let mut image = Image::default();
        for (feature_level, checked) in [(0, Err(ErrorCode::UnsupportedVersion)), (1, Ok(()))] {
            let level = FeatureLevelRecord { name: GROUP_VERSION.into(), feature_level };
            image.apply(&MetadataRecord::FeatureLevel(level), 6);
            broker.turn(|topics, turn| topics.follow(turn, &image, 7 + i64::from(feature_level), None));
            assert_eq!(Groups::check_consumer_protocol(&broker.topics), checked);
        }
    }
}
