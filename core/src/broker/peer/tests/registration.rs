//! How a broker becomes a member, and stays one.

use super::*;

pub(super) fn registration() -> BrokerRegistrationRequest {
    let endpoint = |name: &str, port| Endpoint { name: name.into(), host: "broker".into(), port, security_protocol: 0 };
    BrokerRegistrationRequest {
        cluster_id: "a-cluster".to_owned(),
        broker: BrokerId(4),
        incarnation: IncarnationId([5; 16]),
        listeners: vec![endpoint("CLIENT", 9092), endpoint("BROKER", 9093)],
        features: vec![SupportedFeature {
            name: "metadata.version".into(),
            min_supported_version: 7,
            max_supported_version: 27,
        }],
        rack: Some("a".into()),
        directories: vec![DirectoryId([6; 16])],
        cordoned_directories: None,
        previous_epoch: 11,
    }
}

#[test]
fn a_broker_registers_and_lives() {
    let registration = registration();
    let errand = Errand::Register(Box::new(registration.clone()));
    let (ask, asked) = carried(&errand, &member(4), &member(2));
    assert_eq!(asked, Ok(Asked::Register(Box::new(registration.clone()))));
    assert_eq!(carried_back(&errand, ask, Reply::Registered(Ok(42))), Ok(Answered::Registered(42)));
    let taken = ErrorCode::DuplicateBrokerRegistration;
    assert_eq!(carried_back(&errand, ask, Reply::Registered(Err(taken))), Err(Lost::Refused(taken)));
    let heartbeat = Heartbeat {
        broker: BrokerId(4),
        epoch: 42,
        metadata_offset: 99,
        wants_fence: true,
        wants_shutdown: false,
        offline_directories: vec![DirectoryId([6; 16])],
        cordoned_directories: Some(Vec::new()),
    };
    let errand = Errand::Heartbeat(heartbeat.clone());
    let (ask, asked) = carried(&errand, &member(4), &member(2));
    assert_eq!(asked, Ok(Asked::Heartbeat(heartbeat)));
    let reply =
        HeartbeatReply { is_caught_up: true, is_fenced: false, in_controlled_shutdown: true, should_shut_down: true };
    let told = HeartbeatTold { is_caught_up: true, is_fenced: false, should_shut_down: true };
    assert_eq!(carried_back(&errand, ask, Reply::Heartbeat(Ok(reply))), Ok(Answered::Heartbeat(told)));
    let stale = ErrorCode::StaleBrokerEpoch;
    assert_eq!(carried_back(&errand, ask, Reply::Heartbeat(Err(stale))), Err(Lost::Refused(stale)));
}

#[test]
fn a_registration_that_says_nothing_of_the_run_before_shows_no_clean_end() {
    assert_eq!(broker_registration::read(Default::default()).previous_epoch, -1);
}
