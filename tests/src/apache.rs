//! Apache Kafka itself, started beside whoever asks it.

use std::{
    fs,
    io::Read,
    net::{Ipv4Addr, SocketAddr, TcpListener},
    path::{Path, PathBuf},
    process::{Child, ChildStderr, Command, Stdio},
    sync::{Arc, LazyLock, Mutex},
    thread::sleep,
    time::{Duration, Instant},
};

use ottla_contract::frames;

use crate::{
    client::RawClient,
    java::path_property,
    tools::{FOR_SHORT, kafka, run},
};

pub const CLUSTER_ID: &str = "b3R0bGEtdGVzdHMtYXNrLQ";
const PATIENCE: Duration = Duration::from_secs(120);

/// What each node is told beside who it is, so that nobody waits for members that do not come. Who compares a broker of
/// ours with it tells that the same.
pub const CONFIGS: [(&str, &str); 6] = [
    ("group.initial.rebalance.delay.ms", "0"),
    ("offsets.topic.num.partitions", "1"),
    ("offsets.topic.replication.factor", "1"),
    ("transaction.state.log.num.partitions", "1"),
    ("transaction.state.log.replication.factor", "1"),
    ("transaction.state.log.min.isr", "1"),
];

/// Runs the program behind its log dir on every configuration there. Ends them and removes the dir when the pipe to its
/// input closes, however we end.
const KEEPER: &str = r#"
dir="$1"; shift; pids=""
for node in "$dir"/*.properties; do "$@" "$node" & pids="$pids $!"; done
cat > /dev/null; kill -9 $pids; wait; rm -rf "$dir"
"#;

/// Some nodes. They end with it.
pub struct Apache {
    /// Where clients reach each broker.
    addresses: Vec<SocketAddr>,
    dir: PathBuf,
    /// Holds the pipe that keeps Kafka alive.
    keeper: Child,
}

impl Apache {
    /// Brokers and voters all of them. Waits until they serve. `options` are those of `tools::kafka`.
    ///
    /// # Errors
    /// Apache Kafka or Java is missing, or does not serve.
    pub fn start(nodes: usize, options: &[&str]) -> Result<Self, String> {
        let ports = free_ports(2 * nodes);
        let (clients, controllers) = ports.split_at(nodes);
        let voters: Vec<String> = (1..).zip(controllers).map(|(id, port)| format!("{id}@127.0.0.1:{port}")).collect();
        let all = clients.iter().zip(controllers).map(|ports| configuration(ports, &voters.join(",")));
        Self::start_as(&Vec::from_iter((1..).zip(all)), clients, nodes, options)
    }

    /// Nodes by their ids and properties. Waits until each of the ports `clients` tells of so many `brokers`.
    ///
    /// # Errors
    /// Those of `start`.
    pub fn start_as(
        nodes: &[(usize, String)],
        clients: &[u16],
        brokers: usize,
        options: &[&str],
    ) -> Result<Self, String> {
        let server = kafka(options, "kafka.Kafka")?;
        let dir = tempfile::Builder::new().prefix("apache-kafka-").tempdir().unwrap().keep();
        for (id, lines) in nodes {
            let properties = dir.join(format!("{id}.properties"));
            fs::write(&properties, format!("node.id={id}\nlog.dirs={}\n{lines}", path_property(&log_dir(&dir, *id))))
                .unwrap();
            let cluster = ["format", "--cluster-id", CLUSTER_ID, "--config"];
            let mut format = kafka(FOR_SHORT, "kafka.tools.StorageTool")?;
            run(format.args(cluster).arg(properties), b"").success()?;
        }
        let mut command = Command::new("sh");
        command.args(["-c", KEEPER, "keeper"]).arg(&dir).arg(server.get_program()).args(server.get_args());
        // Whoever ends our group of processes leaves it the time to clear up.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut keeper =
            command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("sh starts");
        let stderr = keeper.stderr.take().expect("its words are piped");
        let addresses = clients.iter().map(|port| SocketAddr::from((Ipv4Addr::LOCALHOST, *port))).collect();
        let apache = Self { addresses, dir, keeper };
        wait_until_all_serve(&apache.addresses, brokers, stderr)?;
        Ok(apache)
    }

    pub fn addresses(&self) -> &[SocketAddr] {
        &self.addresses
    }

    /// Where a node keeps its logs. The first is 1.
    pub fn log_dir(&self, id: usize) -> PathBuf {
        log_dir(&self.dir, id)
    }
}

impl Drop for Apache {
    fn drop(&mut self) {
        drop(self.keeper.stdin.take());
        let _ = self.keeper.wait();
    }
}

fn log_dir(dir: &Path, id: usize) -> PathBuf {
    dir.join(format!("logs-{id}"))
}

fn configuration((clients, controller): (&u16, &u16), voters: &str) -> String {
    let own = format!(
        "process.roles=broker,controller
controller.quorum.voters={voters}
listeners=PLAINTEXT://127.0.0.1:{clients},CONTROLLER://127.0.0.1:{controller}
controller.listener.names=CONTROLLER
"
    );
    CONFIGS.iter().fold(own, |lines, (name, value)| lines + &format!("{name}={value}\n"))
}

/// Ports below those that clients are given, so that none of them takes one meanwhile. No two calls give the same.
pub fn free_ports(count: usize) -> Vec<u16> {
    static NEXT: LazyLock<Mutex<u16>> = LazyLock::new(|| Mutex::new(20_000 + (std::process::id() % 1_000) as u16 * 10));
    let mut next = NEXT.lock().unwrap();
    let is_free = |port: &u16| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok();
    let ports: Vec<u16> = (*next..32_000).filter(is_free).take(count).collect();
    assert_eq!(ports.len(), count, "free ports");
    *next = ports[count - 1] + 1;
    ports
}

fn wait_until_all_serve(addresses: &[SocketAddr], brokers: usize, mut stderr: ChildStderr) -> Result<(), String> {
    let said = Arc::new(Mutex::new(String::new()));
    let heard = Arc::clone(&said);
    std::thread::spawn(move || {
        let mut bytes = [0; 4096];
        while let Ok(len @ 1..) = stderr.read(&mut bytes) {
            heard.lock().unwrap().push_str(&String::from_utf8_lossy(&bytes[..len]));
        }
    });
    let begun = Instant::now();
    while !addresses.iter().all(|address| knows_all(*address, brokers)) {
        if begun.elapsed() > PATIENCE {
            return Err(format!("Apache Kafka does not serve: {}", said.lock().unwrap()));
        }
        sleep(Duration::from_millis(50));
    }
    Ok(())
}

/// Whether it tells of so many brokers: its port is open before that.
fn knows_all(address: SocketAddr, brokers: usize) -> bool {
    let asked = RawClient::connect(address).and_then(|mut client| client.ask(&frames::metadata(1, "missing", false)));
    asked.is_ok_and(|answer| {
        // Correlation id and throttle time stand before the number of brokers.
        answer[8..12] == (brokers as i32).to_be_bytes()
    })
}
