//! Requests that a coordinator answers later: members that wait for each other (Kafka's `DelayedJoin`), and whoever
//! waits for what it decided to be committed.

use super::{Released, room::has_room};
use crate::{
    broker::api::{Ask, CommitAnswers, FailedAnswer, Handled, join_group, sync_group},
    coordinator::{COMMIT_PATIENCE, Told},
    error::ErrorCode,
    ids::{ConnectionId, RequestId},
    sorted::SortedMap,
    time::Instant,
    trace::{Event, event::WaitReason},
    turn::Turn,
};

#[derive(Clone, Debug)]
struct Parked {
    ask: Ask,
    awaited: Awaited,
}

#[derive(Clone, Debug)]
enum Awaited {
    /// The coordinator has its deadline.
    Members,
    /// So many decisions, of one coordinator or several.
    Commits { left: usize, failure: Option<ErrorCode>, answers: DecisionAnswers, deadline: Instant },
}

/// The answers to a request whose decisions are on their way into a coordinator's log.
#[derive(Clone, Debug)]
pub(in crate::broker) struct DecisionAnswers {
    pub of_commit: Box<CommitAnswers>,
    /// No batch of that log holds them. A client that was sent to another coordinator would come again for ever.
    pub too_large: FailedAnswer,
}

impl DecisionAnswers {
    fn bytes(&self) -> usize {
        self.of_commit.bytes() + self.too_large.frame.len() as usize
    }
}

#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct CoordinatorWaits {
    /// One for each request in hand at most.
    parked: SortedMap<RequestId, Parked>,
}

impl CoordinatorWaits {
    pub fn park_member(&mut self, turn: &mut Turn<'_>, ask: Ask) -> Handled {
        turn.note(Event::RequestParked { request: ask.request, why: WaitReason::Members });
        self.parked.insert(ask.request, Parked { ask, awaited: Awaited::Members });
        Handled::Parked
    }

    /// Until as many decisions for it are committed.
    pub fn park_commits(&mut self, turn: &mut Turn<'_>, ask: Ask, left: usize, answers: DecisionAnswers) -> Handled {
        if !has_room(answers.bytes(), self.parked.values().map(Parked::kept_bytes)) {
            return answers.of_commit.late.tell(turn, ask);
        }
        turn.note(Event::RequestParked { request: ask.request, why: WaitReason::Decision });
        let deadline = turn.now.monotonic + COMMIT_PATIENCE;
        let awaited = Awaited::Commits { left, failure: None, answers, deadline };
        self.parked.insert(ask.request, Parked { ask, awaited });
        Handled::Parked
    }

    /// A coordinator's answer. Nothing if nobody waits for it any more, or others are to answer too.
    pub fn on_told(&mut self, turn: &mut Turn<'_>, request: RequestId, told: Told) -> Released {
        if let (Some(Parked { awaited: Awaited::Commits { left, failure, .. }, .. }), Told::Stored(result)) =
            (self.parked.get_mut(&request), &told)
        {
            *left -= 1;
            *failure = failure.or(result.err());
            if *left > 0 {
                return Released::new();
            }
        }
        let Some(Parked { ask, awaited }) = self.parked.remove(&request) else { return Released::new() };
        turn.note(Event::RequestReleased { request, expired: false });
        let handled = match awaited {
            Awaited::Commits { failure, answers, .. } => match failure {
                None => Handled::Reply(answers.of_commit.done),
                Some(ErrorCode::UnknownServerError) => answers.too_large.tell(turn, ask),
                Some(_) => answers.of_commit.failed.tell(turn, ask),
            },
            Awaited::Members => answer(turn, ask, told),
        };
        vec![(ask, handled)]
    }

    pub fn expire(&mut self, turn: &mut Turn<'_>) -> Released {
        let is_late = |parked: &Parked| parked.deadline().is_some_and(|deadline| deadline <= turn.now.monotonic);
        let late = self.parked.iter().filter(|(_, parked)| is_late(parked)).map(|(request, _)| *request);
        let late: Vec<RequestId> = late.collect();
        let mut released = Released::new();
        for request in late {
            if let Some(Parked { ask, awaited: Awaited::Commits { answers, .. } }) = self.parked.remove(&request) {
                turn.note(Event::RequestReleased { request, expired: true });
                released.push((ask, answers.of_commit.late.tell(turn, ask)));
            }
        }
        released
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        self.parked.values().filter_map(Parked::deadline).min()
    }

    pub fn on_closed(&mut self, connection: ConnectionId) {
        self.parked.retain(|_, parked| parked.ask.connection != connection);
    }

    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.parked.keys().copied()
    }

    pub fn len(&self) -> usize {
        self.parked.len()
    }
}

impl Parked {
    fn kept_bytes(&self) -> usize {
        match &self.awaited {
            Awaited::Members => 0,
            Awaited::Commits { answers, .. } => answers.bytes(),
        }
    }

    fn deadline(&self) -> Option<Instant> {
        match &self.awaited {
            Awaited::Members => None,
            Awaited::Commits { deadline, .. } => Some(*deadline),
        }
    }
}

/// What a member is told, now or after it waited.
pub(in crate::broker) fn answer(turn: &mut Turn<'_>, ask: Ask, told: Told) -> Handled {
    match told {
        Told::Joined(joined) => join_group::answer(turn, ask, &joined),
        Told::Synced(synced) => sync_group::answer(turn, ask, synced),
        // Only of commits, which have their answers.
        Told::Stored(_) => Handled::Silent,
    }
}
