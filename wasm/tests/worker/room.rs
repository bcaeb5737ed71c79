//! What is done about room, look by look, without a browser that has run out of it.

use std::assert_matches;

use ottla_wasm::cluster::room::{BYTES as MIB, Keeping, LOOK, LOOKS, Next, Pace, Standing, Step};
use wasm_bindgen_test::wasm_bindgen_test;

fn holding(mebibytes: u64) -> Standing {
    Standing { used: mebibytes * MIB, is_full: false }
}

fn full(mebibytes: u64) -> Standing {
    Standing { is_full: true, ..holding(mebibytes) }
}

fn given_up_at(mebibytes: u64) -> Keeping {
    let mut keeping = Keeping::new(holding(mebibytes).due());
    assert_eq!(keeping.on_look(full(mebibytes)), Some(Step::GiveUp));
    keeping
}

#[wasm_bindgen_test]
fn a_reserve_is_half_of_what_is_held_within_bounds() {
    let mut keeping = Keeping::new(MIB);
    let steps = [0, 3, 4, 5, 20, 500, 600, 1].map(|held| keeping.on_look(holding(held)));
    let resized = |mebibytes: u64| Some(Step::Resize(mebibytes * MIB));
    assert_eq!(steps, [None, None, resized(2), None, resized(10), resized(24), None, resized(1)]);
}

#[wasm_bindgen_test]
fn it_is_regained_once_less_is_held_and_the_brokers_have_room() {
    let mut keeping = given_up_at(20);
    let steps = [full(20), holding(20), full(8), holding(8), holding(8)].map(|now| keeping.on_look(now));
    let regain = Some(Step::Regain(4 * MIB));
    assert_eq!(steps, [None, None, None, regain, regain]);
    keeping.on_regained(4 * MIB);
    assert_eq!(keeping.on_look(holding(8)), None);
}

/// Others of the site may have made room.
#[wasm_bindgen_test]
fn it_is_tried_for_now_and_then_though_nothing_was_removed() {
    let mut keeping = given_up_at(20);
    let tries: Vec<u32> = (1..=2 * LOOKS).filter(|_| keeping.on_look(holding(20)).is_some()).collect();
    assert_eq!(tries, [LOOKS, 2 * LOOKS]);
}

/// The browser had not yet handed back what was removed.
#[wasm_bindgen_test]
fn regained_too_early_it_needs_nothing_more_to_be_removed() {
    for (looks_with_room, step) in [(1, Some(Step::Regain(4 * MIB))), (LOOKS, None)] {
        let mut keeping = given_up_at(20);
        keeping.on_regained(4 * MIB);
        (0..looks_with_room).for_each(|_| assert_eq!(keeping.on_look(holding(8)), None));
        assert_eq!(keeping.on_look(full(8)), Some(Step::GiveUp));
        assert_eq!(keeping.on_look(holding(8)), step);
    }
}

#[wasm_bindgen_test]
fn rests_come_ever_more_seldom_and_soon_again_once_something_was_removed() {
    let mut pace = Pace::default();
    let mut rests = |used: u64| (1..=400).filter(|_| pace.on_look(used, true) == Next::Rest).collect::<Vec<u32>>();
    let first = rests(20 * MIB);
    assert_eq!(first[..6], [2, 4, 6, 8, 11, 15]);
    assert_eq!(first[first.len() - 1] - first[first.len() - 2], LOOKS + 1);
    assert_eq!(rests(8 * MIB)[..2], [3, 5]);
}

#[wasm_bindgen_test]
fn with_room_nothing_rests_and_what_grows_is_looked_at_sooner() {
    let mut pace = Pace::default();
    assert_matches!(pace.on_look(MIB, false), Next::LookAfter(after) if after < LOOK);
    assert!((0..LOOKS).all(|_| pace.on_look(MIB, false) == Next::LookAfter(LOOK)));
}
