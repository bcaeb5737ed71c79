//! Handlers: Kafka's IO threads, as slots. One is taken from the moment a request is dequeued until its append is
//! applied and its commit is issued; there are `num.io.threads` of them. The controller has as many of its own (`ControllerServer`), so that
//! no crowd of clients costs a leader its epoch or a broker its session (L13).
//!
//! Differs from Kafka: waiting for storage is a row of `wait/`, so it holds no slot.

use bytes::Bytes;

use super::{
    Topics,
    api::{
        Ask, Handled, create_acls, decode, delete_acls, describe_acls, describe_user_scram_credentials,
        list_partition_reassignments, produce,
    },
    decide::refuse,
    peer::{self, is_of_metadata_log},
    request_queue::{Request, RequestQueue, Role},
    stages::StageTimes,
    wait::{Released, Waits, asking::Verified, unanswered::UnansweredAppends, unpacking::Unpacking},
};
use crate::{
    effect::Listener,
    error::ErrorCode,
    ids::{ConnectionId, RequestId},
    time::Instant,
    trace::{Event, event::CloseReason},
    turn::Turn,
    wire::Api,
};

/// With more bytes than this waiting for storage, Produces stay in the request queue: it fills, and reading stops. Until then others pass
/// them, or a slow disk would cost members their sessions; some of those write too, so at twice as much none does.
const QUEUED_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// With more bytes than this being loaded, clients' Fetches stay there. A load goes on when its connection has ended (P3).
const LOADING_BYTES_MAX: u64 = 128 * 1024 * 1024;

/// What a handler works on, and when that is done.
type Slot = Option<(Instant, Request)>;

/// Of each role, as many slots as were ever taken at once.
#[derive(Clone, Debug, Default)]
pub(super) struct Handlers {
    slots: [Vec<Slot>; 2],
}

impl Handlers {
    /// Free slots take requests, as far as storage keeps up.
    pub fn take_requests(
        &mut self,
        turn: &mut Turn<'_>,
        queue: &mut RequestQueue,
        topics: &Topics,
        unanswered: &UnansweredAppends,
        stages: StageTimes,
    ) {
        if topics.dir.queued_bytes() > 2 * QUEUED_BYTES_MAX {
            return;
        }
        let now = turn.now.monotonic;
        let count = topics.catalog.config.io_threads as usize;
        let is_loading_much = topics.dir.loading_bytes() > LOADING_BYTES_MAX;
        // P1: a connection that has a Produce in hand has nothing but Produces.
        let may_go = |request: &Request| match request.ask.api {
            Api::Produce => !is_storage_behind(topics),
            Api::Fetch if is_loading_much && request.ask.listener == Listener::Client => false,
            _ => !unanswered.holds_up(request.ask),
        };
        for (role, first) in [(Role::Broker, 0), (Role::Controller, count)] {
            let slots = &mut self.slots[role as usize];
            for slot in 0..count {
                if slots.get(slot).is_some_and(Option::is_some) {
                    continue;
                }
                let Some(request) = queue.take_first(role, may_go) else { break };
                turn.note(Event::RequestDequeued { request: request.ask.request, handler: (first + slot) as _ });
                // P1: none is done before an earlier one of its connection.
                let earlier =
                    slots.iter().flatten().filter(|(_, other)| other.ask.connection == request.ask.connection);
                let due = earlier.map(|(due, _)| *due).fold(now + stages.handle.draw(turn.rng), Instant::max);
                match slots.get_mut(slot) {
                    Some(free) => *free = Some((due, request)),
                    None => slots.push(Some((due, request))),
                }
            }
        }
    }

    /// Of the requests whose work is done, the first.
    pub fn take_done(&mut self, now: Instant) -> Option<Request> {
        let done = self.slots.iter_mut().flatten().filter(|slot| slot.as_ref().is_some_and(|(due, _)| *due <= now));
        let first = done.min_by_key(|slot| slot.as_ref().map(|(due, request)| (*due, request.ask.request)))?;
        first.take().map(|(_, request)| request)
    }

    pub fn forget(&mut self, connection: ConnectionId) {
        for slot in self.slots.iter_mut().flatten() {
            slot.take_if(|(_, request)| request.ask.connection == connection);
        }
    }

    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.taken().map(|(_, request)| request.ask.request)
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        self.taken().map(|(due, _)| *due).min()
    }

    fn taken(&self) -> impl Iterator<Item = &(Instant, Request)> {
        self.slots.iter().flatten().flatten()
    }
}

