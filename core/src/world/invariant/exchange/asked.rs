//! One request, by its bytes: how it wants to be answered, and whether it was.

use std::time::Duration;

use bytes::Bytes;
use kafka_wire::{FetchResponse, ProduceResponse};
use kafka_wire_core::KafkaDecode;

use crate::{
    error::ErrorCode,
    ids::{Offset, RequestId, TopicPartition},
    record::Batch,
    time::Instant,
    trace::event::WaitReason,
    wire::{Api, message},
    world::invariant::Checked,
};

/// How long a broker waits at most for whatever has no time of its own.
const PATIENCE_MAX: Duration = Duration::from_secs(60);
/// An answer to a Fetch that is no longer than this may be empty.
const EMPTY_FETCH_BYTES: usize = 512;
/// Errors that say that nothing of the batch was appended, and that it never will be.
const DEFINITE: [ErrorCode; 12] = [
    ErrorCode::CorruptMessage,
    ErrorCode::MessageTooLarge,
    ErrorCode::InvalidTopicException,
    ErrorCode::RecordListTooLarge,
    ErrorCode::NotEnoughReplicas,
    ErrorCode::InvalidRequiredAcks,
    ErrorCode::InvalidTimestamp,
    ErrorCode::OutOfOrderSequenceNumber,
    ErrorCode::InvalidProducerEpoch,
    ErrorCode::InvalidTxnState,
    ErrorCode::UnsupportedCompressionType,
    ErrorCode::InvalidRecord,
];

/// A batch that a request brought.
#[derive(Clone, Debug)]
pub(in crate::world::invariant) struct Kept {
    pub id: TopicPartition,
    pub topic_name: String,
    pub base: Offset,
    /// Behind its last record.
    pub end: Offset,
    /// It was there before.
    pub is_duplicate: bool,
    /// It had come as far as was asked when the answer was decided, or before.
    pub is_reached: bool,
}

/// How far a broker's log has come.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::world::invariant) struct Reach {
    /// What readers may see.
    pub watermark: Offset,
    /// What storage has. `None`: the broker leads it no more, and may have cut it off since.
    pub stored: Option<Offset>,
    /// A script's topic may lie on more brokers than the world's settings say.
    pub is_replicated: bool,
}

/// What replicas change of how a request is answered.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Replicas {
    /// What its leader alone has is no matter of the high watermark then.
    pub are_several: bool,
    /// A follower that is held back waits its time out then, as in Kafka.
    pub may_be_throttled: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Wish {
    Produce { acks: i16, patience: Duration },
    Fetch { patience: Duration, bytes_min: i32 },
    Other,
}

#[derive(Clone, Debug)]
pub(super) struct Asked {
    key: i16,
    version: i16,
    is_of_broker: bool,
    /// `None`: it cannot be read, and closes its connection.
    pub correlation: Option<i32>,
    wish: Wish,
    came_at: Instant,
    /// Once the broker has it.
    pub request: Option<RequestId>,
    pub kept: Vec<Kept>,
    pub parked_until: Option<Instant>,
    /// By its own wish, and not for as long as whatever has none.
    is_parked_as_wished: bool,
    /// When it began to wait, for whatever it was.
    first_parked_at: Option<Instant>,
    /// It waited for more bytes to the end.
    has_waited: bool,
    /// Partitions that got more when its time was over, and when. Only those of the moment at which it leaves count.
    late: Vec<(Instant, TopicPartition)>,
    /// What it is given of those: that need not have been there while it waited.
    late_bytes: usize,
    /// When its answer was decided.
    concluded_at: Option<Instant>,
}

