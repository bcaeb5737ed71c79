//! Node, and the npm packages of `web`.

use std::process::Command;

use super::{language, path};
use crate::{run, stamp::unless_made};

pub fn is_there() -> Result<(), String> {
    language::NODE.find()?;
    path::find("npm").map(drop).ok_or_else(|| "npm is missing: it comes with Node".to_owned())
}

/// npm in the folder of the page.
pub fn npm(arguments: &[&str]) -> Command {
    let mut command = run::command(if cfg!(windows) { "npm.cmd" } else { "npm" }, arguments);
    command.current_dir(run::root().join("web"));
    command
}

/// A program that one of the npm packages brings, by its path below `node_modules`.
pub fn script(path: &str) -> Command {
    let script = run::root().join("web").join("node_modules").join(path);
    let mut command = run::command("node", &[]);
    command.arg(script);
    command
}

/// Installed anew whenever the lock is another than the one they were installed from. No package's script runs.
pub fn packages() -> Result<(), String> {
    let web = run::root().join("web");
    unless_made(&web.join("node_modules").join(".ottla.stamp"), [web.join("package-lock.json")], || {
        println!("getting the npm packages");
        let mut install = npm(&["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel", "error"]);
        // Whatever `NODE_ENV` says: the bundler is among the first, and its binary among the second.
        run::succeeds(install.args(["--include=dev", "--include=optional"]))
            .map_err(|why| format!("npm does not install the packages of web: {why}"))
    })
}