pub(super) fn is_storage_behind(topics: &Topics) -> bool {
    topics.dir.queued_bytes() > QUEUED_BYTES_MAX
}

/// Handles one request. Gives what became of it.
pub(super) fn handle(turn: &mut Turn<'_>, topics: &mut Topics, waits: &mut Waits, request: Request) -> Handled {
    let ask = request.ask;
    if !ask.api.serves(ask.version) {
        // Of all others the head was refused.
        return ask.refuse_api_versions(turn);
    }
    if ask.api.is_forwarded() && waits.peer.is_member() && !waits.peer.is_controller() {
        waits.forward.park(turn, request);
        return Handled::Parked;
    }
    if ask.api == Api::Envelope {
        return open_envelope(turn, topics, waits, request).unwrap_or_else(Handled::Close);
    }
    dispatch(turn, topics, waits, ask, request.body).unwrap_or_else(Handled::Close)
}

/// What is in it is handled as if a client had asked here.
fn open_envelope(
    turn: &mut Turn<'_>,
    topics: &mut Topics,
    waits: &mut Waits,
    outer: Request,
) -> Result<Handled, CloseReason> {
    let ask = outer.ask;
    let opened = match waits.peer.is_controller() {
        true => peer::open(ask, &decode(ask, outer.body)?),
        false => Err(ErrorCode::NotController),
    };
    let inner = match opened {
        Ok(inner) => inner,
        Err(error) => return Ok(peer::seal(turn, ask, Err(error))),
    };
    waits.envelopes.on_opened(ask);
    dispatch(turn, topics, waits, inner.ask, inner.body)
}

fn dispatch(
    turn: &mut Turn<'_>,
    topics: &mut Topics,
    waits: &mut Waits,
    ask: Ask,
    body: Bytes,
) -> Result<Handled, CloseReason> {
    Ok(match ask.api {
        api if waits.peer.is_member() && api.is_forwarded() => waits.peer.on_wish(turn, ask, body)?,
        Api::Produce => match waits.holds_up(ask.connection) {
            Some(why) => waits.park_behind(turn, ask, body, why),
            None => on_produce(turn, topics, waits, (ask, body), None)?,
        },
        Api::Fetch => on_fetch(turn, topics, waits, ask, body)?,
        Api::ListOffsets => topics.on_list_offsets(turn, ask, decode(ask, body)?, waits),
        Api::Metadata => topics.on_metadata(turn, ask, decode(ask, body)?),
        Api::ApiVersions => topics.on_api_versions(turn, ask, decode(ask, body)?),
        Api::CreateTopics => topics.on_create_topics(turn, ask, decode(ask, body)?),
        Api::DeleteTopics => topics.on_delete_topics(turn, ask, decode(ask, body)?),
        Api::DeleteRecords => topics.on_delete_records(turn, ask, decode(ask, body)?, &mut waits.delete_records),
        Api::OffsetForLeaderEpoch => topics.on_offset_for_leader_epoch(turn, ask, decode(ask, body)?),
        Api::DescribeConfigs => topics.on_describe_configs(turn, ask, decode(ask, body)?),
        Api::AlterConfigs => topics.on_alter_configs(turn, ask, decode(ask, body)?),
        Api::CreatePartitions => topics.on_create_partitions(turn, ask, decode(ask, body)?),
        Api::IncrementalAlterConfigs => topics.on_incremental_alter_configs(turn, ask, decode(ask, body)?),
        Api::DescribeCluster => topics.on_describe_cluster(turn, ask, decode(ask, body)?),
        Api::ListConfigResources => topics.on_list_config_resources(turn, ask, decode(ask, body)?),
        Api::DescribeProducers => topics.on_describe_producers(turn, ask, decode(ask, body)?),
        Api::DescribeLogDirs => topics.on_describe_log_dirs(turn, ask, decode(ask, body)?),
        Api::AlterReplicaLogDirs => topics.on_alter_replica_log_dirs(turn, ask, decode(ask, body)?),
        Api::DescribeClientQuotas => topics.on_describe_client_quotas(turn, ask, decode(ask, body)?),
        Api::DescribeAcls => describe_acls::answer(turn, ask, &decode(ask, body)?),
        Api::CreateAcls => create_acls::answer(turn, ask, &decode(ask, body)?),
        Api::DeleteAcls => delete_acls::answer(turn, ask, &decode(ask, body)?),
        Api::DescribeUserScramCredentials => describe_user_scram_credentials::answer(turn, ask, &decode(ask, body)?),
        Api::ElectLeaders => topics.on_elect_leaders(turn, ask, &decode(ask, body)?),
        Api::AlterPartitionReassignments => topics.on_alter_partition_reassignments(turn, ask, &decode(ask, body)?),
        // There is nowhere to go.
        Api::ListPartitionReassignments => ask.reply(&list_partition_reassignments::response(Vec::new())),
        // Who is on its own has no metadata quorum that could be asked.
        Api::DescribeQuorum
        | Api::UpdateFeatures
        | Api::UnregisterBroker
        | Api::AlterClientQuotas
        | Api::AddRaftVoter
        | Api::RemoveRaftVoter => {
            ask.refuse(turn, ErrorCode::UnsupportedVersion);
            refuse(ask, body, ErrorCode::UnsupportedVersion)?
        }
        Api::FindCoordinator => topics.on_find_coordinator(turn, ask, decode(ask, body)?),
        Api::DescribeTopicPartitions => topics.on_describe_topic_partitions(turn, ask, decode(ask, body)?),
        Api::Vote
        | Api::BeginQuorumEpoch
        | Api::EndQuorumEpoch
        | Api::UpdateRaftVoter
        | Api::FetchSnapshot
        | Api::AlterPartition
        | Api::BrokerRegistration
        | Api::BrokerHeartbeat
        | Api::AllocateProducerIds => waits.peer.on_asked(turn, ask, body)?,
        // There are none in envelopes; what is for a coordinator goes to `Groups` and `Transactions`.
        _ => return Err(CloseReason::UnknownApi),
    })
}

