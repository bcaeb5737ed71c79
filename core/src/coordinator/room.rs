//! Room for what groups have their coordinators keep (P3).
//!
//! It stays long after their connections have ended (decision 45). Texts count by their lengths, and all else by about a third of what it
//! takes: a coordinator has much of it twice, as decided and as committed. Nothing goes by `size_of`, which is another in wasm (P5).
//!
//! Differs from Kafka: the groups of one broker have 128 MiB together, of which an offset takes 128 bytes beside its texts, an assigned
//! partition 48 and a member 512. There is no new group beyond 96 MiB. What needs no more room than it has is never refused.

use std::sync::Arc;

use bytes::Bytes;

use super::{
    Classic, Coordinator, GroupId,
    group::{
        classic::{Joining, Member, Syncing},
        consumer::{ConsumerGroup, ConsumerMember},
    },
    offsets::CommittedOffset,
};
use crate::{
    record::internal::offsets::{MemberMetadata, embedded::Subscription},
    sorted::SortedMap,
};

/// Of all groups of a broker. New ones leave the rest to those that are there: in a rebalance a partition counts for two members.
const ROOM_BYTES: usize = 128 * 1024 * 1024;
const NEW_GROUPS_ROOM_BYTES: usize = ROOM_BYTES / 4 * 3;

const GROUP_BYTES: usize = 512;
const MEMBER_BYTES: usize = 512;
const OFFSET_BYTES: usize = 128;
const PARTITION_BYTES: usize = 48;
/// A name in a list: of a topic, of a protocol, of a member to come.
const NAME_BYTES: usize = 32;

/// Of one broker, as it is when a request comes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Room {
    /// The `kept_bytes` of all its coordinators.
    pub taken: usize,
}

/// What classic groups take, which are more than their records say.
#[derive(Clone, Debug, Default)]
pub(super) struct Weights {
    /// Of exactly the classic groups.
    by_group: SortedMap<GroupId, usize>,
    sum: usize,
}

impl Coordinator {
    /// What its groups take, with their offsets.
    pub fn kept_bytes(&self) -> usize {
        self.weights.sum + self.recorded().kept_bytes()
    }

    /// Whether a group may take so much more. One that is not there needs room for itself, too.
    fn has_room_for(&self, Room { taken }: Room, id: &str, added: usize) -> bool {
        match self.classics.contains_key(id) || self.sessions.contains_key(id) {
            true => added == 0 || taken.saturating_add(added) <= ROOM_BYTES,
            false => (taken + group_bytes(id)).saturating_add(added) <= NEW_GROUPS_ROOM_BYTES,
        }
    }

    /// Whether a consumer group may become as `after` is.
    pub(super) fn has_room_to_become(&self, room: Room, id: &str, after: &ConsumerGroup) -> bool {
        let before = match self.recorded().consumers().get(id) {
            Some(group) => group.members_bytes(id),
            None => self.weights.by_group.get(id).copied().unwrap_or(0),
        };
        self.has_room_for(room, id, after.members_bytes(id).saturating_sub(before))
    }

    /// Outside a transaction they take the places of those before.
    pub(super) fn has_room_to_commit(
        &self,
        room: Room,
        id: &str,
        offsets: &[CommittedOffset],
        is_pending: bool,
    ) -> bool {
        let known = self.recorded().offsets().get(id).filter(|_| !is_pending);
        let added = |offset: &CommittedOffset| {
            let before = known.and_then(|known| known.get(&(Arc::clone(&offset.topic), offset.partition)));
            let bytes = |metadata| offset_bytes(id, &offset.topic, metadata);
            bytes(&offset.metadata).saturating_sub(before.map_or(0, |before| bytes(&before.metadata)))
        };
        self.has_room_for(room, id, offsets.iter().map(added).fold(0, usize::saturating_add))
    }

    /// In a classic group. A member takes the place of who it was, by its id or as a static one.
    pub(super) fn has_room_to_join(&self, room: Room, id: &str, joining: &Joining) -> bool {
        let added = match self.classics.get(id).and_then(|group| group.joined_before(joining)) {
            Some(before) => protocols_bytes(&joining.protocols).saturating_sub(protocols_bytes(&before.protocols)),
            None => {
                // Its id is to begin with one of the other two.
                let ids = 2 * (joining.client_id.len() + len_of(&joining.instance));
                MEMBER_BYTES + ids + joining.protocol_type.len() + protocols_bytes(&joining.protocols)
            }
        };
        self.has_room_for(room, id, added)
    }

