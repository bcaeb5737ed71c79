//! What a member must never forget: the epoch it is in, who leads, whom it voted for. Kafka's file `quorum-state`.
//!
//! Differs from Kafka: it ends with a CRC-32C of what is before that, which Kafka leaves unread. One bit makes an epoch 5 of an
//! epoch 1, and whoever believes that follows nobody any more.

use super::voters::ReplicaKey;
use crate::{
    ids::{BrokerId, DirectoryId, LEADER_EPOCH_MAX, LeaderEpoch},
    record::crc::crc32c,
};

/// Before the checksum.
const CRC: &str = r#","crc":"#;
/// Longer documents are damaged.
const DOCUMENT_BYTES_MAX: usize = 4 * 1024;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ElectionState {
    pub epoch: LeaderEpoch,
    pub leader: Option<BrokerId>,
    /// In this epoch.
    pub voted: Option<ReplicaKey>,
}

impl ElectionState {
    /// As Kafka writes it (`QuorumStateData` version 1, JSON).
    pub fn document(&self) -> String {
        let leader = self.leader.map_or(-1, |leader| leader.0);
        let voted = self.voted.map_or(-1, |voted| voted.id.0);
        let directory = self.voted.map_or(DirectoryId::ZERO, |voted| voted.directory);
        let told = format!(
            r#"{{"leaderId":{leader},"leaderEpoch":{},"votedId":{voted},"votedDirectoryId":"{directory}","data_version":1"#,
            self.epoch
        );
        let crc = crc32c(&[told.as_bytes()]);
        format!("{told}{CRC}{crc}}}")
    }

    /// `None`: it is damaged, or of another version.
    pub fn parse(document: &str) -> Option<Self> {
        if document.len() > DOCUMENT_BYTES_MAX {
            return None;
        }
        let document = document.trim().strip_suffix('}')?;
        let told = match document.rsplit_once(CRC) {
            Some((told, crc)) => (crc.parse() == Ok(crc32c(&[told.as_bytes()]))).then_some(told)?,
            None => document,
        };
        let fields = told.strip_prefix('{')?;
        let (mut leader, mut epoch, mut voted, mut directory, mut version) = (None, None, None, None, None);
        for field in fields.split(',') {
            let (name, value) = field.split_once(':')?;
            let place = match name.trim().strip_circumfix('"', '"')? {
                "leaderId" => &mut leader,
                "leaderEpoch" => &mut epoch,
                "votedId" => &mut voted,
                "data_version" => &mut version,
                "votedDirectoryId" => {
                    let text = value.trim().strip_circumfix('"', '"')?;
                    if directory.replace(DirectoryId::parse(text)?).is_some() {
                        return None;
                    }
                    continue;
                }
                _ => return None,
            };
            if place.replace(value.trim().parse::<i32>().ok()?).is_some() {
                return None;
            }
        }
        let id = |id: i32| (id >= 0).then_some(BrokerId(id));
        let epoch = epoch.filter(|epoch| (0..=LEADER_EPOCH_MAX).contains(epoch) && version == Some(1))?;
        let directory = directory?;
        Some(Self { epoch, leader: id(leader?), voted: id(voted?).map(|id| ReplicaKey { id, directory }) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_state_reads_back_from_its_document() {
        let voted = Some(ReplicaKey { id: BrokerId(3), directory: DirectoryId(*b"0123456789abcdef") });
        for state in [
            ElectionState::default(),
            ElectionState { epoch: 7, leader: Some(BrokerId(2)), voted: None },
            ElectionState { epoch: 8, leader: None, voted },
        ] {
            assert_eq!(ElectionState::parse(&state.document()), Some(state));
        }
    }

    #[test]
    fn no_bit_of_it_flips_unseen() {
        let state = ElectionState { epoch: 1, leader: Some(BrokerId(2)), voted: None };
        let document = state.document().into_bytes();
        for bit in 0..document.len() * 8 {
            let mut flipped = document.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            let read = str::from_utf8(&flipped).ok().and_then(ElectionState::parse);
            assert_eq!(read, None, "{}", String::from_utf8_lossy(&flipped));
        }
    }

    #[test]
    fn a_document_of_kafka_is_read_and_a_damaged_one_is_not() {
        let kafka = r#"{"leaderId":1,"leaderEpoch":5,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1}"#;
        let state = ElectionState { epoch: 5, leader: Some(BrokerId(1)), voted: None };
        assert_eq!(ElectionState::parse(kafka), Some(state));
        for end in 0..kafka.len() {
            assert_eq!(ElectionState::parse(&kafka[..end]), None, "{}", &kafka[..end]);
        }
        for (from, to) in
            [("5", "-5"), ("5", "5,\"leaderEpoch\":6"), ("version\":1", "version\":2"), ("votedId", "voted")]
        {
            assert_eq!(ElectionState::parse(&kafka.replacen(from, to, 1)), None, "{to}");
        }
    }
}
