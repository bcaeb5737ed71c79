//! Targets for rustc beside this machine's.

use std::{env, ffi::OsString, path::PathBuf, process::Command};

use crate::run;

pub const WASM_TARGET: &str = "wasm32-unknown-unknown";
pub const MACOS_TARGET: &str = "aarch64-apple-darwin";
pub const WINDOWS_TARGET: &str = "x86_64-pc-windows-gnu";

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
