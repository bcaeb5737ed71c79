//! Who leads a partition and where that broker is reached, as an answer tells beside an error that sends the client there
//! (KIP-951).

use std::sync::Arc;

use super::writer::FrameWriter;
use crate::{
    effect::Address,
    ids::{BrokerId, LeaderEpoch},
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeEndpoint {
    pub id: BrokerId,
    pub address: Address,
    pub rack: Option<Arc<str>>,
}

impl NodeEndpoint {
    /// As an element of an array, in a version with compact lengths.
    fn bytes(&self) -> u32 {
        let text = |text: &str| varint_bytes(text.len() as u32 + 1) + text.len() as u32;
        4 + text(&self.address.host) + 4 + self.rack.as_deref().map_or(1, text) + 1
    }
}

/// An answer's only tagged field, if there is anything in it.
pub(super) fn put_endpoints(writer: &mut FrameWriter, endpoints: &[NodeEndpoint]) {
    if endpoints.is_empty() {
        return writer.put_no_tags();
    }
    let count_bytes = varint_bytes(endpoints.len() as u32 + 1);
    writer.put_varint(1);
    writer.put_varint(0);
    writer.put_varint(count_bytes + endpoints.iter().map(NodeEndpoint::bytes).sum::<u32>());
    writer.put_count(Some(endpoints.len()));
    for NodeEndpoint { id, address, rack } in endpoints {
        writer.put_i32(id.0);
        writer.put_string(&address.host);
        writer.put_i32(i32::from(address.port));
        writer.put_nullable_string(rack.as_deref());
        writer.put_no_tags();
    }
}

/// A partition's tagged field `tag`.
pub(super) fn put_leader(writer: &mut FrameWriter, tag: u32, (leader, epoch): (BrokerId, LeaderEpoch)) {
    writer.put_varint(tag);
    writer.put_varint(4 + 4 + 1);
    writer.put_i32(leader.0);
    writer.put_i32(epoch);
    writer.put_no_tags();
}

fn varint_bytes(value: u32) -> u32 {
    (value | 1).bit_width().div_ceil(7)
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use proptest::prelude::*;

    pub(in crate::wire) fn any_endpoint() -> impl Strategy<Value = NodeEndpoint> {
        (0..9, "[a-z]{0,255}", any::<u16>(), prop::option::of("[a-z]{0,130}")).prop_map(|(id, host, port, rack)| {
            NodeEndpoint { id: BrokerId(id), address: Address { host, port }, rack: rack.map(Into::into) }
        })
    }
}
