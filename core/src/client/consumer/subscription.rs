//! What a consumer reads, by its application's word.

use std::sync::Arc;

use super::{
    Consumer,
    membership::Standing,
    partition::{NamedPartition, Partition},
};
use crate::{
    client::{ClientError, reply::ClusterMetadata},
    error::ErrorCode,
    ids::TopicId,
    pattern::Pattern,
    sorted::{SortedMap, SortedSet, sort},
    time::Instant,
};

/// What is shared with the group, or read without one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Subscription {
    #[default]
    Nothing,
    /// These topics, with the group.
    Topics(Vec<Arc<str>>),
    /// Topics whose whole names match, with the group (RE2's syntax).
    Pattern(String),
    /// All of what was assigned by the application itself.
    Assigned,
}

impl Subscription {
    pub(super) fn names(&self) -> &[Arc<str>] {
        if let Self::Topics(names) = self { names } else { &[] }
    }

    pub(super) fn regex(&self) -> Option<&str> {
        if let Self::Pattern(regex) = self { Some(regex) } else { None }
    }

    /// Whether its records are wanted. A topic that is not named any more stays assigned until the group has heard of that
    /// (`SubscriptionState.isFetchableAndSubscribed`).
    pub(super) fn reads(&self, of: &NamedPartition, partition: &Partition) -> bool {
        let is_left_out = matches!(self, Self::Topics(names) if names.binary_search(&of.topic).is_err());
        !(is_left_out || partition.is_paused || partition.is_revoked)
    }

    pub(super) fn is_shared(&self) -> bool {
        matches!(self, Self::Topics(_) | Self::Pattern(_))
    }
}

/// What a member of a classic group finds for its expression. In the other protocol its coordinator does.
#[derive(Clone, Debug)]
pub(super) struct Matching {
    pattern: Pattern,
    /// `None`: nobody has told it all topics since it subscribed.
    topics: Option<SortedSet<Arc<str>>>,
}

impl Matching {
    pub fn is_unknown(&self) -> bool {
        self.topics.is_none()
    }

    /// Topics of Kafka's own are not for applications (`exclude.internal.topics`).
    pub fn on_told(&mut self, told: &ClusterMetadata) {
        let known = told.topics.iter().filter(|topic| !topic.is_internal && self.pattern.matches(&topic.name));
        self.topics = Some(known.map(|topic| topic.name.as_str().into()).collect());
    }
}

impl Consumer {
    /// The topics that it reads with its group, as far as it knows them.
    pub(super) fn subscribed(&self) -> SortedSet<Arc<str>> {
        match &self.matching {
            Some(matching) => matching.topics.clone().unwrap_or_default(),
            None => self.subscription.names().iter().cloned().collect(),
        }
    }

    /// Whether it could read the topic.
    pub(super) fn may_read(&self, topic: &Arc<str>) -> bool {
        match &self.matching {
            Some(matching) => matching.pattern.matches(topic),
            None => self.subscription.names().contains(topic),
        }
    }

    /// In place of what it was subscribed to. It joins the group with the next poll.
    ///
    /// # Errors
    /// `InvalidGroupId` without `group.id`; `InvalidTopicException`; `InvalidRegularExpression`, of which the other protocol's
    /// members hear from their coordinator.
    pub fn subscribe(&mut self, now: Instant, mut to: Subscription) -> Result<(), ClientError> {
        if to.is_shared() && self.options.config.group.is_empty() {
            return Err(ErrorCode::InvalidGroupId.into());
        }
        if let Some(why) = to.names().iter().find_map(|name| ClientError::of_topic(name)) {
            return Err(why);
        }
        let pattern = to.regex().filter(|_| self.is_classic()).map(Pattern::new).transpose();
        let pattern = pattern.map_err(|why| ClientError::Kafka(ErrorCode::InvalidRegularExpression, Some(why)))?;
        self.matching = pattern.map(|pattern| Matching { pattern, topics: None });
        if !self.subscription.is_shared() || !to.is_shared() {
            self.give_up_all(now);
        }
        if self.membership.standing == Standing::Refused {
            self.membership.standing = Standing::Outside;
        }
        // In order, since each turn looks up each partition's.
        if let Subscription::Topics(names) = &mut to {
            sort(names);
        }
        (self.subscription, self.membership.beat_at) = (to, now);
        Ok(())
    }

    /// By the application's own word, so no poll tells of it, nor of anything from before.
    fn give_up_all(&mut self, now: Instant) {
        if self.membership.epoch > 0 {
            self.partitions.keys().for_each(|of| self.commits.on_given_up(of, self.membership.epoch));
        }
        self.let_go_of_all();
        self.lost = None;
        self.problem = None;
        self.leave_group(now);
    }

    /// All that it reads from now on, without a group's say. What it had already goes on where it was.
    ///
    /// # Errors
    /// `InvalidTopicException`.
    pub fn assign(&mut self, now: Instant, partitions: Vec<NamedPartition>) -> Result<(), ClientError> {
        if let Some(why) = partitions.iter().find_map(|of| ClientError::of_topic(&of.topic)) {
            return Err(why);
        }
        let mut before = match self.subscription {
            Subscription::Assigned => std::mem::take(&mut self.partitions),
            _ => SortedMap::new(),
        };
        if self.subscription.is_shared() {
            self.give_up_all(now);
        }
        (self.subscription, self.matching) = (Subscription::Assigned, None);
        let place = self.first_place();
        let partitions = SortedSet::from_iter(partitions).into_iter().map(|of| {
            let partition = before.remove(&of);
            let lease = self.last_lease.next();
            (of, partition.unwrap_or_else(|| Partition::new(lease, TopicId::ZERO, place)))
        });
        let partitions = partitions.collect();
        self.partitions = partitions;
        Ok(())
    }
}
