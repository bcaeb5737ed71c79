//! What must come about once everything is healed, and what is checked when all is over.

use super::{Checked, Invariants, bounds, groups, id_of, in_sync, index_of, leftovers, transactions};
use crate::{
    ids::TopicPartition,
    time::Instant,
    world::{
        Phase,
        history::{History, Key},
        server::Server,
        swarm::Swarm,
        visitor::{Visitor, topic_name},
    },
};

/// The logs that its coordinators to be still read.
fn loading(server: &Server) -> impl Iterator<Item = TopicPartition> {
    let broker = server.node.as_ref().and_then(|node| node.broker()).into_iter();
    broker.flat_map(|broker| broker.groups().loading().chain(broker.transactions().loading()))
}

impl Invariants {
    pub(in crate::world) fn on_healed(&mut self, now: Instant) {
        self.quorum.on_healed(now);
    }

    /// Whether the members of a cluster know who leads it, and all the same, and every replica is in sync.
    pub(in crate::world) fn is_settled(&mut self, now: Instant, servers: &[Server]) -> bool {
        self.check_settled(now, servers).is_ok()
    }

    fn check_settled(&mut self, now: Instant, servers: &[Server]) -> Checked {
        self.quorum.check_settled(servers)?;
        let is_damaged = |server: &Server, id| self.damage.is_in_log(server, id);
        in_sync::check_settled(servers, is_damaged)?;
        if self.are_decisions_kept() {
            if let Some(id) = servers.iter().flat_map(loading).next() {
                return Err(("L3", format!("{id:?}: its coordinator is still loading")));
            }
            transactions::check_settled(servers)?;
        }
        bounds::check(now, servers, is_damaged)?;
        servers.iter().filter(|server| !self.damage.is_on(index_of(server))).try_for_each(leftovers::check)
    }

    /// A coordinator that lost what it had decided of a transaction may decide otherwise, or never.
    fn are_decisions_kept(&self) -> bool {
        self.damage.is_none() && !self.replication.losses.has_lost(|id| !self.churned.contains(&id.topic))
    }

    /// Whether the members have read everything once, after all was healed, or whether that may never be. They leave then, and
    /// nothing more is asked of them, though the damage that excused them may go with its disk.
    pub(in crate::world) fn may_group_leave(&mut self, swarm: &Swarm, servers: &[Server]) -> bool {
        if !self.may_group_leave && matches!(groups::check_read(swarm, servers), Ok(true)) {
            self.may_group_leave = true;
            self.mark("group read to its end");
        }
        self.may_group_leave |= !self.must_group_read(swarm);
        self.may_group_leave
    }

    /// Readers of what is committed wait for every transaction's end, and there is none of one whose coordinator lost it.
    fn must_group_read(&self, swarm: &Swarm) -> bool {
        self.damage.is_none() && (swarm.movers == 0 || self.are_decisions_kept())
    }

    fn expect_group_read(&mut self, now: Instant, swarm: &Swarm, servers: &[Server]) {
        if !self.may_group_leave && self.must_group_read(swarm) {
            let result = groups::check_read(swarm, servers).map(|_| ());
            self.expect(now, result);
        }
    }

    /// L3, L10: after everything was healed, everybody is answered. Members of a group ask for as long as they are there: what keeps
    /// them is what is wrong then. True: nothing is wrong, and still it will not come to an end.
    pub(in crate::world) fn is_over(
        &mut self,
        now: Instant,
        phase: Phase,
        swarm: &Swarm,
        servers: &[Server],
        visitors: &[Visitor],
    ) -> bool {
        if phase == Phase::Reading && visitors.iter().all(|visitor| visitor.is_quiet() && visitor.has_read_all()) {
            let result = self.check_settled(now, servers);
            self.expect(now, result);
            self.violated(now, "P2", "nobody asks any more, and somebody waits".to_owned());
        }
        // Whoever needs a coordinator whose log is damaged waits until another broker leads it.
        let is_held_up = |server: &Server| loading(server).any(|id| self.damage.is_in_log(server, id));
        if servers.iter().any(is_held_up) {
            self.mark("a coordinator cannot read its log");
            return true;
        }
        if phase != Phase::Over {
            let waiting: u32 = visitors.iter().map(|visitor| visitor.client.unanswered()).sum();
            if waiting == 0 || visitors.iter().all(Visitor::has_ended_work) {
                // First what may keep a group from reading: a transaction that never ends, say.
                let result = self.check_settled(now, servers);
                self.expect(now, result);
                self.expect_group_read(now, swarm, servers);
            }
            let first = visitors.iter().find_map(Visitor::waits_for).unwrap_or_default();
            let what = format!("{waiting} calls are not answered long after everything was healed: {first}");
            self.violated(now, "L3", what);
        }
        false
    }

