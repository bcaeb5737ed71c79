//! What must hold among the members of the metadata quorum: Q1 to Q12, L12, and L1, L5 once all is healed.
//!
//! Each member is compared with what it was when it was looked at last: nothing is read of a log in which nothing moved.
//! Voters are as configured, by their ids alone: one whose disk is replaced may forget a vote and what was committed
//! (why KIP-853 has directory ids), so faults that take what is durable befall only those who do not vote.

mod seen;
#[cfg(test)]
mod tests;

use std::time::Duration;

use self::seen::Seen;
use super::{Checked, eligible::Eligibility, ghost};
use crate::{
    broker::registration::Life,
    ids::{BrokerId, LeaderEpoch, Offset},
    node::cluster::Cluster,
    quorum::{METADATA_PARTITION, Quorum, Role},
    record::Batch,
    runs::Runs,
    sorted::SortedMap,
    time::Instant,
    world::{server::Server, swarm::Swarm},
};

/// Offsets whose image is remembered.
const IMAGES_MAX: usize = 512;
/// What a tick may be late by, and a look of ours.
const LATE: Duration = Duration::from_millis(100);
/// How long a restart that was under way may still take.
const RESTARTS: Duration = Duration::from_secs(20);

#[derive(Clone, Debug, Default)]
pub(super) struct QuorumGhost {
    fetch_timeout: Duration,
    /// Once healed, who leads is settled within this.
    calm_after: Duration,
    calm_at: Option<Instant>,
    /// What was committed when it was asked first whether all is settled: everybody is to know so much.
    target: Option<Offset>,
    /// Of all time.
    leaders: SortedMap<LeaderEpoch, BrokerId>,
    highest: LeaderEpoch,
    highest_durable: LeaderEpoch,
    /// As they were first committed, from offset 0.
    committed: Runs<ghost::Kept>,
    committed_end: Offset,
    pub eligibility: Eligibility,
    /// What the image came to at the newest offsets.
    images: SortedMap<Offset, u64>,
    members: SortedMap<u32, Seen>,
    /// When a leader last had other voters than before.
    pub voters_changed_at: Instant,
    /// Who decided last, unless its process ended since.
    controller: Option<u32>,
    /// When it did.
    died_at: Option<Instant>,
    /// How long nobody decided after each of these deaths.
    pub successions: Vec<Duration>,
}

impl QuorumGhost {
    pub fn new(swarm: &Swarm) -> Self {
        let calm_after = swarm.cluster.election_timeout * 20 + RESTARTS;
        Self { fetch_timeout: swarm.cluster.fetch_timeout, calm_after, ..Self::default() }
    }

    pub fn own_bytes(&self) -> u64 {
        self.committed.own_bytes()
    }

    /// Its disk is another one, or is not what was written.
    pub fn forget(&mut self, server: u32) {
        self.members.remove(&server);
    }

    pub fn on_healed(&mut self, now: Instant) {
        self.calm_at = Some(now + self.calm_after);
    }

    pub fn check_settled(&mut self, servers: &[Server]) -> Checked {
        check_settled(servers, *self.target.get_or_insert(self.committed_end))
    }

    /// Looks at one member, if it is one and something of it changed.
    pub fn look(&mut self, now: Instant, index: u32, servers: &[Server]) -> Checked {
        let server = &servers[index as usize];
        self.note_controller(now, index, server);
        let Some(cluster) = member(server) else { return Ok(()) };
        let (before, found) = (self.members.get(&index).copied(), Seen::of(server.life, cluster));
        self.members.insert(index, found);
        if found.is_leader && before.is_some_and(|before| before.is_leader && before.voters != found.voters) {
            self.voters_changed_at = now;
        }
        self.check_heard(now, server)?;
        if before == Some(found) {
            return Ok(());
        }
        self.highest_durable = self.highest_durable.max(found.durable.epoch);
        if let Some(before) = before {
            found.check_after(&before)?;
            self.check_hearsay(server.id, before, found)?;
            self.check_candidate(server, before, found)?;
        }
        self.check_snapshot(cluster, found)?;
        self.check_epoch(now, server.id, before, found)?;
        self.check_leader(server, cluster, found)?;
        self.check_high_watermark(servers, server, before, found)?;
        self.check_image(cluster, before, found)
    }

