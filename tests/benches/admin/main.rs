//! How long Kafka's own admin client takes to create 1,000 topics of 3 partitions in a cluster of three on files: in one
//! request, and in one request each.
//!
//! `cargo bench -p ottla-tests -- admin`. It needs a JDK, and Maven for Apache Kafka's
//! jars where they are not there yet.

use std::{
    env,
    process::{ExitCode, Stdio},
};

use ottla_tests::{program::Program, tools::kafka};

const HOST: &str = env!("CARGO_BIN_EXE_ottla-host");
const CLIENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/benches/admin/CreateTopics.java");

fn main() -> ExitCode {
    let mut words = env::args().skip(1).filter(|word| !word.starts_with("--"));
    // Whoever asks for no figures by name wants those of our own programs alone.
    if !words.any(|word| word.starts_with("admin")) {
        return ExitCode::SUCCESS;
    }
    let mut client = match kafka(&[], CLIENT) {
        Ok(client) => client,
        Err(why) => {
            eprintln!("admin: {why}");
            return ExitCode::FAILURE;
        }
    };
    let dir = tempfile::tempdir().expect("a folder for logs");
    let data = dir.path().to_str().expect("a path of text");
    let host = Program::start(HOST, &["--brokers", "3", "--port", "0", "--data", data]);
    client.arg(host.address().to_string()).stderr(Stdio::inherit());
    let output = client.output().expect("java starts");
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    for line in said.lines() {
        let (how, millis) = line.split_once(' ').unwrap_or((line, "?"));
        let what = if how == "one" { "in one request" } else { "in a request each" };
        println!("1,000 topics of 3 partitions {what}: {millis} ms");
    }
    host.stop();
    if output.status.success() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