    pub(in crate::world) fn at_the_end(&mut self, now: Instant, swarm: &Swarm, servers: &[Server], history: &History) {
        for server in servers {
            let parked = server.node.as_ref().and_then(|node| node.broker()).map(|broker| broker.parked());
            if parked.is_some_and(|parked| parked.has_clients()) {
                self.violated(now, "P2", format!("nobody asks any more, and somebody waits: {parked:?}"));
            }
        }
        let result = self.check_settled(now, servers);
        self.expect(now, result);
        let result = self.replication.check_agreed(servers, |server, id| self.damage.is_in_log(server, id));
        self.expect(now, result);
        if self.damage.is_none() {
            let result = servers.iter().try_for_each(groups::check_replay);
            self.expect(now, result);
        }
        // What was under way for long may have come after that.
        self.expect_group_read(now, swarm, servers);
        if !self.are_decisions_kept() {
            self.mark("something was lost or damaged, as it may be");
        } else if history.transfers().next().is_some() {
            self.mark("transactions were checked to their ends");
            let result = transactions::check_ended(swarm, servers, history);
            self.expect(now, result);
        }
        self.check_what_was_seen(now, swarm, servers, history);
        let result = self.check_last_calls(servers, history).and_then(|()| self.check_given(swarm, servers, history));
        self.expect(now, result);
    }

    /// L7: a committed offset at the end of a log says nothing of what was left out on the way there.
    fn check_given(&self, swarm: &Swarm, servers: &[Server], history: &History) -> Checked {
        let has_read = |key: Key| {
            let id = partition_of(servers, key).filter(|_| self.must_group_read(swarm) && !self.has_lost(key))?;
            Some(self.letting_go.furthest_start(id)..groups::read_to(servers, &topic_name(key.topic), key.partition)?)
        };
        match history.passed_over(has_read, |value| swarm.key_of(value)) {
            Some((key, at)) => Err(("L7", format!("{key:?}: the group is beyond {at}, which no member was given"))),
            None => Ok(()),
        }
    }

    /// What holds however a world ended.
    pub(in crate::world) fn check_what_was_seen(
        &mut self,
        now: Instant,
        swarm: &Swarm,
        servers: &[Server],
        history: &History,
    ) {
        servers.iter().for_each(|server| self.check_logs(now, server));
        let was_unknown = |key, earlier, later| {
            partition_of(servers, key).is_some_and(|id| self.beginnings.was_unknown(id, earlier, later))
        };
        let anomalies = history.check(|key| self.has_lost(key), |value| swarm.key_of(value), was_unknown);
        if let Some(first) = anomalies.first() {
            self.violated(now, first.code, format!("{} ({} in all)", first.what, anomalies.len()));
        }
    }

    fn has_lost(&self, key: Key) -> bool {
        let name = topic_name(key.topic);
        let is_meant = |id: TopicPartition| id.partition == key.partition && self.is_named(id, &name);
        self.replication.losses.has_lost(is_meant) || self.mistaken.iter().copied().any(is_meant)
    }

    /// Partitions of whose topics no broker knows.
    pub(in crate::world) fn missing(swarm: &Swarm, servers: &[Server]) -> Vec<Key> {
        swarm.keys().filter(|key| partition_of(servers, *key).is_none()).collect()
    }

    /// R1: what was acknowledged has been read once more. L3: `acks=all` succeeds where enough replicas are in sync.
    fn check_last_calls(&self, servers: &[Server], history: &History) -> Checked {
        if let Some(key) = history.unread().find(|key| !self.has_lost(*key)) {
            let decided = partition_of(servers, key).and_then(|id| in_sync::controller(servers)?.partition(id));
            return Err((
                "unseen",
                format!("{key:?}: records were acknowledged, and nobody can read any: {decided:?}"),
            ));
        }
        // Where metadata was lost, two producers may have been given one id.
        if !self.damage.is_none() || self.replication.losses.is_all_lost() {
            return Ok(());
        }
        for (key, why) in history.last_refusals.iter().filter(|(key, _)| !history.is_forgotten(*key)) {
            let Some(id) = partition_of(servers, *key).filter(|_| !history.missing.contains(key)) else { continue };
            let mut replicas = servers.iter().filter_map(|server| server.node.as_ref()?.topics()?.partitions.get(id));
            if replicas.any(in_sync::takes_records) {
                return Err(("L3", format!("{key:?}: no record is taken though everything is healed: {why}")));
            }
        }
        Ok(())
    }
}

/// By the first broker that knows of its topic.
fn partition_of(servers: &[Server], key: Key) -> Option<TopicPartition> {
    servers.iter().find_map(|server| id_of(server.node.as_ref()?.topics()?, key))
}