/// A Produce that waits for none before it. With nothing `verified` the coordinator of its transaction may have to be asked first.
pub(super) fn on_produce(
    turn: &mut Turn<'_>,
    topics: &mut Topics,
    waits: &mut Waits,
    (ask, body): (Ask, Bytes),
    verified: Option<Verified>,
) -> Result<Handled, CloseReason> {
    let request = produce::decode(ask, body.clone())?;
    let verified = match verified {
        Some(verified) => verified,
        None => match topics.ask_of_batches(turn, ask, &request) {
            Some(asking) if asking.begun.is_empty() => asking.verified(Vec::new()),
            Some(asking) => return Ok(waits.asking.park(turn, ask, body, asking)),
            None => Verified::default(),
        },
    };
    let produce = produce::Checking::new(ask, request, body, verified);
    Ok(topics.on_produce(turn, produce, waits))
}

/// At a tick: goes on with those that wait to unpack batches, as far as the share goes.
pub(super) fn unpack(turn: &mut Turn<'_>, topics: &mut Topics, waits: &mut Waits) -> Released {
    waits.unpacking.on_tick(turn.now.monotonic, is_storage_behind(topics));
    let mut released = Released::new();
    while let Some(next) = waits.unpacking.take_next(turn) {
        let ask = next.ask();
        let handled = match next {
            Unpacking::Produce(produce) => topics.on_produce(turn, produce, waits),
            Unpacking::Unread(ask, body, verified) => {
                on_produce(turn, topics, waits, (ask, body), Some(verified)).unwrap_or_else(Handled::Close)
            }
            Unpacking::Search(search) => waits.list_offsets.go_on(turn, topics, &mut waits.unpacking, search),
        };
        released.push((ask, handled));
    }
    released
}

/// The metadata log is fetched as any other is, and stands with the quorum.
fn on_fetch(
    turn: &mut Turn<'_>,
    topics: &mut Topics,
    waits: &mut Waits,
    ask: Ask,
    body: Bytes,
) -> Result<Handled, CloseReason> {
    let request = decode(ask, body.clone())?;
    match ask.listener == Listener::Broker && is_of_metadata_log(&request) {
        true => waits.peer.on_asked(turn, ask, body),
        false => Ok(waits.fetch.on_fetch(turn, topics, ask, request)),
    }
}
