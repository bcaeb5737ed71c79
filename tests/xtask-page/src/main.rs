//! `xtask-page FOLDER WASM`: from a module as the compiler left it to a module and its glue, which a page can load.
//!
//! The same library as the `wasm-bindgen` program, at the version the engine links: nothing to fetch, nothing to mix up.

use std::{ffi::OsString, path::Path, process::ExitCode};

use wasm_bindgen_cli_support::Bindgen;

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    let [folder, wasm] = arguments.as_slice() else {
        eprintln!("usage: xtask-page FOLDER WASM");
        return ExitCode::FAILURE;
    };
    match bind(Path::new(wasm), Path::new(folder)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("wasm-bindgen: {why}");
            ExitCode::FAILURE
        }
    }
}

/// Function names stay: whoever packs the module puts its functions into their order, and drops them.
fn bind(wasm: &Path, folder: &Path) -> Result<(), String> {
    let mut bindgen = Bindgen::new();
    bindgen.input_path(wasm).typescript(true).remove_producers_section(true);
    // The glue names the module itself, so that the bundler takes it along.
    bindgen.omit_default_module_path(false);
    bindgen
        .web(true)
        .and_then(|bindgen| bindgen.generate(folder))
        .map_err(|why| why.chain().map(ToString::to_string).collect::<Vec<_>>().join(": "))
}
