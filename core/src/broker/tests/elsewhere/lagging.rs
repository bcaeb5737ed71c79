//! Replicas that are not level with their leader: how fast they get their records, and how long they are waited for.

use super::*;

/// With one batch, whose size is given. Broker 3 is not in sync.
fn throttled_leader() -> (TestBroker, usize) {
    let configs = [
        set(ResourceKind::Topic, "t", "leader.replication.throttled.replicas", "0:1"),
        set(ResourceKind::Broker, "1", "leader.replication.throttled.rate", "100"),
    ];
    let mut broker = broker(1, &configs);
    broker.append(PARTITION.topic, 0, &[1; 20]);
    (broker, batch(&[1; 20]).size())
}

/// Else it would get one answer each `replica.fetch.wait.max.ms`, whatever the rate.
#[test]
fn a_throttled_replica_waits_only_until_its_leader_may_send_again() {
    let (mut broker, size) = throttled_leader();
    let asked = [(); 2].map(|()| {
        fetch(&mut broker, 17, |request, _| {
            (request.replica_state.replica_id, request.replica_state.replica_epoch) = (3, 3);
            (request.min_bytes, request.max_wait_ms) = (1, 20_000);
        })
    });
    assert_eq!(asked.map(|asked| asked.is_parked()), [false, true]);
    broker.now.monotonic = broker.now.monotonic + std::time::Duration::from_millis(10 * size as u64);
    let answer = broker.turn_with_waits(|topics, waits, turn| waits.fetch.expire(turn, topics).pop());
    assert_eq!(told(&answer.expect("it is answered").into()).records.unwrap_or_default().len(), size);
}

#[test]
fn a_throttled_replica_gets_no_more_than_its_leader_may_send() {
    let (mut broker, size) = throttled_leader();
    let mut bytes = |replica: i32, at| {
        broker.now.monotonic = Instant::from_millis(at);
        let asked = fetch(&mut broker, 17, |request, _| {
            (request.replica_state.replica_id, request.replica_state.replica_epoch) = (replica, i64::from(replica));
        });
        told(&asked).records.unwrap_or_default().len()
    };
    assert_eq!(bytes(3, 10), size);
    assert_eq!(bytes(3, 20), 0);
    assert_eq!(bytes(2, 30), size, "who is in sync stays so");
    let paid = 10 + 2 * size as u64 * 10;
    assert_eq!(bytes(3, paid - 20), 0);
    assert_eq!(bytes(3, paid + 10), size);
}

#[test]
fn a_throttled_replica_asks_for_no_more_than_it_may_fetch() {
    let configs = [
        set(ResourceKind::Topic, "t", "follower.replication.throttled.replicas", "*"),
        set(ResourceKind::Broker, "", "follower.replication.throttled.rate", "100"),
    ];
    let mut broker = broker(2, &configs);
    let mut records = batch(&[1; 20]);
    records.place(0, 0);
    let records = records.to_bytes();
    let paid = 1 + records.len() as u64 * 10;
    let fetched = crate::replica::Fetched { error: None, high_watermark: 90, log_start: 0, diverging: None, records };
    let now = broker.now.monotonic;
    assert_eq!(broker.topics.partitions.take_fetches(now).len(), 1);
    broker.turn(|topics, turn| {
        let answer = ReplicaFetched { session: 0, partitions: vec![(PARTITION, fetched)] };
        topics.partitions.on_replicated(turn, &mut topics.dir, BrokerId(2), answer)
    });
    broker.commit();
    assert_eq!(broker.topics.partitions.take_fetches(now), []);
    let next = broker.topics.next_deadline(now).expect("it goes on");
    assert!(next <= Instant::from_millis(paid));
    assert_eq!(broker.topics.partitions.take_fetches(Instant::from_millis(paid - 1)), []);
    assert_eq!(broker.topics.partitions.take_fetches(Instant::from_millis(paid + 10)).len(), 1);
}

/// Of broker 2.
fn open_session(broker: &mut TestBroker) -> i32 {
    let opened = fetch(broker, 15, |request, _| (request.replica_state.replica_id, request.session_epoch) = (2, 0));
    opened.answer::<FetchResponse>().session_id
}

