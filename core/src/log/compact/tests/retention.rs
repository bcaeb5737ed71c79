//! Compaction of a log whose beginning goes meanwhile: `cleanup.policy=compact,delete`.

use super::*;

/// L11, S4: whether keys are learnt or written, a load is under way or a file about to get its name.
#[test]
fn it_goes_on_whenever_segments_go() {
    let written = written();
    let mut compacted = written.reopened();
    let to = compacted.compact().unwrap();
    for gone in [1, 2, written.log.sealed.len() - 1] {
        let start = written.log.sealed[gone].base_offset();
        let mut expected = compacted.told();
        expected.retain(|(offset, ..)| *offset >= start);
        for at in 0.. {
            let mut broker = written.reopened();
            let mut running = broker.begin(10_000).unwrap();
            if (0..at).any(|_| broker.step(&mut running) != Some(Step::Working)) {
                assert!(at > 10, "{at} steps");
                break;
            }
            if running.go_on(&mut broker.world.turn(), &mut broker.dir, &mut broker.log, &broker.config)
                != Step::Working
            {
                continue;
            }
            broker.log.raise_start(&mut broker.world.turn(), &mut broker.dir, start);
            let end = (0..500).map(|_| broker.step(&mut running)).find(|step| *step != Some(Step::Working));
            assert_eq!(end, Some(Some(Step::Done(to))), "{gone} segments gone after {at} steps");
            assert!(broker.settle());
            assert!(!broker.world.disk.list().iter().any(|entry| entry.file.ends_with(".cleaned")));
            for broker in [broker.reopened(), broker] {
                broker.assert_whole();
                assert_eq!(broker.told(), expected, "{gone} segments gone after {at} steps");
            }
        }
    }
}

#[test]
fn it_is_given_up_when_all_its_segments_go() {
    let mut broker = written();
    let mut running = broker.begin(10_000).unwrap();
    let start = broker.log.active.base_offset();
    broker.log.raise_start(&mut broker.world.turn(), &mut broker.dir, start);
    assert_eq!(broker.step(&mut running), Some(Step::GivenUp { is_damaged: false }));
}
