//! Three members of the consumer protocol (KIP-848) that come, go, subscribe anew, let go late and miss answers.

use kafka_wire::{
    ConsumerGroupDescribeRequest, ConsumerGroupHeartbeatRequest, IncrementalAlterConfigsRequest,
    consumer_group_describe_response::Assignment,
    consumer_group_heartbeat_request::TopicPartitions,
    incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig},
};
use kafka_wire_core::Uuid;

use super::{DRAWS, Talk, compare_talks, seeds};
use crate::with_kafka::answers::{Side, compare, groups::find, text, with};

const TOPICS: [&str; 2] = ["divided", "divided.too"];

/// Of each of `TOPICS`.
type Partitions = [Vec<i32>; 2];

fn by_topic<'a>(side: &Side, topics: impl Iterator<Item = (Uuid, &'a Vec<i32>)>) -> Partitions {
    let mut all = Partitions::default();
    for (id, partitions) in topics {
        all[usize::from(id != side.topic_id(TOPICS[0]))].extend(partitions);
    }
    all.iter_mut().for_each(|partitions| partitions.sort_unstable());
    all
}

#[derive(Default)]
struct Member {
    seat: usize,
    run: u32,
    instance: Option<String>,
    /// 0: it is to join.
    epoch: i32,
    has_left: bool,
    given: Partitions,
    owned: Partitions,
}

impl Member {
    fn id(&self) -> String {
        format!("{}.{}", self.seat, self.run)
    }

    fn request(&self, talk: &Talk<'_>, epoch: i32) -> ConsumerGroupHeartbeatRequest {
        with(|request: &mut ConsumerGroupHeartbeatRequest| {
            (request.group_id, request.member_id, request.member_epoch) = (text(&talk.name), text(&self.id()), epoch);
            request.instance_id = self.instance.as_deref().map(text);
        })
    }

    fn beat(&mut self, talk: &mut Talk<'_>) {
        let is_joining = self.epoch == 0;
        // Differs: a static member may join again under the id that it has not left with.
        self.run += u32::from(is_joining && self.instance.is_some() && !self.has_left);
        self.has_left = false;
        let epoch = if is_joining || !talk.rng.one_in(3) { self.epoch } else { (self.epoch + talk.slip()).max(1) };
        let mut request = self.request(talk, epoch);
        // Differs: a member that subscribes to nothing.
        let topics = (is_joining || talk.rng.one_in(6))
            .then(|| talk.rng.one_of(&[&TOPICS[..], &TOPICS[..], &TOPICS[..1], &TOPICS[1..]]));
        request.subscribed_topic_names = topics.map(|topics| topics.iter().map(|topic| text(topic)).collect());
        if is_joining {
            (request.rebalance_timeout_ms, request.server_assignor) = (300_000, Some(text("range")));
        }
        if !talk.rng.one_in(3) {
            self.owned = self.given.clone();
        }
        let owned = (is_joining || !talk.rng.one_in(4)).then_some(&self.owned);
        request.topic_partitions = owned.map(|owned| {
            let topics = TOPICS.iter().zip(owned.clone()).filter(|(_, some)| !some.is_empty());
            topics
                .map(|(name, some)| {
                    with(|one: &mut TopicPartitions| (one.topic_id, one.partitions) = (talk.side.topic_id(name), some))
                })
                .collect()
        });
        let told = talk.ask(1, &request);
        let given = told
            .assignment
            .map(|given| by_topic(talk.side, given.topic_partitions.iter().map(|one| (one.topic_id, &one.partitions))));
        let what = format!("{} {:?} in {epoch} for {topics:?} with {owned:?}", self.id(), self.instance);
        talk.hear(what, (told.error_code, told.member_epoch, &given));
        if told.error_code != 0 {
            self.forget();
        } else if !talk.rng.one_in(10) {
            self.epoch = told.member_epoch;
            self.given = given.unwrap_or_else(|| self.given.clone());
        }
    }

    fn leave(&mut self, talk: &mut Talk<'_>) {
        let epoch = if self.instance.is_some() { talk.rng.one_of(&[-1, -2, -2]) } else { -1 };
        let told = talk.ask(1, &self.request(talk, epoch));
        talk.hear(format!("{} leaves with {epoch}", self.id()), (told.error_code, told.member_epoch));
        self.has_left = told.error_code == 0;
        self.run += talk.rng.one_of(&[0, 1, 1]);
        self.forget();
    }

    fn forget(&mut self) {
        (self.epoch, self.given, self.owned) = Default::default();
    }

    fn commit(&self, talk: &mut Talk<'_>) {
        let epoch = self.epoch + talk.slip();
        let told = talk.commit((&self.id(), self.instance.as_deref()), epoch);
        talk.hear(format!("{} commits in {epoch}", self.id()), told);
        talk.see_offsets(false);
    }
}

fn look(talk: &mut Talk<'_>) {
    let request = with(|request: &mut ConsumerGroupDescribeRequest| request.group_ids = vec![text(&talk.name)]);
    let group = talk.ask(1, &request).groups.remove(0);
    let of = |some: &Assignment| {
        by_topic(talk.side, some.topic_partitions.iter().map(|one| (one.topic_id, &one.partitions)))
    };
    let members = group
        .members
        .iter()
        .map(|one| (&*one.member_id, one.member_epoch, of(&one.assignment), of(&one.target_assignment)));
    let mut members: Vec<_> = members.collect();
    members.sort_unstable();
    talk.see((group.error_code, &*group.group_state, group.group_epoch, group.assignment_epoch, members));
}

/// Kafka would assign a little after it has answered, and once a second at most.
fn assign_at_once(kafka: &mut Side) {
    let configs = [("consumer.assignment.interval.ms", "0"), ("consumer.assignor.offload.enable", "false")]
        .map(|(name, value)| with(|one: &mut AlterableConfig| (one.name, one.value) = (text(name), Some(text(value)))));
    let groups = (0..seeds()).map(|seed| {
        with(|group: &mut AlterConfigsResource| {
            (group.resource_type, group.resource_name) = (32, text(&format!("{}-{seed}", TOPICS[0])));
            group.configs = configs.to_vec();
        })
    });
    let request = with(|request: &mut IncrementalAlterConfigsRequest| request.resources = groups.collect());
    let told = kafka.ask(1, &request).answer().expect("an answer");
    assert!(told.responses.iter().all(|group| group.error_code == 0), "{told:?}");
    kafka.catch_up();
}

#[test]
fn drawn_consumer_groups_go_the_same_way() {
    compare(|both| {
        both.create(TOPICS[0], 3, &[]);
        both.create(TOPICS[1], 2, &[]);
        find(both);
        assign_at_once(&mut both.kafka);
        compare_talks(both, TOPICS[0], |talk| {
            let mut members = [0, 1, 2].map(|seat| Member {
                seat,
                instance: talk.rng.one_in(3).then(|| format!("static-{seat}")),
                ..Member::default()
            });
            for _ in 0..DRAWS {
                let member = &mut members[talk.rng.one_of(&[0, 1, 2])];
                match talk.rng.below(20) {
                    0 => talk.delete(),
                    1..3 => member.leave(talk),
                    3..7 => member.commit(talk),
                    _ => member.beat(talk),
                }
                look(talk);
            }
        });
    });
}
