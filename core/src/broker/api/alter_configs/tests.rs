use kafka_wire::alter_configs_request::AlterableConfig as AskedConfig;

use super::*;
use crate::{broker::tests::TestBroker, wire::Api};

#[test]
fn what_is_named_twice_is_not_looked_up() {
    let mut request = AlterConfigsRequest::default();
    request.resources = vec![Asked::default(); 2];
    let edits = as_edits(&request, |_| vec!["retention.ms".to_owned()]);
    assert!(edits.resources.len() == 2 && edits.resources.iter().all(|resource| resource.configs.is_empty()));
}

#[test]
fn a_topic_has_what_is_named_and_nothing_else() {
    let mut broker = TestBroker::new();
    broker.with_topic("topic", 1, &[("retention.ms", "5"), ("segment.bytes", "2000000")]);
    let mut config = AskedConfig::default();
    (config.name, config.value) = ("retention.ms".into(), Some("7".into()));
    let mut resource = Asked::default();
    (resource.resource_type, resource.resource_name) = (TOPIC_RESOURCE, "topic".into());
    resource.configs = vec![config];
    let mut request = AlterConfigsRequest::default();
    request.resources = vec![resource];
    for version in Api::AlterConfigs.served() {
        let asked = broker.ask((Api::AlterConfigs, version), &request, Topics::on_alter_configs);
        let [done, failed, _]: [AlterConfigsResponse; 3] = asked.answers();
        assert_eq!((done.responses[0].error_code, &*done.responses[0].resource_name), (0, "topic"));
        assert_eq!(failed.responses[0].error_code, ErrorCode::KafkaStorageError.code());
        broker.commit();
        let overrides = &broker.topics.catalog.topic_named("topic").unwrap().overrides;
        assert_eq!(overrides.iter().collect::<Vec<_>>(), [(&"retention.ms".to_owned(), &"7".to_owned())]);
    }
}
