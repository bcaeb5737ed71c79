//! The suites: what each of them runs, and with what.
//!
//! Building the core takes minutes, so suites share their builds (decision 17). Those that share the native tests' name no package:
//! cargo joins the features of those that it is asked for, and another choice is another build of all that stands on them.

use std::{ffi::OsStr, fs, path::PathBuf, process::Command};

use super::{Context, Effort, licences, turn::Turn, worlds};
use crate::{
    play::build::{ENGINE, LAB, Module},
    run,
    tools::{Tool, Toolbox, node, rust},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    Native,
    Web,
}

/// What a suite does.
#[derive(Clone, Copy, Debug)]
pub enum Work {
    /// Programs, one after the other, until one fails.
    Programs(fn(&Context) -> Result<Vec<Command>, String>),
    /// A look at the tree by ourselves.
    Here(fn() -> Result<(), String>),
}

/// One line of the summary.
#[derive(Clone, Copy, Debug)]
pub struct Suite {
    pub name: &'static str,
    pub lane: Lane,
    /// The least effort that includes it.
    pub from: Effort,
    pub needs: &'static [Tool],
    /// Nobody can be expected to have them: without them it is left out wherever it is.
    pub is_optional: bool,
    /// A plain run has a part of it only.
    pub takes_turns: bool,
    /// A suite of the same lane without whose success this one has nothing to run on.
    pub after: Option<&'static str>,
    pub work: Work,
}

impl Suite {
    const fn new(name: &'static str, lane: Lane, from: Effort, work: Work) -> Self {
        Self { name, lane, from, needs: &[], is_optional: false, takes_turns: false, after: None, work }
    }

    const fn needs(self, needs: &'static [Tool]) -> Self {
        Self { needs, ..self }
    }

    const fn optional(self) -> Self {
        Self { is_optional: true, ..self }
    }

    const fn in_turns(self) -> Self {
        Self { takes_turns: true, ..self }
    }

    const fn after(self, after: &'static str) -> Self {
        Self { after: Some(after), ..self }
    }
}

const PAGE: &str = "page";
const DIGESTS: &str = "native digests";

/// Packages that are something in a browser only.
const WITHOUT_BROWSERS: [&str; 6] = ["--exclude", "ottla-js", "--exclude", "ottla-wasm", "--exclude", "ottla-lab"];

/// In the order of the summary, and of each lane.
const ALL: &[Suite] = {
    use {Effort::*, Lane::*, Work::*};
    &[
        Suite::new("rustfmt", Native, Fast, Programs(rustfmt)).needs(&[Tool::Linters]),
        Suite::new("licences", Native, Fast, Here(licences::licences)),
        Suite::new("clippy", Native, Fast, Programs(clippy)).needs(&[Tool::Linters]),
        Suite::new("cargo test", Native, Fast, Programs(native_tests)),
        Suite::new("mutants build", Native, Plain, Programs(mutants_build)),
        Suite::new("mutants are found", Native, Full, Programs(mutants)),
        Suite::new("worlds", Native, Plain, Programs(of_worlds)),
        Suite::new("clippy for wasm", Native, Plain, Programs(clippy_for_wasm))
            .needs(&[Tool::Linters, Tool::WasmTarget]),
        Suite::new("other systems", Native, Full, Programs(clippy_for_other_systems))
            .needs(&[Tool::Linters, Tool::OtherTargets]),
        Suite::new("kcat", Native, Plain, Programs(with_kcat)).needs(&[Tool::Kcat]),
        Suite::new("Python's clients", Native, Plain, Programs(with_python)).needs(&[Tool::Python]),
        Suite::new("kafkajs", Native, Plain, Programs(with_kafkajs)).needs(&[Tool::NodePackages]),
        // Go builds its own library first, which alone takes longer than the others have.
        Suite::new("franz-go", Native, Full, Programs(with_franz_go)).needs(&[Tool::Go]).optional(),
        Suite::new("Apache Kafka", Native, Plain, Programs(with_kafka)).needs(&[Tool::Java, Tool::Maven]).in_turns(),
        Suite::new("Kafka's own tests", Native, Plain, Programs(with_kafkas_tests)).needs(&[Tool::Java, Tool::Maven]),
        Suite::new("benches build", Native, Plain, Programs(benches_build)),
        Suite::new(PAGE, Web, Plain, Programs(page)).needs(&[Tool::WasmTarget, Tool::NodePackages]),
        Suite::new("web check", Web, Fast, Programs(web_check)).needs(&[Tool::NodePackages]),
        Suite::new("web unit", Web, Fast, Programs(web_unit)).needs(&[Tool::NodePackages]),
        Suite::new("web in Chromium", Web, Plain, Programs(web_in_chromium))
            .needs(&[Tool::NodePackages, Tool::Chromium, Tool::ChineseFont])
            .in_turns()
            .after(PAGE),
        // A link goes from one browser to the other.
        Suite::new("web in Firefox", Web, Plain, Programs(web_in_firefox))
            .needs(&[Tool::NodePackages, Tool::Firefox, Tool::Chromium, Tool::ChineseFont])
            .in_turns()
            .after(PAGE),
        Suite::new(DIGESTS, Web, Plain, Programs(native_digests)),
        Suite::new("wasm in Node", Web, Plain, Programs(wasm_in_node))
            .needs(&[Tool::WasmTarget, Tool::WasmBindgen, Tool::WasmPack, Tool::NodePackages])
            .after(DIGESTS),
        Suite::new("wasm in Chromium", Web, Plain, Programs(wasm_in_chromium))
            .needs(&[Tool::WasmTarget, Tool::WasmBindgen, Tool::WasmPack, Tool::Chromium, Tool::Chromedriver])
            .after(DIGESTS),
        Suite::new("wasm in Firefox", Web, Plain, Programs(wasm_in_firefox))
            .needs(&[Tool::WasmTarget, Tool::WasmBindgen, Tool::WasmPack, Tool::Firefox, Tool::Geckodriver])
            .after(DIGESTS),
    ]
};

