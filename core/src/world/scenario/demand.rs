//! How much a script asks of whoever runs it. A few words can ask for gigabytes, and they may come in a link.

use super::{
    Line, TEXT_BYTES_MAX,
    command::Command,
    request::Request,
    words::{LINE_BYTES_MAX, Wrong},
};
use crate::world::fault::Fault;

pub(super) const COMMANDS_MAX: usize = 8_000;
/// Of strangers. Each may be a copy of 64 KiB, and all may be on their way at once.
const FRAMES_MAX: u32 = 4_000;
/// Of records, and of what is noted of each command each time it is done: all of it is kept in memory.
const KEPT_BYTES_MAX: u64 = 64 << 20;
/// What a record and a note take beside their words, about.
const RECORD_BYTES: u64 = 16;
const NOTE_BYTES: u64 = 128;
/// A journal has settings and an end beside its script.
const SCRIPT_BYTES_MAX: usize = TEXT_BYTES_MAX - 8 * LINE_BYTES_MAX;

/// Of a script and all that was commanded, as a journal writes them: so `Scenario::parse` takes every journal.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::world) struct Demand {
    commands: usize,
    text_bytes: usize,
    kept_bytes: u64,
    frames: u32,
}

impl Demand {
    /// Of lines that were not refused.
    pub fn of<'a>(lines: impl IntoIterator<Item = &'a Line>) -> Self {
        lines.into_iter().fold(Self::default(), |demand, line| demand.with(line).unwrap_or(demand))
    }

    /// # Errors
    /// Of what it is too much then.
    pub fn with(self, line: &Line) -> Result<Self, Wrong> {
        let line_bytes = line.to_string().len();
        let commands = self.commands + line.commands.len();
        let text_bytes = self.text_bytes + line_bytes + 1;
        let kept_bytes = self.kept_bytes + line.commands.iter().map(kept_bytes).sum::<u64>();
        let frames = self.frames + line.commands.iter().map(frames).sum::<u32>();
        if line_bytes > LINE_BYTES_MAX {
            Err(format!("commands that go together have {LINE_BYTES_MAX} bytes at most, written out"))
        } else if commands > COMMANDS_MAX {
            Err(format!("a script has {COMMANDS_MAX} commands at most"))
        } else if text_bytes > SCRIPT_BYTES_MAX {
            Err(format!("a script has {SCRIPT_BYTES_MAX} bytes at most, written out"))
        } else if kept_bytes > KEPT_BYTES_MAX {
            Err(format!("a script produces {} MiB at most", KEPT_BYTES_MAX >> 20))
        } else if frames > FRAMES_MAX {
            Err(format!("a script has {FRAMES_MAX} hostile frames at most"))
        } else {
            Ok(Self { commands, text_bytes, kept_bytes, frames })
        }
    }
}

fn frames(command: &Command) -> u32 {
    match command {
        Command::Fault(Fault::Hostile { frames, .. }) => *frames,
        Command::Start(command) => frames(command),
        _ => 0,
    }
}

fn kept_bytes(command: &Command) -> u64 {
    let len = |text: &Option<String>| text.as_ref().map_or(0, |text| text.len() as u64);
    match command {
        Command::Ask { request: Request::Produce(produce), times, .. } => {
            let words = len(&produce.key) + len(&produce.value);
            let note = NOTE_BYTES + produce.topic.len() as u64 + words;
            u64::from(*times) * (note + u64::from(produce.records) * (RECORD_BYTES + words))
        }
        Command::Send(send) => u64::from(send.records) * (RECORD_BYTES + len(&send.key)),
        Command::Start(command) => kept_bytes(command),
        _ => 0,
    }
}
