//! How much a peer may cost. Kafka's own settings bound frames and queues; these bound what it leaves open.
//!
//! Differs from Kafka: a request without records ends its connection beyond 16 MiB; one that has an offset or a time for each partition
//! beyond 4 MiB; another list of topics' partitions or configs, or of quotas, beyond 2 MiB. So does a structure with more than 16 tagged fields.

use kafka_wire_core::DecodeLimits;

use super::Api;

/// Partitions, topics or other elements of one array of a request.
pub const ARRAY_ELEMENTS_MAX: usize = 100_000;
/// Topics and partitions of one Produce, counted together: each costs more in memory than its bytes on the wire.
pub const PRODUCE_ELEMENTS_MAX: u32 = 100_000;
/// A frame that carries no records. Lists of lists get less: `ARRAY_ELEMENTS_MAX` is of each, and an element of three bytes decodes to a hundred.
pub const PLAIN_FRAME_BYTES_MAX: usize = 16 * 1024 * 1024;
/// A list of partitions with an offset or a time for each. All that a cluster can have fit, each under a longest name of its own.
const OFFSETS_BYTES_MAX: usize = 4 * 1024 * 1024;
/// A list of partitions, configs or quotas: each is three or four bytes in it, and hundreds where it is answered. All partitions that
/// a cluster can have fit.
const LIST_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Kafka's own bound of a classic string.
pub const STRING_BYTES_MAX: usize = i16::MAX as usize;
/// Tagged fields of one structure. Kafka's have four at most, and an unknown one of two bytes takes forty.
pub const TAGGED_FIELDS_MAX: usize = 16;
pub const TAGGED_BYTES_MAX: usize = 64 * 1024;

/// Of a request, beside `socket.request.max.bytes`.
pub const fn body_bytes_max(api: Api) -> usize {
    match api {
        Api::Produce => usize::MAX,
        Api::Fetch
        | Api::ListOffsets
        | Api::OffsetForLeaderEpoch
        | Api::DeleteRecords
        | Api::OffsetCommit
        | Api::TxnOffsetCommit => OFFSETS_BYTES_MAX,
        Api::OffsetFetch
        | Api::CreateTopics
        | Api::CreatePartitions
        | Api::AddPartitionsToTxn
        | Api::WriteTxnMarkers
        | Api::Vote
        | Api::BeginQuorumEpoch
        | Api::EndQuorumEpoch
        | Api::FetchSnapshot
        | Api::OffsetDelete
        | Api::DescribeProducers
        | Api::DescribeQuorum
        | Api::DescribeLogDirs
        | Api::AlterReplicaLogDirs
        | Api::DescribeConfigs
        | Api::AlterConfigs
        | Api::IncrementalAlterConfigs
        | Api::AlterClientQuotas
        | Api::ElectLeaders
        | Api::AlterPartitionReassignments
        | Api::ListPartitionReassignments => LIST_BYTES_MAX,
        _ => PLAIN_FRAME_BYTES_MAX,
    }
}

/// As much of a peer's text as fits.
pub fn cut(text: &str, bytes_max: usize) -> &str {
    (0..=bytes_max.min(text.len())).rev().find_map(|end| text.get(..end)).unwrap_or_default()
}

/// What a request may claim. A count never makes anything larger than the elements that are really there.
pub fn decode_limits(frame_bytes_max: usize) -> DecodeLimits {
    let mut limits = DecodeLimits::default();
    limits.max_frame_bytes = frame_bytes_max;
    limits.max_string_bytes = STRING_BYTES_MAX;
    limits.max_bytes_bytes = frame_bytes_max;
    limits.max_array_elements = ARRAY_ELEMENTS_MAX;
    limits.max_tagged_fields = TAGGED_FIELDS_MAX;
    limits.max_tag_bytes = TAGGED_BYTES_MAX;
    limits.max_total_tag_bytes = TAGGED_BYTES_MAX;
    limits
}