pub fn all(effort: Effort) -> Vec<Suite> {
    ALL.iter().copied().filter(|suite| suite.from <= effort).collect()
}

/// Those whose name has one of the words, with what they run on. No words: all.
pub fn chosen(effort: Effort, words: &[String]) -> Vec<Suite> {
    let is_named = |suite: &Suite| words.is_empty() || words.iter().any(|word| suite.name.contains(word.as_str()));
    let all = all(effort);
    let is_needed = |suite: &Suite| all.iter().any(|other| is_named(other) && other.after == Some(suite.name));
    all.iter().copied().filter(|suite| is_named(suite) || is_needed(suite)).collect()
}

/// # Errors
/// No suite has the word in its name.
pub fn check_word(effort: Effort, word: &str) -> Result<(), String> {
    match ALL.iter().filter(|suite| suite.name.contains(word)).map(|suite| suite.from).min() {
        Some(from) if from <= effort => Ok(()),
        Some(Effort::Full) => Err(format!("\"{word}\" is run with --full only")),
        Some(_) => Err(format!("\"{word}\" is not run with --fast")),
        None => Err(format!("no suite has \"{word}\" in its name; there are: {}", names(effort).join(", "))),
    }
}

fn names(effort: Effort) -> Vec<&'static str> {
    all(effort).iter().map(|suite| suite.name).collect()
}

fn rustfmt(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![run::cargo(&["fmt", "--all", "--check"])])
}

/// The linked wasm-bindgen is large: the daily loop does not compile it.
fn clippy(&Context { effort, .. }: &Context) -> Result<Vec<Command>, String> {
    let of = |targets| {
        let mut command = run::cargo(&["clippy", "--workspace", targets]);
        command.args(WITHOUT_BROWSERS);
        if effort == Effort::Fast {
            command.args(["--exclude", "xtask-page"]);
        }
        command.args(rust::lint_level());
        command
    };
    // All targets are only those that `cargo test` runs by itself.
    Ok(vec![of("--all-targets"), of("--test=real")])
}

/// The core and the storage contract are linted too, as members of the workspace that these stand on.
fn clippy_for_wasm(_: &Context) -> Result<Vec<Command>, String> {
    let mut wasm =
        run::cargo(&["clippy", "--package", "ottla-js", "--package", "ottla-wasm", "--package", "ottla-lab"]);
    wasm.args(["--all-targets", "--target", rust::WASM_TARGET]).args(rust::lint_level());
    Ok(vec![wasm])
}

/// All of it is for macOS too, and for Windows what builds and serves the page. Nothing is linked, let alone run.
fn clippy_for_other_systems(_: &Context) -> Result<Vec<Command>, String> {
    let mut macos = run::cargo(&["clippy", "--workspace", "--all-targets", "--target", rust::MACOS_TARGET]);
    macos.args(WITHOUT_BROWSERS).args(rust::lint_level());
    let mut windows = run::cargo(&["clippy", "--package", "xtask", "--package", "xtask-page"]);
    windows.args(["--target", rust::WINDOWS_TARGET]).args(rust::lint_level());
    Ok(vec![macos, windows])
}

/// What the daily loop has beside unit tests: a broker's answers, some stories, what tells that worlds have changed, and the house's rules.
const DAILY: [&str; 5] = ["broker", "digest", "lessons", "scenarios", "tidy"];

