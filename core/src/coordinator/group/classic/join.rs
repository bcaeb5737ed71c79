//! Members come, and come again.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;

use super::{Classic, Gathering, Member, Phase, Stored, members_max, supersede};
use crate::{
    coordinator::{GroupOptions, Joined, MemberId, Outbox, Told},
    error::ErrorCode,
    ids::RequestId,
    time::Now,
};

/// How long a member that has never been answered may wait (`classicGroupNewMemberJoinTimeoutMs`).
const NEW_MEMBER_TIMEOUT: Duration = Duration::from_secs(300);
/// P2: members may say that they need no time to join again, and then not do so.
const GATHERING_MIN: Duration = Duration::from_millis(100);

/// What a JoinGroup says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Joining {
    pub request: RequestId,
    /// `None`: it has none yet.
    pub member: Option<MemberId>,
    pub instance: Option<Arc<str>>,
    pub client_id: Arc<str>,
    pub client_host: Arc<str>,
    pub session_timeout: Duration,
    pub rebalance_timeout: Duration,
    pub protocol_type: Arc<str>,
    pub protocols: Vec<(Arc<str>, Bytes)>,
    /// It is told its id first and joins with it then (KIP-394).
    pub must_know_id: bool,
    /// A leader that comes back need not assign again (KIP-814).
    pub may_skip_assignment: bool,
}

impl Classic {
    /// `new_id` is for who has none.
    pub fn join(&mut self, now: Now, options: &GroupOptions, (joining, new_id): (Joining, MemberId), out: &mut Outbox) {
        let member = joining.member.clone().unwrap_or_default();
        let refused = if !self.has_room_for(&member, members_max(options)) {
            self.remove(&member, out);
            Some((MemberId::default(), ErrorCode::GroupMaxSizeReached))
        } else if !self.supports(&joining) {
            Some((member, ErrorCode::InconsistentGroupProtocol))
        } else if joining.member.is_none() {
            return self.join_new(now, options, (joining, new_id), out);
        } else if self.expected.contains_key(&member) && joining.instance.is_none() {
            return self.add(now, options, (joining, member), out);
        } else {
            match self.check_member(&member, joining.instance.as_deref()) {
                Ok(()) if self.is_empty() => Some((member, ErrorCode::UnknownMemberId)),
                Ok(()) => return self.join_again(now, options, (joining, member), out),
                Err(error) => Some((member, error)),
            }
        };
        if let Some((member, error)) = refused {
            out.told.push((joining.request, Told::Joined(Joined::refused(member, error))));
        }
    }

    /// Its members, and ids that were given out to join with (G08).
    pub fn size(&self) -> usize {
        self.members.len() + self.expected.len()
    }

    /// The member whose place it would take: by its id, or as a static one.
    pub fn joined_before(&self, joining: &Joining) -> Option<&Member> {
        self.members.get(joining.member.as_ref().or_else(|| self.instances.get(joining.instance.as_ref()?))?)
    }

    fn has_room_for(&self, member: &str, most: usize) -> bool {
        let is_known = self.members.contains_key(member) || self.expected.contains_key(member);
        is_known || self.size() < most
    }

    /// Whether it can assign as all others can.
    fn supports(&self, joining: &Joining) -> bool {
        if self.is_empty() {
            return !joining.protocol_type.is_empty() && !joining.protocols.is_empty();
        }
        let is_common = |name: &str| self.members.values().all(|member| member.supports(name));
        self.protocol_type.as_ref().is_none_or(|kind| *kind == joining.protocol_type)
            && joining.protocols.iter().any(|(name, _)| is_common(name))
    }