/// The four bytes at `at`.
pub(super) fn number(bytes: &[u8], at: usize) -> Option<i32> {
    Some(i32::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

fn word(bytes: &[u8], at: usize) -> Option<i16> {
    Some(i16::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

impl Asked {
    /// Reads the front of a frame, without its length.
    pub fn read(head: &[u8], now: Instant) -> Self {
        let (key, version) = (word(head, 0).unwrap_or(-1), word(head, 2).unwrap_or(-1));
        Self {
            key,
            version,
            // Its client id is behind two bytes of length.
            is_of_broker: head.get(10..).is_some_and(|rest| rest.starts_with(b"broker-")),
            correlation: number(head, 4),
            wish: wish(head, key, version).unwrap_or(Wish::Other),
            came_at: now,
            request: None,
            kept: Vec::new(),
            parked_until: None,
            is_parked_as_wished: false,
            first_parked_at: None,
            has_waited: false,
            late: Vec::new(),
            late_bytes: 0,
            concluded_at: None,
        }
    }

    /// acks=0 is never answered.
    pub fn is_silent(&self) -> bool {
        matches!(self.wish, Wish::Produce { acks: 0, .. })
    }

    /// Gives until when it may be parked.
    pub fn park(&mut self, at: Instant, why: WaitReason) -> Instant {
        let wished = match (why, self.wish) {
            (WaitReason::HighWatermark, Wish::Produce { patience, .. })
            | (WaitReason::MoreBytes, Wish::Fetch { patience, .. }) => Some(patience),
            _ => None,
        };
        self.is_parked_as_wished = wished.is_some();
        // What a Fetch has waited for storage is of its time.
        let first = *self.first_parked_at.get_or_insert(at);
        let until = if why == WaitReason::MoreBytes { first } else { at } + wished.unwrap_or(PATIENCE_MAX);
        self.parked_until = Some(until);
        until
    }

    /// Gives until when it could have been parked, and whether that was its own wish.
    pub fn release(&mut self, at: Instant, expired: bool) -> Option<(Instant, bool)> {
        if self.is_parked_as_wished {
            self.late.retain(|(risen_at, _)| *risen_at == at);
        }
        self.has_waited |= expired && self.is_parked_as_wished && matches!(self.wish, Wish::Fetch { .. });
        Some((self.parked_until.take()?, self.is_parked_as_wished))
    }

    pub fn note_late(&mut self, at: Instant, id: TopicPartition) {
        self.late.push((at, id));
    }

    pub fn note_read(&mut self, id: TopicPartition, bytes: u32) {
        if self.late.iter().any(|(_, late)| *late == id) {
            self.late_bytes += bytes as usize;
        }
    }

    /// The answer is decided.
    pub fn conclude(&mut self, at: Instant, replicas: Replicas, reach: impl Fn(TopicPartition) -> Reach) {
        self.concluded_at = Some(at);
        let asks_leader_alone = matches!(self.wish, Wish::Produce { acks: 1, .. });
        for kept in &mut self.kept {
            let Reach { watermark, stored, is_replicated } = reach(kept.id);
            let is_leaders_alone = asks_leader_alone && (replicas.are_several || is_replicated);
            kept.is_reached |= kept.end <= if is_leaders_alone { stored.unwrap_or(kept.end) } else { watermark };
        }
    }

    /// Readers of a log saw it up to here.
    pub fn note_reached(&mut self, id: TopicPartition, watermark: Offset) {
        let reached = self.kept.iter_mut().filter(|kept| kept.id == id && kept.end <= watermark);
        reached.for_each(|kept| kept.is_reached = true);
    }

    pub fn check_answer(&self, frame: &Bytes, replicas: Replicas) -> Checked {
        match self.wish {
            Wish::Produce { .. } if !self.kept.is_empty() => self.check_produced(frame),
            Wish::Fetch { patience, bytes_min } => {
                let Some(told) = self.decode::<FetchResponse>(frame) else { return Ok(()) };
                self.check_served(&told)?;
                let is_held_back = self.has_waited && self.is_of_broker && replicas.may_be_throttled;
                // Nobody doubts one with that much in it.
                let is_full = !self.has_waited && frame.len() > EMPTY_FETCH_BYTES;
                if bytes_min <= 0 || is_held_back || is_full {
                    Ok(())
                } else {
                    self.check_waited(&told, patience, bytes_min)
                }
            }
            _ => Ok(()),
        }
    }

    /// R11: a definite error means "not appended and never will be". T1: a duplicate is answered with the first offset, and
    /// not before the first is committed as asked. P2: nor is any other batch.
    fn check_produced(&self, frame: &Bytes) -> Checked {
        let Some(told) = self.decode::<ProduceResponse>(frame) else {
            return Err(("P1", format!("request {:?} has an answer that cannot be read", self.request)));
        };
        for kept in &self.kept {
            let rows = told.responses.iter().filter(|topic| {
                // Names are told instead of ids up to version 12.
                if self.version < 13 {
                    *topic.name == *kept.topic_name
                } else {
                    topic.topic_id.to_bytes() == kept.id.topic.0
                }
            });
            let mut rows = rows.flat_map(|topic| &topic.partition_responses);
            let Some(row) = rows.find(|row| row.index == kept.id.partition) else { continue };
            let code = if kept.is_duplicate { "T1" } else { "P2" };
            match ErrorCode::from_code(row.error_code) {
                None if row.base_offset != kept.base => {
                    return Err(("T1", format!("{kept:?} is answered with offset {}", row.base_offset)));
                }
                None if !kept.is_reached => {
                    return Err((code, format!("{kept:?} is acknowledged before it is committed")));
                }
                Some(error) if DEFINITE.contains(&error) && !kept.is_duplicate => {
                    return Err(("R11", format!("{kept:?} is in the log and was refused with {}", error.name())));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// S2: every batch has the right CRC, whoever gets it: a client, a follower or a member of the quorum.
    fn check_served(&self, told: &FetchResponse) -> Checked {
        let records = told.responses.iter().flat_map(|topic| &topic.partitions).filter_map(|row| row.records.clone());
        for records in records {
            if !Batch::split(records, true).all(|batch| batch.is_ok_and(|batch| batch.crc_is_right())) {
                return Err(("S2", format!("request {:?} is served what is damaged", self.request)));
            }
        }
        Ok(())
    }

    /// P2: a Fetch is not answered with nothing before its time is over, nor lets it pass while there is enough for it. A higher
    /// watermark is something for a broker that serves consumers.
    fn check_waited(&self, told: &FetchResponse, patience: Duration, bytes_min: i32) -> Checked {
        let Some(at) = self.concluded_at else { return Ok(()) };
        let rows = || told.responses.iter().flat_map(|topic| &topic.partitions);
        if told.error_code != 0 || rows().next().is_none() || rows().any(|row| row.error_code != 0) {
            return Ok(());
        }
        let bytes: usize = rows().filter_map(|row| row.records.as_ref()).map(|records| records.len()).sum();
        let says_more = rows().any(|row| {
            row.diverging_epoch.end_offset >= 0
                || row.preferred_read_replica >= 0
                || (self.is_of_broker && row.high_watermark > 0)
        });
        let why = match bytes {
            0 if !says_more && at < self.came_at + patience => {
                format!("is answered with nothing before {patience:?} are over")
            }
            _ if self.has_waited && bytes > self.late_bytes + bytes_min as usize + EMPTY_FETCH_BYTES => {
                "waited to the end though there were bytes for it".to_owned()
            }
            _ => return Ok(()),
        };
        Err(("P2", format!("request {:?} {why}", self.request)))
    }

    fn decode<M: KafkaDecode>(&self, frame: &Bytes) -> Option<M> {
        let (_, body) = message::split_response(&frame.slice(4..), Api::from_key(self.key)?, self.version).ok()?;
        message::decode(body, self.version).ok()
    }
}

/// What a Produce or a Fetch asks for, read from where it stands. `None`: it is too short, or another request.
fn wish(head: &[u8], key: i16, version: i16) -> Option<Wish> {
    const PRODUCE: i16 = 0;
    const FETCH: i16 = 1;
    let millis = |millis: i32| Duration::from_millis(millis.max(0) as u64);
    let is_flexible = match key {
        PRODUCE => version >= 9,
        FETCH => version >= 12,
        _ => return None,
    };
    let client_id = word(head, 8)?.max(0) as usize;
    let mut at = 10 + client_id;
    if is_flexible {
        // Nobody tags a header.
        if *head.get(at)? != 0 {
            return None;
        }
        at += 1;
    }
    match key {
        PRODUCE => {
            at += match is_flexible {
                // One byte of length suffices for a transactional id here.
                true => 1 + usize::from(head.get(at)?.saturating_sub(1)),
                false => 2 + word(head, at)?.max(0) as usize,
            };
            Some(Wish::Produce { acks: word(head, at)?, patience: millis(number(head, at + 2)?) })
        }
        _ => {
            at += if version < 15 { 4 } else { 0 };
            // Nobody waits for more than he takes.
            let bytes_min = number(head, at + 4)?.min(number(head, at + 8)?);
            Some(Wish::Fetch { patience: millis(number(head, at)?), bytes_min })
        }
    }
}