/// All but the target `real`, which asks programs of others and is split into suites by what they need.
fn native_tests(&Context { effort, .. }: &Context) -> Result<Vec<Command>, String> {
    let mut tests = run::cargo(&["test", "--no-fail-fast"]);
    if effort == Effort::Fast {
        tests.arg("--lib").args(DAILY.iter().flat_map(|target| ["--test", target]));
    }
    Ok(vec![tests])
}

/// Through its door, as anyone runs them.
const MUTANTS: [&str; 7] = ["run", "--quiet", "--package", "xtask", "--", "sim", "--mutants"];

fn mutants(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![run::cargo(&MUTANTS)])
}

fn mutants_build(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![run::cargo(&[&MUTANTS[..], &["--build"]].concat())])
}

fn of_worlds(&Context { effort, commit, .. }: &Context) -> Result<Vec<Command>, String> {
    Ok(worlds::sweeps(effort, commit))
}

fn native_digests(&Context { effort, .. }: &Context) -> Result<Vec<Command>, String> {
    Ok(worlds::digests(effort))
}

fn with_kcat(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![real("with_kcat::")])
}

/// With `--full` a cluster too is asked all that a broker on its own is asked, but for what is drawn.
fn with_kafka(&Context { effort, turn, .. }: &Context) -> Result<Vec<Command>, String> {
    let mut in_turn = all_at_once(real("with_kafka::"));
    in_turn.args(turn.others_with_kafka().iter().flat_map(|other| ["--skip", other]));
    let mut clustered = all_at_once(real("with_kafka::answers::"));
    clustered.env("OTTLA_CLUSTERED", "1").args(["--skip", "drawn", "--skip", "codecs"]);
    Ok([in_turn].into_iter().chain((effort == Effort::Full).then_some(clustered)).collect())
}

/// For long: it says after each class how that went.
fn with_kafkas_tests(_: &Context) -> Result<Vec<Command>, String> {
    let mut tests = real("with_kafkas_tests::");
    tests.arg("--nocapture");
    Ok(vec![tests])
}

fn with_python(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![all_at_once(real("with_python::"))])
}

fn with_kafkajs(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![all_at_once(real("with_kafkajs::"))])
}

fn with_franz_go(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![all_at_once(real("with_franz_go::"))])
}

/// The tests that ask one program of others.
fn real(module: &str) -> Command {
    run::cargo(&["test", "--test", "real", "--", module])
}

/// Members of groups wait for each other most of the time, and tools for brokers.
fn all_at_once(mut tests: Command) -> Command {
    tests.args(["--test-threads", "4"]);
    tests
}

fn benches_build(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![run::cargo(&["build", "--bench", "*"])])
}

/// Through its door, as anyone builds it. What packs its modules is tested here, where it is built anyway: `cargo test` leaves it out.
fn page(_: &Context) -> Result<Vec<Command>, String> {
    let build = run::cargo(&["run", "--quiet", "--package", "xtask", "--", "play", "--build-only"]);
    Ok(vec![build, run::cargo(&["test", "--package", "xtask-page"])])
}

fn web_check(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![node::npm(&["run", "--silent", "check"])])
}

fn web_unit(_: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![node::npm(&["run", "--silent", "test"])])
}

fn web_in_chromium(&Context { turn, .. }: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![web_in("chromium", turn)])
}

fn web_in_firefox(&Context { turn, .. }: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![web_in("firefox", turn)])
}

fn web_in(browser: &str, turn: Turn) -> Command {
    let mut command = node::npm(&["run", "--silent", "test:browser"]);
    command.env("OTTLA_BROWSER", browser).env("OTTLA_TURN", turn.for_the_page());
    command
}

fn wasm_in_node(Context { toolbox, .. }: &Context) -> Result<Vec<Command>, String> {
    Ok(vec![wasm_pack(toolbox, &["--node".as_ref()], LAB, "worlds_in_node")?])
}

fn wasm_in_chromium(Context { toolbox, .. }: &Context) -> Result<Vec<Command>, String> {
    wasm_in(toolbox, ["--chrome", "--chromedriver"], Tool::Chromedriver)
}

fn wasm_in_firefox(Context { toolbox, .. }: &Context) -> Result<Vec<Command>, String> {
    wasm_in(toolbox, ["--firefox", "--geckodriver"], Tool::Geckodriver)
}

fn tool(toolbox: &Toolbox, tool: Tool) -> Result<PathBuf, String> {
    toolbox.path_of(tool).ok_or_else(|| format!("{tool:?} is not there"))
}

