//! What a controller's answer refuses. It goes to the client as it is, and is read only for the trace of the broker that was
//! asked (P6); Kafka's reads it too, and counts its errors.

use bytes::Bytes;
use kafka_wire::*;
use kafka_wire_core::KafkaDecode;

use crate::{
    broker::api::Ask,
    error::ErrorCode,
    wire::{Api, message},
};

/// `answer`: header and body. `None` also where it cannot be read.
pub(super) fn first_error(answer: &Bytes, ask: Ask) -> Option<ErrorCode> {
    let (_, body) = message::split_response(answer, ask.api, ask.version).ok()?;
    match ask.api {
        Api::CreateTopics => of(read::<CreateTopicsResponse>(body, ask)?.topics.iter().map(|it| it.error_code)),
        Api::DeleteTopics => of(read::<DeleteTopicsResponse>(body, ask)?.responses.iter().map(|it| it.error_code)),
        Api::CreatePartitions => {
            of(read::<CreatePartitionsResponse>(body, ask)?.results.iter().map(|it| it.error_code))
        }
        Api::AlterConfigs => of(read::<AlterConfigsResponse>(body, ask)?.responses.iter().map(|it| it.error_code)),
        Api::IncrementalAlterConfigs => {
            of(read::<IncrementalAlterConfigsResponse>(body, ask)?.responses.iter().map(|it| it.error_code))
        }
        Api::AlterClientQuotas => {
            of(read::<AlterClientQuotasResponse>(body, ask)?.entries.iter().map(|it| it.error_code))
        }
        Api::ElectLeaders => {
            let told: ElectLeadersResponse = read(body, ask)?;
            let rows = told.replica_election_results.iter().flat_map(|topic| &topic.partition_result);
            ErrorCode::from_code(told.error_code).or(of(rows.map(|it| it.error_code)))
        }
        Api::AlterPartitionReassignments => {
            let told: AlterPartitionReassignmentsResponse = read(body, ask)?;
            let rows = told.responses.iter().flat_map(|topic| &topic.partitions);
            ErrorCode::from_code(told.error_code).or(of(rows.map(|it| it.error_code)))
        }
        Api::DescribeQuorum => {
            let told: DescribeQuorumResponse = read(body, ask)?;
            let rows = told.topics.iter().flat_map(|topic| &topic.partitions);
            ErrorCode::from_code(told.error_code).or(of(rows.map(|it| it.error_code)))
        }
        // All others have one error for the whole, behind their throttle time.
        _ => ErrorCode::from_code(i16::from_be_bytes(*body.get(4..)?.first_chunk()?)),
    }
}

fn read<M: KafkaDecode>(body: Bytes, ask: Ask) -> Option<M> {
    message::decode(body, ask.version).ok()
}

fn of(mut codes: impl Iterator<Item = i16>) -> Option<ErrorCode> {
    codes.find_map(ErrorCode::from_code)
}

#[cfg(test)]
mod tests {
    use bytes::BytesMut;
    use kafka_wire_core::{ApiVersion, KafkaEncode};

    use super::*;
    use crate::{
        broker::{api::Handled, decide::refuse},
        effect::Listener,
        ids::{ConnectionId, RequestId},
    };

    fn ask(api: Api, version: i16) -> Ask {
        let (request, connection) = (RequestId(1), ConnectionId(1));
        Ask { request, connection, listener: Listener::Client, api, version, correlation: 5 }
    }

    fn error_of(ask: Ask, handled: Handled) -> Option<ErrorCode> {
        let Handled::Reply(frame) = handled else { panic!("{ask:?} has no answer") };
        first_error(&frame.to_bytes().slice(4..), ask)
    }

    fn with_one<M: Default, Row: Default>(rows: impl FnOnce(&mut M) -> &mut Vec<Row>) -> M {
        let mut message = M::default();
        rows(&mut message).push(Row::default());
        message
    }

    /// A request of one thing; nothing where its refusal does not depend on it.
    fn body(Ask { api, version, .. }: Ask) -> Bytes {
        fn bytes(request: impl KafkaEncode, version: i16) -> Bytes {
            let mut body = BytesMut::new();
            request.encode_into(&mut body, ApiVersion::new(version)).unwrap();
            body.freeze()
        }
        match api {
            Api::CreateTopics => bytes(with_one(|it: &mut CreateTopicsRequest| &mut it.topics), version),
            Api::DeleteTopics if version < 6 => {
                bytes(with_one(|it: &mut DeleteTopicsRequest| &mut it.topic_names), version)
            }
            Api::DeleteTopics => bytes(with_one(|it: &mut DeleteTopicsRequest| &mut it.topics), version),
            Api::CreatePartitions => bytes(with_one(|it: &mut CreatePartitionsRequest| &mut it.topics), version),
            Api::AlterConfigs => bytes(with_one(|it: &mut AlterConfigsRequest| &mut it.resources), version),
            Api::IncrementalAlterConfigs => {
                bytes(with_one(|it: &mut IncrementalAlterConfigsRequest| &mut it.resources), version)
            }
            Api::AlterClientQuotas => bytes(with_one(|it: &mut AlterClientQuotasRequest| &mut it.entries), version),
            Api::AlterPartitionReassignments => bytes(AlterPartitionReassignmentsRequest::default(), version),
            Api::ElectLeaders => {
                let mut topic: elect_leaders_request::TopicPartitions = Default::default();
                topic.partitions = vec![0];
                let mut request = ElectLeadersRequest::default();
                request.topic_partitions = Some(vec![topic]);
                bytes(request, version)
            }
            _ => Bytes::new(),
        }
    }

    #[test]
    fn whatever_is_forwarded_has_its_refusal_read_in_every_version() {
        for api in Api::ALL.iter().filter(|api| api.is_forwarded()) {
            for ask in api.served().map(|version| ask(*api, version)) {
                let refused = refuse(ask, body(ask), ErrorCode::InvalidRequest).unwrap();
                assert_eq!(error_of(ask, refused), Some(ErrorCode::InvalidRequest), "{ask:?}");
            }
        }
    }

    #[test]
    fn one_partition_that_is_refused_among_others_counts() {
        let ask = ask(Api::AlterPartitionReassignments, 1);
        let mut told = with_one(|it: &mut AlterPartitionReassignmentsResponse| &mut it.responses);
        told.responses[0].partitions = vec![Default::default(); 2];
        assert_eq!(error_of(ask, ask.reply(&told)), None);
        told.responses[0].partitions[1].error_code = ErrorCode::InvalidReplicaAssignment.code();
        assert_eq!(error_of(ask, ask.reply(&told)), Some(ErrorCode::InvalidReplicaAssignment));
    }
}
