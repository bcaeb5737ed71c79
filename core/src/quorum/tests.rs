mod check;
mod net;

use std::{assert_matches, time::Duration};

use self::net::{Faults, Net};
use super::*;
use crate::ids::DirectoryId;

const SECOND: Duration = Duration::from_secs(1);

#[test]
fn one_voter_leads_itself_once_its_vote_is_durable() {
    let key = ReplicaKey { id: BrokerId(1), directory: DirectoryId::default() };
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let voters = Voters::new([key]);
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let found = (ElectionState::default(), LogFacts::default());
    let mut quorum = Quorum::open(QuorumOptions::default(), key, voters, found, &mut scene);
    scene.now = quorum.next_deadline().unwrap();
    quorum.on_tick(&mut scene);
    assert_eq!(quorum.role().name(), "candidate");
    let state = ElectionState { epoch: 1, leader: None, voted: Some(key) };
    assert_eq!(scene.acts.pop(), Some(Act::Persist { state, version: 1 }));
    quorum.on_persisted(&mut scene, 1);
    assert_eq!(quorum.role().name(), "leader");
    quorum.on_persisted(&mut scene, 2);
    assert!(scene.acts.contains(&Act::OpenEpoch { epoch: 1, voters: vec![key.id], granting: vec![key.id] }));
    quorum.on_appended(&mut scene, 1, 1);
    assert_eq!(quorum.high_watermark(), 0);
    quorum.on_synced(&mut scene, 1);
    assert_eq!(quorum.high_watermark(), 1);
}

/// Q1, Q2, what Q01 broke: it neither goes on in the epoch it led, whose unsynced tail may be gone, nor votes in it.
#[test]
fn who_led_before_a_crash_has_resigned() {
    let key = |id| ReplicaKey { id: BrokerId(id), directory: DirectoryId::default() };
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let state = ElectionState { epoch: 3, leader: Some(BrokerId(1)), voted: Some(key(1)) };
    let voters = Voters::new([key(1), key(2), key(3)]);
    let mut quorum = Quorum::open(QuorumOptions::default(), key(1), voters, (state, LogFacts::default()), &mut scene);
    assert_eq!(quorum.role().name(), "resigned");
    let last = LogPosition { epoch: 2, offset: 100 };
    let question = Question::Vote { epoch: 3, candidate: key(2), voter: key(1), last, is_pre_vote: false };
    quorum.on_question(&mut scene, RequestId(1), question);
    let answers = scene.acts.iter().filter_map(|act| match act {
        Act::Answer { answer, .. } => Some(answer.said.clone()),
        _ => None,
    });
    assert_eq!(answers.collect::<Vec<_>>(), [Ok(Said::Vote { is_granted: false })]);
    scene.now = quorum.next_deadline().unwrap();
    quorum.on_tick(&mut scene);
    assert_eq!((quorum.role().name(), quorum.standing().epoch), ("unattached", 4));
}

/// Q3.
#[test]
fn who_has_lost_its_log_votes_once_it_has_caught_up() {
    // Its log, and the high watermark of who leads in epoch 3.
    for (epoch, end, high_watermark, is_granted) in [(2, 9, 0, false), (3, 9, 10, false), (3, 9, 9, true)] {
        let (mut rng, mut acts, mut log) = (Rng::new(1), Vec::new(), LogFacts::default());
        let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
        log.append(epoch, end);
        let state = ElectionState { epoch: 3, leader: Some(BrokerId(2)), voted: None };
        let voters = Voters::new([key(1), key(2), key(3)]);
        let mut quorum = Quorum::open(QuorumOptions::default(), key(1), voters, (state, log), &mut scene);
        quorum.is_abstaining = true;
        quorum.on_fetched(&mut scene, BrokerId(2), high_watermark, Records::default());
        let said = quorum.on_vote(&mut scene, 4, (key(3), key(1)), LogPosition { epoch, offset: end }, false);
        assert_eq!(said, Ok(Said::Vote { is_granted }), "epoch {epoch}, committed up to {high_watermark}");
    }
}

/// L1, and every log the same.
#[test]
fn members_agree_when_nothing_goes_wrong() {
    for (voters, observers) in [(1, 0), (3, 0), (3, 2), (5, 1)] {
        let mut net = Net::new(7, voters, observers, Faults::none());
        net.run_for(20 * SECOND);
        net.expect_converged(&format!("{voters} voters, {observers} observers"));
        assert!(net.committed() > 300, "{} records in 20 s", net.committed());
        assert_eq!(net.highest_epoch(), 1, "nobody stands against a leader that is there");
    }
}

