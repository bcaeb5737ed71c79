//! The languages beside Rust. Each is taken where its variable says or from the PATH, and none is installed: Debian's are older
//! than those that are asked for (decision 38).

use std::path::PathBuf;

use super::{Tool, path, version};
use crate::run;

#[derive(Debug)]
pub struct Language {
    pub tool: Tool,
    /// With the oldest version that will do, which is read from here.
    needed: &'static str,
    /// The first that is there is taken.
    programs: &'static [&'static str],
    /// Has it say its version, and fail if it lacks a part that is used.
    question: &'static [&'static str],
}

pub const NODE: Language =
    Language { tool: Tool::NodePackages, needed: "Node 26", programs: &["node"], question: &["--version"] };

/// Those that only others' clients, and Apache Kafka, are written in.
pub const OF_PEERS: &[Language] = &[
    // Tests run Java's sources too, and a runtime by itself does not.
    Language {
        tool: Tool::Java,
        needed: "JDK 25",
        programs: &["java"],
        question: &["--describe-module", "jdk.compiler"],
    },
    Language { tool: Tool::Maven, needed: "Maven 3.10", programs: &["mvn"], question: &["--batch-mode", "--version"] },
    Language {
        tool: Tool::Python,
        needed: "Python 3.15 with venv",
        programs: &["python3.15", "python3"],
        question: &["-c", "import ensurepip, sys, venv; print(sys.version)"],
    },
    // Go's own archive is unpacked there, on the PATH or not.
    Language { tool: Tool::Go, needed: "Go 1.27", programs: &["go", "/usr/local/go/bin/go"], question: &["version"] },
];

impl Language {
    pub fn find(&self) -> Result<PathBuf, String> {
        let found = path::of(self.tool, self.programs);
        let said = found.as_ref().and_then(|program| run::output(&mut run::command(program, self.question)));
        self.judge(found, &said.unwrap_or_default())
    }

    fn judge(&self, found: Option<PathBuf>, said: &str) -> Result<PathBuf, String> {
        let needed = format!("{}, or a later one, is needed", self.needed);
        let found = found.ok_or_else(|| format!("{needed}, and there is none"))?;
        match said.lines().next() {
            _ if version::numbers(said) >= version::numbers(self.needed) => Ok(found),
            Some(version) => Err(format!("{needed}, and {} is {version}", found.display())),
            None => Err(format!("{needed}, and {} is none", found.display())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_compare_as_numbers() {
        let takes = |said| NODE.judge(Some("node".into()), said).is_ok();
        assert_eq!(["v9.0.0", "v25.99.0", "v26.0.0", "v100.0.0", ""].map(takes), [false, false, true, true, false]);
    }

    #[test]
    fn who_lacks_one_is_told_what_is_needed_and_what_was_found() {
        let told = |found: Option<&str>, said| NODE.judge(found.map(PathBuf::from), said).unwrap_err();
        assert_eq!(told(None, ""), "Node 26, or a later one, is needed, and there is none");
        assert_eq!(told(Some("node"), "v22.1.0\n"), "Node 26, or a later one, is needed, and node is v22.1.0");
    }

    #[test]
    fn each_languages_own_file_asks_for_the_same() {
        let [java, maven, _, go] = OF_PEERS else { panic!("one more language, and its file") };
        for (language, file, behind) in [
            (&NODE, "web/package.json", "\"node\":"),
            (java, "tests/fixtures/pom.xml", "<requireJavaVersion>"),
            (maven, "tests/fixtures/pom.xml", "<requireMavenVersion>"),
            (go, "tests/tests/real/with_franz_go/go.mod", "\ngo "),
        ] {
            let text = std::fs::read_to_string(run::root().join(file)).unwrap();
            let asked = version::numbers(text.split_once(behind).expect(file).1);
            assert!(asked.starts_with(&version::numbers(language.needed)), "{file} asks for {asked:?}");
        }
    }
}
