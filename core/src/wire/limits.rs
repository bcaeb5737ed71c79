//! How much a peer may cost. Kafka's own settings bound frames and queues; these bound what it leaves open.
//!
//! Differs from Kafka: a request without records ends its connection beyond 16 MiB, one that is a list of partitions, configs
//! or quotas beyond 2 MiB.

use kafka_wire_core::DecodeLimits;

use super::Api;

/// Partitions, topics or other elements of one array of a request.
pub const ARRAY_ELEMENTS_MAX: usize = 100_000;
/// Topics and partitions of one Produce, counted together: each costs more in memory than its bytes on the wire.
pub const PRODUCE_ELEMENTS_MAX: u32 = 100_000;
/// A frame that carries no records. 100,000 partitions fit into a third of it.
pub const PLAIN_FRAME_BYTES_MAX: usize = 16 * 1024 * 1024;
/// A list of partitions, configs or quotas: each is three or four bytes in it, and hundreds where it is answered. All partitions that
/// a cluster can have fit.
const LIST_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Kafka's own bound of a classic string.
pub const STRING_BYTES_MAX: usize = i16::MAX as usize;
/// Unknown tagged fields of one structure: none is known to be sent by anyone.
pub const TAGGED_FIELDS_MAX: usize = 64;
pub const TAGGED_BYTES_MAX: usize = 64 * 1024;

/// Of a request, beside `socket.request.max.bytes`.
pub fn body_bytes_max(api: Api) -> usize {
    match api {
        Api::Produce => usize::MAX,
        Api::OffsetFetch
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
