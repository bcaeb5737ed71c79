//! A broker's business with a controller on its own node: asked and answered in the same words, without a connection.

use super::{Answered, Asked, Errand, Lost, Reply};
use crate::{broker::registration::HeartbeatTold, controller::HeartbeatReply, error::ErrorCode};

impl Errand {
    /// As the controller hears it. `None`: it is for somebody else.
    pub fn of_controller(&self) -> Option<Asked> {
        Some(match self {
            Self::Register(request) => Asked::Register(request.clone()),
            Self::Heartbeat(heartbeat) => Asked::Heartbeat(heartbeat.clone()),
            Self::ProducerIds(wants) => Asked::ProducerIds(*wants),
            Self::AlterPartition(change) => Asked::AlterPartition(change.clone()),
            Self::Quorum(..)
            | Self::Voter(_)
            | Self::Replicate(..)
            | Self::Ask(..)
            | Self::Mark(_)
            | Self::Forward(..) => return None,
        })
    }
}

impl Asked {
    /// The answer of who is not the controller. `None`: others answer it.
    pub fn refusal(&self, error: ErrorCode) -> Option<Reply> {
        Some(match self {
            Self::Register(_) => Reply::Registered(Err(error)),
            Self::Heartbeat(_) => Reply::Heartbeat(Err(error)),
            Self::ProducerIds(_) => Reply::ProducerIds(Err(error)),
            Self::AlterPartition(_) => Reply::IsrAltered(Err(error)),
            Self::Quorum { .. } | Self::ChangeVoters(_) | Self::ByClient(_) => return None,
        })
    }
}

impl Reply {
    /// As the broker hears it that asked.
    ///
    /// # Errors
    /// `Refused`. `Unreadable` of the quorum's answers, which no broker asks for.
    pub fn heard(self) -> Result<Answered, Lost> {
        let told = match self {
            Self::Registered(told) => told.map(Answered::Registered),
            Self::Heartbeat(told) => {
                told.map(|HeartbeatReply { is_caught_up, is_fenced, should_shut_down, .. }| {
                    Answered::Heartbeat(HeartbeatTold { is_caught_up, is_fenced, should_shut_down })
                })
            }
            Self::ProducerIds(told) => told.map(Answered::ProducerIds),
            Self::IsrAltered(told) => told.map(Answered::IsrAltered),
            Self::Quorum { .. } => return Err(Lost::Unreadable),
        };
        told.map_err(Lost::Refused)
    }
}
