//! The programs of others, without which a test fails.

use std::{
    path::{Path, PathBuf},
    process::Command,
    sync::{LazyLock, Mutex, PoisonError},
};

pub use ottla_tests::tools::{Output, run};
use ottla_tests::{
    host::{Host, Options},
    tools,
};

/// What a test cannot do without.
fn needed<T>(got: Result<T, String>) -> T {
    got.unwrap_or_else(|why| panic!("{why}, or leave out the tests that ask it"))
}

fn found(program: &str, variable: &str, question: &str, what: &str) -> PathBuf {
    needed(tools::found(program, variable, question, what))
}

pub fn kcat() -> Command {
    needed(tools::kcat())
}

/// One of Apache Kafka's programs by the class it begins in.
pub fn kafka(program: &str) -> Command {
    static CLASSES: LazyLock<String> =
        LazyLock::new(|| format!("-XX:SharedArchiveFile={}", archive_classes().display()));
    needed(tools::kafka(&[tools::FOR_SHORT, &[&CLASSES, "-Xlog:disable"]].concat(), program))
}

/// One of ours that uses Apache Kafka's classes, by its source in `with_kafka`.
pub fn java(source: &str) -> Command {
    kafka(&format!("{}/tests/real/with_kafka/{source}", env!("CARGO_MANIFEST_DIR")))
}

/// The tests start dozens of JVMs, and half of each one's time would go into loading the same client. A JVM does without the
/// archive where none came of this.
fn archive_classes() -> PathBuf {
    let archive = Path::new(env!("CARGO_TARGET_TMPDIR")).join("kafka.jsa");
    let at_exit = format!("-XX:ArchiveClassesAtExit={}", archive.display());
    let mut topics =
        needed(tools::kafka(&[tools::FOR_SHORT, &[&at_exit]].concat(), "org.apache.kafka.tools.TopicCommand"));
    let host = Host::start(Options::default()).expect("a broker in memory");
    run(topics.args(["--describe", "--bootstrap-server", &host.address().to_string()]), b"");
    archive
}

/// A program in Python, with its clients of Kafka to import.
pub fn python(program: &Path) -> Command {
    static PYTHON: LazyLock<PathBuf> = LazyLock::new(|| {
        needed(tools::kept(tools::folder("python"), "python/requirements.txt", |dir, requirements| {
            println!("fetching clients from PyPI");
            let python = tools::found("python3", "OTTLA_PYTHON", "--version", "Python 3.15")?;
            run(Command::new(python).args(["-m", "venv"]).arg(dir), b"").success()?;
            let mut pip = Command::new(dir.join("bin/python"));
            pip.args(["-m", "pip", "install", "--quiet", "--only-binary", ":all:", "--requirement"]).arg(requirements);
            run(&mut pip, b"").success().map(drop)
        }))
    });
    let mut command = Command::new(PYTHON.join("bin/python"));
    command.arg(program);
    command
}

/// A program for Node, with the npm packages of `web` to require.
pub fn node(program: &Path) -> Command {
    let packages = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/node_modules");
    assert!(packages.is_dir(), "{} is missing: run `npm ci` beside it", packages.display());
    let mut command = Command::new(found("node", "OTTLA_NODE", "--version", "Node 26"));
    command.arg(program).env("NODE_PATH", packages);
    command
}

/// The program of the Go module in `dir`.
pub fn go(dir: &Path) -> Command {
    static LOCK: Mutex<()> = Mutex::new(());
    // Whoever comes second finds it built.
    let _alone = LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let program = tools::folder("go").join(dir.file_name().expect("a name"));
    let mut build = Command::new(found("go", "OTTLA_GO", "version", "Go 1.27"));
    run(build.arg("build").arg("-o").arg(&program).current_dir(dir), b"").expect_success();
    Command::new(program)
}