/// P2.
#[test]
fn a_consumer_that_names_the_session_of_a_follower_does_not_make_it_pass_a_partition_over() {
    let mut broker = broker(1, &[]);
    let session = open_session(&mut broker);
    broker.append(PARTITION.topic, 0, &[1]);
    let named = fetch(&mut broker, 15, |request, _| (request.session_id, request.session_epoch) = (session, 1));
    assert_eq!((named.answer::<FetchResponse>().error_code, broker.waits.fetch.missed(&broker.topics)), (0, None));
}

#[test]
fn a_follower_that_fell_silent_while_nothing_was_written_gets_no_new_time_by_an_append() {
    for is_silent in [false, true] {
        let mut broker = broker(1, &[]);
        let follow = |broker: &mut TestBroker, session: (i32, i32)| {
            let mut request = FetchRequest::default();
            (request.replica_state.replica_id, (request.session_id, request.session_epoch)) = (2, session);
            ask_fetch(broker, 15, &request);
        };
        let tick = |broker: &mut TestBroker| {
            broker.turn(|topics, turn| topics.partitions.on_tick(turn, &mut topics.dir, &topics.catalog.config))
        };
        tick(&mut broker);
        let session = open_session(&mut broker);
        broker.now.monotonic = broker.now.monotonic + broker.topics.catalog.config.replica_lag_max * 2;
        if !is_silent {
            follow(&mut broker, (session, 1));
        }
        broker.append(PARTITION.topic, 0, &[1]);
        tick(&mut broker);
        assert_eq!(broker.topics.partitions.get(PARTITION).unwrap().is_changing_in_sync(), is_silent);
    }
}

/// L3. A throttle stops a replica so: it had everything once, and then gets nothing more.
#[test]
fn a_replica_that_was_about_to_join_holds_the_watermark_back_no_longer_than_it_may_lag() {
    let mut broker = broker(1, &[]);
    let fetch_at = |broker: &mut TestBroker, id: i32, log_end| {
        let at =
            FollowerPosition { replica: BrokerId(id), epoch: i64::from(id), log_end, log_start: 0, has_room: true };
        broker.turn(|topics, turn| topics.partitions.on_position(turn, PARTITION, at));
    };
    broker.append(PARTITION.topic, 0, &[1]);
    fetch_at(&mut broker, 2, 1);
    fetch_at(&mut broker, 3, 0);
    broker.append(PARTITION.topic, 0, &[1]);
    fetch_at(&mut broker, 2, 2);
    fetch_at(&mut broker, 3, 1);
    broker.append(PARTITION.topic, 0, &[1]);
    fetch_at(&mut broker, 2, 3);
    let lag = broker.topics.catalog.config.replica_lag_max;
    let after = |span| {
        broker.now.monotonic = broker.now.monotonic + span;
        let moved =
            broker.turn(|topics, turn| topics.partitions.on_tick(turn, &mut topics.dir, &topics.catalog.config));
        (broker.topics.partitions.get(PARTITION).unwrap().high_watermark(), moved)
    };
    assert_eq!([lag / 2, lag / 2, lag / 2].map(after), [(2, vec![]), (2, vec![]), (3, vec![PARTITION])]);
}

/// R4.
#[test]
fn a_lower_minimum_commits_nothing_where_it_comes_with_the_news_of_another_leader() {
    for (leader, high_watermark) in [(1, 2), (2, 0)] {
        let mut broker = broker(1, &[set(ResourceKind::Topic, "t", "min.insync.replicas", "2")]);
        let change = PartitionChangeRecord { topic_id: PARTITION.topic, partition_id: 0, ..Default::default() };
        let mut image = broker.topics.catalog.image().unwrap().clone();
        let alone = PartitionChangeRecord { isr: Some(vec![BrokerId(1)]), ..change.clone() };
        image.apply(&MetadataRecord::PartitionChange(alone), 100);
        broker.turn(|topics, turn| topics.follow(turn, &image, 101, Some(1)));
        broker.append(PARTITION.topic, 0, &[1, 2]);

        let leader = BrokerId(leader);
        let elected = PartitionChangeRecord { leader, isr: Some(vec![leader]), ..change };
        image.apply(&MetadataRecord::PartitionChange(elected), 101);
        image.apply(&set(ResourceKind::Topic, "t", "min.insync.replicas", "1"), 102);
        broker.turn(|topics, turn| topics.follow(turn, &image, 103, Some(1)));
        assert_eq!(broker.topics.partitions.get(PARTITION).unwrap().high_watermark(), high_watermark);
    }
}
