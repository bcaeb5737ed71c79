//! Clients' requests on their way to the controller, and its answers on their way back.

use super::*;
use crate::broker::tests::TestBroker;

fn create_topics(version: i16, correlation: i32) -> Bytes {
    let mut request = kafka_wire::CreateTopicsRequest::default();
    request.timeout_ms = 5_000;
    let (client, limits) = (Some("someone".into()), kafka_wire::OutboundFrameLimits::new(1 << 20));
    let mut frame = BytesMut::new();
    kafka_wire::encode_request(&mut frame, correlation, client, &request, ApiVersion::new(version), limits).unwrap();
    frame.freeze().slice(4..)
}

/// The Envelope as the controller gets it, changed.
pub(super) fn opened(
    letter: Letter,
    change: impl FnOnce(&mut kafka_wire::EnvelopeRequest),
) -> (Ask, Result<crate::broker::request_queue::Request, ErrorCode>) {
    let frame = Errand::Forward(RequestId(9), letter).frame(&member(1), 7).unwrap().to_bytes();
    let (head, body) = RequestHead::decode(frame.slice(4..), Listener::Broker, 1 << 20).unwrap();
    let ask = ask_of(&head);
    let mut request = decode(ask, body).unwrap();
    change(&mut request);
    (ask, open(ask, &request))
}

#[test]
fn a_clients_request_travels_in_an_envelope_and_its_answer_back() {
    for (version, host) in Api::CreateTopics.served().zip([[10, 0, 0, 7].into(), [7_u8; 16].into()].into_iter().cycle())
    {
        let letter = Letter { frame: create_topics(version, 77), host };
        let (outer, request) = opened(letter.clone(), |_| {});
        let request = request.unwrap();
        assert_eq!((request.ask.api, request.ask.version, request.ask.correlation), (Api::CreateTopics, version, 77));
        assert_eq!((request.ask.request, request.host, &request.frame), (outer.request, host, &letter.frame));
        assert!(letter.frame.ends_with(&request.body));
        let errand = Errand::Forward(RequestId(9), letter);
        for told in [Ok(Bytes::from_static(b"an answer")), Err(ErrorCode::NotController)] {
            let Handled::Reply(frame) = TestBroker::new().turn_with_waits(|_, _, turn| seal(turn, outer, told.clone()))
            else {
                panic!("no answer")
            };
            let (_, body) = errand.split(frame.to_bytes().slice(4..)).unwrap();
            assert_eq!(errand.read(body), told.map(Answered::Forwarded).map_err(Lost::Refused));
        }
    }
}

#[test]
fn an_envelope_holds_what_is_forwarded_and_who_asks() {
    let letter = |frame: Bytes| Letter { frame, host: [127, 0, 0, 1].into() };
    let good = create_topics(7, 1);
    let mut metadata = BytesMut::from(&good[..]);
    metadata[1] = 3;
    let mut vote = BytesMut::from(&good[..]);
    vote[1] = 52;
    let mut unknown = BytesMut::from(&good[..]);
    unknown[3] = 99;
    let (invalid, principal) = (ErrorCode::InvalidRequest, ErrorCode::PrincipalDeserializationFailure);
    let refused = [
        (opened(letter(metadata.freeze()), |_| {}), invalid),
        (opened(letter(vote.freeze()), |_| {}), invalid),
        (opened(letter(unknown.freeze()), |_| {}), ErrorCode::UnsupportedVersion),
        (opened(letter(good.slice(..6)), |_| {}), invalid),
        (opened(letter(good.clone()), |request| request.client_host_address = Bytes::from_static(b"abc")), invalid),
        (opened(letter(good.clone()), |request| request.request_principal = None), principal),
        (
            opened(letter(good.clone()), |request| request.request_principal = Some(Bytes::from_static(b"\0\x01"))),
            principal,
        ),
        (
            opened(letter(good), |request| request.request_principal = Some(Bytes::from_static(b"\0\0\x05Us"))),
            principal,
        ),
    ];
    for ((_, request), error) in refused {
        assert_eq!(request.err(), Some(error));
    }
}

#[test]
fn an_answer_that_no_peer_would_read_is_an_error_of_its_envelope() {
    let letter = Letter { frame: create_topics(7, 77), host: [10, 0, 0, 7].into() };
    let (outer, _) = opened(letter.clone(), |_| {});
    let errand = Errand::Forward(RequestId(9), letter);
    let mut envelopes = crate::broker::wait::envelope::Envelopes::default();
    envelopes.on_opened(outer);
    let answer = Handled::Reply(Bytes::from(vec![0; 16 << 20]).into());
    let mut broker = TestBroker::new();
    let sealed = broker.turn_with_waits(|_, _, turn| envelopes.seal(turn, outer.request, answer));
    let Handled::Reply(frame) = sealed else { panic!("no answer") };
    assert_eq!(broker.refused(), [ErrorCode::MessageTooLarge]);
    let (_, body) = errand.split(frame.to_bytes().slice(4..)).unwrap();
    assert_eq!(errand.read(body).err(), Some(Lost::Refused(ErrorCode::MessageTooLarge)));
}
