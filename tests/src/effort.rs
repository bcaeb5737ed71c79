//! How much of a test is run that has a long form.

use std::{fmt::Arguments, io::Write};

/// What `cargo verify` was asked for. A test that is run by itself is `Plain`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effort {
    /// `--fast`: the daily loop.
    Fast,
    Plain,
    /// `--full`: however long it takes.
    Full,
}

impl Effort {
    pub fn asked() -> Self {
        match std::env::var("OTTLA_VERIFY").as_deref() {
            Ok("fast") => Self::Fast,
            Ok("full") => Self::Full,
            _ => Self::Plain,
        }
    }
}

/// Says how far a long form has come, past the harness that keeps what tests print: `cargo verify` takes a long silence for a hang.
pub fn progress(what: Arguments<'_>) {
    if Effort::asked() == Effort::Full {
        _ = writeln!(std::io::stderr(), "{what}");
    }
}