    fn join_new(&mut self, now: Now, options: &GroupOptions, (joining, new_id): (Joining, MemberId), out: &mut Outbox) {
        let before = joining.instance.as_ref().and_then(|instance| self.instances.get(instance)).cloned();
        match before {
            Some(before) => self.replace(now, options, (joining, before, new_id), out),
            None if joining.must_know_id && joining.instance.is_none() => {
                self.expected.insert(Arc::clone(&new_id), now.monotonic + joining.session_timeout);
                let refused = Joined::refused(new_id, ErrorCode::MemberIdRequired);
                out.told.push((joining.request, Told::Joined(refused)));
            }
            None => self.add(now, options, (joining, new_id), out),
        }
    }

    fn add(&mut self, now: Now, options: &GroupOptions, (joining, id): (Joining, MemberId), out: &mut Outbox) {
        self.expected.remove(&id);
        if let Phase::Preparing(gathering) = &mut self.phase {
            gathering.has_newcomer = true;
        }
        if self.members.is_empty() {
            self.protocol_type = Some(Arc::clone(&joining.protocol_type));
        }
        let mut member = Member::new(&joining);
        (member.joining, member.deadline) = (Some(joining.request), Some(now.monotonic + NEW_MEMBER_TIMEOUT));
        if let Some(instance) = &member.instance {
            self.instances.insert(Arc::clone(instance), Arc::clone(&id));
        }
        self.leader.get_or_insert_with(|| Arc::clone(&id));
        self.members.insert(id, member);
        self.rebalance_or_complete(now, options, out);
    }

    fn join_again(&mut self, now: Now, options: &GroupOptions, (joining, id): (Joining, MemberId), out: &mut Outbox) {
        let is_leader = self.leader.as_ref() == Some(&id);
        let is_same = self.members.get(&id).is_some_and(|member| member.protocols == joining.protocols);
        let is_known = match self.phase {
            // Its answer was lost.
            Phase::Completing => is_same,
            Phase::Stable => is_same && !is_leader,
            Phase::Empty | Phase::Preparing(_) => false,
        };
        if is_known {
            return out.told.push((joining.request, Told::Joined(self.joined(&id))));
        }
        self.update(&id, &joining, out);
        self.rebalance_or_complete(now, options, out);
    }

    fn update(&mut self, id: &str, joining: &Joining, out: &mut Outbox) {
        let Some(member) = self.members.get_mut(id) else { return };
        member.update(joining);
        if let Some(before) = supersede(&mut member.joining, joining.request) {
            let refused = Joined::refused(id.into(), ErrorCode::RebalanceInProgress);
            out.told.push((before, Told::Joined(refused)));
        }
    }

    /// A static member is back with another id: who had it is fenced (G6), and nothing is assigned anew if nothing changes.
    fn replace(
        &mut self,
        now: Now,
        options: &GroupOptions,
        (joining, before, id): (Joining, MemberId, MemberId),
        out: &mut Outbox,
    ) {
        let Some(mut member) = self.members.remove(&before) else { return };
        member.clone().reject(ErrorCode::FencedInstanceId, out);
        (member.joining, member.syncing, member.is_new) = (None, None, false);
        // Its first session is as long as those of its run before.
        member.see(now.monotonic);
        let instance = joining.instance.clone().unwrap_or_default();
        self.instances.insert(instance, Arc::clone(&id));
        if self.leader.as_ref() == Some(&before) {
            self.leader = Some(Arc::clone(&id));
        }
        self.members.insert(Arc::clone(&id), member);
        self.update(&id, &joining, out);
        match self.phase {
            Phase::Stable if self.select_protocol() == self.protocol => {
                let leader = if joining.may_skip_assignment { None } else { Some(before) };
                let then = Stored::Replaced { request: joining.request, member: id, leader };
                out.store(self.record(None), then);
            }
            Phase::Completing => self.prepare(now, options, out),
            _ => self.rebalance_or_complete(now, options, out),
        }
    }

