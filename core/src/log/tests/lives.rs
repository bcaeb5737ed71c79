//! All that may happen to one replica's log, drawn in any order, with an end of the process tried within every commit.
//!
//! A world has a few ends in a minute, and seldom one within the milliseconds in which two things are under way. Here they are all there is.
//! For more of them: `PROPTEST_CASES=20000 PROPTEST_RNG_SEED=2 cargo test --lib lives`. What that finds goes to `found.rs`.

mod found;
mod given;
mod replica;

use proptest::{prelude::*, test_runner::RngSeed};

use self::replica::Replica;

/// What cannot be done just then is left out. Shares are in hundredths.
#[derive(Clone, Copy, Debug)]
enum Step {
    /// So many batches. Three fill a segment.
    Write(u8),
    WriteIdempotently,
    /// By one of two producers.
    WriteInTransaction(u8),
    Commit(u8),
    Abort(u8),
    NextEpoch,
    /// Storage does so many commits.
    Store(u8),
    /// It does all, and the high watermark follows.
    Settle,
    /// The commit after so many others fails, and nothing of it is done.
    FailAfter(u8),
    /// For so long that all records are old, and a dir tries again.
    Rest,
    Checkpoint,
    /// This share of what lies below the high watermark.
    Delete(u8),
    /// Even what is not committed.
    DeleteAll,
    Retain,
    Compact,
    /// This share of the log stays.
    Cut(u8),
    /// At this share of twice its end.
    BeginAnew(u8),
    /// The partition moves away, and back.
    Move,
    Kill,
    LosePower,
}

fn step() -> impl Strategy<Value = Step> {
    use Step::*;
    let share = || (0..=10_u8).prop_map(|tenths| 10 * tenths);
    prop_oneof![
        8 => (1..9_u8).prop_map(Write),
        3 => Just(WriteIdempotently),
        6 => (0..2_u8).prop_map(WriteInTransaction),
        2 => (0..2_u8).prop_map(Commit),
        3 => (0..2_u8).prop_map(Abort),
        2 => Just(NextEpoch),
        8 => (1..7_u8).prop_map(Store),
        10 => Just(Settle),
        3 => (0..7_u8).prop_map(FailAfter),
        5 => Just(Rest),
        5 => Just(Checkpoint),
        2 => share().prop_map(Delete),
        1 => Just(Retain),
        6 => Just(Compact),
        2 => share().prop_map(Cut),
        1 => prop_oneof![share().prop_map(BeginAnew), Just(Move), Just(DeleteAll)],
        1 => Just(Kill),
        1 => Just(LosePower),
    ]
}

/// `seed`: of what each end leaves.
fn live(steps: &[Step], seed: u64) {
    let mut replica = Replica::new(seed);
    steps.iter().for_each(|step| replica.take(*step));
    replica.heal();
}

/// The same lives in each run, unless others are asked for.
fn config() -> ProptestConfig {
    let asked = ProptestConfig::default();
    let rng_seed = if asked.rng_seed == RngSeed::Random { RngSeed::Fixed(1) } else { asked.rng_seed };
    ProptestConfig { rng_seed, failure_persistence: None, max_shrink_iters: 5_000, ..asked }
}

proptest! {
    #![proptest_config(config())]

    /// S1, S4, S5, T1, T2, L11.
    #[test]
    fn whatever_comes_together_a_log_opens_and_holds_what_it_was_given(
        steps in prop::collection::vec(step(), 0..150),
        seed in any::<u64>().no_shrink(),
    ) {
        live(&steps, seed);
    }
}
