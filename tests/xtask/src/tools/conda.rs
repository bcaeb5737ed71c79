//! Programs as conda-forge has built them, on a machine that has `micromamba`. Nobody needs it: without, cargo builds them.

use std::path::PathBuf;

use super::path;
use crate::{
    run::{self, group},
    verify::log::Log,
};

/// Where the package's programs are, once it was got.
pub fn folder(package: &str) -> PathBuf {
    environment(package).join("bin")
}

fn environment(package: &str) -> PathBuf {
    path::our_folder().join("conda").join(package)
}

/// Gives `folder`. `None`: not to be had here.
pub fn get(package: &str, oldest: &str) -> Option<PathBuf> {
    let arguments = ["create", "--yes", "--override-channels", "--channel", "conda-forge"];
    let mut command = run::command(path::find("micromamba")?, &arguments);
    command.arg("--prefix").arg(environment(package)).arg(format!("{package}>={oldest}"));
    println!("── getting {package} from conda-forge");
    let log = Log::create(package).ok()?;
    let end = log.watched(&format!("getting {package}"), || group::run(&mut command, log.file()));
    matches!(end, Ok(group::End::Exited(status)) if status.success()).then(|| folder(package))
}
