//! The error codes of any answer, read by `kafka-wire` and not by what has written them.

use bytes::Bytes;
use kafka_wire::*;
use kafka_wire_core::KafkaDecode;
use ottla_core::wire::{Api, message};

/// All fields that can tell one, at whatever depth: their names end alike. `frame` is without its length.
pub(super) fn codes_in(frame: &Bytes, api: Api, version: i16) -> Vec<i16> {
    let (_, body) = message::split_response(frame, api, version).expect("an answer has a header");
    let shown = shown(api, version, body);
    let fields = shown.split('"').step_by(2).flat_map(|outside_texts| outside_texts.split("error_code: ").skip(1));
    fields.filter_map(|rest| rest.split([',', ' ']).next()?.parse().ok()).collect()
}

fn decode<M: KafkaDecode>(body: Bytes, version: i16) -> M {
    message::decode(body, version).expect("an answer can be read")
}

macro_rules! answers {
    ($($api:ident: $response:ty,)*) => {
        /// Without quotes in its texts, and without what tells no refusal.
        fn shown(api: Api, version: i16, body: Bytes) -> String {
            let shown = match api {
                Api::Fetch => {
                    let mut told: FetchResponse = decode(body, version);
                    told.responses.iter_mut().flat_map(|topic| &mut topic.partitions).for_each(|row| row.records = None);
                    format!("{told:?}")
                }
                Api::Metadata => {
                    let mut told: MetadataResponse = decode(body, version);
                    told.topics.iter_mut().for_each(|topic| topic.partitions.clear());
                    format!("{told:?}")
                }
                // The field for the whole is not on the wire yet.
                Api::OffsetFetch if version < 2 => format!("{:?}", decode::<OffsetFetchResponse>(body, version).topics),
                $(Api::$api => format!("{:?}", decode::<$response>(body, version)),)*
            };
            shown.replace(r"\\", "").replace(r#"\""#, "")
        }
    };
}

answers! {
    Produce: ProduceResponse,
    ListOffsets: ListOffsetsResponse,
    OffsetCommit: OffsetCommitResponse,
    OffsetFetch: OffsetFetchResponse,
    FindCoordinator: FindCoordinatorResponse,
    JoinGroup: JoinGroupResponse,
    Heartbeat: HeartbeatResponse,
    LeaveGroup: LeaveGroupResponse,
    SyncGroup: SyncGroupResponse,
    DescribeGroups: DescribeGroupsResponse,
    ListGroups: ListGroupsResponse,
    ApiVersions: ApiVersionsResponse,
    CreateTopics: CreateTopicsResponse,
    DeleteTopics: DeleteTopicsResponse,
    DeleteRecords: DeleteRecordsResponse,
    InitProducerId: InitProducerIdResponse,
    OffsetForLeaderEpoch: OffsetForLeaderEpochResponse,
    AddPartitionsToTxn: AddPartitionsToTxnResponse,
    AddOffsetsToTxn: AddOffsetsToTxnResponse,
    EndTxn: EndTxnResponse,
    WriteTxnMarkers: WriteTxnMarkersResponse,
    TxnOffsetCommit: TxnOffsetCommitResponse,
    DescribeAcls: DescribeAclsResponse,
    CreateAcls: CreateAclsResponse,
    DeleteAcls: DeleteAclsResponse,
    DescribeConfigs: DescribeConfigsResponse,
    AlterConfigs: AlterConfigsResponse,
    AlterReplicaLogDirs: AlterReplicaLogDirsResponse,
    DescribeLogDirs: DescribeLogDirsResponse,
    CreatePartitions: CreatePartitionsResponse,
    DeleteGroups: DeleteGroupsResponse,
    ElectLeaders: ElectLeadersResponse,
    IncrementalAlterConfigs: IncrementalAlterConfigsResponse,
    AlterPartitionReassignments: AlterPartitionReassignmentsResponse,
    ListPartitionReassignments: ListPartitionReassignmentsResponse,
    OffsetDelete: OffsetDeleteResponse,
    DescribeClientQuotas: DescribeClientQuotasResponse,
    AlterClientQuotas: AlterClientQuotasResponse,
    DescribeUserScramCredentials: DescribeUserScramCredentialsResponse,
    Vote: VoteResponse,
    BeginQuorumEpoch: BeginQuorumEpochResponse,
    EndQuorumEpoch: EndQuorumEpochResponse,
    DescribeQuorum: DescribeQuorumResponse,
    AlterPartition: AlterPartitionResponse,
    UpdateFeatures: UpdateFeaturesResponse,
    Envelope: EnvelopeResponse,
    FetchSnapshot: FetchSnapshotResponse,
    DescribeCluster: DescribeClusterResponse,
    DescribeProducers: DescribeProducersResponse,
    BrokerRegistration: BrokerRegistrationResponse,
    BrokerHeartbeat: BrokerHeartbeatResponse,
    UnregisterBroker: UnregisterBrokerResponse,
    DescribeTransactions: DescribeTransactionsResponse,
    ListTransactions: ListTransactionsResponse,
    AllocateProducerIds: AllocateProducerIdsResponse,
    ConsumerGroupHeartbeat: ConsumerGroupHeartbeatResponse,
    ConsumerGroupDescribe: ConsumerGroupDescribeResponse,
    ListConfigResources: ListConfigResourcesResponse,
    DescribeTopicPartitions: DescribeTopicPartitionsResponse,
    AddRaftVoter: AddRaftVoterResponse,
    RemoveRaftVoter: RemoveRaftVoterResponse,
    UpdateRaftVoter: UpdateRaftVoterResponse,
}
