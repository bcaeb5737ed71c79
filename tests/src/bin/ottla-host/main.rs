//! `ottla-host`: brokers on loopback until they are told to stop, and what becomes of them meanwhile, as standard input says.

mod arguments;
mod broker;

use std::{
    io::{BufRead, Write, stderr, stdin, stdout},
    process::ExitCode,
    sync::Arc,
    time::Duration,
};

use arguments::{Arguments, Only};
use clap::Parser;
use nix::sys::signal::{SIGTTIN, SIGXFSZ, SigSet};
use ottla_tests::{
    descriptors,
    host::{Cluster, ClusterOptions, Command, Panicked, Told, broker_config, is_inert},
};
use tokio::{
    runtime,
    signal::unix::{Signal, SignalKind, signal},
    sync::{mpsc, oneshot},
    time::{Instant, timeout},
};

/// What was asked for cannot be had.
const REFUSED: u8 = 2;
/// Ended by a signal before it was done, as shells count it (128 + SIGINT).
const INTERRUPTED: i32 = 130;
/// How long a start may take without a word.
const SILENCE: Duration = Duration::from_secs(10);

fn main() -> ExitCode {
    let Arguments { only, cluster } = Arguments::parse();
    descriptors::raise_limit();
    // For all threads: a write beyond `ulimit -f` is to fail as on a full disk, and not to end the process.
    let _ = SigSet::from(SIGXFSZ).thread_block();
    let runtime = match runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(why) => return refuse(&why.to_string()),
    };
    match (only, cluster.options()) {
        (Some(Only::Broker(arguments)), _) => runtime.block_on(broker::serve(arguments.options())),
        (None, Ok(options)) => runtime.block_on(serve(options)),
        (None, Err(why)) => refuse(&why),
    }
}

fn refuse(why: &str) -> ExitCode {
    complain(why);
    ExitCode::from(REFUSED)
}

async fn serve(options: ClusterOptions) -> ExitCode {
    let mut signals = match Signals::listen() {
        Ok(signals) => signals,
        Err(why) => return refuse(&why.to_string()),
    };
    let inert: Vec<&str> = options.configs.iter().map(|(name, _)| &**name).filter(|name| is_inert(name)).collect();
    // What is refused is one line, and nothing else.
    if !inert.is_empty() && broker_config(&options.configs).is_ok() {
        complain(format!("without effect here: {}", inert.join(", ")));
    }
    let (told, mut heard) = mpsc::unbounded_channel();
    let starting = on_a_thread(move || Cluster::start(options, Arc::new(move |what| _ = told.send(what))));
    let mut cluster = match signals.unless_interrupted(starting).await {
        Ok(cluster) => cluster,
        Err(why) => return refuse(&why.to_string()),
    };
    let started = signals.unless_interrupted(all_ready(&mut cluster, &mut heard)).await;
    if let Err(code) = started {
        return code;
    }
    for id in cluster.left_out() {
        complain(format_args!(
            "broker-{id} has partitions and is not started: those that no other has stay without a leader"
        ));
    }
    let addresses: Vec<String> = cluster.addresses().map(|address| address.to_string()).collect();
    say(&format!("ready {}", addresses.join(",")));
    if let Err(code) = attend(&mut cluster, &mut heard, &mut signals).await {
        return code;
    }
    cluster.stop_all();
    signals.unless_aborted(all_stopped(&mut cluster, &mut heard)).await
}

/// Whoever waits for the line may read from a pipe, and close it once it has `ready`.
fn say(line: &str) {
    let _ = writeln!(stdout(), "{line}").and_then(|()| stdout().flush());
}

fn complain(why: impl std::fmt::Display) {
    let _ = writeln!(stderr(), "ottla-host: {why}");
}

async fn all_ready(cluster: &mut Cluster, heard: &mut mpsc::UnboundedReceiver<Told>) -> Result<(), ExitCode> {
    let mut missing = cluster.nodes();
    let mut say_at = Instant::now() + Duration::from_secs(1);
    while missing > 0 {
        let Ok(told) = timeout(SILENCE, heard.recv()).await else {
            complain(format_args!("{missing} of {} nodes do not serve yet", cluster.nodes()));
            continue;
        };
        let Some(told) = told else { return Err(ExitCode::FAILURE) };
        match cluster.on_told(told) {
            Some(Told::Ready(_)) => missing -= 1,
            Some(Told::CannotStart(_, why)) => return Err(refuse(&why)),
            // Says on stderr how far a recovery is that takes longer than a second, once a second.
            Some(Told::Recovering(done, total)) if Instant::now() >= say_at => {
                say_at = Instant::now() + Duration::from_secs(1);
                let _ = writeln!(stderr(), "recovering: {} of {} MB", done / 1_000_000, total / 1_000_000);
            }
            Some(Told::Terminated(id, _)) => {
                complain(format_args!("broker {id} was stopped"));
                return Err(ExitCode::FAILURE);
            }
            Some(Told::Ended(..) | Told::Killed(..)) => {
                complain(Panicked);
                return Err(ExitCode::FAILURE);
            }
            Some(Told::Recovering(..) | Told::Stopped(..)) | None => {}
        }
    }
    Ok(())
}

