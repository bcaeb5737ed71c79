//! Offsets that an application asks for, which move nothing: of partitions' beginnings and ends, of times, and how far the
//! group has come.

use super::{Answered, Consumer, errand::Errand, partition::NamedPartition};
use crate::{
    client::{CallId, ClientError, Question, Reply, question::OffsetAt, reply::FoundOffset},
    error::ErrorCode,
    time::Instant,
};

/// A call, until all of its answers are there.
#[derive(Clone, Debug)]
pub(super) struct Find {
    asked: Asked,
    until: Instant,
}

impl Find {
    /// It is answered by then.
    pub fn until(&self) -> Instant {
        self.until
    }
}

#[derive(Clone, Debug)]
enum Asked {
    Offsets(Vec<Wanted>),
    Committed(Vec<NamedPartition>),
}

#[derive(Clone, Debug)]
struct Wanted {
    of: NamedPartition,
    at: OffsetAt,
    /// `None`: its leader has not answered.
    found: Option<Option<FoundOffset>>,
}

impl Consumer {
    /// Answered with one for each, in order (`offsetsForTimes`, `beginningOffsets`, `endOffsets`).
    pub fn find_offsets(&mut self, now: Instant, call: CallId, of: Vec<(NamedPartition, OffsetAt)>) {
        if of.is_empty() {
            return self.answers.push((call, Ok(Answered::Offsets(Vec::new()))));
        }
        let latest = self.latest();
        let wanted = of.into_iter().map(|(of, at)| {
            let at = if at == OffsetAt::Latest { latest } else { at };
            Wanted { of, at, found: None }
        });
        let find = Find { asked: Asked::Offsets(wanted.collect()), until: now + self.options.api_timeout };
        self.finds.insert(call, find);
    }

    /// Answered with those that somebody has committed. It asks as anybody may, so that the answer does not depend on being a member just then.
    pub fn find_committed(&mut self, now: Instant, call: CallId, of: Vec<NamedPartition>) {
        if self.options.config.group.is_empty() {
            return self.answers.push((call, Err(ErrorCode::InvalidGroupId.into())));
        }
        let find = Find { asked: Asked::Committed(of), until: now + self.options.api_timeout };
        self.finds.insert(call, find);
    }

    /// Nobody waits for it any more. `false`: nobody did.
    pub fn cancel(&mut self, call: CallId) -> bool {
        self.finds.remove(&call).is_some() || self.commits.cancel(call)
    }

    pub(super) fn find(&mut self, now: Instant, questions: &mut Vec<(Errand, Question)>) {
        let mut all = Vec::new();
        let mut late = Vec::new();
        for (call, find) in self.finds.iter() {
            if find.until <= now {
                late.push(*call);
            }
            match &find.asked {
                Asked::Offsets(wanted) => {
                    let missing = (0..).zip(wanted).filter(|(_, wanted)| wanted.found.is_none());
                    all.extend(missing.map(|(index, Wanted { of, at, .. })| {
                        let (topic, partition) = (of.topic.to_string(), of.partition);
                        (Errand::Find(*call, index), Question::ListOffsets { topic, partition, at: *at })
                    }));
                }
                Asked::Committed(partitions) => {
                    let Some(coordinator) = self.membership.coordinator else { continue };
                    let (member, partitions) = (self.as_nobody(), partitions.clone());
                    all.push((Errand::Find(*call, 0), Question::OffsetFetch { coordinator, member, partitions }));
                }
            }
        }
        for (errand, question) in all {
            self.ask(now, questions, errand, question);
        }
        for call in late {
            self.end_find(call, Err(ClientError::TimedOut(None)));
        }
    }

    /// `false`: it is to be asked again.
    pub(super) fn on_found(&mut self, call: CallId, index: u32, result: Result<Reply, ClientError>) -> bool {
        let asked = self.finds.get(&call).map(|find| &find.asked);
        if let (Some(Asked::Committed(_)), Err(why)) = (asked, &result)
            && self.is_of_coordinator(why)
        {
            return false;
        }
        let Some(find) = self.finds.get_mut(&call) else { return true };
        match (&mut find.asked, result) {
            (Asked::Offsets(wanted), Ok(Reply::ListOffsets(found))) => {
                if let Some(wanted) = wanted.get_mut(index as usize) {
                    wanted.found = Some(found);
                }
                let all: Option<Vec<_>> = wanted.iter().map(|wanted| wanted.found).collect();
                if let Some(all) = all {
                    self.end_find(call, Ok(Answered::Offsets(all)));
                }
            }
            (Asked::Committed(_), Ok(Reply::OffsetFetch(offsets))) => {
                self.end_find(call, Ok(Answered::Committed(offsets)));
            }
            (_, Err(why)) => self.end_find(call, Err(why)),
            (_, Ok(_)) => {}
        }
        true
    }

    fn end_find(&mut self, call: CallId, result: Result<Answered, ClientError>) {
        if self.finds.remove(&call).is_some() {
            self.answers.push((call, result));
        }
    }
}
