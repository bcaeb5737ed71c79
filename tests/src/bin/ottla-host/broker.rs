//! One broker of a cluster whose other ones are processes too.

use std::{io, pin::pin, process::ExitCode};

use ottla_tests::host::{Host, Neighbours, Options, Said, Stop};

use crate::{REFUSED, Signals, say};

/// The host is gone.
const ABANDONED: i32 = 1;

/// Serves until it is told to stop, or nobody is left who could.
pub async fn serve(options: Options) -> ExitCode {
    let refuse = |why: String| {
        say(&Said::Refused(why).to_string());
        ExitCode::from(REFUSED)
    };
    let mut signals = match Signals::listen() {
        Ok(signals) => signals,
        Err(why) => return refuse(why.to_string()),
    };
    end_with_standard_input();
    let on_recovery = Box::new(|done, total| say(&Said::Recovering(done, total).to_string()));
    let on_ready = Box::new(|ready: Result<(), _>| {
        let said = ready.map_or_else(|why| Said::Refused(format!("cannot open the log dir: {why}")), |()| Said::Ready);
        say(&said.to_string());
    });
    let mut host = match Host::begin(options, Neighbours::default(), on_recovery, on_ready) {
        Ok(host) => host,
        Err(why) => return refuse(why.to_string()),
    };
    // Both come where every process is sent SIGTERM, and the host then stops all.
    let (mut ended, mut is_asked) = (pin!(host.ended()), false);
    loop {
        let what = tokio::select! {
            _ = signals.terminate.recv() => Stop::OfOne,
            _ = signals.interrupt.recv() => Stop::OfAll,
            () = &mut ended => break,
        };
        host.begin_to_stop(what);
        is_asked = true;
    }
    if is_asked && host.stop().is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Nothing is said there. Its end is the host's, however that came, and an orphan would hold its ports and its log dir.
fn end_with_standard_input() {
    std::thread::spawn(|| {
        let _ = io::copy(&mut io::stdin().lock(), &mut io::sink());
        std::process::exit(ABANDONED);
    });
}
