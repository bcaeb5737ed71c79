//! What `cargo bench` needs beyond cargo. That door is cargo's own, so it is the benches that come here.

use std::process::ExitCode;

use clap::ValueEnum;

use crate::{
    play::build,
    run,
    tools::{self, Tool, Toolbox, node},
};

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Part {
    /// Get the programs that a broker and our clients are measured beside
    Peers,
    /// Get a browser, build the page and measure it
    Page,
}

pub fn bench(part: Part) -> ExitCode {
    let needs: &[Tool] = match part {
        Part::Peers => &[Tool::Kcat, Tool::Java, Tool::Maven],
        Part::Page => &[Tool::Chromium],
    };
    let toolbox = Toolbox::default();
    toolbox.get(&needs.iter().copied().collect());
    let done = match (toolbox.wait(needs), part) {
        (Ok(()), Part::Page) => page(&toolbox),
        (Err(why), _) if !tools::must_all_be_there() => {
            println!("LEFT OUT, what needs it: {why}");
            Ok(())
        }
        (found, _) => found,
    };
    done.inspect_err(|why| eprintln!("{why}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn page(toolbox: &Toolbox) -> Result<(), String> {
    build::build(false)?;
    let mut command = node::npm(&["run", "--silent", "bench"]);
    command.current_dir(run::root().join("web")).envs(toolbox.environment());
    run::succeeds(&mut command).map_err(|why| format!("the page was not measured: {why}"))
}
