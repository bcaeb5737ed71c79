//! What is to be done about room, by how the brokers stand at each look (decision 19). `reserve.rs` looks, and does it.
//!
//! ```text
//!  ┌─ half of what is held changes: resize
//!  └──▶ kept ──a broker has no room: give up──▶ given up ──less is held than then, or much time went by: regain──┐
//!        ▲                                          ▲────────────────────────── refused ─────────────────────────┤
//!        └───────────────────────────────────────────────────────────────────── taken ───────────────────────────┘
//! ```

use std::time::Duration;

/// The least reserve, and its step: more than what the brokers write before they take appends again.
pub const BYTES: u64 = 1024 * 1024;
/// Chromium's files were seen to take up to a third more than what they hold, and up to 13 MB more, beside what was removed and
/// not yet handed back.
const BYTES_MAX: u64 = 24 * BYTES;
pub const LOOK: Duration = Duration::from_secs(1);
/// While the cluster grows, or the reserve would be behind.
const LOOK_SOON: Duration = Duration::from_millis(100);
/// Looks after which room is tried for though nothing here made any.
pub const LOOKS: u32 = 30;

/// Of all brokers together.
#[derive(Clone, Copy, Debug, Default)]
pub struct Standing {
    /// Bytes in their log dirs.
    pub used: u64,
    /// One at least was refused for want of room.
    pub is_full: bool,
}

impl Standing {
    /// Bytes of the reserve that goes with it.
    pub fn due(self) -> u64 {
        (self.used / 2 / BYTES * BYTES).clamp(BYTES, BYTES_MAX)
    }
}

/// Of a reserve. Lengths are in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Where that fails the brokers are the next to be refused.
    Resize(u64),
    GiveUp,
    /// Where that works, `Keeping::on_regained` is to be told.
    Regain(u64),
}

/// Whether a reserve is kept, and when that changes.
#[derive(Clone, Copy, Debug)]
pub struct Keeping {
    /// What it has, or was to have. `None`: it is given up.
    kept: Option<u64>,
    /// Bytes of the brokers when it was given up. With less than that there may be room for it.
    used_when_full: u64,
    /// Since it was last regained, given up, or tried for without a reason.
    looks: u32,
}

impl Keeping {
    pub fn new(bytes: u64) -> Self {
        Self { kept: Some(bytes), used_when_full: 0, looks: 0 }
    }

    pub fn on_look(&mut self, now: Standing) -> Option<Step> {
        self.looks = self.looks.saturating_add(1);
        let is_long_ago = self.looks >= LOOKS;
        match self.kept {
            Some(_) if now.is_full => {
                // Where it was regained too early, what was removed before still counts.
                if is_long_ago || now.used + BYTES > self.used_when_full {
                    self.used_when_full = now.used;
                }
                (self.kept, self.looks) = (None, 0);
                Some(Step::GiveUp)
            }
            Some(bytes) => {
                self.kept = Some(now.due());
                (bytes != now.due()).then(|| Step::Resize(now.due()))
            }
            // The brokers need room first.
            None if now.is_full => None,
            None => {
                if is_long_ago {
                    self.looks = 0;
                }
                (is_long_ago || now.used < self.used_when_full).then(|| Step::Regain(now.due()))
            }
        }
    }

    pub fn on_regained(&mut self, bytes: u64) {
        (self.kept, self.looks) = (Some(bytes), 0);
    }
}

/// When to look, and when databases rest (`idb/rest.rs`). Chromium takes several rests before it has handed back what was removed,
/// so they come soon after room has run out or was made, and then ever more seldom.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pace {
    used: u64,
    rests: u32,
    /// Since the last rest.
    looks: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    LookAfter(Duration),
    /// And look after `LOOK`.
    Rest,
}

impl Pace {
    /// `is_wanting`: a broker has no room, or the reserve has none.
    pub fn on_look(&mut self, used: u64, is_wanting: bool) -> Next {
        let before = std::mem::replace(&mut self.used, used);
        if !is_wanting || used + BYTES < before {
            (self.rests, self.looks) = (0, 0);
            return Next::LookAfter(if used > before + BYTES / 8 { LOOK_SOON } else { LOOK });
        }
        self.looks += 1;
        if self.looks <= (self.rests * self.rests / 8).clamp(1, LOOKS) {
            return Next::LookAfter(LOOK);
        }
        (self.rests, self.looks) = (LOOKS.min(self.rests + 1), 0);
        Next::Rest
    }
}