/// L1: a vote is written twice before it counts, by who asks for it and by who gives it.
#[test]
fn disks_that_are_slower_than_an_election_get_a_leader() {
    for seed in 0..20 {
        let mut net = Net::new(seed, 3, 0, Faults::slow_disks());
        net.run_for(5 * SECOND);
        let leader = net.leader();
        assert!(leader.is_some() && net.committed() > 0, "seed {seed}");
        net.run_for(10 * SECOND);
        assert_eq!(net.leader(), leader, "seed {seed}");
    }
}

/// Q12, L12 (what Q08 broke): who hears nobody asks for pre-votes and raises no epoch, so that nobody is disturbed when it is back.
#[test]
fn a_member_that_hears_nobody_raises_no_epoch() {
    let mut net = Net::new(3, 3, 0, Faults::none());
    net.run_for(5 * SECOND);
    let (epoch, leader) = net.leader().unwrap();
    let other = (0..3).find(|member| *member != leader).unwrap();
    // It sends and hears nothing back.
    net.cut_towards(other);
    net.run_for(30 * SECOND);
    assert_eq!(net.highest_epoch(), epoch);
    net.heal();
    net.run_for(5 * SECOND);
    assert_eq!(net.leader(), Some((epoch, leader)));
    net.expect_converged("after it was heard again");
}

/// Q04 (KAFKA-15489): a leader that nobody fetches from resigns, and the others go on.
#[test]
fn a_leader_that_hears_nobody_resigns() {
    let mut net = Net::new(4, 3, 0, Faults::none());
    net.run_for(5 * SECOND);
    let (epoch, leader) = net.leader().unwrap();
    net.cut_towards(leader);
    net.run_for(10 * SECOND);
    assert_ne!(net.role_of(leader), "leader");
    let (next, _) = net.leader().expect("the others elect one");
    assert!(next > epoch);
}

/// L5: nobody tells observers who leads. Those of a leader that is gone for good ask the others.
#[test]
fn observers_find_the_leader_after_the_one_they_knew() {
    let mut net = Net::new(6, 3, 2, Faults::none());
    net.run_for(5 * SECOND);
    let (epoch, leader) = net.leader().unwrap();
    net.end(leader);
    net.run_for(15 * SECOND);
    assert!(net.leader().unwrap().0 > epoch);
    for observer in [3, 4] {
        let behind = net.committed() as Offset - net.high_watermark_of(observer);
        assert!(behind < 20, "{observer} is {behind} behind");
    }
}

/// Of a question that means another voter nothing is applied, its epoch neither.
#[test]
fn who_is_not_meant_stays_as_it_is() {
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let found = (ElectionState::default(), LogFacts::default());
    let voters = Voters::new([key(1), key(2), key(3)]);
    let mut quorum = Quorum::open(QuorumOptions::default(), key(1), voters, found, &mut scene);
    let (last, voter) =
        (LogPosition { epoch: 8, offset: 9 }, ReplicaKey { id: BrokerId(1), directory: key(7).directory });
    let vote = Question::Vote { epoch: 9, candidate: key(2), voter, last, is_pre_vote: false };
    let begin = Question::BeginQuorumEpoch { epoch: 9, leader: BrokerId(2), voter };
    scene.acts.clear();
    for question in [vote, begin] {
        quorum.on_question(&mut scene, RequestId(1), question);
        let standing = Standing { epoch: 0, leader: None };
        let answer = Answer { standing, said: Err(ErrorCode::InvalidVoterKey) };
        assert_eq!(std::mem::take(scene.acts), [Act::Answer { request: RequestId(1), answer }]);
    }
}

/// A Fetch from the future is refused. Of a member that may have been asked for its vote there the epoch is heeded, or it would
/// be behind for ever; of anybody else it is not.
#[test]
fn a_fetch_from_a_later_epoch_is_refused_and_heeded_of_members_alone() {
    let key = |id| ReplicaKey { id: BrokerId(id), directory: DirectoryId::default() };
    for (asker, epoch) in [(9, 1), (2, 7)] {
        let (mut rng, mut acts) = (Rng::new(1), Vec::new());
        let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
        let found = (ElectionState::default(), LogFacts::default());
        let voters = Voters::new([key(1)]);
        let mut quorum = Quorum::open(QuorumOptions::default(), key(1), voters, found, &mut scene);
        quorum.know([BrokerId(2)]);
        scene.now = quorum.next_deadline().unwrap();
        quorum.on_tick(&mut scene);
        quorum.on_persisted(&mut scene, 1);
        quorum.on_persisted(&mut scene, 2);
        assert!(quorum.is_leader());
        scene.acts.clear();
        let question = Question::Fetch {
            epoch: 7,
            replica: key(asker),
            from: LogPosition::default(),
            bytes_max: 900,
            high_watermark: 0,
        };
        quorum.on_question(&mut scene, RequestId(5), question);
        let standing = Standing { epoch: 1, leader: Some(BrokerId(1)) };
        let answer = Answer { standing, said: Err(ErrorCode::UnknownLeaderEpoch) };
        assert_eq!(scene.acts.first(), Some(&Act::Answer { request: RequestId(5), answer }));
        assert_eq!((quorum.is_leader(), quorum.standing().epoch), (epoch == 1, epoch));
    }
}

