//! How much of a test is run that has a long form.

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
