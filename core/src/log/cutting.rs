//! A cut of a log's end as its owner drives it: one load after the other, until what it takes is known.

use bytes::Bytes;

use super::{Log, LogDir, Truncation, TruncationNeeds};
use crate::{
    error::ErrorCode,
    ids::{IoId, Offset},
    turn::Turn,
};

/// Read at once.
const READ_BYTES: u32 = 1024 * 1024;

/// A cut that waits for a load.
#[derive(Clone, Debug)]
pub struct Cutting {
    truncation: Truncation,
    /// `None`: it has failed.
    load: Option<IoId>,
    needs: TruncationNeeds,
}

/// How far a cut has come.
#[derive(Clone, Debug)]
pub enum CutStep {
    /// The log ends here.
    Done(Offset),
    Loading(Box<Cutting>),
}

impl Cutting {
    /// Cuts `log`, as far as memory has what that takes.
    ///
    /// # Errors
    /// `CorruptMessage` where the log is damaged.
    pub fn go_on(
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        log: &mut Log,
        mut truncation: Truncation,
    ) -> Result<CutStep, ErrorCode> {
        let needs = truncation.needs(log, READ_BYTES)?;
        let load = match &needs {
            TruncationNeeds::Nothing => return Ok(CutStep::Done(log.truncate(turn, dir, truncation))),
            TruncationNeeds::Batches(range) => dir.load(turn, range),
            TruncationNeeds::Document(file) => dir.load_document(turn, file.clone()),
        };
        Ok(CutStep::Loading(Box::new(Self { truncation, load: Some(load), needs })))
    }

    pub fn is_loading(&self, io: IoId) -> bool {
        self.load == Some(io)
    }

    /// For who would rather `try_again` than give up, in place of `on_loaded`. False: it can do without what was loaded.
    pub fn fail(&mut self) -> bool {
        self.load.take_if(|_| matches!(self.needs, TruncationNeeds::Batches(_))).is_some()
    }

    pub fn has_failed(&self) -> bool {
        self.load.is_none()
    }

    /// # Errors
    /// As `go_on`.
    pub fn try_again(self, turn: &mut Turn<'_>, dir: &mut LogDir, log: &mut Log) -> Result<CutStep, ErrorCode> {
        Self::go_on(turn, dir, log, self.truncation)
    }

    /// Its load ended. `None`: it failed.
    ///
    /// # Errors
    /// `CorruptMessage` where the log is damaged; `KafkaStorageError` where it cannot be read.
    pub fn on_loaded(
        self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        log: &mut Log,
        bytes: Option<&Bytes>,
    ) -> Result<CutStep, ErrorCode> {
        let Self { mut truncation, needs, .. } = self;
        match (&needs, bytes) {
            (TruncationNeeds::Batches(range), Some(bytes)) => truncation.on_batches(range, bytes.clone())?,
            (TruncationNeeds::Document(_), bytes) => truncation.on_document(log, bytes.map(|bytes| &bytes[..])),
            _ => return Err(ErrorCode::KafkaStorageError),
        }
        Self::go_on(turn, dir, log, truncation)
    }
}