/// A leader that stops tells the others, who do not wait for a time-out.
#[test]
fn a_leader_that_stops_hands_over() {
    let mut net = Net::new(5, 3, 0, Faults::none());
    net.run_for(5 * SECOND);
    let (epoch, leader) = net.leader().unwrap();
    net.resign(leader);
    net.run_for(Duration::from_millis(500));
    let (next, other) = net.leader().expect("another leads soon");
    assert!(next > epoch && other != leader);
}

/// Q1, Q2, Q3, Q4, Q5, Q6 and Q7 hold after every step, whatever is lost, late, twice, cut, killed or without power; then L1
/// and L4. What Q02, Q03 and Q09 broke is found here.
#[test]
fn nothing_is_broken_by_faults() {
    let mut elections = 0;
    for seed in 0..80 {
        let mut net = Net::new(seed, [3, 3, 5][seed as usize % 3], seed as usize % 2, Faults::draw(seed));
        net.run_for(20 * SECOND);
        net.heal();
        net.run_for(20 * SECOND);
        net.expect_converged(&format!("seed {seed}"));
        elections += net.highest_epoch();
    }
    assert!(elections > 160, "{elections} epochs: the faults are too gentle to show anything");
}

/// Who stores a snapshot for long looks for a leader meanwhile. What it is answered then is about the log that was.
#[test]
fn an_answer_about_the_log_before_a_snapshot_is_not_heard() {
    let key = |id| ReplicaKey { id: BrokerId(id), directory: DirectoryId::default() };
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let (leader, snapshot) = (BrokerId(2), LogPosition { epoch: 1, offset: 84 });
    let state = ElectionState { epoch: 1, leader: Some(leader), voted: None };
    let voters = Voters::new([key(1), key(2), key(3)]);
    let mut quorum = Quorum::open(QuorumOptions::default(), key(1), voters, (state, LogFacts::default()), &mut scene);
    let asked = scene.acts.iter().find_map(|act| match act {
        Act::Ask { to, ask, question: Question::Fetch { .. } } if *to == leader => Some(*ask),
        _ => None,
    });
    quorum.on_snapshot_loaded(&mut scene, snapshot);
    scene.acts.clear();
    let answer = Answer { standing: quorum.standing(), said: Ok(Said::BelowStart { snapshot }) };
    quorum.on_answer(&mut scene, leader, asked.expect("a first Fetch"), answer);
    assert!(scene.acts.is_empty(), "{:?}", scene.acts);
}

/// The record that made it a voter is cut off while it asks who would vote for it. Nobody tells an observer who leads.
#[test]
fn who_may_stand_no_more_follows_the_leader_that_it_knows() {
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let found = (ElectionState { epoch: 1, leader: Some(BrokerId(2)), voted: None }, LogFacts::default());
    let mut quorum = Quorum::open(QuorumOptions::default(), key(1), Voters::new([1, 2, 3].map(key)), found, &mut scene);
    scene.now = scene.now + 10 * SECOND;
    quorum.on_tick(&mut scene);
    assert_eq!(quorum.role().name(), "prospective");
    quorum.set_voters(&mut scene, Voters::new([2, 3].map(key)));
    assert_matches!(quorum.role(), Role::Follower(follower) if follower.leader == BrokerId(2));
}

fn key(id: i32) -> ReplicaKey {
    ReplicaKey { id: BrokerId(id), directory: DirectoryId([id as u8; 16]) }
}

/// Member 1 of three, which leads epoch 1 and has ten records of it.
fn leader(scene: &mut Scene<'_>) -> Quorum {
    let (voters, found) = (Voters::new([1, 2, 3].map(key)), (ElectionState::default(), LogFacts::default()));
    let mut quorum = Quorum::open(QuorumOptions::default(), key(1), voters, found, scene);
    quorum.enter_candidate(scene, 1);
    quorum.on_persisted(scene, 1);
    quorum.on_vote_answer(scene, BrokerId(2), true);
    quorum.on_persisted(scene, 2);
    quorum.on_appended(scene, 1, 10);
    quorum.on_synced(scene, 10);
    assert!(quorum.is_leader());
    quorum
}

fn fetch(id: i32, offset: Offset) -> Question {
    Question::Fetch {
        epoch: 1,
        replica: key(id),
        from: LogPosition { epoch: 1, offset },
        bytes_max: 900,
        high_watermark: 0,
    }
}

