//! What clients have a coordinator keep, long after their connections have ended. The broker bounds the sum (P3).

use std::sync::Arc;

use super::{Coordinator, group::consumer::ConsumerMember, offsets::CommittedOffset};

/// So much of a group's id takes no more than an offset does anyway.
const GROUP_ID_BYTES_FREE: usize = 256;

impl Coordinator {
    /// Of the ids, protocols, assignments and subscriptions of all members but one of one group, and of `repeated_bytes`.
    pub fn kept_bytes(&self, but: (&str, &str)) -> usize {
        let mut bytes = 0;
        for (group, classic) in &self.classics {
            let is_other = |member: &str| (&**group, member) != but;
            bytes += classic.expected().filter(|id| is_other(id)).map(|id| id.len()).sum::<usize>();
            for (id, member) in classic.members().iter().filter(|(id, _)| is_other(id)) {
                bytes += id_bytes([Some(id), Some(&member.client_id), member.instance.as_ref()]);
                bytes += member.metadata_bytes();
            }
        }
        for (group, consumers) in self.recorded().consumers() {
            let others = consumers.members.iter().filter(|(member, _)| (&**group, &***member) != but);
            bytes += others.map(|(id, member)| id.len() + consumer_bytes(member)).sum::<usize>();
        }
        let committed = self.recorded().offsets().iter().map(|(id, offsets)| repeated_bytes(id, offsets.len()));
        let pending = self.recorded().pending_groups().map(|id| repeated_bytes(id, 1));
        committed.chain(pending).fold(bytes, usize::saturating_add)
    }

    /// What a commit of these would add to `kept_bytes`. Outside a transaction they take the place of those before.
    pub fn added_bytes(&self, id: &str, offsets: &[CommittedOffset], is_pending: bool) -> usize {
        let known = self.recorded().offsets().get(id).filter(|_| !is_pending && id.len() > GROUP_ID_BYTES_FREE);
        let is_new = |of: &&CommittedOffset| {
            known.is_none_or(|known| !known.contains_key(&(Arc::clone(&of.topic), of.partition)))
        };
        repeated_bytes(id, offsets.iter().filter(is_new).count())
    }
}

fn consumer_bytes(member: &ConsumerMember) -> usize {
    let said = &member.metadata;
    let subscribed = match member.classic() {
        Some(classic) => classic.supported_protocols.iter().map(|it| it.name.len() + it.metadata.len()).sum(),
        None => {
            let named = said.subscribed_topic_names.iter().chain(&said.subscribed_topic_regex);
            subscription_bytes(named.map(|name| &**name))
        }
    };
    subscribed + id_bytes([Some(&said.client_id), said.instance_id.as_ref(), said.rack_id.as_ref()])
}

fn id_bytes(ids: [Option<&Arc<str>>; 3]) -> usize {
    ids.into_iter().flatten().map(|id| id.len()).sum()
}

/// What it takes to keep these names of topics, or expressions for them.
pub fn subscription_bytes<'a>(names: impl IntoIterator<Item = &'a str>) -> usize {
    const BYTES_OF_EACH: usize = 32;
    names.into_iter().map(|name| BYTES_OF_EACH + name.len()).sum()
}

/// What a long id adds to the records of so many offsets. A commit says it once; each record repeats it, and the records that
/// remove offsets are made all at once.
fn repeated_bytes(group: &str, offsets: usize) -> usize {
    group.len().saturating_sub(GROUP_ID_BYTES_FREE).saturating_mul(offsets)
}
