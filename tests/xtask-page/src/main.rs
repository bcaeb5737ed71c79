//! `xtask-page FOLDER WASM`: from a module as the compiler left it to a module and its glue, which a page can load.
//!
//! The same library as the `wasm-bindgen` program, at the version the engine links: nothing to fetch, nothing to mix up.

use std::{ffi::OsString, fs, path::Path, process::ExitCode};

use wasm_bindgen_cli_support::{Bindgen, Output};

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
    let compiled = fs::read(wasm).map_err(|why| format!("{}: {why}", wasm.display()))?;
    let mut bindgen = Bindgen::new();
    bindgen.input_path(wasm).typescript(true).remove_producers_section(true);
    // The glue names the module itself, so that the bundler takes it along.
    bindgen.omit_default_module_path(false);
    let made = bindgen.web(true).and_then(Bindgen::generate_output).and_then(|mut output| {
        number_functions(&mut output, &compiled);
        output.emit(folder)
    });
    made.map_err(|why| why.chain().map(ToString::to_string).collect::<Vec<_>>().join(": "))
}

/// The compiler tells the copies of a generic function apart by a hash. They get numbers in the order of their code instead, so
/// that by name each comes to stand behind one that begins as it does (decision 12).
fn number_functions(output: &mut Output, compiled: &[u8]) {
    let functions = &mut output.wasm_mut().funcs;
    let mut by_code: Vec<_> = (functions.iter_local())
        .filter_map(|(id, function)| {
            // What wasm-bindgen has added is from nowhere.
            let (_, from) = function.block(function.entry_block()).first().filter(|(_, from)| !from.is_default())?;
            Some((compiled.get(from.data() as usize..)?, id))
        })
        .collect();
    by_code.sort();
    for (number, (_, id)) in by_code.into_iter().enumerate() {
        let name = &mut functions.get_mut(id).name;
        if let Some((generic, hash)) = name.as_deref().and_then(|name| name.rsplit_once("::h"))
            && u64::from_str_radix(hash, 16).is_ok()
        {
            *name = Some(format!("{generic}::{number:06}"));
        }
    }
}