/// Does what standard input says until a signal comes.
async fn attend(
    cluster: &mut Cluster,
    heard: &mut mpsc::UnboundedReceiver<Told>,
    signals: &mut Signals,
) -> Result<(), ExitCode> {
    let mut lines = lines();
    loop {
        let told = tokio::select! {
            () = signals.next() => return Ok(()),
            Some(line) = lines.recv() => {
                carry_out(cluster, &line);
                continue;
            }
            Some(told) = heard.recv() => told,
        };
        match cluster.on_told(told) {
            Some(Told::Ended(id, _)) => {
                complain(format_args!("broker {id} ended by itself"));
                return Err(ExitCode::FAILURE);
            }
            Some(Told::Ready(id)) => say(&format!("started {id}")),
            Some(Told::Stopped(id, Ok(())) | Told::Terminated(id, _)) => say(&format!("stopped {id}")),
            Some(Told::Stopped(id, Err(why))) => complain(format_args!("broker {id}: {why}")),
            Some(Told::CannotStart(id, why)) => complain(format_args!("broker {id}: {why}")),
            // Somebody knows the number of its process.
            Some(Told::Killed(id, _)) => say(&format!("killed {id}")),
            Some(Told::Recovering(..)) | None => {}
        }
    }
}

fn carry_out(cluster: &mut Cluster, line: &str) {
    let done = line.parse::<Command>().map_err(|why| why.to_string()).and_then(|command| {
        cluster.carry_out(command)?;
        Ok(command)
    });
    match done {
        // The others are done when it is told.
        Ok(Command { verb, broker }) if verb.is_done_at_once() => say(&format!("{} {broker}", verb.done())),
        Ok(_) => {}
        Err(why) => complain(why),
    }
}

/// Lines of standard input, until it ends.
fn lines() -> mpsc::UnboundedReceiver<String> {
    let (line, lines) = mpsc::unbounded_channel();
    std::thread::spawn(move || {
        // Who reads a terminal from the background is stopped, with all its brokers. So the read fails instead.
        let _ = SigSet::from(SIGTTIN).thread_block();
        for read in stdin().lock().lines() {
            match read {
                Ok(read) => _ = line.send(read),
                Err(_) => std::thread::sleep(Duration::from_secs(1)),
            }
        }
    });
    lines
}

async fn all_stopped(cluster: &mut Cluster, heard: &mut mpsc::UnboundedReceiver<Told>) -> ExitCode {
    let mut code = ExitCode::SUCCESS;
    while cluster.is_anyone_up() {
        let Some(told) = heard.recv().await else { break };
        if let Some(Told::Stopped(_, Err(why))) = cluster.on_told(told) {
            complain(why);
            code = ExitCode::FAILURE;
        }
    }
    code
}

/// Runs what blocks, so that signals are heard meanwhile.
async fn on_a_thread<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    let (done, result) = oneshot::channel();
    std::thread::spawn(move || done.send(work()));
    match result.await {
        Ok(result) => result,
        // The thread panicked and has said why.
        Err(_) => std::process::exit(1),
    }
}

/// Ctrl-C, and what service supervisors send.
struct Signals {
    interrupt: Signal,
    terminate: Signal,
}

impl Signals {
    fn listen() -> std::io::Result<Self> {
        Ok(Self { interrupt: signal(SignalKind::interrupt())?, terminate: signal(SignalKind::terminate())? })
    }

    async fn next(&mut self) {
        tokio::select! {
            _ = self.interrupt.recv() => {}
            _ = self.terminate.recv() => {}
        }
    }

    /// Of a stop, which only Ctrl-C cuts short: `timeout` sends its SIGTERM twice, to the process and to its group.
    async fn unless_aborted<T>(&mut self, stop: impl Future<Output = T>) -> T {
        tokio::select! {
            result = stop => result,
            _ = self.interrupt.recv() => std::process::exit(INTERRUPTED),
        }
    }

    /// Ends the process where a signal comes first: nothing is cleaned up, as after a crash.
    async fn unless_interrupted<T>(&mut self, work: impl Future<Output = T>) -> T {
        tokio::select! {
            result = work => result,
            () = self.next() => std::process::exit(INTERRUPTED),
        }
    }
}
