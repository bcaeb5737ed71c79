use super::*;

const POSITION: FetchPosition = FetchPosition {
    offset: 0,
    log_start: -1,
    bytes_max: 1,
    current_leader_epoch: -1,
    last_fetched_epoch: -1,
    high_watermark: NO_WATERMARK,
};
const QUIET: Told = Told { high_watermark: 5, log_start: 0, has_had_turn: false, is_urgent: false, quiet: None };

fn key(partition: PartitionIndex) -> FetchKey {
    FetchKey { topic: TopicKey::Name("t".into()), partition }
}

fn ask(session: i32, epoch: i32, named: &[PartitionIndex], forgotten: &[PartitionIndex]) -> SessionAsk {
    SessionAsk {
        session,
        epoch,
        by_id: false,
        named: named.iter().map(|&partition| (key(partition), POSITION)).collect(),
        forgotten: forgotten.iter().map(|&partition| key(partition)).collect(),
    }
}

/// Sessions with one of partitions 0, 1 and 2, told at high watermark 5.
fn opened() -> (FetchSessions, i32) {
    let mut sessions = FetchSessions::default();
    let (context, partitions) = sessions.begin(Instant(0), ask(0, INITIAL_EPOCH, &[0, 1, 2], &[])).unwrap();
    assert_eq!(context, FetchContext::Full { by_id: false });
    let told = partitions.into_iter().map(|(key, position)| (key, position, QUIET)).collect();
    let id = sessions.open(Instant(0), &mut Rng::new(1), SessionReader::default(), told);
    assert!(id > 0);
    (sessions, id)
}

fn order(partitions: Vec<(FetchKey, FetchPosition)>) -> Vec<PartitionIndex> {
    partitions.into_iter().map(|(key, _)| key.partition).collect()
}

#[test]
fn a_session_goes_on_with_what_changed() {
    let (mut sessions, id) = opened();
    let (context, partitions) = sessions.begin(Instant(1), ask(id, 1, &[3], &[0])).unwrap();
    assert_eq!(context, FetchContext::Incremental { session: id, epoch: 2 });
    assert_eq!(order(partitions), [1, 2, 3]);
    assert!(!sessions.is_worth_telling(id, &key(1), QUIET));
    assert!(sessions.is_worth_telling(id, &key(1), Told { high_watermark: 6, ..QUIET }));
    assert!(sessions.is_worth_telling(id, &key(2), Told { has_had_turn: true, ..QUIET }));
    assert!(sessions.is_worth_telling(id, &key(3), Told { is_urgent: true, ..QUIET }));
    assert!(sessions.is_worth_telling(id, &key(3), QUIET), "the error is over");
    let (_, partitions) = sessions.begin(Instant(2), ask(id, 2, &[], &[])).unwrap();
    assert_eq!(order(partitions), [1, 3, 2], "who gave records waits for the others");
}

/// L4: a follower drops the answer to a Fetch of the epoch before, and the watermark with it.
#[test]
fn who_comes_with_another_leader_epoch_is_told_again() {
    let (mut sessions, id) = opened();
    let named = vec![(key(0), FetchPosition { current_leader_epoch: 1, ..POSITION }), (key(1), POSITION)];
    sessions.begin(Instant(1), SessionAsk { named, ..ask(id, 1, &[], &[]) }).unwrap();
    assert_eq!([0, 1].map(|partition| sessions.is_worth_telling(id, &key(partition), QUIET)), [true, false]);
}

#[test]
fn what_is_quiet_is_passed_over_until_something_happens_to_it() {
    let (mut sessions, session) = opened();
    let id = |partition| TopicPartition { topic: TopicId([1; 16]), partition };
    let due = |sessions: &FetchSessions, epoch| order(sessions.due(session, epoch).unwrap());
    sessions.begin(Instant(1), ask(session, 1, &[], &[])).unwrap();
    for partition in [0, 1, 2] {
        let quiet = Told { quiet: Some(id(partition)), ..QUIET };
        assert!(!sessions.is_worth_telling(session, &key(partition), quiet));
    }
    let (_, partitions) = sessions.begin(Instant(2), ask(session, 2, &[1], &[2])).unwrap();
    assert_eq!(order(partitions), [1], "it is read from elsewhere");
    let ticket = crate::purgatory::Purgatory::default().park(Instant(3), vec![1], ());
    sessions.on_parked(session, ticket);
    assert_eq!(sessions.touch(id(0)), [ticket]);
    assert_eq!(due(&sessions, 3), [0, 1]);
    assert_eq!(sessions.touch(id(0)), [], "the request waits for it");
    assert_eq!(sessions.touch(id(2)), [], "it is forgotten");
    assert_eq!(sessions.due(session, 2), None);
    assert!(!sessions.is_worth_telling(session, &key(0), Told { quiet: Some(id(0)), ..QUIET }));
    assert_eq!(sessions.quiet().count(), 1);
    sessions.begin(Instant(4), ask(session, FINAL_EPOCH, &[], &[])).unwrap();
    assert_eq!(sessions.quiet().count(), 0);
}