/// It says so until an operator changes who votes.
#[test]
fn a_voter_on_another_disk_is_told_who_leads_only_as_often_as_one_that_does_not_fetch() {
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let (mut quorum, mut told_at) = (leader(&mut scene), Vec::new());
    while told_at.len() < 3 {
        for act in std::mem::take(scene.acts) {
            if let Act::Ask { to: to @ BrokerId(3), ask, question: Question::BeginQuorumEpoch { .. } } = act {
                told_at.push(scene.now);
                let answer = Answer { standing: quorum.standing(), said: Err(ErrorCode::InvalidVoterKey) };
                quorum.on_answer(&mut scene, to, ask, answer);
            }
        }
        assert!(quorum.is_leader(), "{told_at:?}");
        scene.now = quorum.next_deadline().unwrap();
        quorum.on_tick(&mut scene);
    }
    assert_eq!(told_at, [0, 1_000, 2_000].map(Instant::from_millis));
}

/// It would be kept, and spread, and no election could follow it.
#[test]
fn no_question_takes_a_member_to_the_last_epochs() {
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let mut quorum = leader(&mut scene);
    let last = LogPosition::default();
    let vote = |epoch| Question::Vote { epoch, candidate: key(2), voter: key(1), last, is_pre_vote: false };
    for epoch in [LEAP_MAX + 1, LEADER_EPOCH_MAX, LeaderEpoch::MAX] {
        let begin = Question::BeginQuorumEpoch { epoch, leader: BrokerId(2), voter: key(1) };
        let fetch = Question::Fetch { epoch, replica: key(2), from: last, bytes_max: 900, high_watermark: 0 };
        for question in [vote(epoch), begin, fetch] {
            scene.acts.clear();
            quorum.on_question(&mut scene, RequestId(1), question);
            let standing = Standing { epoch: 1, leader: Some(BrokerId(1)) };
            let answer = Answer { standing, said: Err(ErrorCode::InvalidRequest) };
            assert_eq!(*scene.acts, [Act::Answer { request: RequestId(1), answer }]);
        }
    }
    // From as far as one can leap, elections go on.
    for epoch in [LEAP_MAX, LEAP_MAX + 1] {
        quorum.on_question(&mut scene, RequestId(1), vote(epoch));
        assert_eq!(quorum.standing().epoch, epoch);
    }
}

#[test]
fn an_observer_that_fetches_no_more_is_not_caught_up() {
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let mut quorum = leader(&mut scene);
    quorum.on_question(&mut scene, RequestId(1), fetch(4, 10));
    assert!(quorum.is_caught_up(scene.now + SECOND, key(4)));
    assert!(!quorum.is_caught_up(scene.now + QuorumOptions::default().fetch_timeout, key(4)));
}

#[test]
fn an_observer_is_told_of_if_it_has_an_id_and_for_five_minutes() {
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let mut quorum = leader(&mut scene);
    quorum.on_question(&mut scene, RequestId(1), fetch(4, 10));
    quorum.on_question(&mut scene, RequestId(2), fetch(-1, 10));
    let told = [299, 300].map(|seconds| quorum.described(scene.now + seconds * SECOND).unwrap().observers.len());
    assert_eq!(told, [1, 0]);
}

#[test]
fn who_resigns_names_the_furthest_first() {
    let (mut rng, mut acts) = (Rng::new(1), Vec::new());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    let mut quorum = leader(&mut scene);
    quorum.on_question(&mut scene, RequestId(1), fetch(2, 4));
    quorum.on_question(&mut scene, RequestId(2), fetch(3, 9));
    quorum.resign(&mut scene);
    let told = scene.acts.iter().filter_map(|act| match act {
        Act::Ask { question: Question::EndQuorumEpoch { successors, .. }, .. } => Some(&successors[..]),
        _ => None,
    });
    assert_eq!(told.collect::<Vec<_>>(), [[key(3), key(2)]; 2]);
}

/// Q8. It would offer records that its log has let go of.
#[test]
fn the_log_begins_at_a_snapshot_though_the_high_watermark_is_not_known_again_yet() {
    let (mut rng, mut acts, mut log) = (Rng::new(1), Vec::new(), LogFacts::default());
    let mut scene = Scene { now: Instant(0), rng: &mut rng, acts: &mut acts };
    log.append(2, 9);
    let (voters, found) = (Voters::new([key(1), key(2), key(3)]), (ElectionState::default(), log));
    let mut quorum = Quorum::open(QuorumOptions::default(), key(1), voters, found, &mut scene);
    let snapshot = LogPosition { epoch: 2, offset: 5 };
    quorum.on_log_start(snapshot);
    assert_eq!((quorum.high_watermark(), quorum.log.first()), (0, snapshot));
}
