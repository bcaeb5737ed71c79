//! Batches whose records are far more than their bytes in the log.

use super::*;
use crate::record::DECOMPRESSED_BYTES_MAX;

/// With so many zeros under the key `b`, which shrink to next to nothing; behind a tombstone.
fn padded(zeros: usize) -> Batch {
    let mut builder = BatchBuilder::new(Compression::Lz4);
    builder.append(Timestamp(1), Some(b"a"), None, &[]);
    builder.append(Timestamp(1), Some(b"b"), Some(&vec![0; zeros]), &[]);
    builder.finish(None)
}

#[test]
fn a_step_is_short_however_well_records_compress() {
    let (mut broker, batch) = (Broker::new(), padded(3 << 20));
    broker.config.segment_bytes = 4 * batch.size() as u32;
    assert!(u64::from(broker.config.segment_bytes) < STEP_BYTES);
    (0..5).for_each(|_| _ = broker.append(batch.clone()));
    let mut running = broker.begin(10_000).unwrap();
    while running.filter.known_to() == 0 {
        assert_eq!(broker.step(&mut running), Some(Step::Working));
    }
    assert_eq!(running.filter.known_to(), 4, "two of the four batches that were loaded");
    assert_eq!(broker.compact(), Some(8));
}

#[test]
fn the_largest_batch_can_be_read_after_it_has_grown_by_a_delete_horizon() {
    // All but the zeros are 22 bytes.
    let batch = padded(DECOMPRESSED_BYTES_MAX - 22);
    let plain = batch.header().compression().unwrap().decompress(batch.body_bytes(), DECOMPRESSED_BYTES_MAX);
    assert_eq!(plain.map(|plain| plain.len()), Ok(DECOMPRESSED_BYTES_MAX));
    let mut filter = Filter::new(&Broker::new().log, 10_000, (Timestamp(2), Timestamp(1 << 40)));
    let Ok(Left::Part(grown)) = filter.left_of(&batch) else { panic!("it has no horizon") };
    assert!(grown.records(DECOMPRESSED_BYTES_MAX).is_err());
    assert_eq!(filter.learn(&grown, 0), Ok(true));
}

/// S4: its index could not say where its later batches are, and the segments that it was made of would be gone.
#[test]
fn a_file_that_grows_beyond_what_a_segment_holds_takes_no_place() {
    let mut broker = Broker::new();
    overwrite(&mut broker);
    let mut running = broker.begin(10_000).unwrap();
    while running.writing.is_none() {
        assert_eq!(broker.step(&mut running), Some(Step::Working));
    }
    let grown = BatchHeader { length: i32::MAX, ..*padded(0).header() };
    running.writing.as_mut().unwrap().segment.note(&grown);
    let ended = std::iter::from_fn(|| broker.step(&mut running)).find(|step| *step != Step::Working);
    assert_eq!(ended, Some(Step::GivenUp { is_damaged: true }));
}
