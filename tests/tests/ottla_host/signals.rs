//! What a signal does to it, and what is kept.

use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use ottla_contract::frames::{self, BatchReader, FetchFrom};
use ottla_core::rng::Rng;
use ottla_tests::{
    client::{RawClient, now},
    program::Program,
};
use rustix::process::{Pid, Signal, kill_process};

use crate::{HOST, commanded, create, with_unread_answer};

/// Produces records that carry their own offsets until the broker is gone, counting those acknowledged.
fn produce_until_gone(client: &mut RawClient, acknowledged: &AtomicUsize) {
    loop {
        let offset = acknowledged.load(Ordering::SeqCst);
        let records = frames::batch(now(), &[value_at(offset).as_bytes()]);
        let Ok(answer) = client.ask(&frames::produce(2, -1, "topic", 0, &records)) else { return };
        let produced = frames::produced(answer);
        assert_eq!((produced.error, produced.base_offset), (0, offset as i64));
        acknowledged.store(offset + 1, Ordering::SeqCst);
    }
}

fn value_at(offset: usize) -> String {
    format!("record {offset}{}", ".".repeat(offset * 7919 % 3000))
}

/// Reads all records, each of which must be at the offset it names, and says how many.
fn read_all(client: &mut RawClient) -> usize {
    let mut next = 0;
    loop {
        let offset = next as i64;
        let from = FetchFrom { topic: "topic", partition: 0, offset, wait: 0, bytes_min: 1, bytes_max: 1 << 20 };
        let fetched = frames::fetched(client.ask(&frames::fetch(3, from)).unwrap());
        assert_eq!(fetched.error, 0);
        let before = next;
        let mut batches = BatchReader::new(fetched.records);
        while let Some(records) = batches.next_batch() {
            for (offset, value) in records {
                assert_eq!((offset as usize, &value[..]), (next, value_at(next).as_bytes()));
                next += 1;
            }
        }
        if next == before {
            return next;
        }
    }
}

/// K3.
#[test]
fn a_signal_is_a_clean_shutdown() {
    let dir = tempfile::tempdir().unwrap();
    let acknowledged = AtomicUsize::new(0);
    for (round, signal) in [Signal::INT, Signal::TERM].into_iter().enumerate() {
        let program = Program::on_files(HOST, dir.path());
        let mut client = program.connect();
        if round == 0 {
            create(&mut client);
        }
        assert_eq!(read_all(&mut client), round);
        let records = frames::batch(now(), &[value_at(round).as_bytes()]);
        let produced = frames::produced(client.ask(&frames::produce(2, 1, "topic", 0, &records)).unwrap());
        assert_eq!((produced.error, produced.base_offset), (0, round as i64));
        acknowledged.fetch_add(1, Ordering::SeqCst);
        program.signal(signal);
        assert!(program.wait().success());
    }
}

/// K1.
#[test]
fn a_kill_at_any_moment_keeps_what_was_acknowledged() {
    let dir = tempfile::tempdir().unwrap();
    let mut rng = Rng::new(41);
    let acknowledged = Arc::new(AtomicUsize::new(0));
    for round in 0..8 {
        let program = Program::on_files(HOST, dir.path());
        let mut client = program.connect();
        if round == 0 {
            create(&mut client);
        }
        let kept = read_all(&mut client);
        let expected = acknowledged.load(Ordering::SeqCst);
        assert!(kept >= expected, "{kept} of {expected} acknowledged records are there");
        // One more may have been written and not acknowledged.
        assert!(kept <= expected + 1, "{kept} records of {expected}");
        acknowledged.store(kept, Ordering::SeqCst);
        let count = acknowledged.clone();
        let producing = std::thread::spawn(move || produce_until_gone(&mut client, &count));
        while acknowledged.load(Ordering::SeqCst) < kept + 2 && !producing.is_finished() {
            std::thread::sleep(Duration::from_millis(1));
        }
        std::thread::sleep(Duration::from_millis(30 + rng.below(120)));
        program.signal(Signal::KILL);
        program.wait();
        producing.join().unwrap();
    }
    assert!(acknowledged.load(Ordering::SeqCst) > 8, "nothing was produced");
}

/// However the host ends, and whether or not its processes could hear of it.
#[test]
fn no_process_outlives_the_host() {
    let dir = tempfile::tempdir().unwrap();
    let data = dir.path().to_str().unwrap();
    let arguments = ["--port", "0", "--brokers", "3", "--processes", "--data", data];
    for signal in [Signal::TERM, Signal::INT, Signal::KILL] {
        let mut program = commanded(&arguments);
        program.say("pause 2");
        assert_eq!(program.next_line(), "paused 2");
        let addresses = program.addresses().to_vec();
        let begun = Instant::now();
        program.signal(signal);
        assert_eq!(program.wait().success(), signal != Signal::KILL);
        // Those that stop together wait for nobody to lead what they led.
        assert!(begun.elapsed() < Duration::from_secs(8), "took {:?}", begun.elapsed());
        while addresses.iter().any(|address| RawClient::connect(*address).is_ok()) {
            assert!(signal == Signal::KILL && begun.elapsed() < Duration::from_secs(20), "a broker lives on");
            std::thread::sleep(Duration::from_millis(5));
        }
    }
}

/// As a rolling restart does it, and then `pkill`.
#[test]
fn sigterm_to_brokers_that_are_processes_is_a_clean_shutdown() {
    let dir = tempfile::tempdir().unwrap();
    let mut program =
        commanded(&["--port", "0", "--brokers", "3", "--processes", "--data", dir.path().to_str().unwrap()]);
    let brokers = children_of(program.id());
    kill_process(brokers[0], Signal::TERM).unwrap();
    assert!(program.next_line().starts_with("stopped "));
    // Of these two one would wait in vain for others to take over.
    let begun = Instant::now();
    brokers[1..].iter().for_each(|broker| kill_process(*broker, Signal::TERM).unwrap());
    program.signal(Signal::TERM);
    assert!(program.wait().success());
    assert!(begun.elapsed() < Duration::from_secs(8), "took {:?}", begun.elapsed());
}

fn children_of(parent: u32) -> Vec<Pid> {
    let child = |entry: std::fs::DirEntry| {
        let status = std::fs::read_to_string(entry.path().join("status")).ok()?;
        let pid = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?);
        pid.filter(|_| status.contains(&format!("\nPPid:\t{parent}\n")))
    };
    std::fs::read_dir("/proc").unwrap().flatten().filter_map(child).collect()
}

#[test]
fn a_second_sigterm_changes_nothing() {
    let (program, _client) = with_unread_answer();
    program.signal(Signal::TERM);
    std::thread::sleep(Duration::from_millis(100));
    program.signal(Signal::TERM);
    assert_eq!(program.wait().code(), Some(0));
}

#[test]
fn a_second_ctrl_c_aborts() {
    let (program, _client) = with_unread_answer();
    program.signal(Signal::INT);
    std::thread::sleep(Duration::from_millis(100));
    program.signal(Signal::INT);
    // A stop that has run its course gives 0.
    assert_eq!(program.wait().code(), Some(130));
}
