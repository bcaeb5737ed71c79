//! The guided lessons of the playground, as journals: `tests/lessons` has everything that their buttons command, and what it
//! comes to. They do the same natively as in the page, whose tests compare with the same files (P5).
//!
//! An engine that does something else on the way ends elsewhere. If that is as it should be, raise `BUILD`, so that the links
//! which people have are known for another build's. Then `OTTLA_LESSONS=write cargo test --test lessons` writes the new ends.

use std::{fs, path::Path};

use ottla_core::world::{
    World,
    scenario::{BUILD, End, Scenario},
};

#[test]
fn every_lesson_comes_to_its_end() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("lessons");
    let is_writing = std::env::var("OTTLA_LESSONS").is_ok_and(|what| what == "write");
    let mut count = 0;
    for entry in fs::read_dir(&folder).expect("there are lessons") {
        let path = entry.expect("a folder that was just opened").path();
        let text = fs::read_to_string(&path).expect("a text");
        let journal = Scenario::parse(&text).unwrap_or_else(|why| panic!("{}: {why}", path.display()));
        let end = journal.end.expect("a journal says where it ended");
        let mut world = World::new(journal.clone());
        world.run_until(end.at);
        assert_eq!(world.violation(), None, "{}", path.display());
        let found = End { steps: world.steps(), digest: world.digest(), ..end };
        if journal.build.as_deref() == Some(BUILD) {
            assert_eq!(found, end, "{}: an engine that ends elsewhere is another `BUILD`", path.display());
        } else {
            assert!(is_writing, "{} is of another build: see `OTTLA_LESSONS`", path.display());
            let written = Scenario { build: Some(BUILD.to_owned()), end: Some(found), ..journal };
            fs::write(&path, written.to_string()).expect("it can be written");
        }
        count += 1;
    }
    assert!(count > 5, "{count}");
}
