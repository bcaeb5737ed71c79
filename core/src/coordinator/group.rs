//! Groups as their coordinator is asked about them.

pub mod assign;
pub mod classic;
pub mod consumer;

use std::sync::Arc;

use self::{
    classic::{CONSUMERS, Classic, Joining, Leaving, Syncing},
    consumer::Claim,
};
use super::{Coordinator, Decision, Due, GroupId, Joined, MemberId, Room, Told, TopicView};
use crate::{
    error::ErrorCode,
    ids::RequestId,
    record::internal::OffsetsRecord,
    rng::Rng,
    time::Now,
    wire::limits::{STRING_BYTES_MAX, cut},
};

/// A group among others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    pub id: GroupId,
    pub protocol_type: Arc<str>,
    /// Both as Kafka's tools name them.
    pub state: &'static str,
    pub kind: &'static str,
}

impl Coordinator {
    /// JoinGroup. The answer is in `take_told`, now or when all others have joined.
    pub fn join(
        &mut self,
        (now, rng): (Now, &mut Rng),
        topics: &dyn TopicView,
        id: &GroupId,
        joining: Joining,
        room: Room,
    ) {
        let range = self.options.session_timeout_min..=self.options.session_timeout_max;
        let (member, is_consumed) = (joining.member.clone(), self.is_consumed(id));
        let refused = match is_consumed || self.classics.contains_key(id) {
            _ if !range.contains(&joining.session_timeout) => Some(ErrorCode::InvalidSessionTimeout),
            _ if !is_consumed && !self.has_room_to_join(room, id, &joining) => Some(ErrorCode::GroupMaxSizeReached),
            true => None,
            false if member.is_some() => Some(ErrorCode::UnknownMemberId),
            false if !self.has_room_for_group() => Some(ErrorCode::GroupMaxSizeReached),
            false => {
                self.create_classic(now, id);
                None
            }
        };
        if let Some(error) = refused {
            let refused = Joined::refused(member.unwrap_or_default(), error);
            return self.out.told.push((joining.request, Told::Joined(refused)));
        }
        let prefix = joining.instance.as_ref().unwrap_or(&joining.client_id);
        let new_id = if member.is_none() { new_member_id(rng, prefix) } else { MemberId::default() };
        match is_consumed {
            true => self.join_consumers(now, topics, id, (joining, new_id), room),
            false => self.with_classic(id, |group, options, out| group.join(now, options, (joining, new_id), out)),
        }
    }

    /// Written down at once, so that the group is there for whoever coordinates it next.
    pub(super) fn create_classic(&mut self, now: Now, id: &GroupId) {
        self.forget_consumers(id);
        self.classics.insert(Arc::clone(id), Classic::new(now));
        self.with_classic(id, |group, _, out| group.write_down(out));
    }

    /// SyncGroup. The answer is in `take_told`, now or when the leader's assignment is committed.
    pub fn sync(&mut self, now: Now, topics: &dyn TopicView, id: &GroupId, syncing: Syncing, room: Room) {
        let synced = match self.classics.contains_key(id) {
            true if self.has_room_to_assign(room, id, &syncing) => {
                return self.with_classic(id, |group, _, out| group.sync(syncing, out));
            }
            true => Err(ErrorCode::GroupMaxSizeReached),
            false => self.sync_consumers(now, topics, id, &syncing),
        };
        if let Err(error) = synced {
            self.out.told.push((syncing.request, Told::Synced(Err(error))));
        }
    }

    /// Heartbeat.
    ///
    /// # Errors
    /// `UnknownMemberId`, `FencedInstanceId`, `IllegalGeneration`; `RebalanceInProgress`: it is to join again.
    pub fn heartbeat(&mut self, now: Now, id: &GroupId, claim: Claim<'_>) -> Result<(), ErrorCode> {
        let (member, instance, generation) = claim;
        self.hear_classic(id, |group| group.heartbeat(now, member, instance, generation))
            .unwrap_or_else(|| self.heartbeat_consumers(now, id, claim))
    }

    /// LeaveGroup: what became of each.
    ///
    /// # Errors
    /// `UnknownMemberId` where there is no group.
    pub fn leave(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        (request, id): (RequestId, &GroupId),
        leaving: &[Leaving],
    ) -> Result<Vec<Result<(), ErrorCode>>, ErrorCode> {
        self.with_classic(id, |group, options, out| Some(group.leave(now, options, leaving, out)))
            .or_else(|| self.dismiss(now, topics, (request, id), leaving))
            .ok_or(ErrorCode::UnknownMemberId)
    }

    /// DeleteGroups: the group goes with its offsets. The request is told `Stored`.
    ///
    /// # Errors
    /// `GroupIdNotFound`; `NonEmptyGroup`.
    pub fn delete(&mut self, request: RequestId, id: &GroupId) -> Result<(), ErrorCode> {
        let is_empty = match (self.classics.get(id), self.recorded().consumers().get(id)) {
            (Some(group), _) => group.is_empty(),
            (None, Some(group)) => group.members.is_empty(),
            (None, None) => return Err(ErrorCode::GroupIdNotFound),
        };
        if !is_empty {
            return Err(ErrorCode::NonEmptyGroup);
        }
        let mut records = self.forgotten_offsets(id, |_| true);
        self.forget(id, &mut records);
        self.decisions.push(Decision::new(records, Due::Asked(request)));
        Ok(())
    }

    /// Every group, as a list of them has it.
    pub fn listed(&self) -> impl Iterator<Item = Listed> {
        let classics = self.classics.iter().map(|(id, group)| Listed {
            id: Arc::clone(id),
            protocol_type: group.protocol_type().cloned().unwrap_or_default(),
            state: group.phase_name(),
            kind: "classic",
        });
        // One that has just become a classic one is still in what is committed.
        let consumers = self.committed().consumers().iter().filter(|(id, _)| !self.classics.contains_key(*id));
        let consumers = consumers.map(|(id, group)| Listed {
            id: Arc::clone(id),
            protocol_type: CONSUMERS.into(),
            state: group.state_name(),
            kind: "consumer",
        });
        classics.chain(consumers)
    }

    /// The group is no more, whatever it was.
    pub(super) fn forget(&mut self, id: &GroupId, records: &mut Vec<OffsetsRecord>) {
        match self.recorded().consumers().get(id) {
            Some(group) => records.extend(group.tombstones(id)),
            None => records.push(OffsetsRecord::GroupMetadata { group: Arc::clone(id), value: None }),
        }
        self.classics.remove(id);
        self.sessions.remove(id);
        self.on_changed(id);
    }
}

/// What a member is called by, and something that nobody else has (`ClassicGroup.generateMemberId`).
fn new_member_id(rng: &mut Rng, prefix: &str) -> MemberId {
    let hex: String = rng.uuid().iter().map(|byte| format!("{byte:02x}")).collect();
    let parts = [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]];
    let own = parts.join("-");
    // An id that no answer can say would keep the group's leader from being answered too.
    format!("{}-{own}", cut(prefix, STRING_BYTES_MAX - own.len() - 1)).into()
}
