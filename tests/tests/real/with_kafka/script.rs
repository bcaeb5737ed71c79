//! What happened to one of ours, line by line, for a program around Kafka's classes to follow.

use crate::tools::{java, run};

/// Each line with what the program must say to it, if anything. One that begins with `begin` starts afresh.
pub type Script = Vec<(String, Option<String>)>;

/// Gives back all that the program was told. Its argument is a directory of its own.
pub fn expect_the_same(source: &str, seeds: impl Iterator<Item = u64>, drawn: fn(u64) -> Script) -> String {
    let scripts = Vec::from_iter(seeds.map(|seed| (seed, drawn(seed))));
    let told: String = scripts.iter().flat_map(|(_, lines)| lines).flat_map(|(line, _)| [line, "\n"]).collect();
    let dir = tempfile::tempdir().expect("a directory");
    let said = run(java(source).arg(dir.path()), told.as_bytes()).expect_success();
    let (mut said, mut differences) = (std::str::from_utf8(&said).unwrap().lines(), Vec::new());
    for (seed, lines) in &scripts {
        let theirs: Vec<_> = lines.iter().map(|(_, seen)| seen.as_ref().and_then(|_| said.next())).collect();
        if let Some(at) = lines.iter().zip(&theirs).position(|((_, ours), theirs)| ours.as_deref() != *theirs) {
            println!("{source}, seed {seed}");
            let begun = lines[..=at].iter().rposition(|(line, _)| line.starts_with("begin")).unwrap_or(0);
            lines[begun..at].iter().for_each(|(line, seen)| println!("  {line}\t{}", seen.as_deref().unwrap_or("")));
            println!("  {}\n  - {:?}\n  + {:?}", lines[at].0, theirs[at], lines[at].1);
            differences.push(seed);
        }
    }
    assert!(differences.is_empty(), "Kafka (-) and we (+) differ in the seeds {differences:?}");
    told
}
