//! Our log beside Apache Kafka's, under a drawn clock: segments roll, expire and are compacted, and brokers are restarted.
//!
//! ```text
//! requests ──▶ our broker ──▶ the batches that it appends, markers too ──▶ Kafka's log, as a follower
//! ```
//! So both hold the same bytes, and must keep the same records and find the same by their times. Where nothing is compacted
//! (decision 15) they must have the same segments, and unless they are restarted the same indexes, byte for byte.

mod history;
mod looks;

use ottla_core::rng::Rng;
use ottla_tests::effort::Effort;

use self::history::History;
use crate::tools::{java, run};

/// Beyond the first ones: those that failed.
const RARE: [u64; 3] = [151, 169, 361];
const DRAWS: usize = 80;
const NEVER: &str = "9223372036854775807";

fn drawn(seed: u64) -> History {
    let (mut rng, is_compacted) = (Rng::new(seed), seed % 2 == 1);
    // Differs: Kafka's indexes get other entries by a restart, and it knows how old the segments from before are.
    let is_restarted = rng.one_in(2);
    let (index_bytes, ratio) = if is_restarted { ("4096", "0") } else { ("48", "1") };
    let configs = [
        ("message.timestamp.type", rng.one_of(&["CreateTime", "CreateTime", "LogAppendTime"])),
        ("cleanup.policy", if is_compacted { "compact" } else { "delete" }),
        ("segment.bytes", rng.one_of(&["5000", "15000", "60000"])),
        ("segment.ms", rng.one_of(&["3000", "10000", NEVER])),
        ("segment.index.bytes", rng.one_of(&[index_bytes, "4096"])),
        ("retention.ms", rng.one_of(&["4000", "15000", "-1"])),
        ("retention.bytes", rng.one_of(&["0", "12000", "-1", "-1"])),
        // Nothing between: what holds the place of batches makes our clean part larger.
        ("min.cleanable.dirty.ratio", rng.one_of(&["0", ratio])),
        ("min.compaction.lag.ms", rng.one_of(&["0", "3000"])),
        ("max.compaction.lag.ms", rng.one_of(&["6000", NEVER])),
        ("delete.retention.ms", rng.one_of(&["0", "4000"])),
    ];
    let mut history = History::new(rng, &configs);
    for _ in 0..DRAWS {
        match history.rng.below(40) {
            0 | 39 if is_restarted => history.restart(),
            1 if !is_compacted => history.delete(),
            2 => (0..8).for_each(|_| history.pass_a_second()),
            3..13 => history.pass_a_second(),
            13..16 => history.end_transaction(0),
            16..19 => history.end_transaction(1),
            _ => history.produce(),
        }
        history.see_records();
        history.find(is_compacted);
        if !is_compacted {
            history.see_files(if is_restarted { &[] } else { &[".index", ".timeindex", ".txnindex"] });
        }
    }
    history
}

#[test]
fn our_log_keeps_what_that_of_apache_kafka_does() {
    let count = if Effort::asked() == Effort::Full { 1_000 } else { 40 };
    let seeds = || (0..count).chain(RARE);
    let histories: Vec<_> = seeds().map(drawn).map(|history| (history.script, history.looks)).collect();
    let script: String = histories.iter().map(|(script, _)| &**script).collect();
    let dir = tempfile::tempdir().expect("a directory");
    let said = run(java("log/Keep.java").arg(dir.path()), script.as_bytes()).expect_success();
    let (mut said, mut differences) = (std::str::from_utf8(&said).unwrap().lines(), Vec::new());
    for (seed, (_, looks)) in seeds().zip(&histories) {
        let theirs: Vec<_> = looks.iter().map(|_| said.next().expect("a line for each look")).collect();
        if let Some(at) = looks.iter().zip(&theirs).position(|(look, theirs)| look.seen != *theirs) {
            let before: String = looks[..=at].iter().map(|look| &*look.after).collect();
            println!("log, seed {seed}\n{before}  {}\n  - {}\n  + {}", looks[at].what, theirs[at], looks[at].seen);
            differences.push(seed);
        }
    }
    assert!(differences.is_empty(), "Kafka (-) and we (+) differ in the seeds {differences:?}");
    let records = histories.iter().flat_map(|(_, looks)| looks).filter(|look| look.what == "records");
    let kept: Vec<Vec<_>> = records.map(|look| look.seen.split_whitespace().collect()).collect();
    assert!(kept.iter().any(|words| words[0] != "0"), "no start has moved");
    let has_gaps = |words: &Vec<&str>| words[0] == "0" && words[1] != words[2..].len().to_string();
    assert!(kept.iter().any(has_gaps), "nothing was compacted");
}
