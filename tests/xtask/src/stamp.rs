//! Work that is not done again while its sources stay the same.

use std::{
    fs,
    hash::{DefaultHasher, Hash, Hasher},
    path::{Path, PathBuf},
};

/// Makes something, unless the file `stamp` says that it was made of the same sources.
pub fn unless_made(
    stamp: &Path,
    sources: impl IntoIterator<Item = PathBuf>,
    make: impl FnOnce() -> Result<(), String>,
) -> Result<(), String> {
    let mut hasher = DefaultHasher::new();
    for source in sources {
        fs::read(&source).map_err(|why| format!("{}: {why}", source.display()))?.hash(&mut hasher);
    }
    let wanted = hasher.finish().to_string();
    if fs::read_to_string(stamp).is_ok_and(|made| made == wanted) {
        return Ok(());
    }
    // What is broken off halfway is made of nothing.
    let _ = fs::remove_file(stamp);
    make()?;
    fs::write(stamp, wanted).map_err(|why| format!("{}: {why}", stamp.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_there_is_made_again_of_other_sources_and_after_a_failure() {
        let dir = tempfile::tempdir().unwrap();
        let (stamp, source) = (dir.path().join("stamp"), dir.path().join("source"));
        let is_made = |text: &str, end: Result<(), String>| {
            fs::write(&source, text).unwrap();
            let mut is_made = false;
            let told = unless_made(&stamp, [source.clone()], || {
                is_made = true;
                end.clone()
            });
            assert_eq!(told, end);
            is_made
        };
        assert!(is_made("one", Ok(())));
        assert!(!is_made("one", Ok(())));
        assert!(is_made("two", Err("halfway".to_owned())));
        assert!(is_made("one", Ok(())));
    }
}
