//! Leaders that are none any more, and what is heard of them all the same (KIP-320).

use super::{super::*, fetches::*, stage::*};

/// Partition 0 has a leader that had but the first record, and the consumer hears of it by way of partition 1.
fn elect_uncleanly(stage: &mut Stage) {
    stage.logs.get_mut(&0).unwrap().truncate(1);
    (stage.leader_epoch, stage.epoch_end) = (stage.leader_epoch + 1, Some((3, 1)));
    stage.append(0, &["B", "C"]);
    stage.refusals.push((Errand::Fetch(OTHER), ErrorCode::FencedLeaderEpoch));
    stage.run();
}

#[test]
fn what_waits_of_an_earlier_leader_does_not_hide_what_the_new_one_has() {
    let mut stage = of_two_brokers();
    ["a", "b"].into_iter().for_each(|value| stage.append(0, &[value]));
    stage.run();
    assert_eq!(stage.values(), ["a"]);
    elect_uncleanly(&mut stage);
    assert_eq!([(); 3].map(|()| stage.values()).concat(), ["B", "C"]);
}

#[test]
fn nor_does_what_comes_late_of_an_earlier_leader() {
    let mut stage = of_two_brokers();
    stage.append(0, &["a"]);
    stage.run();
    assert_eq!(stage.values(), ["a"]);
    stage.append(0, &["b"]);
    stage.consumer.poll(stage.now.monotonic).unwrap();
    let [(errand, fetch)] = stage.consumer.next(stage.now).try_into().unwrap();
    let late = stage.reply(fetch).unwrap();
    elect_uncleanly(&mut stage);
    stage.consumer.on_reply(stage.now.monotonic, errand, Ok(late));
    assert_eq!([(); 3].map(|()| stage.values()).concat(), ["B", "C"]);
}

/// The leader epochs with which partition 0 was fetched since this was called last.
fn epochs(stage: &mut Stage) -> Vec<LeaderEpoch> {
    let fetched = std::mem::take(&mut stage.asked).into_iter().flat_map(|(_, question)| match question {
        Question::SessionFetch(fetch) => fetch.partitions,
        _ => Vec::new(),
    });
    fetched.filter(|asked| asked.partition == 0).map(|asked| asked.leader_epoch).collect()
}

/// That leader's log may end before the position, and the consumer would begin anew.
#[test]
fn an_earlier_leader_is_not_gone_back_to_unless_the_topic_is_another() {
    for (topic, epoch) in [(TOPIC, 3), (TopicId([2; 16]), 2)] {
        let mut stage = of_two_brokers();
        stage.run();
        assert_eq!(epochs(&mut stage), [3]);
        (stage.topic, stage.leader_epoch) = (topic, 2);
        stage.refusals.push((Errand::Fetch(BROKER), ErrorCode::NotLeaderOrFollower));
        stage.run();
        stage.wait(REST);
        assert_eq!(epochs(&mut stage), [epoch]);
    }
}

#[test]
fn a_cluster_that_has_gone_back_itself_is_followed_in_the_end() {
    let mut stage = of_two_brokers();
    stage.run();
    stage.leader_epoch = 2;
    stage.refusals = vec![(Errand::Fetch(BROKER), ErrorCode::UnknownLeaderEpoch); 40];
    (0..40).for_each(|_| stage.wait(REST));
    assert_eq!(epochs(&mut stage).last(), Some(&2));
}

#[test]
fn what_the_group_has_read_of_a_later_leader_is_not_given_up_at_an_earlier_ones_word() {
    for (is_elected, expected) in [(true, "c"), (false, "a")] {
        let mut stage = Stage::new(&[("group.id", "g"), ("auto.offset.reset", "earliest")]);
        stage.append(0, &["a"]);
        stage.committed.insert(0, PartitionOffset::of(&of(0), Position { offset: 2, epoch: Some(4) }));
        stage.consumer.assign(stage.now.monotonic, vec![of(0)]).unwrap();
        (0..5).for_each(|_| stage.wait(REST));
        assert_eq!(stage.values(), [""; 0]);
        if is_elected {
            stage.leader_epoch = 4;
            stage.append(0, &["b", "c"]);
        }
        (0..30).for_each(|_| stage.wait(REST));
        assert_eq!(stage.values(), [expected]);
    }
}

#[test]
fn what_one_leader_has_confirmed_says_nothing_of_the_next() {
    let mut stage = of_two_brokers();
    ["a", "b"].into_iter().for_each(|value| stage.append(0, &[value]));
    stage.run();
    assert_eq!([stage.values(), stage.values()].concat(), ["a", "b"]);
    stage.leader_epoch = 4;
    stage.answer(Errand::Topics, Question::Metadata { topics: None, create: false });
    let [(errand, _)] = stage.consumer.next(stage.now).try_into().unwrap();
    elect_uncleanly(&mut stage);
    let confirmed = Reply::OffsetForLeaderEpoch(vec![(of(0), Ok(Some((3, 2))))]);
    stage.consumer.on_reply(stage.now.monotonic, errand, Ok(confirmed));
    assert_eq!([(); 3].map(|()| stage.values()).concat(), ["B", "C"]);
}

#[test]
fn a_topic_that_is_not_among_all_any_more_is_forgotten_unless_it_is_read() {
    for (read, partitions) in [(vec![of(0)], 2), (Vec::new(), 0)] {
        let mut stage = of_two_brokers();
        stage.run();
        stage.consumer.assign(stage.now.monotonic, read).unwrap();
        stage.consumer.on_reply(stage.now.monotonic, Errand::AllTopics, Ok(Reply::Metadata(Default::default())));
        assert_eq!(stage.consumer.topics.partitions("t"), partitions);
    }
}

#[test]
fn who_goes_back_to_a_position_notices_that_the_log_was_cut_before_it() {
    for is_elected_first in [false, true] {
        let mut stage = of_two_brokers();
        ["a", "b", "c"].into_iter().for_each(|value| stage.append(0, &[value]));
        stage.consumer.pause(&of(0)).unwrap();
        stage.run();
        if is_elected_first {
            elect_uncleanly(&mut stage);
        }
        stage.consumer.seek(&of(0), SeekTo::Position(Position { offset: 2, epoch: Some(3) })).unwrap();
        if !is_elected_first {
            elect_uncleanly(&mut stage);
        }
        stage.consumer.resume(&of(0)).unwrap();
        assert_eq!([(); 3].map(|()| stage.values()).concat(), ["B", "C"]);
    }
}

/// Asked where that epoch ends, Kafka would know of none, and the reader would be reset.
#[test]
fn an_epoch_below_0_is_none() {
    let mut stage = Stage::member(&[], &[0]);
    stage.append(0, &["a", "b"]);
    stage.consumer.seek(&of(0), SeekTo::Position(Position { offset: 1, epoch: Some(-1) })).unwrap();
    stage.wait(Duration::from_secs(1));
    assert_eq!(stage.values(), ["b"]);
}
