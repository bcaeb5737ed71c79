//! DescribeConfigs and IncrementalAlterConfigs.

mod values;

use std::sync::Mutex;

use kafka_wire::{
    AlterConfigsRequest, ConsumerGroupHeartbeatRequest, DescribeConfigsRequest, DescribeConfigsResponse,
    IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse, alter_configs_request,
    describe_configs_request::DescribeConfigsResource,
    describe_configs_response::DescribeConfigsResourceResult,
    incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig},
};
use kafka_wire_core::StrBytes;
use ottla_core::{
    config::{BrokerConfig, GroupConfig, InertConfig, TopicConfig},
    wire::Api,
};

use super::{Both, compare, compare_clusters, groups::find, transactions::begin, with};

const TOPIC: i8 = 2;
const BROKER: i8 = 4;
const GROUP: i8 = 32;

/// Where a value comes from.
const DEFAULT_OF_CLUSTER: i8 = 3;
const DEFAULT: i8 = 5;

const SET: i8 = 0;
const DELETE: i8 = 1;
const APPEND: i8 = 2;
const SUBTRACT: i8 = 3;

/// Whoever alters the broker that all share, or looks at all its configs, does so alone.
static BROKER_CONFIGS: Mutex<()> = Mutex::new(());

fn describing(kind: i8, name: &str, keys: Option<&[&str]>) -> DescribeConfigsRequest {
    with(|request: &mut DescribeConfigsRequest| {
        request.resources = vec![with(|resource: &mut DescribeConfigsResource| {
            resource.resource_type = kind;
            resource.resource_name = StrBytes::from(name);
            resource.configuration_keys = keys.map(|keys| keys.iter().map(|key| StrBytes::from(*key)).collect());
        })];
    })
}

/// Ours has fewer configs, words of its own to explain them and refusals, and a topic's name for what Kafka calls `log.…` in
/// a broker. Of retention and rolling by time Kafka tells no defaults, and `min.insync.replicas` it has set for the cluster.
fn settle_described(answer: &mut DescribeConfigsResponse) {
    for result in &mut answer.results {
        let is_ours = |config: &DescribeConfigsResourceResult| match (result.resource_type, &*config.name) {
            (TOPIC, name) => TopicConfig::row(name).is_some() || InertConfig::row(name).is_some(),
            (GROUP, name) => GroupConfig::row(name).is_some(),
            (_, name) => BrokerConfig::row(name).is_some(),
        };
        result.error_message = result.error_message.as_ref().map(|_| StrBytes::from("words"));
        result.configs.retain(is_ours);
        if result.resource_type == BROKER && result.resource_name.is_empty() {
            result.configs.retain(|config| &*config.name != "min.insync.replicas");
        }
        result.configs.sort_by(|left, right| left.name.cmp(&right.name));
        result.configs.iter_mut().for_each(settle_config);
    }
}

fn settle_config(config: &mut DescribeConfigsResourceResult) {
    config.documentation = config.documentation.as_ref().map(|_| StrBytes::from("words"));
    config.synonyms.iter_mut().for_each(|synonym| synonym.name = config.name.clone());
    match &*config.name {
        "log.retention.ms" | "log.roll.ms" | "log.roll.jitter.ms" if config.config_source == DEFAULT => {
            config.value = None;
            config.synonyms.clear();
        }
        "retention.ms" | "segment.ms" | "segment.jitter.ms" => {
            config.synonyms.retain(|synonym| synonym.source != DEFAULT)
        }
        "min.insync.replicas" => {
            config.synonyms.retain(|synonym| synonym.source != DEFAULT_OF_CLUSTER);
            if config.config_source == DEFAULT_OF_CLUSTER {
                config.config_source = DEFAULT;
            }
        }
        _ => {}
    }
}

#[test]
fn configs_are_described() {
    let _alone = BROKER_CONFIGS.lock();
    compare(|both| {
        both.create("described", 1, &[("retention.ms", "1000"), ("compression.type", "lz4")]);
        for version in Api::DescribeConfigs.served() {
            let mut describe = |what: &str, request: DescribeConfigsRequest| {
                both.ask_settled(what, version, |_| request.clone(), settle_described);
            };
            for (synonyms, documentation) in [(false, false), (true, false), (false, version >= 3)] {
                for (kind, name) in [(TOPIC, "described"), (BROKER, "1")] {
                    let mut request = describing(kind, name, None);
                    request.include_synonyms = synonyms;
                    if version >= 3 {
                        request.include_documentation = documentation;
                    }
                    describe(&format!("{name} {synonyms} {documentation}"), request);
                }
            }
            describe("one", describing(TOPIC, "described", Some(&["retention.ms"])));
            describe("an unknown one", describing(TOPIC, "described", Some(&["no.such.config", "retention.ms"])));
            describe("one twice", describing(TOPIC, "described", Some(&["retention.ms", "retention.ms"])));
            describe("no keys", describing(TOPIC, "described", Some(&[])));
            describe("a missing topic", describing(TOPIC, "described-missing", None));
            describe("a bad name", describing(TOPIC, "described missing", None));
            describe("an empty name", describing(TOPIC, "", None));
            describe("all brokers", describing(BROKER, "", None));
            describe("another broker", describing(BROKER, "2", None));
            describe("no broker", describing(BROKER, "one", None));
            for kind in [0, 1, 3, 5, 99, -1] {
                describe(&format!("type {kind}"), describing(kind, "described", None));
            }
            let mut twice = describing(TOPIC, "described", Some(&["retention.ms"]));
            twice.resources.extend(describing(BROKER, "1", Some(&["num.io.threads"])).resources);
            twice.resources.extend(twice.resources.clone());
            describe("several", twice);
            describe("nothing", DescribeConfigsRequest::default());
        }
    });
}