    /// A controller that stops cleanly or resigns leaves no gap that counts here.
    fn note_controller(&mut self, now: Instant, index: u32, server: &Server) {
        let is_here = self.controller == Some(index);
        let decides = server.node.as_ref().and_then(|node| node.cluster()).is_some_and(Cluster::is_controller);
        if is_here && server.node.is_none() {
            (self.controller, self.died_at) = (None, Some(now));
        } else if decides && !is_here {
            self.controller = Some(index);
            self.successions.extend(self.died_at.take().map(|at| now.since(at)));
        }
    }

    /// Q12: asking for a pre-vote never raises the epoch. L1: epochs stop rising when all is healed.
    fn check_epoch(&mut self, now: Instant, id: BrokerId, before: Option<Seen>, found: Seen) -> Checked {
        if found.epoch <= self.highest {
            return Ok(());
        }
        let first = std::mem::replace(&mut self.highest, found.epoch);
        if found.role == "prospective" {
            let was = before.map(|before| (before.role, before.epoch));
            return Err(("Q12", format!("{id} asks for a pre-vote in epoch {}, after {was:?}", found.epoch)));
        }
        match self.calm_at.is_some_and(|calm| now > calm) {
            true => Err(("L1", format!("{id} enters epoch {} after {first}, long after all was healed", found.epoch))),
            false => Ok(()),
        }
    }

    /// Q5: who enters an epoch without beginning it was told of it, so it is durable somewhere.
    fn check_hearsay(&self, id: BrokerId, before: Seen, found: Seen) -> Checked {
        let enters = found.life == before.life && found.is_member && found.epoch > before.epoch;
        let begins = found.role == "candidate" || before.role == "resigned";
        match enters && !begins && found.epoch > self.highest_durable {
            true => Err(("Q5", format!("{id} has heard of epoch {}, which is durable nowhere", found.epoch))),
            false => Ok(()),
        }
    }

    /// L12: nobody stands for election who was not told before that a majority would have it (KIP-996).
    fn check_candidate(&self, server: &Server, before: Seen, found: Seen) -> Checked {
        let is_new = found.role == "candidate" && found.epoch > before.epoch && found.life == before.life;
        match is_new && found.voters.count_ones() > 1 && before.role != "prospective" {
            true => {
                Err(("L12", format!("{} stands in epoch {} though it was {}", server.id, found.epoch, before.role)))
            }
            false => Ok(()),
        }
    }

    /// L1: a leader from whom no majority fetches leads nobody, and resigns (KAFKA-15489).
    fn check_heard(&mut self, now: Instant, server: &Server) -> Checked {
        let quorum = server.node.as_ref().and_then(|node| node.cluster()).and_then(|cluster| cluster.log().quorum());
        let Some((quorum, Role::Leader(leader))) = quorum.zip(quorum.map(Quorum::role)) else { return Ok(()) };
        let long = self.fetch_timeout * 3 / 2 + LATE;
        let is_heard = |at: &Instant| *at + long >= now;
        let heard = leader.progress.values().filter(|progress| progress.heard_at.as_ref().is_some_and(is_heard));
        // Who stood still has heard nobody, and looks as late. So does one whose voters are others than when it looked last.
        let looks_since = leader.since.max(server.paused_until).max(self.voters_changed_at);
        let own = usize::from(quorum.voters().key_of(server.id).is_some());
        if looks_since + long >= now || own + heard.count() >= quorum.voters().majority() {
            return Ok(());
        }
        Err(("L1", format!("{} leads, and no majority has asked it for anything for {long:?}", server.id)))
    }

    /// Q8: a snapshot's id is its exclusive end, behind a whole batch, where the log begins that it stands before.
    fn check_snapshot(&self, cluster: &Cluster, found: Seen) -> Checked {
        let snapshot = cluster.log().latest_snapshot().map_or(0, |snapshot| snapshot.offset);
        if found.is_member && found.start != snapshot {
            let start = found.start;
            return Err(("Q8", format!("a log begins at {start}, and its snapshot ends at {snapshot}")));
        }
        let next = self.committed.partition_point(|kept| kept.base() < snapshot);
        match self.committed.get(next).map_or(self.committed_end, |kept| kept.base()) > snapshot {
            true => Err(("Q8", format!("a snapshot ends at {snapshot}, within a batch"))),
            false => Ok(()),
        }
    }

