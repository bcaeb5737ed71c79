//! What a leader takes into its log: the batches of producers and coordinators, and the markers that end transactions.

use super::{
    Partition,
    partition::Role,
    validate::{AppendRefused, Valid, takes_effort, validate},
};
use crate::{
    error::ErrorCode,
    ids::*,
    log::{Appended, DirState, LogDir, Origin, producer_state::Guard},
    record::{Batch, BatchHeader, Effort, internal::TransactionMarker},
    trace::Event,
    turn::Turn,
};

impl Partition {
    /// Checks the batch as Kafka's LogValidator does, and adds to `effort` what that took. Nothing changes by it.
    pub fn validate(&self, turn: &Turn<'_>, batch: Batch, effort: &mut Effort) -> Result<Valid, AppendRefused> {
        validate(batch, &self.config, turn.now.wall, self.log.directory(), effort)
    }

    /// Whether `validate` has to run a codec.
    pub fn takes_effort(&self, header: &BatchHeader) -> bool {
        takes_effort(header, &self.config)
    }

    /// Appends the batch and queues the storage work. Traces `BatchAppended` or `DuplicateFound`.
    ///
    /// A body of 4 KiB and more stays where it is and pins its buffer: a frame of which records are less than half
    /// is for the caller to copy them out of.
    pub fn append_valid(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        request: RequestId,
        (valid, origin): (Valid, Origin),
    ) -> Result<Appended, AppendRefused> {
        self.begin_to_write(dir)?;
        let (batch, append_time) = valid.stamp(turn.now.wall);
        let appended = self.write(turn, dir, request, (batch, origin))?;
        if appended.is_duplicate { Ok(appended) } else { Ok(Appended { append_time, ..appended }) }
    }

    /// Both at once, for a batch that this broker has made.
    pub fn append(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        request: RequestId,
        (batch, origin): (Batch, Origin),
    ) -> Result<Appended, AppendRefused> {
        self.check_writable(dir)?;
        let valid = self.validate(turn, batch, &mut 0)?;
        self.append_valid(turn, dir, request, (valid, origin))
    }

    /// The batch that was appended last lets go of the buffer that it came in.
    pub fn copy_last(&mut self) {
        self.log.copy_last();
    }

    /// Ends the producer's transaction here, if it has one. `is_bumped`: see `ProducerState::check_marker`. Gives the offset
    /// behind the marker.
    ///
    /// # Errors
    /// Those of `check_marker`; `NotEnoughReplicas`, `NotLeaderOrFollower`, `KafkaStorageError`.
    pub fn end_transaction(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        request: RequestId,
        (marker, is_bumped): (&TransactionMarker, bool),
    ) -> Result<Offset, ErrorCode> {
        self.begin_to_write(dir)?;
        if !self.has_enough_in_sync() {
            return Err(ErrorCode::NotEnoughReplicas);
        }
        self.log.producers().check_marker(marker, is_bumped)?;
        let batch = marker.batch(turn.now.wall);
        Ok(self.write(turn, dir, request, (batch, Origin::Coordinator))?.last_offset + 1)
    }

    /// A producer is about to write in its transaction. `None`: that is open here; else its coordinator is to be asked.
    pub fn begin_asking(
        &mut self,
        turn: &Turn<'_>,
        producer: (ProducerId, ProducerEpoch),
        first_sequence: Sequence,
    ) -> Option<Guard> {
        self.log.begin_asking(producer, first_sequence, turn.now.wall)
    }

    pub fn check_writable(&self, dir: &LogDir) -> Result<(), ErrorCode> {
        // S3: after an IO error no append is accepted by that log dir.
        if dir.state() != DirState::Online {
            return Err(ErrorCode::KafkaStorageError);
        }
        if !self.is_led() {
            return Err(ErrorCode::NotLeaderOrFollower);
        }
        Ok(())
    }

    fn begin_to_write(&mut self, dir: &LogDir) -> Result<(), ErrorCode> {
        self.check_writable(dir)?;
        self.enter_dir_epoch(dir.epoch());
        Ok(())
    }

    fn write(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        request: RequestId,
        (batch, origin): (Batch, Origin),
    ) -> Result<Appended, ErrorCode> {
        let (records, bytes) = (batch.header().record_count as u32, batch.size() as u32);
        let appended = self.log.append(turn, dir, &self.config, self.leader_epoch, (batch, origin))?;
        let TopicPartition { topic, partition } = self.id();
        let offset = appended.base_offset;
        if appended.is_duplicate {
            turn.note(Event::DuplicateFound { request, topic, partition, offset });
            return Ok(appended);
        }
        turn.note(Event::BatchAppended { request, topic, partition, offset, records, bytes });
        if let Role::Leader(leader) = &mut self.role {
            leader.credit_level(turn.now.monotonic, offset);
        }
        self.advance(turn);
        Ok(appended)
    }
}
