//! From a module as the compiler left it to a module and its glue, which a page can load.
//!
//! `xtask-page bind WASM FOLDER` is the same library as the `wasm-bindgen` program, at the version the engine links: nothing to fetch,
//! nothing to mix up. `xtask-page number WASM` names the functions of a module that has no names, for whoever sorts them by those.

mod order;

use std::{error::Error, ffi::OsString, fs, path::Path, process::ExitCode};

use wasm_bindgen_cli_support::Bindgen;
use wasm_encoder::{NameMap, NameSection, Section};
use wasmparser::{Parser, Payload, TypeRef};

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    let done = match arguments.as_slice() {
        [verb, wasm, folder] if verb == "bind" => bind(Path::new(wasm), Path::new(folder)),
        [verb, wasm] if verb == "number" => number(Path::new(wasm)).map_err(|why| format!("{}: {why}", wasm.display())),
        _ => Err("usage: xtask-page bind WASM FOLDER | number WASM".to_owned()),
    };
    done.inspect_err(|why| eprintln!("xtask-page: {why}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

/// Function names stay: whoever packs the module puts its functions into their order, and drops them.
fn bind(wasm: &Path, folder: &Path) -> Result<(), String> {
    let mut bindgen = Bindgen::new();
    bindgen.input_path(wasm).typescript(true).remove_producers_section(true);
    // The glue names the module itself, so that the bundler takes it along.
    bindgen.omit_default_module_path(false);
    let made = bindgen.web(true).and_then(|bindgen| bindgen.generate(folder));
    made.map_err(|why| why.chain().map(ToString::to_string).collect::<Vec<_>>().join(": "))
}

/// Each function is named by its place in [`order::by_likeness`].
fn number(wasm: &Path) -> Result<(), Box<dyn Error>> {
    let mut module = fs::read(wasm)?;
    let (mut imported, mut bodies) = (0, Vec::new());
    for payload in Parser::new(0).parse_all(&module) {
        match payload? {
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    imported += usize::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::CodeSectionEntry(body) => bodies.push(body.as_bytes()),
            _ => {}
        }
    }
    let mut places: Vec<_> = order::by_likeness(&bodies).into_iter().zip(0..).collect();
    places.sort_unstable();
    let (mut section, mut names) = (NameSection::new(), NameMap::new());
    for (function, place) in places {
        names.append((imported + function) as u32, &format!("f{place:06}"));
    }
    section.functions(&names);
    section.append_to(&mut module);
    Ok(fs::write(wasm, module)?)
}