    /// Q1: at most one leader per epoch. Q3: a new leader has everything that was committed in earlier epochs.
    fn check_leader(&mut self, server: &Server, cluster: &Cluster, found: Seen) -> Checked {
        if !found.is_leader {
            return Ok(());
        }
        let id = server.id;
        match self.leaders.get(&found.epoch) {
            Some(leader) if *leader == id => return Ok(()),
            Some(leader) => return Err(("Q1", format!("{id} and {leader} lead in epoch {}", found.epoch))),
            None => _ = self.leaders.insert(found.epoch, id),
        }
        // Q5: a vote is durable before it is told. Of who has lost its disk nobody knows.
        let has_voted = |index: u32| {
            let durable = self.members.get(&index).map(|member| member.durable);
            durable.is_none_or(|durable| match durable.epoch == found.epoch {
                true => durable.voted.is_some_and(|voted| voted.id == id),
                false => durable.epoch > found.epoch,
            })
        };
        if !found.is_majority(has_voted) {
            return Err(("Q5", format!("{id} leads epoch {} with too few votes that are durable", found.epoch)));
        }
        // A vote that comes late makes a leader of an epoch that is over, whom nobody follows.
        if self.committed.last().is_some_and(|last| last.epoch() > found.epoch) {
            return Ok(());
        }
        if found.end < self.committed_end {
            let (end, committed) = (found.end, self.committed_end);
            return Err(("Q3", format!("{id} leads epoch {} up to {end}, and {committed} was committed", found.epoch)));
        }
        let log = cluster.log().log();
        self.compare("Q3", server, (log.log_start_offset(), self.committed_end))
    }

    /// Q2: below their high watermarks all logs agree.
    fn compare(&self, code: &'static str, server: &Server, (from, to): (Offset, Offset)) -> Checked {
        let Some(cluster) = member(server) else { return Ok(()) };
        let found = ghost::batches_between(server, cluster.log().log(), METADATA_PARTITION, (from, to))?;
        let first = self.committed.partition_point(|kept| kept.base() < from);
        let mut expected = self.committed.iter_from(first).take_while(|kept| kept.base() < to);
        for batch in found {
            if expected.next() != Some(&batch) {
                return Err((code, format!("{} has {batch:?}, which is not what was committed there", server.id)));
            }
        }
        match expected.next() {
            Some(missing) => Err((code, format!("{} lacks {missing:?}, which was committed", server.id))),
            None => Ok(()),
        }
    }

    /// Q6: nothing below the high watermark is cut. Q7: a leader moves it beyond where its epoch begins only.
    fn check_high_watermark(
        &mut self,
        servers: &[Server],
        server: &Server,
        before: Option<Seen>,
        found: Seen,
    ) -> Checked {
        let id = server.id;
        let (end, high_watermark) = (found.end, found.high_watermark);
        if high_watermark > end {
            return Err(("Q6", format!("{id} ends at {end}, below its high watermark {high_watermark}")));
        }
        let same = before.filter(|before| before.is_member && before.life == found.life && found.is_member);
        let known = same.map_or(0, |before| before.high_watermark);
        if high_watermark < known {
            return Err(("Q6", format!("the high watermark of {id} falls from {known} to {high_watermark}")));
        }
        if high_watermark == known {
            return Ok(());
        }
        let has_led = found.is_leader && same.is_some_and(|before| before.is_leader && before.epoch == found.epoch);
        if has_led && high_watermark <= found.epoch_start {
            let start = found.epoch_start;
            return Err(("Q7", format!("{id} commits up to {high_watermark} in an epoch that begins at {start}")));
        }
        let from = known.max(found.start);
        self.compare("Q2", server, (from, high_watermark.min(self.committed_end)))?;
        self.commit(servers, server, same, found)
    }

