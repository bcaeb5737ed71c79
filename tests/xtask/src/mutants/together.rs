//! `cargo sim -- --mutants --build`: whether all mutants still compile, in seconds. As many as leave each other's lines alone are
//! made at once, so no warning counts: together they may leave something unused.

use std::process::Stdio;

use super::{Mutant, Tree, fresh_tree};
use crate::run;

/// One line for each that cannot be made or does not compile.
///
/// # Errors
/// One line: the tree cannot be copied, or cargo does not start.
pub fn broken(all: &[Mutant]) -> Result<Vec<String>, String> {
    broken_in(all, fresh_tree, first_error)
}

fn broken_in(
    all: &[Mutant],
    fresh_tree: impl Fn() -> Result<Tree, String>,
    first_error: impl Fn(&Tree) -> Result<Option<String>, String>,
) -> Result<Vec<String>, String> {
    let (mut rounds, mut broken) = (vec![Vec::from_iter(all)], Vec::new());
    // It follows the first error: a core that does not compile would be blamed on each mutant in turn.
    let mut round_of_none = Some(Vec::new());
    while let Some(round) = rounds.pop() {
        let tree = fresh_tree()?;
        let (mut made, mut later) = (Vec::new(), Vec::new());
        for mutant in round {
            match mutant.patch.apply(tree.path()) {
                Ok(()) => made.push(mutant),
                Err(why) if made.is_empty() => broken.push(format!("{}: {why}", mutant.name)),
                Err(_) => later.push(mutant),
            }
        }
        rounds.extend((!later.is_empty()).then_some(later));
        println!("{} at once", made.len());
        match (first_error(&tree)?, &made[..]) {
            (None, _) => continue,
            (Some(error), []) => return Err(format!("the core does not compile as it is: {error}")),
            (Some(error), [mutant]) => broken.push(format!("{}: {error}", mutant.name)),
            // One of them may only need what another takes away.
            (Some(_), _) => rounds.extend(made.chunks(made.len().div_ceil(2)).map(<[_]>::to_vec)),
        }
        rounds.extend(round_of_none.take());
    }
    Ok(broken)
}

fn first_error(tree: &Tree) -> Result<Option<String>, String> {
    let mut command = run::cargo(&["check", "--package", "ottla-core", "--message-format", "short"]);
    // Also where nothing else is built twice: a later round takes a third of the time.
    command.current_dir(tree.path()).env("CARGO_TARGET_DIR", tree.target()).env("CARGO_INCREMENTAL", "1");
    let output = command.stdin(Stdio::null()).output().map_err(|why| run::does_not_start(&command, &why))?;
    let told = String::from_utf8_lossy(&output.stderr);
    let error = told.lines().find(|line| line.starts_with("error") || line.contains(": error"));
    Ok((!output.status.success()).then(|| error.map_or_else(|| output.status.to_string(), str::to_owned)))
}

#[cfg(test)]
mod tests {
    use std::{assert_matches, fs};

    use super::{super::patch, *};

    /// Each mutant is a name, a line of the core and what becomes of it. The core does not compile with a line `wrong`.
    fn broken_of(core: &str, mutants: &[[&str; 3]]) -> Result<Vec<String>, String> {
        let [root, copies] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        fs::create_dir(root.path().join("core")).unwrap();
        fs::write(root.path().join("core/lib.rs"), core).unwrap();
        for [name, before, after] in mutants {
            let diff = format!("--- a/core/lib.rs\n+++ b/core/lib.rs\n@@\n-{before}\n+{after}\n");
            fs::write(root.path().join(format!("{name}.patch")), format!("A bug.\n\nKilled by: S1\n\n{diff}")).unwrap();
        }
        let compile = |tree: &Tree| {
            let core = fs::read_to_string(tree.path().join("core/lib.rs")).unwrap();
            Ok(core.contains("wrong").then(|| "an error".to_owned()))
        };
        broken_in(&patch::all(root.path()).unwrap(), || Tree::fresh(root.path(), copies.path()), compile)
    }

    #[test]
    fn the_one_that_does_not_compile_is_named_though_another_has_its_line_first() {
        let mutants = [["A", "one", "1"], ["B", "one", "wrong"], ["C", "two", "2"], ["D", "two", "II"]];
        assert_eq!(broken_of("one\ntwo\n", &mutants), Ok(vec!["B: an error".to_owned()]));
    }

    #[test]
    fn one_whose_line_is_gone_is_named() {
        let broken = broken_of("one\n", &[["A", "one", "1"], ["B", "two", "2"]]).unwrap();
        assert_matches!(&broken[..], [only] if only.starts_with("B: "));
    }

    #[test]
    fn no_mutant_is_blamed_for_the_core() {
        let why = broken_of("one\nwrong\n", &[["A", "one", "1"]]).unwrap_err();
        assert_eq!(why, "the core does not compile as it is: an error");
    }
}
