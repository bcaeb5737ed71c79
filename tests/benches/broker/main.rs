//! What a broker costs: megabytes a second, CPU-seconds a gigabyte, the time to start, the time from end to end, and what
//! partitions cost, in use or not; what compaction costs. And what clients of our own cost, transactions and groups among it,
//! beside librdkafka's and with Apache Kafka: `cargo bench -p ottla-tests --bench broker -- kcat transactions group`.
//!
//! `cargo bench -p ottla-tests [-- WORD…]`: with words, only the rows whose name has one of them. The client sends
//! batches that were encoded before and reads fetched ones away, on a thread of its own. The floor, `plain`, is the same
//! host under a machine that only frames and appends. Megabytes are 10^6 bytes of batches.

mod clients;
mod compaction;
mod end_to_end;
mod idle;
mod serving;
mod spread;
mod start;
mod table;
mod throughput;

use std::{os::unix::process::CommandExt, path::PathBuf, process::Command};

use ottla_contract::PlainBroker;
use ottla_core::host::MemoryStorage;
use ottla_tests::{
    cpu,
    host::{Host, Options, StorageOption},
    tools,
};
use tempfile::TempDir;

use table::Table;

/// Who serves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Server {
    Broker,
    /// Three brokers in memory that have each record all three.
    Replicated,
    Plain,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StorageKind {
    Memory,
    Files,
}

impl Server {
    fn name(self) -> &'static str {
        match self {
            Self::Broker => "broker",
            Self::Replicated => "three brokers",
            Self::Plain => "plain",
        }
    }

    fn start(self, storage: StorageOption) -> Host {
        let options = Options { storage, ..Options::default() };
        let started = match self {
            Self::Broker | Self::Replicated => Host::start(options),
            Self::Plain => Host::start_machine(options, Box::new(|_, _| {}), |_| PlainBroker::new(false)),
        };
        started.unwrap_or_else(|why| panic!("{}: {why}", self.name()))
    }
}

impl StorageKind {
    fn name(self) -> &'static str {
        match self {
            Self::Memory => "memory",
            Self::Files => "files",
        }
    }

    /// Storage with nothing on it, and what must live as long.
    fn fresh(self) -> (StorageOption, Option<TempDir>) {
        match self {
            Self::Memory => (StorageOption::Memory(MemoryStorage::default()), None),
            Self::Files => {
                let dir = dir_on_disk();
                (StorageOption::Files(dir.path().to_owned()), Some(dir))
            }
        }
    }
}

/// Beside the build, which is a disk; the directory for temporary files may be memory.
fn dir_on_disk() -> TempDir {
    tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("a directory to write in")
}

/// A row that cannot be had, and why.
fn leave_out(name: &str, why: &str) {
    println!("{name:<0$}  left out: {why}", table::WIDTH);
}

/// Whether this system tells what other processes use. If not, the rows are said to be left out.
fn can_clock_others(rows: &str) -> bool {
    let is_told = cpu::of_process(std::process::id()).is_some();
    if !is_told {
        leave_out(rows, "there is no /proc");
    }
    is_told
}

/// Runs this program again with an allocator that keeps what was freed, so that rounds after the first find memory
/// that is there. Returns where it already does, or where there is no such allocator to tell.
fn keep_memory() {
    const TUNABLES: &str = "GLIBC_TUNABLES";
    const KEEP: &str = "glibc.malloc.mmap_threshold=4294967296:glibc.malloc.trim_threshold=17179869184:\
                        glibc.malloc.top_pad=67108864";
    if std::env::var_os(TUNABLES).is_none()
        && let Ok(program) = std::env::current_exe()
    {
        let why = Command::new(program).args(std::env::args_os().skip(1)).env(TUNABLES, KEEP).exec();
        eprintln!("memory is not kept between rounds: {why}");
    }
}

fn main() {
    keep_memory();
    match std::env::var("GLIBC_TUNABLES") {
        Ok(tunables) => println!("memory is kept between rounds: GLIBC_TUNABLES={tunables}"),
        Err(_) => println!("memory is given back between rounds"),
    }
    let words: Vec<String> = std::env::args().skip(1).filter(|word| !word.starts_with("--")).collect();
    tools::for_bench("peers");
    let mut table = Table::new(words);
    for storage in [StorageKind::Memory, StorageKind::Files] {
        throughput::measure(&mut table, Server::Broker, storage);
    }
    throughput::measure(&mut table, Server::Replicated, StorageKind::Memory);
    end_to_end::measure(&mut table, Server::Replicated, StorageKind::Memory);
    if can_clock_others("spread, idle") {
        spread::measure(&mut table);
        idle::measure(&mut table);
    }
    compaction::measure(&mut table);
    for storage in [StorageKind::Memory, StorageKind::Files] {
        start::measure(&mut table, storage);
        end_to_end::measure(&mut table, Server::Broker, storage);
    }
    end_to_end::measure(&mut table, Server::Plain, StorageKind::Memory);
    clients::measure(&mut table);
    table.write_json(&PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("../bench-broker.json"));
}
