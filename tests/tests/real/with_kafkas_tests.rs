//! Apache Kafka's own integration tests, as they are published, with processes of ours where they start its servers (decision 26).
//!
//! `with_kafkas_tests/classes.txt` says which are run, and why the others are not. `OTTLA_KAFKAS_TESTS=PART` runs the classes that
//! have that in their names.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Mutex,
    thread,
};

use ottla_tests::tools::{FOR_SHORT, kafkas_tests, run};

use crate::{HOST, is_full};

/// All that runs without `--full`.
const SLICE: &str = "OffsetsForLeaderEpochRequestTest";
/// They wait most of the time.
const AT_ONCE: usize = 3;

struct Class {
    name: &'static str,
    /// Methods.
    left_out: Vec<&'static str>,
}

fn sources() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/real/with_kafkas_tests")
}

fn classes() -> Vec<Class> {
    let mut classes: Vec<Class> = Vec::new();
    let lines = include_str!("with_kafkas_tests/classes.txt").lines();
    for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
        match line.strip_prefix("  ") {
            None => classes.push(Class { name: line, left_out: Vec::new() }),
            Some(line) => {
                let (method, _why) = line.split_once(": ").unwrap_or_else(|| panic!("no reason is given: {line}"));
                classes.last_mut().expect("a class comes first").left_out.push(method);
            }
        }
    }
    classes
}

fn compile(into: &Path) {
    let files = fs::read_dir(sources()).unwrap().map(|entry| entry.unwrap().path());
    let mut javac = kafkas_tests(into, FOR_SHORT, "com.sun.tools.javac.Main").unwrap_or_else(|why| panic!("{why}"));
    javac
        .args(["-proc:none", "-d"])
        .arg(into)
        .args(files.filter(|file| file.extension().is_some_and(|of| of == "java")));
    run(&mut javac, b"").expect_success();
    let services = into.join("META-INF/services");
    fs::create_dir_all(&services).unwrap();
    fs::write(services.join("org.junit.jupiter.api.extension.Extension"), "Run").unwrap();
}

/// Whether all of it passed. Says how it went.
fn passes(compiled: &Path, class: &Class) -> bool {
    let dir = tempfile::tempdir().unwrap();
    let own = [format!("-Dhost={HOST}"), format!("-Djava.io.tmpdir={}", dir.path().display())];
    let options = [FOR_SHORT, &[&own[0], &own[1]]].concat();
    let mut java = kafkas_tests(compiled, &options, "Run").unwrap_or_else(|why| panic!("{why}"));
    let output = run(java.current_dir(dir.path()).arg(class.name).args(&class.left_out), b"");
    let said = output.text();
    println!("{}: {} passed", class.name, said.lines().filter(|line| line.starts_with("@passed ")).count());
    said.lines().filter(|line| line.starts_with("@failed ")).for_each(|line| println!("{line}"));
    if !output.status.success() {
        println!("{}", output.stderr);
    }
    output.status.success()
}

#[test]
fn they_pass_with_our_brokers_and_controllers() {
    let part = std::env::var("OTTLA_KAFKAS_TESTS").unwrap_or_else(|_| if is_full() { "" } else { SLICE }.to_owned());
    let chosen = Vec::from_iter(classes().into_iter().filter(|class| class.name.contains(&part)));
    assert!(!chosen.is_empty(), "no class has `{part}` in its name");
    let compiled = tempfile::tempdir().unwrap();
    compile(compiled.path());
    let (waiting, failed) = (Mutex::new(chosen.iter()), Mutex::new(Vec::new()));
    let next = || waiting.lock().unwrap().next();
    thread::scope(|scope| {
        for _ in 0..AT_ONCE {
            scope.spawn(|| {
                for class in std::iter::from_fn(next).filter(|class| !passes(compiled.path(), class)) {
                    failed.lock().unwrap().push(class.name);
                }
            });
        }
    });
    assert_eq!(failed.into_inner().unwrap(), [""; 0]);
}
