//! Node, and the npm packages of `web`.

use std::process::Command;

use super::path;
use crate::{run, stamp::unless_made};

/// What the page's bundler runs on, as `is_new_enough` has it.
const NEEDED: &str = "Node 20.19, or 22.12 or newer";

pub fn is_there() -> Result<(), String> {
    let version = run::output(&mut run::command("node", &["--version"]));
    match version.as_deref().and_then(major_and_minor) {
        Some(found) if !is_new_enough(found) => Err(format!("{NEEDED} is needed, this is {}.{}", found.0, found.1)),
        Some(_) => path::find("npm").map(drop).ok_or_else(|| "npm is missing: it comes with Node".to_owned()),
        None => Err(format!("Node is missing: install {NEEDED}, with npm")),
    }
}

fn is_new_enough(version: (u32, u32)) -> bool {
    matches!(version, (20, 19..) | (22, 12..) | (23.., _))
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

fn major_and_minor(version: &str) -> Option<(u32, u32)> {
    let mut parts = version.trim().strip_prefix('v')?.split('.');
    Some((parts.next()?.parse().ok()?, parts.next()?.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_of_node_compare_as_numbers() {
        assert_eq!(major_and_minor("v20.19.2\n"), Some((20, 19)));
        let taken = ["v20.9.0", "v20.19.0", "v21.7.0", "v22.11.0", "v22.12.0", "v100.0.0"];
        let taken = taken.map(|version| is_new_enough(major_and_minor(version).unwrap()));
        assert_eq!(taken, [false, true, false, false, true, true]);
        assert_eq!(major_and_minor("node: not found"), None);
    }
}
