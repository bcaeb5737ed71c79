//! Browsers, a font and kcat: where their variables say, from the PATH, or from Debian's packages where we are root and apt-get
//! is there.

use std::{collections::BTreeSet, path::PathBuf, time::Instant};

use super::{Tool, Toolbox, path};
use crate::{
    run::{self, group},
    verify::log::Log,
};

#[derive(Debug)]
struct Wanted {
    tool: Tool,
    /// The first that is there is taken.
    programs: &'static [&'static str],
    package: &'static str,
}

/// On macOS browsers are on no PATH.
const CHROME_APP: &str = "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome";
const FIREFOX_APP: &str = "/Applications/Firefox.app/Contents/MacOS/firefox";

const ALL: &[Wanted] = &[
    Wanted {
        tool: Tool::Chromium,
        programs: &["chromium", "chromium-browser", "google-chrome", CHROME_APP],
        package: "chromium",
    },
    Wanted { tool: Tool::Chromedriver, programs: &["chromedriver"], package: "chromium-driver" },
    Wanted { tool: Tool::Firefox, programs: &["firefox-esr", "firefox", FIREFOX_APP], package: "firefox-esr" },
    Wanted { tool: Tool::ChineseFont, programs: &[], package: "fonts-wqy-microhei" },
    Wanted { tool: Tool::Kcat, programs: &["kcat", "kafkacat"], package: "kcat" },
];

pub fn get(toolbox: &Toolbox, wanted: &BTreeSet<Tool>) {
    let (there, missing): (Vec<_>, Vec<_>) =
        ALL.iter().filter(|one| wanted.contains(&one.tool)).partition(|one| one.find().is_some());
    for one in there {
        toolbox.settle(one.tool, Ok(one.find().unwrap_or_default()));
    }
    if missing.is_empty() {
        return;
    }
    let installed = may_install().and_then(|()| install(&missing));
    for one in missing {
        let found = one.find().ok_or_else(|| match &installed {
            Ok(()) => format!("{} is missing, though its package {} was installed", one.name(), one.package),
            Err(why) => format!("{} is missing (Debian's package {}): {why}", one.name(), one.package),
        });
        toolbox.settle(one.tool, found);
    }
}

impl Wanted {
    fn name(&self) -> &'static str {
        self.programs.first().unwrap_or(&self.package)
    }

    fn find(&self) -> Option<PathBuf> {
        if self.tool == Tool::ChineseFont {
            return has_chinese_font().then(PathBuf::new);
        }
        path::of(self.tool, self.programs)
    }
}

/// Other systems than Linux come with one.
fn has_chinese_font() -> bool {
    let listed = || run::output(&mut run::command("fc-list", &["--quiet", ":lang=zh-cn"]));
    !cfg!(target_os = "linux") || listed().is_some()
}

fn may_install() -> Result<(), String> {
    match (path::find("apt-get"), is_root()) {
        (None, _) => Err("install it with this system's own package manager".to_owned()),
        (Some(_), false) => Err("it can only be installed by root".to_owned()),
        (Some(_), true) => Ok(()),
    }
}

fn install(missing: &[&Wanted]) -> Result<(), String> {
    let start = Instant::now();
    let log = Log::create("debian packages")?;
    println!("── getting the list of Debian's packages");
    apt_get(&log, &["update"])?;
    let packages: Vec<&str> = missing.iter().map(|one| one.package).collect();
    println!("── getting Debian's packages {}", packages.join(" "));
    apt_get(&log, &[&["install", "--yes", "--no-install-recommends"], packages.as_slice()].concat())?;
    println!("── Debian's packages are there after {:.0} s", start.elapsed().as_secs_f64());
    Ok(())
}

fn apt_get(log: &Log, arguments: &[&str]) -> Result<(), String> {
    let mut command = run::command("apt-get", &["--quiet", "-o", "DPkg::Lock::Timeout=300"]);
    command.args(arguments).env("DEBIAN_FRONTEND", "noninteractive");
    let end = log.watched("Debian's packages", || group::run(&mut command, log.file()));
    match end {
        Ok(group::End::Exited(status)) if status.success() => Ok(()),
        Ok(group::End::Exited(status)) => {
            Err(format!("apt-get {} ended with {status}: {}", arguments[0], log.last_line().unwrap_or_default()))
        }
        Ok(group::End::Silent) => Err(format!("apt-get {} hung", arguments[0])),
        Err(why) => Err(run::does_not_start(&command, &why)),
    }
}

#[cfg(unix)]
fn is_root() -> bool {
    rustix::process::geteuid().is_root()
}

#[cfg(not(unix))]
fn is_root() -> bool {
    false
}

#[cfg(test)]
mod tests {
    use super::{
        super::{language, registry},
        *,
    };

    #[test]
    fn every_tool_has_one_way_to_be_got() {
        let ours: BTreeSet<Tool> = ALL.iter().map(|one| one.tool).collect();
        assert_eq!(ours.len(), ALL.len());
        let languages = language::OF_PEERS.iter().map(|language| language.tool);
        for tool in registry::tools().into_iter().chain(languages) {
            assert!(!ours.contains(&tool), "{tool:?}");
        }
    }
}