type Edit<'a> = (&'a str, i8, Option<&'a str>);

fn altering(kind: i8, name: &str, edits: &[Edit<'_>]) -> IncrementalAlterConfigsRequest {
    with(|request: &mut IncrementalAlterConfigsRequest| {
        request.resources = vec![with(|resource: &mut AlterConfigsResource| {
            resource.resource_type = kind;
            resource.resource_name = StrBytes::from(name);
            let edits = edits.iter().map(|(name, operation, value)| {
                with(|config: &mut AlterableConfig| {
                    config.name = StrBytes::from(*name);
                    config.config_operation = *operation;
                    config.value = value.map(StrBytes::from);
                })
            });
            resource.configs = edits.collect();
        })];
    })
}

fn settle_altered(answer: &mut IncrementalAlterConfigsResponse) {
    answer.responses.sort_by(|left, right| {
        (left.resource_type, &left.resource_name).cmp(&(right.resource_type, &right.resource_name))
    });
}

fn alter(both: &mut Both, version: i16, request: &IncrementalAlterConfigsRequest, what: &str) {
    both.ask_settled(what, version, |_| request.clone(), settle_altered);
}

#[test]
fn internal_topics_are_compacted_and_not_compressed_whatever_the_broker_says() {
    compare(|both| {
        find(both);
        begin(both, "described");
        for topic in ["__consumer_offsets", "__transaction_state"] {
            let request = describing(TOPIC, topic, Some(&["cleanup.policy", "compression.type"]));
            both.ask_settled(topic, 4, |_| request.clone(), settle_described);
        }
    });
}

#[test]
fn configs_are_altered_or_refused() {
    compare(|both| {
        for version in Api::IncrementalAlterConfigs.served() {
            let name = format!("altered-{version}");
            both.create(&name, 1, &[("retention.ms", "1000")]);
            let cases: &[(&str, &[Edit<'_>])] = &[
                ("set", &[("segment.bytes", SET, Some("2000000"))]),
                ("two", &[("segment.bytes", SET, Some("3000000")), ("retention.bytes", SET, Some("5"))]),
                ("delete", &[("retention.bytes", DELETE, None)]),
                ("delete what is not set", &[("retention.bytes", DELETE, None)]),
                ("delete with a value", &[("retention.ms", DELETE, Some("7"))]),
                ("nothing", &[]),
                ("unknown", &[("no.such.config", SET, Some("1"))]),
                ("unknown deleted", &[("no.such.config", DELETE, None)]),
                ("no number", &[("retention.ms", SET, Some("many"))]),
                ("out of range", &[("retention.ms", SET, Some("-2"))]),
                ("no value", &[("retention.ms", SET, None)]),
                ("an empty value", &[("retention.ms", SET, Some(""))]),
                ("one good, one bad", &[("retention.ms", SET, Some("9")), ("segment.ms", SET, Some("x"))]),
                ("twice", &[("retention.ms", SET, Some("9")), ("retention.ms", DELETE, None)]),
                ("append to a number", &[("retention.ms", APPEND, Some("1"))]),
                ("subtract from a number", &[("retention.ms", SUBTRACT, Some("1"))]),
                ("spaces", &[("retention.bytes", SET, Some(" 7 "))]),
                ("upper case", &[("compression.type", SET, Some("GZIP"))]),
            ];
            for (what, edits) in cases {
                let mut request = altering(TOPIC, &name, edits);
                alter(both, version, &request, what);
                request.validate_only = true;
                alter(both, version, &request, &format!("{what}, only checked"));
                both.catch_up();
                let now = format!("configs after {what}");
                both.ask_settled(&now, 4, |_| describing(TOPIC, &name, None), settle_described);
            }
        }
    });
}

#[test]
fn lists_begin_as_their_default_and_values_are_told_in_one_way() {
    let story = |name: &'static str| {
        move |both: &mut Both| {
            both.create(name, 1, &[]);
            let cases: &[&[Edit<'_>]] = &[
                &[("cleanup.policy", APPEND, Some("compact"))],
                &[("cleanup.policy", APPEND, Some("delete"))],
                &[("cleanup.policy", SUBTRACT, Some("delete"))],
                &[("cleanup.policy", DELETE, None)],
                &[("cleanup.policy", SUBTRACT, Some("compact"))],
                &[("cleanup.policy", SET, Some("compact, delete"))],
                &[("min.cleanable.dirty.ratio", SET, Some("0.50")), ("retention.ms", SET, Some("+007"))],
                &[("min.cleanable.dirty.ratio", SET, Some("0.0001"))],
                &[("min.cleanable.dirty.ratio", SET, Some("0.00025"))],
                &[("unclean.leader.election.enable", SET, Some("True"))],
                &[("min.compaction.lag.ms", SET, Some("1000"))],
                &[("max.compaction.lag.ms", SET, Some("10"))],
            ];
            for edits in cases {
                alter(both, 1, &altering(TOPIC, name, edits), &format!("{edits:?}"));
                both.catch_up();
                let mut request = describing(TOPIC, name, None);
                request.include_synonyms = true;
                both.ask_settled(&format!("after {edits:?}"), 4, |_| request.clone(), settle_described);
            }
        }
    };
    compare(story("with-lists"));
    compare_clusters(story("with-lists-in-a-cluster"));
}

#[test]
fn configs_without_effect_are_kept_and_told() {
    let story = |name: &'static str| {
        move |both: &mut Both| {
            both.create(name, 1, &[("preallocate", "true")]);
            let edits = [("flush.ms", SET, Some("0100")), ("remote.storage.enable", SET, Some("false"))];
            alter(both, 1, &altering(TOPIC, name, &edits), "set");
            both.catch_up();
            both.ask_settled("told", 4, |_| describing(TOPIC, name, None), settle_described);
            let request = altering(TOPIC, name, &[("remote.storage.enable", SET, Some("true"))]);
            both.ask_settled(
                "remote storage",
                1,
                |_| request.clone(),
                |answer: &mut IncrementalAlterConfigsResponse| {
                    answer.responses.iter_mut().for_each(|told| told.error_message = None);
                },
            );
        }
    };
    compare(story("with-inert"));
    compare_clusters(story("with-inert-in-a-cluster"));
}

#[test]
fn a_group_goes_by_configs_of_its_own() {
    const SESSION: &str = "consumer.session.timeout.ms";
    const HEARTBEAT: &str = "consumer.heartbeat.interval.ms";
    let story = |name: &'static str| {
        move |both: &mut Both| {
            let cases: &[&[Edit<'_>]] = &[
                &[],
                &[(SESSION, SET, Some("60000"))],
                &[(SESSION, SET, Some("60001"))],
                &[(SESSION, SET, Some("44999"))],
                &[(SESSION, SET, Some("0"))],
                &[(SESSION, SET, Some("soon"))],
                &[(SESSION, APPEND, Some("50000"))],
                &[(HEARTBEAT, SET, Some("4999"))],
                &[(HEARTBEAT, SET, Some("15001"))],
                &[("no.such.config", SET, Some("1"))],
                &[(HEARTBEAT, SET, Some("7000")), (SESSION, DELETE, None)],
            ];
            for edits in cases {
                alter(both, 1, &altering(GROUP, name, edits), &format!("{edits:?}"));
                both.catch_up();
                let mut request = describing(GROUP, name, None);
                request.include_synonyms = true;
                both.ask_settled(&format!("after {edits:?}"), 4, |_| request.clone(), settle_described);
            }
            alter(both, 1, &altering(GROUP, "", &[(SESSION, SET, Some("50000"))]), "no name");
            both.ask_settled("no name", 4, |_| describing(GROUP, "", None), settle_described);
            let joining = with(|request: &mut ConsumerGroupHeartbeatRequest| {
                (request.group_id, request.member_id) = (name.into(), "member".into());
                (request.rebalance_timeout_ms, request.topic_partitions) = (1_000, Some(Vec::new()));
                request.subscribed_topic_names = Some(Vec::new());
            });
            find(both);
            for side in [&mut both.kafka, &mut both.ours] {
                let told = side.ask(1, &joining).answer().expect("an answer");
                assert_eq!(told.heartbeat_interval_ms, 7_000, "{}: {told:?}", side.name);
            }
        }
    };
    compare(story("with-configs"));
    compare_clusters(story("with-configs-in-a-cluster"));
}

/// Differs: in a cluster any broker takes what is meant for another.
fn is_forwarded_unchecked(both: &Both, kind: i8, name: &str) -> bool {
    (kind, name) == (BROKER, "2") && both.is_of_cluster()
}

#[test]
fn resources_that_cannot_be_altered() {
    compare(|both| {
        both.create("unaltered", 1, &[]);
        let edits: &[Edit<'_>] = &[("retention.ms", SET, Some("9"))];
        for version in Api::IncrementalAlterConfigs.served() {
            for (kind, name) in [
                (TOPIC, "unaltered-missing"),
                (TOPIC, "unaltered missing"),
                (TOPIC, ""),
                (BROKER, "2"),
                (BROKER, "one"),
                (0, "unaltered"),
                (99, "unaltered"),
            ] {
                if !is_forwarded_unchecked(both, kind, name) {
                    alter(both, version, &altering(kind, name, edits), &format!("type {kind}, {name:?}"));
                }
            }
            let mut twice = altering(TOPIC, "unaltered", edits);
            twice.resources.extend(twice.resources.clone());
            alter(both, version, &twice, "twice");
            let mut several = altering(TOPIC, "unaltered", edits);
            several.resources.extend(altering(TOPIC, "unaltered-missing", edits).resources);
            alter(both, version, &several, "several");
            alter(both, version, &IncrementalAlterConfigsRequest::default(), "nothing");
        }
    });
}

#[test]
fn older_clients_name_all_configs_at_once() {
    compare(|both| alter_whole(both, "altered-whole"));
    compare_clusters(|both| alter_whole(both, "altered-whole-in-a-cluster"));
}

fn alter_whole(both: &mut Both, prefix: &str) {
    for version in Api::AlterConfigs.served() {
        let name = format!("{prefix}-{version}");
        both.create(&name, 1, &[("segment.bytes", "2000000")]);
        type Configs<'a> = &'a [(&'a str, Option<&'a str>)];
        let cases: &[(&str, i8, &str, Configs<'_>)] = &[
            ("one", TOPIC, &name, &[("retention.ms", Some("7"))]),
            ("others", TOPIC, &name, &[("retention.bytes", Some("7")), ("compression.type", Some("zstd"))]),
            ("no value", TOPIC, &name, &[("retention.ms", None)]),
            ("a bad value", TOPIC, &name, &[("retention.ms", Some("many"))]),
            ("unknown", TOPIC, &name, &[("no.such.config", Some("1"))]),
            ("one twice", TOPIC, &name, &[("retention.ms", Some("7")), ("retention.ms", Some("8"))]),
            ("none", TOPIC, &name, &[]),
            ("a missing topic", TOPIC, "altered-whole-missing", &[("retention.ms", Some("7"))]),
            ("another broker", BROKER, "2", &[("num.io.threads", Some("9"))]),
            ("no such type", 99, &name, &[]),
        ];
        for (what, kind, name, configs) in cases {
            if is_forwarded_unchecked(both, *kind, name) {
                continue;
            }
            let resource = with(|resource: &mut alter_configs_request::AlterConfigsResource| {
                (resource.resource_type, resource.resource_name) = (*kind, StrBytes::from(*name));
                let configs = configs.iter().map(|(name, value)| {
                    with(|config: &mut alter_configs_request::AlterableConfig| {
                        (config.name, config.value) = (StrBytes::from(*name), value.map(StrBytes::from));
                    })
                });
                resource.configs = configs.collect();
            });
            for validate_only in [true, false] {
                let request = with(|request: &mut AlterConfigsRequest| {
                    (request.resources, request.validate_only) = (vec![resource.clone()], validate_only);
                });
                both.ask(&format!("{what}, {validate_only}"), version, |_| request.clone());
                both.catch_up();
                let now = format!("configs after {what}, {validate_only}");
                both.ask_settled(&now, 4, |_| describing(TOPIC, name, None), settle_described);
            }
        }
    }
}

/// Restores what it changes: the broker is everyone's.
#[test]
fn a_broker_is_altered() {
    let _alone = BROKER_CONFIGS.lock();
    compare(|both| {
        for version in Api::IncrementalAlterConfigs.served() {
            let cases: &[(&str, &[Edit<'_>])] = &[
                ("set", &[("num.io.threads", SET, Some("9"))]),
                ("none", &[("num.io.threads", SET, Some("0"))]),
                ("no number", &[("num.io.threads", SET, Some("x"))]),
                ("fixed", &[("num.partitions", SET, Some("2"))]),
                ("fixed deleted", &[("num.partitions", DELETE, None)]),
                ("delete", &[("num.io.threads", DELETE, None)]),
            ];
            for (what, edits) in cases {
                alter(both, version, &altering(BROKER, "1", edits), what);
                both.catch_up();
                let request = describing(BROKER, "1", Some(&["num.io.threads", "num.partitions"]));
                both.ask_settled(&format!("configs after {what}"), 4, |_| request.clone(), settle_described);
            }
        }
    });
}