    /// In a classic group. The assignments take the places of those before.
    pub(super) fn has_room_to_assign(&self, room: Room, id: &str, syncing: &Syncing) -> bool {
        let given: usize = syncing.assignments.values().map(Bytes::len).sum();
        self.has_room_for(room, id, given.saturating_sub(assignments_bytes(self.recorded_members(id))))
    }

    /// A classic group may have changed, come or gone. Its last record and its list of topics are made of what its members say,
    /// and outlast what they have replaced: it counts by the largest of the three.
    pub(super) fn weigh_classic(&mut self, id: &GroupId) {
        let recorded = self.recorded_members(id);
        let written = recorded.iter().map(recorded_bytes).sum();
        let said = |group: &Classic| classic_bytes(group).max(written).max(names_bytes(group.subscribed()));
        let bytes = self.classics.get(id).map(|group| group_bytes(id) + said(group) + assignments_bytes(recorded));
        let before = match bytes {
            Some(bytes) => self.weights.by_group.insert(Arc::clone(id), bytes),
            None => self.weights.by_group.remove(id),
        };
        self.weights.sum = self.weights.sum + bytes.unwrap_or(0) - before.unwrap_or(0);
    }

    fn recorded_members(&self, id: &str) -> &[MemberMetadata] {
        self.recorded().classics().get(id).map_or(&[], |group| &group.members)
    }
}

impl ConsumerGroup {
    pub(super) fn members_bytes(&self, group: &str) -> usize {
        self.members.keys().map(|member| self.member_bytes(group, member)).sum()
    }

    /// Nothing of who is no member. Each of its records repeats the group's id.
    ///
    /// It counts by the more of what it has and what it is to have, so that no step towards its target needs room.
    pub(super) fn member_bytes(&self, group: &str, id: &str) -> usize {
        let Some(member) = self.members.get(id) else { return 0 };
        let partitions = member.given_in.len().max(self.targets.get(id).map_or(0, |target| target.len()));
        MEMBER_BYTES + group.len() + id.len() + said_bytes(member) + partitions * PARTITION_BYTES
    }
}

/// Without members and offsets.
pub(super) fn group_bytes(id: &str) -> usize {
    GROUP_BYTES + id.len()
}

/// A commit says the names once; each record repeats them, and those that remove offsets are made all at once.
pub(super) fn offset_bytes(group: &str, topic: &str, metadata: &str) -> usize {
    OFFSET_BYTES + group.len() + topic.len() + metadata.len()
}

fn said_bytes(member: &ConsumerMember) -> usize {
    let said = &member.metadata;
    let named = said.subscribed_topic_names.iter().chain(&said.subscribed_topic_regex);
    let protocols = member.classic().into_iter().flat_map(|classic| &classic.supported_protocols);
    let ids = said.client_id.len() + len_of(&said.instance_id) + len_of(&said.rack_id);
    ids + names_bytes(named) + protocols.map(|it| protocol_bytes(&it.name, &it.metadata)).sum::<usize>()
}

/// Without its assignments.
fn classic_bytes(group: &Classic) -> usize {
    let member_bytes = |(id, member): (&Arc<str>, &Member)| {
        let ids = id.len() + member.client_id.len() + len_of(&member.instance);
        MEMBER_BYTES + ids + protocols_bytes(&member.protocols)
    };
    let named = names_bytes(group.expected().chain(group.protocol_type()));
    named + group.members().iter().map(member_bytes).sum::<usize>()
}

fn recorded_bytes(member: &MemberMetadata) -> usize {
    let ids = member.member_id.len() + member.client_id.len() + len_of(&member.group_instance_id);
    MEMBER_BYTES + ids + member.subscription.len()
}

fn assignments_bytes(members: &[MemberMetadata]) -> usize {
    members.iter().map(|member| member.assignment.len()).sum()
}

fn protocols_bytes(protocols: &[(Arc<str>, Bytes)]) -> usize {
    protocols.iter().map(|(name, metadata)| protocol_bytes(name, metadata)).sum()
}

/// With the topics that it names, of which a classic group makes a list when nobody can be refused any more.
fn protocol_bytes(name: &str, metadata: &[u8]) -> usize {
    NAME_BYTES * (1 + Subscription::count_topics(metadata)) + name.len() + metadata.len()
}

fn names_bytes<'a>(names: impl Iterator<Item = &'a Arc<str>>) -> usize {
    names.map(|name| NAME_BYTES + name.len()).sum()
}

fn len_of(text: &Option<Arc<str>>) -> usize {
    text.as_deref().map_or(0, str::len)
}