    /// Q4: what is committed is durable on a majority of the voters.
    fn commit(&mut self, servers: &[Server], server: &Server, before: Option<Seen>, found: Seen) -> Checked {
        let Some(cluster) = member(server) else { return Ok(()) };
        let to = found.high_watermark;
        if to <= self.committed_end {
            return Ok(());
        }
        let log = cluster.log().log();
        ghost::walk(server, log, (METADATA_PARTITION, self.committed_end, to), |batch| {
            self.take_committed(&batch, to)
        })?;
        self.committed_end = to;
        let Some(last) = self.committed.last() else { return Ok(()) };
        let is_other = |index: u32| {
            let server = &servers[index as usize];
            let log = server.node.as_ref().and_then(|node| node.cluster()).map(|cluster| cluster.log().log());
            let found = log.and_then(|log| {
                ghost::batches_between(server, log, METADATA_PARTITION, (last.base(), to)).ok()?.into_iter().next()
            });
            found.is_some_and(|found| found != *last)
        };
        let holds = |index| self.members.get(&index).is_some_and(|member| member.synced_end >= to) && !is_other(index);
        // It may have changed them in the same turn, after it committed.
        match found.is_majority(holds) || before.is_some_and(|before| before.is_majority(holds)) {
            true => Ok(()),
            false => Err(("Q4", format!("{to} is committed, and durable on no majority of {:b}", found.voters))),
        }
    }

    fn take_committed(&mut self, batch: &Batch, to: Offset) {
        if (self.committed_end..to).contains(&batch.header().base_offset) {
            self.committed.push(ghost::Kept::of(batch.header()));
            self.committed_end = batch.header().last_offset() + 1;
            self.eligibility.on_committed(batch);
        }
    }

    /// Q9: images at the same offset are equal everywhere. Q10: nothing is applied that is not committed.
    fn check_image(&mut self, cluster: &Cluster, before: Option<Seen>, found: Seen) -> Checked {
        let (id, end) = (cluster.log().me().id, found.image_end);
        if end > self.committed_end {
            return Err(("Q10", format!("{id} has applied {end}, and {} is committed", self.committed_end)));
        }
        let is_known = before.is_some_and(|before| before.image_end == end && before.life == found.life);
        if is_known || end == 0 {
            return Ok(());
        }
        let digest = cluster.image().digest();
        let first = *self.images.entry(end).or_insert(digest);
        if self.images.len() > IMAGES_MAX {
            self.images.pop_first();
        }
        match first == digest {
            true => Ok(()),
            false => Err(("Q9", format!("the image of {id} at {end} is {digest:x}, and elsewhere {first:x}"))),
        }
    }
}

/// A leader may commit in the very turn in which it stops.
fn member(server: &Server) -> Option<&Cluster> {
    server.node.as_ref()?.last_cluster()
}

/// L1: there is one controller, and all know it. L5: every broker serves, and has the metadata up to `target`: behind that
/// the controller goes on, if only to say that it is there.
pub(super) fn check_settled(servers: &[Server], target: Offset) -> Checked {
    let clusters: Vec<&Cluster> = servers.iter().filter_map(|server| server.node.as_ref()?.cluster()).collect();
    if clusters.is_empty() {
        return Ok(());
    }
    let told = || {
        let told = clusters.iter().map(|cluster| {
            let log = cluster.log();
            let (standing, life) = (log.standing(), cluster.life());
            let end = cluster.followed_end();
            format!("{}: {standing:?} {life:?} followed {end} of {}", log.me().id, log.high_watermark())
        });
        told.collect::<Vec<String>>().join("; ")
    };
    let leading = clusters.iter().filter(|cluster| cluster.is_controller());
    let leading: Vec<&&Cluster> = leading.collect();
    let [controller] = leading[..] else { return Err(("L1", format!("{} controllers: {}", leading.len(), told()))) };
    let standing = controller.log().standing();
    if clusters.iter().any(|cluster| cluster.log().standing() != standing) {
        return Err(("L1", format!("not all know who leads: {}", told())));
    }
    let is_behind = |cluster: &&Cluster| {
        cluster.followed_end() < target || cluster.life().is_some_and(|life| life != Life::Running)
    };
    match clusters.len() < servers.len() || clusters.iter().any(is_behind) {
        true => Err(("L5", format!("not all serve and know the same: {}", told()))),
        false => Ok(()),
    }
}
