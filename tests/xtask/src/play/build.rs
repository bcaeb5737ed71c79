//! From the sources to `web/dist`.

use std::{
    path::{Path, PathBuf},
    process::Command,
    thread,
    time::Instant,
};

use crate::{
    run,
    stamp::unless_made,
    tools::{node, rust},
};

const STEPS: usize = 4;

/// A package that becomes a wasm module.
#[derive(Clone, Copy, Debug)]
pub struct Module {
    package: &'static str,
    pub folder: &'static str,
    pub profile: &'static str,
}

pub const ENGINE: Module = Module { package: "ottla-wasm", folder: "wasm", profile: "page" };
pub const LAB: Module = Module { package: "ottla-lab", folder: "wasm/lab", profile: "lab" };
/// The profile of who changes the engine. Its modules are not packed.
const QUICK: &str = "quick";
const MODULES: [Module; 2] = [ENGINE, LAB];
/// What wasm-opt does to a module first: of functions that are the same one stays. All that `-Oz` does would make it a seventh
/// smaller, and a seventh larger once it is compressed.
const PASSES: [&str; 3] = ["--remove-unused-module-elements", "--duplicate-function-elimination", "--reorder-locals"];
const LEVELS: [&str; 2] = ["--optimize-level=2", "--shrink-level=2"];
/// By their names functions are sorted, which are dropped then.
const SORTING: [&str; 2] = ["--reorder-functions-by-name", "--strip-debug"];
/// What decides how wasm-bindgen and wasm-opt treat a module.
const RECIPES: [&str; 5] =
    ["Cargo.lock", "web/package-lock.json", "tests/xtask-page/src/main.rs", "tests/xtask-page/src/order.rs", file!()];

/// Leaves the page in `web/dist`.
pub fn build(is_quick: bool) -> Result<(), String> {
    let start = Instant::now();
    let modules = if is_quick { MODULES.map(|module| Module { profile: QUICK, ..module }) } else { MODULES };
    node::is_there()?;
    rust::get_target(rust::WASM_TARGET)?;
    step(1, "the engine and the Lab for the browser (minutes the first time)");
    side_by_side(modules, Module::compile)?;
    step(2, "npm packages");
    node::packages()?;
    step(3, "the modules' glue for JavaScript, and less of them to load");
    side_by_side(modules, Module::make_loadable)?;
    step(4, "the page");
    let web = run::root().join("web");
    run::succeeds(node::npm(&["run", "--silent", "build"]).current_dir(&web))
        .map_err(|why| format!("the page does not build: {why}"))?;
    println!("built in {:.0} s{}", start.elapsed().as_secs_f64(), sizes(&web.join("dist")));
    Ok(())
}

fn step(number: usize, what: &str) {
    println!("[{number}/{STEPS}] {what}");
}

/// Most of the time of each is one thread that goes through the whole module.
fn side_by_side(modules: [Module; 2], work: fn(Module) -> Result<(), String>) -> Result<(), String> {
    thread::scope(|scope| {
        let builds = modules.map(|module| scope.spawn(move || work(module)));
        builds.into_iter().try_for_each(|build| build.join().expect("a build ends with a word, not a panic"))
    })
}

impl Module {
    fn compile(self) -> Result<(), String> {
        let mut command = run::cargo(&["build", "--package", self.package, "--profile", self.profile, "--lib"]);
        rust::as_shipped(command.args(["--target", rust::WASM_TARGET]));
        run::succeeds(&mut command).map_err(|why| format!("{} does not build: {why}", self.package))
    }

    fn make_loadable(self) -> Result<(), String> {
        let name = self.package.replace('-', "_");
        let compiled = run::target_dir().join(rust::WASM_TARGET).join(self.profile).join(format!("{name}.wasm"));
        let sources = RECIPES.iter().map(|path| run::root().join(path)).chain([compiled.clone()]);
        unless_made(&glue_folder().join(format!("{name}.stamp")), sources, || {
            glue(&compiled)?;
            if self.profile == QUICK { Ok(()) } else { pack(&glue_folder().join(format!("{name}_bg.wasm"))) }
        })
    }
}

/// What wasm-bindgen makes lies among the page's sources, where its bundler finds it.
fn glue_folder() -> PathBuf {
    run::root().join("web").join("src").join("internal").join("wasm")
}

fn xtask_page(verb: &str, module: &Path) -> Command {
    let mut command = run::cargo(&["run", "--quiet", "--package", "xtask-page", "--", verb]);
    command.arg(module);
    command
}

fn glue(module: &Path) -> Result<(), String> {
    run::succeeds(xtask_page("bind", module).arg(glue_folder()))
        .map_err(|why| format!("the glue cannot be made: {why}"))
}

/// Functions that are alike come to stand side by side, where compression finds that: first the copies of each generic one, then all.
fn pack(module: &Path) -> Result<(), String> {
    let sorted = |passes: &[&str]| {
        let mut command = node::script("binaryen/bin/wasm-opt");
        command.args(LEVELS).args(passes).args(SORTING).arg(module).arg("--output").arg(module);
        command
    };
    let steps = [sorted(&PASSES), xtask_page("number", module), sorted(&[])];
    let packed = steps.into_iter().try_for_each(|mut step| run::succeeds(&mut step));
    packed.map_err(|why| format!("{} is not packed: {why}", module.display()))
}

/// How large the modules are as a visitor's browser loads them, before compression.
fn sizes(dist: &Path) -> String {
    let modules = files(dist).into_iter().filter(|(name, _)| name.ends_with(".wasm"));
    modules.map(|(name, bytes)| format!(", {name} has {} kB", bytes / 1000)).collect()
}

/// Names and lengths of all files below.
fn files(dir: &Path) -> Vec<(String, u64)> {
    let mut found = Vec::new();
    for entry in dir.read_dir().into_iter().flatten().flatten() {
        match entry.metadata() {
            Ok(metadata) if metadata.is_dir() => found.extend(files(&entry.path())),
            Ok(metadata) => found.push((entry.file_name().to_string_lossy().into_owned(), metadata.len())),
            Err(_) => {}
        }
    }
    found
}
