//! The compiler: its linters, targets beside this machine's, and what it is told.

use std::{env, ffi::OsString, path::PathBuf, process::Command};

use super::version;
use crate::run;

pub const WASM_TARGET: &str = "wasm32-unknown-unknown";
pub const MACOS_TARGET: &str = "aarch64-apple-darwin";
pub const WINDOWS_TARGET: &str = "x86_64-pc-windows-gnu";

/// The last number of the newest Rust, 1.N, whose clippy was seen to find nothing.
const NEWEST_LINTED: u32 = 100;

/// Clippy's last arguments. Warnings are denied, unless they may be of lints that are younger than this code (decision 38).
pub fn lint_level() -> &'static [&'static str] {
    if run::output(&mut run::command("rustc", &["--version"])).is_some_and(|version| is_untried(&version)) {
        println!("this Rust is newer than 1.{NEWEST_LINTED}: clippy's warnings are in its log, and fail nothing");
        return &[];
    }
    &["--", "--deny", "warnings"]
}

fn is_untried(said: &str) -> bool {
    version::numbers(said).get(1).is_some_and(|minor| *minor > NEWEST_LINTED)
}

/// Fetched when they are missing, as a target is.
pub fn get_linters() -> Result<(), String> {
    for (command, component) in [("fmt", "rustfmt"), ("clippy", "clippy")] {
        if run::output(&mut run::cargo(&[command, "--version"])).is_none() {
            println!("getting Rust's {component}");
            run::succeeds(&mut run::command("rustup", &["component", "add", component]))
                .map_err(|why| format!("{component} is missing and rustup does not get it: {why}"))?;
        }
    }
    Ok(())
}

/// Fetched when it is missing. Where there is no rustup, the toolchain must have brought it.
pub fn get_target(target: &str) -> Result<(), String> {
    if library_is_there(target) {
        return Ok(());
    }
    println!("getting the Rust target {target}");
    run::succeeds(&mut run::command("rustup", &["target", "add", target]))
        .map_err(|why| format!("the Rust target {target} is missing and rustup does not get it: {why}"))
}

/// Has cargo compile a module as it is shipped, whatever `RUSTFLAGS` say: with SIMD, which moves values in fewer instructions
/// (decision 12), and with no folder of whoever builds it in the places that a panic names.
pub fn as_shipped(command: &mut Command) {
    let home = env::var_os("CARGO_HOME").map(PathBuf::from).or_else(|| Some(env::home_dir()?.join(".cargo")));
    let registries = home.and_then(|home| home.join("registry").join("src").read_dir().ok());
    let mut folders: Vec<PathBuf> = registries.into_iter().flatten().flatten().map(|entry| entry.path()).collect();
    // Other flags, or the same in another order, are another build.
    folders.sort();
    folders.extend(run::output(&mut run::command("rustc", &["--print", "sysroot"])).map(|dir| dir.trim().into()));
    let mut flags = OsString::from("-Ctarget-feature=+simd128");
    for folder in folders {
        flags.extend(["\x1f--remap-path-prefix=".as_ref(), folder.as_os_str(), "=".as_ref()]);
    }
    command.env("CARGO_ENCODED_RUSTFLAGS", flags);
}

fn library_is_there(target: &str) -> bool {
    let arguments = ["--print", "target-libdir", "--target", target];
    run::output(&mut run::command("rustc", &arguments)).is_some_and(|dir| std::path::Path::new(dir.trim()).is_dir())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_later_rust_is_excused() {
        let of = |minor: u32| is_untried(&format!("rustc 1.{minor}.0 (0ef1bc386 2026-11-09)"));
        assert_eq!([NEWEST_LINTED, NEWEST_LINTED + 1].map(of), [false, true]);
        assert!(!is_untried("no version"));
    }
}
