//! The programs of others that tests and benches ask, and how they are got.
//!
//! Errors are words for whoever runs them: what is missing, and what to install.

use std::{
    fs,
    io::Write,
    path::{Path, PathBuf},
    process::{Command, ExitStatus, Stdio},
    sync::LazyLock,
};

/// What a JVM is told that has little to do: quick to start rather than quick for long.
pub const FOR_SHORT: &[&str] = &["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto"];
/// What `kafka-server-start.sh` tells it.
pub const FOR_LONG: &[&str] = &[
    "-Xmx1G",
    "-Xms1G",
    "-server",
    "-XX:+UseG1GC",
    "-XX:MaxGCPauseMillis=20",
    "-XX:InitiatingHeapOccupancyPercent=35",
    "-XX:+ExplicitGCInvokesConcurrent",
    "-XX:MaxInlineLevel=15",
];

/// What a program gave back.
#[derive(Debug)]
pub struct Output {
    pub status: ExitStatus,
    pub stdout: Vec<u8>,
    pub stderr: String,
}

impl Output {
    /// The output of a program that must end well.
    pub fn expect_success(self) -> Vec<u8> {
        self.success().unwrap_or_else(|why| panic!("{why}"))
    }

    /// # Errors
    /// It ended otherwise than well: how, and what it said.
    pub fn success(self) -> Result<Vec<u8>, String> {
        if self.status.success() {
            return Ok(self.stdout);
        }
        Err(format!("it ended with {} and said: {}{}", self.status, self.text(), self.stderr))
    }

    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.stdout).into_owned()
    }
}

/// Runs a program on `stdin`.
pub fn run(command: &mut Command, stdin: &[u8]) -> Output {
    let piped = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = piped.spawn().expect("the program starts");
    let mut pipe = child.stdin.take().expect("its input is piped");
    let output = std::thread::scope(|scope| {
        scope.spawn(move || {
            // A program may end before it has read everything; what it then says is the better reason.
            let _ = pipe.write_all(stdin);
        });
        child.wait_with_output().expect("the program ends")
    });
    Output { status: output.status, stdout: output.stdout, stderr: String::from_utf8_lossy_owned(output.stderr) }
}

/// # Errors
/// It is missing.
pub fn kcat() -> Result<Command, String> {
    static KCAT: LazyLock<Result<PathBuf, String>> = LazyLock::new(|| found("kcat", "OTTLA_KCAT", "-V", "kcat"));
    KCAT.clone().map(Command::new)
}

/// One of Apache Kafka's programs by the class it begins in, or one of ours in Java by its source. `options` are
/// `FOR_SHORT` or `FOR_LONG`.
///
/// # Errors
/// Java is missing, or Apache Kafka is and cannot be fetched.
pub fn kafka(options: &[&str], program: &str) -> Result<Command, String> {
    java(&[jars()?.join("*")], options, program)
}

/// `kafka`, with Apache Kafka's own tests and all that they need, and the classes in the folder `own`.
///
/// # Errors
/// Those of `kafka`.
pub fn kafkas_tests(own: &Path, options: &[&str], program: &str) -> Result<Command, String> {
    static JARS: LazyLock<Result<PathBuf, String>> =
        LazyLock::new(|| kept(folder("kafkas-tests"), "kafkas-tests/pom.xml", fetch_jars));
    java(&[own.to_owned(), JARS.clone()?.join("*")], options, program)
}

fn java(class_path: &[PathBuf], options: &[&str], program: &str) -> Result<Command, String> {
    static JAVA: LazyLock<Result<PathBuf, String>> =
        LazyLock::new(|| found("java", "OTTLA_JAVA", "-version", "JDK 25"));
    let mut command = Command::new(JAVA.clone()?);
    // Codecs and RocksDB are native libraries.
    command
        .args(options)
        .args(["--enable-native-access=ALL-UNNAMED", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error"]);
    command.arg("-cp").arg(std::env::join_paths(class_path).map_err(|why| why.to_string())?).arg(program);
    Ok(command)
}

/// Where Apache Kafka's jars are, got from Maven Central if need be. `OTTLA_KAFKA_HOME` names an unpacked distribution
/// to be used instead.
fn jars() -> Result<PathBuf, String> {
    static JARS: LazyLock<Result<PathBuf, String>> =
        LazyLock::new(|| match std::env::var_os("OTTLA_KAFKA_HOME").map(|home| Path::new(&home).join("libs")) {
            Some(libs) if libs.is_dir() => Ok(libs),
            Some(libs) => Err(format!("OTTLA_KAFKA_HOME names no Kafka: there is no {}", libs.display())),
            None => kept(folder("kafka"), "kafka/pom.xml", fetch_jars),
        });
    JARS.clone()
}

fn fetch_jars(dir: &Path, pom: &Path) -> Result<(), String> {
    let mut mvn = Command::new(found("mvn", "OTTLA_MVN", "-version", "Maven 3.10")?);
    println!("fetching Apache Kafka from Maven Central");
    mvn.args(["--batch-mode", "--quiet", "enforcer:enforce", "dependency:copy-dependencies"]);
    mvn.args(["-DincludeScope=runtime", "--file"]).arg(pom);
    mvn.arg(format!("-DoutputDirectory={}", dir.display()));
    run(&mut mvn, b"").success().map(drop)
}

/// Where a program of others is kept, beside what cargo builds: whoever asks for it was built there.
pub fn folder(name: &str) -> PathBuf {
    let program = std::env::current_exe().expect("this program has a path");
    let target = program.ancestors().find(|dir| dir.join("CACHEDIR.TAG").is_file());
    let target = target.map_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("../target"), Path::to_owned);
    target.join("tools").join(name)
}

/// The folder `home`, which `fetch` fills with what the file `wanted` of `fixtures` asks for.
///
/// # Errors
/// Those of `fetch`.
pub fn kept(
    home: PathBuf,
    wanted: &str,
    fetch: impl Fn(&Path, &Path) -> Result<(), String>,
) -> Result<PathBuf, String> {
    let wanted = &Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures").join(wanted);
    // Kept beside it, the file tells whether it is still what is asked for.
    let name = wanted.file_name().expect("a file");
    let is_current = |dir: &Path| fs::read(dir.join(name)).is_ok_and(|had| had == fs::read(wanted).unwrap());
    if !is_current(&home) {
        let fetched = home.with_extension(std::process::id().to_string());
        fetch(&fetched, wanted)?;
        fs::copy(wanted, fetched.join(name)).unwrap();
        // Whoever comes second finds the folder there, with the same in it.
        let _ = fs::remove_dir_all(&home);
        if fs::rename(&fetched, &home).is_err() {
            fs::remove_dir_all(&fetched).unwrap();
        }
        assert!(is_current(&home), "{} is not there", home.display());
    }
    Ok(home)
}

/// Has the doors do a part of a bench (`xtask/src/bench.rs`). Where they cannot they have said why, and this process ends.
pub fn for_bench(part: &str) {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["run", "--quiet", "--package", "xtask", "--", "bench", part]);
    if !cargo.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/..")).status().expect("cargo starts").success() {
        std::process::exit(1);
    }
}

/// A program that is there: where `variable` says, or on the path.
///
/// # Errors
/// It is not.
pub fn found(program: &str, variable: &str, question: &str, what: &str) -> Result<PathBuf, String> {
    let path = std::env::var_os(variable).map_or_else(|| program.into(), PathBuf::from);
    match Command::new(&path).arg(question).stdin(Stdio::null()).output() {
        Ok(_) => Ok(path),
        Err(_) => Err(format!("`{program}` is missing: install {what}")),
    }
}
