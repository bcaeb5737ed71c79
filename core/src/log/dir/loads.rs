//! What is read from storage while the dir is open.

use bytes::Bytes;

use super::LogDir;
use crate::{
    effect::{Effect, FileName},
    ids::IoId,
    log::read::ColdRange,
    trace::Event,
    turn::Turn,
};

/// Of a document that is loaded as a whole.
const DOCUMENT_BYTES_MAX: u64 = 16 * 1024 * 1024;

impl LogDir {
    /// Starts a load for a reader; its answer comes back as `Loaded{io}` (or `Failed{io}`).
    pub fn load(&mut self, turn: &mut Turn<'_>, range: &ColdRange) -> IoId {
        self.load_part(turn, range.file.clone(), range.at, range.len)
    }

    /// As `load`, of a whole document.
    pub fn load_document(&mut self, turn: &mut Turn<'_>, file: FileName) -> IoId {
        // Nearly all are small.
        self.issue_load(turn, file, (0, DOCUMENT_BYTES_MAX), 0)
    }

    /// As `load`, of bytes `at..at + len`.
    pub fn load_part(&mut self, turn: &mut Turn<'_>, file: FileName, at: u64, len: u64) -> IoId {
        self.issue_load(turn, file, (at, len), len)
    }

    /// What the loads that are under way will bring, but for documents.
    pub fn loading_bytes(&self) -> u64 {
        self.loading_bytes
    }

    fn issue_load(&mut self, turn: &mut Turn<'_>, file: FileName, (at, len): (u64, u64), counted: u64) -> IoId {
        let io = turn.next_io();
        self.loads.insert(io, counted);
        self.loading_bytes += counted;
        turn.note(Event::LoadIssued { io, bytes: len });
        turn.effects.push(Effect::Load { io, file, at, len });
        io
    }

    pub fn on_loaded(&mut self, turn: &mut Turn<'_>, io: IoId, bytes: &Bytes) {
        if self.end_load(io) {
            turn.note(Event::LoadDone { io, bytes: bytes.len() as u64 });
        }
    }

    /// False: it is none.
    pub(super) fn end_load(&mut self, io: IoId) -> bool {
        self.loads.remove(&io).inspect(|counted| self.loading_bytes -= counted).is_some()
    }
}
