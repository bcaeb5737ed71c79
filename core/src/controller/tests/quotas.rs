use super::*;

pub(super) fn quota(subject: &[(&str, Option<&str>)], key: &str, value: Option<f64>) -> QuotaAlteration {
    let subject = subject.iter().map(|(kind, name)| (text(kind), name.map(text)));
    QuotaAlteration { subject: subject.collect(), edits: vec![QuotaEdit { key: key.into(), value }] }
}

#[test]
fn quotas_are_set_changed_and_taken_back() {
    let mut cluster = Cluster::new();
    let user = [("user", Some("a")), ("client-id", None)];
    for (value, records) in [(Some(10.0), 1), (Some(10.0), 0), (Some(20.0), 1), (None, 1), (None, 0)] {
        let alterations = [quota(&user, "producer_byte_rate", value)];
        let decision = cluster.controller.alter_client_quotas(&alterations, false);
        let (written, reply) = cluster.carry_out(decision);
        assert_eq!((written.len(), &reply[..]), (records, &[Ok(())][..]), "{value:?}");
    }
    assert!(cluster.image().quotas().is_empty());
}

#[test]
fn quotas_that_cannot_be_are_refused() {
    let cluster = Cluster::new();
    let user = [("user", Some("a"))];
    let refused = [
        quota(&user, "producer_byte_rate", Some(0.0)),
        quota(&user, "producer_byte_rate", Some(f64::NAN)),
        quota(&user, "producer_byte_rate", Some(1.5)),
        quota(&user, "connection_creation_rate", Some(1.0)),
        quota(&[], "producer_byte_rate", Some(1.0)),
        quota(&[("topic", Some("a"))], "producer_byte_rate", Some(1.0)),
        quota(&[("ip", Some("a")), ("user", Some("a"))], "connection_creation_rate", Some(1.0)),
        quota(&[("ip", Some("here"))], "connection_creation_rate", Some(1.0)),
        quota(&[("ip", Some("10.0.0.1"))], "connection_creation_rate", Some(1e10)),
        quota(&[("user", Some(""))], "producer_byte_rate", Some(1.0)),
    ];
    for alteration in refused {
        let decision = cluster.controller.alter_client_quotas(std::slice::from_ref(&alteration), false);
        assert_eq!(error(&decision.reply[0]), ErrorCode::InvalidRequest, "{alteration:?}");
        assert_eq!(decision.records, []);
    }
    let fine =
        [quota(&user, "request_percentage", Some(1.5)), quota(&[("ip", None)], "connection_creation_rate", Some(3.0))];
    assert_eq!(cluster.controller.alter_client_quotas(&fine, false).reply, [Ok(()), Ok(())]);
}

/// P3.
#[test]
fn names_of_entities_are_bounded() {
    let named =
        |bytes| quota(&[("user", Some(&"u".repeat(bytes))), ("client-id", None)], "producer_byte_rate", Some(1.0));
    let decision = Cluster::new().controller.alter_client_quotas(&[named(1_000), named(1_001)], false);
    assert_eq!((&decision.reply[0], error(&decision.reply[1])), (&Ok(()), ErrorCode::PolicyViolation));
}
