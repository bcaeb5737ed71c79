//! Questions, answers and states as `Elect.java` reads and says them.

use ottla_core::{
    ids::BrokerId,
    quorum::{Answer, Described, Question, Quorum, Said},
    time::Instant,
};

pub fn question(question: &Question) -> String {
    match question {
        Question::Vote { epoch, candidate, last, is_pre_vote, .. } => {
            format!("vote {epoch} {candidate} {} {} {is_pre_vote}", last.epoch, last.offset)
        }
        Question::BeginQuorumEpoch { epoch, leader, .. } => format!("lead {epoch} {leader}"),
        Question::EndQuorumEpoch { epoch, leader, successors } => {
            format!("end {epoch} {leader} {}", String::from_iter(successors.iter().map(ToString::to_string)))
        }
        Question::Fetch { epoch, replica, from, .. } => {
            format!("fetch {epoch} {replica} {} {}", from.epoch, from.offset)
        }
        Question::FetchSnapshot { .. } => unreachable!("these logs begin at 0"),
    }
}

pub fn answer(Answer { standing, said }: &Answer) -> String {
    let said = match said {
        Err(error) => error.name().to_owned(),
        Ok(Said::Vote { is_granted }) => format!("NONE {}", if *is_granted { "granted" } else { "refused" }),
        Ok(Said::Heard) => "NONE heard".to_owned(),
        Ok(Said::Diverging { end }) => format!("NONE diverging {} {}", end.epoch, end.offset),
        Ok(Said::Fetched { high_watermark, records }) => {
            let records = String::from_iter(records.epochs.iter().map(|(epoch, offset)| format!(" {offset} {epoch}")));
            format!("NONE fetched {high_watermark}{records}")
        }
        Ok(Said::BelowStart { .. } | Said::SnapshotFetched { .. }) => unreachable!("these logs begin at 0"),
    };
    format!("{} {} {said}", standing.epoch, or_nobody(standing.leader))
}

pub fn state(quorum: &Quorum) -> String {
    let (role, state, last) = (quorum.role().name(), quorum.state(), quorum.log().last());
    // A leader of Kafka's does not note that it voted for itself.
    let voted = or_nobody(state.voted.filter(|_| state.leader != Some(quorum.me().id)).map(|key| key.id));
    let (leader, until) = (or_nobody(state.leader), until(quorum).0);
    let log = format!("log {} {} committed {}", last.epoch, last.offset, quorum.high_watermark());
    format!("{role} until {until} epoch {} leader {leader} voted {voted} {log}", state.epoch)
}

/// What DescribeQuorum tells of the other voters. Not of observers: Kafka's five minutes for them are a moment here.
pub fn described(described: &Described) -> String {
    let time = |at: Option<Instant>| at.map_or(-1, |at| at.0 as i64);
    let others = described.voters.iter().filter(|it| it.key.id != described.leader);
    others.fold(described.high_watermark.unwrap_or(-1).to_string(), |said, it| {
        format!("{said} {}: {} {} {}", it.key, it.log_end.unwrap_or(-1), time(it.fetched_at), time(it.caught_up_at))
    })
}

/// When the role of a voter that does not lead ends, if it hears nothing.
pub fn until(quorum: &Quorum) -> Instant {
    quorum
        .role()
        .deadline()
        .filter(|_| quorum.voters().contains(quorum.me()) && !quorum.is_leader())
        .unwrap_or_default()
}

fn or_nobody(id: Option<BrokerId>) -> i32 {
    id.map_or(-1, |id| id.0)
}
