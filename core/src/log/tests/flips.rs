//! One bit flips where no CRC is: in what says where a batch is and how long, or in an offset index (decision 31).

use super::{
    follower::{Follower, assert_holds, listed, open, try_truncate},
    world::{World, batch},
};
use crate::{
    effect::FileName,
    ids::Offset,
    log::{
        Log, Read,
        layout::{self, LogFile},
    },
};

/// Of four records each, all of one size. Eleven fill a segment, and the seventh of them has an entry in its index.
fn give(follower: &mut Follower, batches: u32) -> usize {
    (0..batches).for_each(|_| follower.give(batch(4, 170, follower.world.now.wall)));
    follower.settle();
    follower.batches[0].size()
}

/// The first segment is not read at a start; the second is, from its index's entry on.
fn of_two_segments() -> Follower {
    let mut follower = Follower::new(1);
    give(&mut follower, 20);
    follower.checkpoint();
    follower
}

fn path(file: LogFile) -> FileName {
    layout::path("one-0", file)
}

/// A world for each bit of those bytes, in which it is flipped.
fn flips(of: &Follower, file: LogFile, bytes: impl Iterator<Item = usize>) -> impl Iterator<Item = (String, World)> {
    bytes.flat_map(|at| (0..8).map(move |bit| (at, bit))).map(move |(at, bit)| {
        let mut world = World::on(of.world.disk.clone(), 1);
        world.disk.damage(&path(file), |bytes| bytes[at] ^= 1 << bit);
        (format!("bit {bit} of byte {at}"), world)
    })
}

/// Reads a batch from each offset, with as little loaded as may be. Gives those that are refused; the others have what was given.
fn refused(follower: &Follower, case: &str, mut world: World) -> Vec<Offset> {
    let (_, log) = open(&mut world);
    let is_refused = |from: &Offset| {
        let Ok(Read::Cold(range)) = log.read(*from, Offset::MAX, 1, true) else { panic!("{case}: {from} is gone") };
        let Ok(found) = Log::cut(&range, world.disk.load(&range.file, range.at, range.len).unwrap()) else {
            return true;
        };
        assert!(found.to_bytes() == follower.batches[*from as usize / 4].to_bytes(), "{case}: another one at {from}");
        false
    };
    (0..follower.log.log_end_offset()).filter(is_refused).collect()
}

#[test]
fn a_damaged_header_costs_no_more_than_what_lies_between_it_and_the_next_entry() {
    let follower = of_two_segments();
    let size = follower.batches[0].size();
    for (batch, lost) in [(0, 0..27), (3, 12..27), (7, 28..44), (10, 40..44)] {
        // Its offset, its length, its magic.
        for (case, world) in flips(&follower, LogFile::Log(0), (0..12).chain([16]).map(|at| batch * size + at)) {
            assert_eq!(refused(&follower, &case, world), Vec::from_iter(lost.clone()), "{case}");
        }
    }
}

#[test]
fn a_damaged_index_leads_no_reader_to_another_batch() {
    let follower = of_two_segments();
    let cases = flips(&follower, LogFile::Index(0), 0..8);
    assert!(cases.flat_map(|(case, world)| refused(&follower, &case, world)).all(|offset| offset < 44));
}

#[test]
fn an_index_that_misleads_a_start_is_made_again() {
    let follower = of_two_segments();
    for (_, mut world) in flips(&follower, LogFile::Index(44), 0..8) {
        let (_, log) = open(&mut world);
        assert_holds(&log, &world.disk, &follower.batches);
    }
}

#[test]
fn a_damaged_index_leads_no_cut_to_another_byte() {
    let follower = of_two_segments();
    for to in 20..44 {
        for (case, mut world) in flips(&follower, LogFile::Index(0), [3, 6, 7].into_iter()) {
            let (mut dir, mut log) = open(&mut world);
            if let Ok(end) = try_truncate(&mut world, &mut dir, &mut log, to) {
                let size = to as u64 / 4 * follower.batches[0].size() as u64;
                assert_eq!((end, log.active.size()), (to / 4 * 4, size), "{case}, to {to}");
            }
        }
    }
}

/// The one that follows is larger than a load.
#[test]
fn behind_the_recovery_point_a_damaged_batch_that_another_follows_is_no_torn_end() {
    let mut follower = Follower::new(1);
    let size = give(&mut follower, 3);
    // Its offset, its last offset, a record.
    for (case, mut world) in flips(&follower, LogFile::Log(0), (0..8).chain(23..27).chain([99]).map(|at| size + at)) {
        let why = world.open(|_| listed()).unwrap().err().map_or_default(|fatal| fatal.why);
        assert!(why.contains(&format!("the batch at byte {size} is damaged")), "{case}: {why}");
    }
}
