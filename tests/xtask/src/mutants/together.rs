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
    // The first round is of none: a core that does not compile would be blamed on each mutant in turn.
    let (mut rounds, mut broken) = (vec![Vec::from_iter(all), Vec::new()], Vec::new());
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
            (None, _) => {}
            (Some(error), []) => return Err(format!("the core does not compile as it is: {error}")),
            (Some(error), [mutant]) => broken.push(format!("{}: {error}", mutant.name)),
            // One of them may only need what another takes away.
            (Some(_), _) => rounds.extend(made.chunks(made.len().div_ceil(2)).map(<[_]>::to_vec)),
        }
    }
    Ok(broken)
}

fn first_error(tree: &Tree) -> Result<Option<String>, String> {
    let mut command = run::cargo(&["check", "--package", "ottla-core", "--message-format", "short"]);
    command.current_dir(tree.path()).env("CARGO_TARGET_DIR", tree.target());
    let output = command.stdin(Stdio::null()).output().map_err(|why| run::does_not_start(&command, &why))?;
    let told = String::from_utf8_lossy(&output.stderr);
    let error = told.lines().find(|line| line.starts_with("error") || line.contains(": error"));
    Ok((!output.status.success()).then(|| error.map_or_else(|| output.status.to_string(), str::to_owned)))
}