fn wasm_in(toolbox: &Toolbox, [browser, option]: [&str; 2], driver: Tool) -> Result<Vec<Command>, String> {
    let (driver, webdriver) = (tool(toolbox, driver)?, webdriver(toolbox)?);
    let place = ["--headless".as_ref(), browser.as_ref(), option.as_ref(), driver.as_os_str()];
    let tests = [(ENGINE, "*"), (LAB, "worlds")].map(|(module, tests)| {
        let mut command = wasm_pack(toolbox, &place, module, tests)?;
        command.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", &webdriver);
        // Seconds for all tests of one program; a test that hangs is ended by this, sooner than by our own limit.
        command.env("WASM_BINDGEN_TEST_TIMEOUT", "600");
        Ok(command)
    });
    tests.into_iter().collect()
}

/// A module's tests, over the very build of the core that the page ships. `tests`: which programs; one that is for another
/// place takes seconds to find that out.
fn wasm_pack(toolbox: &Toolbox, place: &[&OsStr], module: Module, tests: &str) -> Result<Command, String> {
    let mut command = run::command(tool(toolbox, Tool::WasmPack)?, &["test"]);
    command.args(place).args([module.folder, "--profile", module.profile, "--test", tests]);
    rust::as_shipped(command.env("OTTLA_WORLDS", worlds::digests_file()));
    Ok(command)
}

/// The driver's settings of the tree, with the browsers that were found.
fn webdriver(toolbox: &Toolbox) -> Result<PathBuf, String> {
    let kept = run::root().join("wasm").join("webdriver.json");
    let text = fs::read_to_string(&kept).map_err(|why| format!("{}: {why}", kept.display()))?;
    let browsers = [("goog:chromeOptions", Tool::Chromium), ("moz:firefoxOptions", Tool::Firefox)];
    let browsers = browsers.map(|(options, tool)| (options, toolbox.path_of(tool)));
    let text = with_binaries(&text, &browsers).map_err(|why| format!("{}: {why}", kept.display()))?;
    let written = run::target_dir().join("verify").join("webdriver.json");
    fs::write(&written, text).map_err(|why| format!("{}: {why}", written.display()))?;
    Ok(written)
}

fn with_binaries(text: &str, browsers: &[(&str, Option<PathBuf>)]) -> serde_json::Result<String> {
    let mut settings: serde_json::Value = serde_json::from_str(text)?;
    for (options, binary) in browsers {
        if let (Some(options), Some(binary)) = (settings.get_mut(options), binary) {
            options["binary"] = binary.to_string_lossy().into();
        }
    }
    Ok(settings.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_effort_has_all_of_the_one_before() {
        let (fast, plain, full) = (names(Effort::Fast), names(Effort::Plain), names(Effort::Full));
        assert!(fast.len() < plain.len() && fast.iter().all(|name| plain.contains(name)));
        assert!(plain.iter().all(|name| full.contains(name)));
    }

    #[test]
    fn a_suite_that_is_asked_for_brings_what_it_runs_on() {
        let of =
            |word: &str| chosen(Effort::Plain, &[word.to_owned()]).iter().map(|suite| suite.name).collect::<Vec<_>>();
        assert_eq!(of("Firefox"), [PAGE, "web in Firefox", DIGESTS, "wasm in Firefox"]);
        assert_eq!(of("kcat"), ["kcat"]);
    }

    #[test]
    fn a_word_that_would_run_nothing_is_refused() {
        assert_eq!(check_word(Effort::Full, "franz-go"), Ok(()));
        assert!(check_word(Effort::Plain, "franz-go").is_err_and(|why| why.contains("--full")));
        assert!(check_word(Effort::Full, "chromium").is_err_and(|why| why.contains("web in Chromium")));
    }

    #[test]
    fn names_are_unique_and_a_suite_comes_after_one_of_its_own_lane() {
        for (at, suite) in ALL.iter().enumerate() {
            assert!(ALL[..at].iter().all(|other| other.name != suite.name), "{}", suite.name);
            if let Some(after) = suite.after {
                let before = ALL[..at].iter().find(|other| other.name == after).expect("it is in the list, and before");
                assert!(before.lane == suite.lane && before.from <= suite.from, "{}", suite.name);
            }
        }
    }

    #[test]
    fn the_driver_starts_the_browser_that_was_found() {
        let text =
            r#"{ "goog:chromeOptions": { "args": ["-x"], "binary": "/a" }, "moz:firefoxOptions": { "args": [] } }"#;
        let browsers = [("goog:chromeOptions", Some(PathBuf::from("/b"))), ("moz:firefoxOptions", None)];
        let settings: serde_json::Value = serde_json::from_str(&with_binaries(text, &browsers).unwrap()).unwrap();
        assert_eq!(settings["goog:chromeOptions"], serde_json::json!({ "args": ["-x"], "binary": "/b" }));
        assert_eq!(settings["moz:firefoxOptions"], serde_json::json!({ "args": [] }));
    }
}