    /// Of the current generation, as this member is told it.
    pub(super) fn joined(&self, id: &MemberId) -> Joined {
        let protocol = self.protocol.as_deref();
        let told =
            |(id, member): (&MemberId, &Member)| (Arc::clone(id), member.instance.clone(), member.metadata(protocol));
        let is_leader = self.leader.as_ref() == Some(id);
        Joined {
            error: None,
            member: Arc::clone(id),
            generation: self.generation,
            protocol_type: self.protocol_type.clone(),
            protocol: self.protocol.clone(),
            leader: self.leader.clone(),
            may_skip_assignment: false,
            members: if is_leader { self.members.iter().map(told).collect() } else { Vec::new() },
        }
    }

    /// Something changed that all have to agree on anew.
    pub(super) fn rebalance_or_complete(&mut self, now: Now, options: &GroupOptions, out: &mut Outbox) {
        match self.phase {
            Phase::Preparing(gathering) if gathering.is_first || !self.all_joined() => {}
            Phase::Preparing(_) => self.complete_join(now, out),
            _ => self.prepare(now, options, out),
        }
    }

    pub(super) fn prepare(&mut self, now: Now, options: &GroupOptions, out: &mut Outbox) {
        if self.phase == Phase::Completing {
            self.refuse_assignment(now, ErrorCode::RebalanceInProgress, out);
        }
        self.sync_by = None;
        self.members.values_mut().for_each(|member| member.owes_sync = false);
        let (is_first, timeout) = (self.is_empty(), self.rebalance_timeout());
        let wait = if is_first { options.initial_rebalance_delay } else { timeout };
        let left = timeout.saturating_sub(options.initial_rebalance_delay);
        let gathering = Gathering { until: now.monotonic + wait, is_first, has_newcomer: false, left };
        self.enter(now, Phase::Preparing(gathering));
        if !is_first && self.all_joined() {
            self.complete_join(now, out);
        }
    }

    pub(super) fn all_joined(&self) -> bool {
        self.expected.is_empty() && self.members.values().all(|member| member.joining.is_some())
    }

    /// A generation begins with those that joined. Static members may be late.
    pub(super) fn complete_join(&mut self, now: Now, out: &mut Outbox) {
        let is_late = |member: &Member| member.joining.is_none() && member.instance.is_none();
        let late = self.members.iter().filter(|(_, member)| is_late(member)).map(|(id, _)| Arc::clone(id));
        late.collect::<Vec<_>>().iter().for_each(|id| self.remove(id, out));
        if !self.elect() && !self.members.is_empty() {
            return self.gather_again(now);
        }
        self.generation = self.generation.checked_add(1).unwrap_or(1);
        self.protocol = self.select_protocol();
        self.subscribed = self.subscriptions();
        if self.members.is_empty() {
            self.enter(now, Phase::Empty);
            return out.store(self.record(None), Stored::Nothing);
        }
        self.enter(now, Phase::Completing);
        self.sync_by = Some(now.monotonic + self.rebalance_timeout());
        for id in self.members.keys().cloned().collect::<Vec<_>>() {
            let joined = self.joined(&id);
            let Some(member) = self.members.get_mut(&id) else { continue };
            (member.is_new, member.owes_sync) = (false, true);
            member.see(now.monotonic);
            if let Some(request) = member.joining.take() {
                out.told.push((request, Told::Joined(joined)));
            }
        }
    }

    /// There is nobody to lead a generation: its members are waited for once more.
    pub(super) fn gather_again(&mut self, now: Now) {
        let until = now.monotonic + self.rebalance_timeout().max(GATHERING_MIN);
        self.phase = Phase::Preparing(Gathering { until, is_first: false, has_newcomer: false, left: Duration::ZERO });
    }

    /// Makes sure that the leader is one of those that joined. False if nobody has.
    fn elect(&mut self) -> bool {
        let has_joined = |id: &MemberId| self.members.get(id).is_some_and(|member| member.joining.is_some());
        if !self.leader.as_ref().is_some_and(has_joined) {
            match self.members.keys().find(|id| has_joined(id)).cloned() {
                None => return false,
                elected => self.leader = elected,
            }
        }
        true
    }
}