#[test]
fn a_wrong_epoch_or_form_is_refused_and_changes_nothing() {
    let (mut sessions, id) = opened();
    let refused = |sessions: &mut FetchSessions, ask| sessions.begin(Instant(1), ask).unwrap_err();
    assert_eq!(refused(&mut sessions, ask(id, 2, &[], &[])), ErrorCode::InvalidFetchSessionEpoch);
    assert_eq!(refused(&mut sessions, ask(id ^ 1, 1, &[], &[])), ErrorCode::FetchSessionIdNotFound);
    let by_id = SessionAsk { by_id: true, ..ask(id, 1, &[], &[]) };
    assert_eq!(refused(&mut sessions, by_id), ErrorCode::FetchSessionTopicIdError);
    assert!(!sessions.is_overtaken(FetchContext::Incremental { session: id, epoch: 1 }));
}

#[test]
fn a_session_ends_by_a_final_epoch_and_by_being_empty() {
    let (mut sessions, id) = opened();
    assert_eq!(sessions.begin(Instant(1), ask(id, 1, &[], &[0, 1, 2])).unwrap().0, FetchContext::Sessionless);
    assert!(!sessions.contains(id));
    let (mut sessions, id) = opened();
    assert_eq!(sessions.begin(Instant(1), ask(id, FINAL_EPOCH, &[1], &[])).unwrap().0, FetchContext::Sessionless);
    assert_eq!((sessions.len(), sessions.partitions), (0, 0));
}

#[test]
fn a_full_cache_lets_go_of_the_idle_only() {
    let mut sessions = FetchSessions::default();
    let mut rng = Rng::new(3);
    let reader = SessionReader::default();
    let mut open =
        |sessions: &mut FetchSessions, now| sessions.open(now, &mut rng, reader, vec![(key(0), POSITION, QUIET)]);
    for _ in 0..SESSIONS_MAX {
        assert!(open(&mut sessions, Instant(0)) > 0);
    }
    assert_eq!(open(&mut sessions, Instant(0) + EVICTION), 0);
    assert!(open(&mut sessions, Instant(1) + EVICTION) > 0);
    assert_eq!((sessions.len() as u32, sessions.partitions as u32), (SESSIONS_MAX, SESSIONS_MAX));
}

/// Gives the id of a session of so many partitions, 0 for none.
fn open(sessions: &mut FetchSessions, now: Instant, replica: Option<BrokerId>, partitions: usize) -> i32 {
    let told = (0..partitions as i32).map(|partition| (key(partition), POSITION, QUIET)).collect();
    sessions.open(now, &mut Rng::new(now.0), SessionReader { by_id: false, replica }, told)
}

#[test]
fn no_partition_is_left_out_for_want_of_room_and_followers_go_first() {
    let (mut sessions, small) = opened();
    let follower = open(&mut sessions, Instant(1), Some(BrokerId(2)), 1);
    let large = open(&mut sessions, Instant(2), None, PARTITIONS_MAX - 4);
    assert_eq!(open(&mut sessions, Instant(3), None, 1), 0);
    assert_eq!(sessions.begin(Instant(4), ask(small, 1, &[3], &[])), Err(ErrorCode::FetchSessionIdNotFound));
    assert_eq!((sessions.contains(small), sessions.partitions()), (false, PARTITIONS_MAX - 3));

    let (_, partitions) = sessions.begin(Instant(5), ask(follower, 1, &[1, 2, 3, 4], &[])).unwrap();
    assert_eq!((order(partitions), sessions.contains(large)), (vec![0, 1, 2, 3, 4], false));
}

#[test]
fn who_is_idle_gives_way_for_partitions_too_and_anybody_to_a_follower() {
    let mut sessions = FetchSessions::new(2);
    let large = open(&mut sessions, Instant(1), None, PARTITIONS_MAX);
    let later = Instant(2) + EVICTION;
    let small = [1, 2].map(|micros| open(&mut sessions, Instant(later.0 + micros), None, 1));
    assert_eq!([large, small[0], small[1]].map(|id| sessions.contains(id)), [false, true, true]);
    assert_ne!(open(&mut sessions, Instant(later.0 + 3), Some(BrokerId(2)), 1), 0);
    assert_eq!(small.map(|id| sessions.contains(id)), [false, true]);
}

/// A follower's own retention may move its start while its leader tells it of another.
#[test]
fn an_answer_is_for_a_place_wherever_the_log_begins() {
    assert!(POSITION.is_same_place(&FetchPosition { log_start: 2, high_watermark: 1, ..POSITION }));
    assert!(!POSITION.is_same_place(&FetchPosition { offset: 2, ..POSITION }));
}

#[test]
fn epochs_wrap_to_one() {
    assert_eq!((epoch_after(0), epoch_after(i32::MAX)), (1, 1));
}

#[test]
fn a_name_that_no_topic_can_have_is_not_kept() {
    // P3
    let (mut sessions, id) = opened();
    let long = FetchKey { topic: TopicKey::Name("n".repeat(250).into()), partition: 0 };
    let asking = |session, epoch| SessionAsk { named: vec![(long.clone(), POSITION)], ..ask(session, epoch, &[], &[]) };
    assert_eq!(sessions.begin(Instant(1), asking(id, 1)), Err(ErrorCode::FetchSessionIdNotFound));
    let (context, partitions) = sessions.begin(Instant(1), asking(0, INITIAL_EPOCH)).unwrap();
    assert_eq!((context, partitions.len(), sessions.len()), (FetchContext::Sessionless, 1, 0));
}
