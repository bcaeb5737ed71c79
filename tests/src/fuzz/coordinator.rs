//! What coordinators read: the records of their logs, and what members of classic groups say.

use ottla_core::{
    coordinator::{LogRecord, Recorded, transaction::TransactionRecord},
    decider::Decided,
    record::internal::{
        OffsetsRecord,
        offsets::embedded::{Assignment, LATEST_VERSION, Subscription},
    },
};

/// The first byte is the length of the key, and the value follows that. A record that reads is taken, written and read again.
pub(super) fn records(bytes: &[u8]) {
    let Some((key, value)) = bytes.split_first().and_then(|(length, rest)| rest.split_at_checked(usize::from(*length)))
    else {
        return;
    };
    let value = Some(value).filter(|value| !value.is_empty());
    if let Some(record) = OffsetsRecord::read(key, value, None).filter(|it| !matches!(it, OffsetsRecord::Unknown(_))) {
        Recorded::default().apply(&record, 0);
        read_again(&record);
    }
    TransactionRecord::read(key, value, None).iter().for_each(read_again);
}

/// Versions of old have fields that are not written any more: so it is the bytes that are to stay the same.
fn read_again<R: LogRecord>(record: &R) {
    let (key, value) = record.encode();
    let again = R::read(&key, value.as_deref(), None).expect("what is written is read");
    assert_eq!(again.encode(), (key, value));
}

pub(super) fn subscriptions(bytes: &[u8]) {
    if let Ok(said) = Subscription::decode(bytes) {
        assert_eq!(Subscription::decode_topics(bytes).as_ref(), Ok(&said.topics));
        assert_eq!(Subscription::decode(&said.encode()), Ok(said));
    }
    if let Ok(given) = Assignment::decode(bytes) {
        assert_eq!(Assignment::decode(&given.encode(LATEST_VERSION)), Ok(given));
    }
}
