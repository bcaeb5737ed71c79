//! What the brokers of a cluster are started with, and how.

use std::{rc::Rc, time::Duration};

use ottla_core::{
    broker::{NetworkLimits, registration::RegistrationOptions},
    effect::{Address, StorageError},
    host::Storage,
    ids::{BrokerId, TopicId},
    log::{MetaProperties, layout::META_PROPERTIES},
    node::{NodeOptions, cluster::ClusterOptions},
    quorum::QuorumOptions,
    rng::Rng,
};
use ottla_js::{error::Refusal, value::to_js};
use serde::{Deserialize, Serialize};
use web_sys::MessagePort;

use super::{
    Listener,
    options::{Durable, StartOptions, Workers},
    process::{Process, told},
    seat::Seat,
    shelf::Shelf,
};
use crate::{
    broker::{Broker, Committed, OnRecovery, Question},
    idb::{Durability, IdbStorage},
    lock::WebLock,
    random,
    storage::PageStorage,
    world::World,
};

/// Where clients of this page reach a broker, and where its peers do. The host is no name of a network.
const CLIENT_PORT: u16 = 9092;
const PEER_PORT: u16 = 9093;
/// How long a Worker that was ended may need to let go of its database.
const PATIENCE: Duration = Duration::from_secs(10);

/// Clones are of the same cluster.
#[derive(Clone)]
pub struct Home {
    pub world: World,
    pub options: StartOptions,
    /// Of another name than the one asked for where it is a copy.
    pub shelf: Shelf,
    pub brokers: u16,
    /// A broker on its own has it in its catalog.
    pub cluster_id: String,
    pub listener: Rc<dyn Listener>,
}

/// Which broker of which cluster one is to be.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Place {
    database: String,
    broker: i32,
    brokers: u16,
    cluster_id: String,
    emptied: Vec<i32>,
}

/// A broker that has a Worker to itself. It ends with that.
pub async fn start_apart(
    options: &StartOptions,
    place: &Place,
    port: MessagePort,
    on_recovery: OnRecovery,
) -> Result<Rc<Broker>, Refusal> {
    let world = World::new().map_err(|why| Refusal::new("no-engine", format!("{why:?}")))?;
    world.router.join(None, port);
    let database = &place.database;
    // Until the Worker before is quite gone, it may still write.
    let lock = WebLock::take(&lock_name(database), PATIENCE).await.ok().flatten();
    std::mem::forget(lock.ok_or_else(|| Refusal::new("in-use", format!("`{database}` is in use")))?);
    let storage = IdbStorage::open_existing(database, durability(options)).await.map_err(Refusal::of_opening)?;
    let options = node_options(options, place)?;
    Broker::start(&world, options, PageStorage::Idb(storage), on_recovery).await
}

/// Waits until no Worker has the database that was ended with its tab a moment ago.
pub async fn let_go(database: &str) -> Result<(), Refusal> {
    match WebLock::take(&lock_name(database), PATIENCE).await {
        Ok(Some(_)) => Ok(()),
        _ => Err(Refusal::new("in-use", format!("`{database}` is in use"))),
    }
}

fn lock_name(database: &str) -> String {
    format!("{database} broker")
}

impl Home {
    pub fn database(&self, id: BrokerId) -> String {
        self.shelf.databases(self.brokers).swap_remove(id.0 as usize - 1)
    }

    /// Starts a broker and waits until its recovery is over. Gives what it found in storage, too. `emptied`: as of now.
    pub async fn start(
        &self,
        id: BrokerId,
        storage: PageStorage,
        emptied: &[i32],
        on_recovery: OnRecovery,
    ) -> Result<(Process, Option<Committed>), Refusal> {
        let process = if self.options.workers == Workers::Each && self.brokers > 1 && !storage.is_memory() {
            // From here on it is the Worker's alone.
            storage.close();
            let place = to_js(&self.place(id, emptied));
            let launch = |port: MessagePort| self.listener.launch(&place, port, on_recovery);
            Process::launch(&self.world.router, host(id), launch).await?
        } else {
            let options = node_options(&self.options, &self.place(id, emptied))?;
            Process::Here(Broker::start(&self.world, options, storage, on_recovery).await?)
        };
        let found = told(process.ask(Question::Committed)).await?;
        Ok((process, found))
    }

    /// Its log dir as it is now: a database that is there, opened anew.
    pub async fn storage(&self, seat: &Seat) -> Result<PageStorage, StorageError> {
        if let Some(memory) = &seat.memory {
            return Ok(PageStorage::Memory(memory.clone()));
        }
        IdbStorage::open_existing(&self.database(seat.id), durability(&self.options)).await.map(PageStorage::Idb)
    }

    fn place(&self, id: BrokerId, emptied: &[i32]) -> Place {
        Place {
            database: self.database(id),
            broker: id.0,
            brokers: self.brokers,
            cluster_id: self.cluster_id.clone(),
            emptied: emptied.to_vec(),
        }
    }
}

fn address(id: BrokerId, port: u16) -> Address {
    Address { host: host(id), port }
}

pub fn client_address(id: BrokerId) -> Address {
    address(id, CLIENT_PORT)
}

pub fn host(id: BrokerId) -> String {
    format!("broker-{id}")
}

fn node_options(options: &StartOptions, place: &Place) -> Result<NodeOptions, Refusal> {
    let (id, brokers) = (BrokerId(place.broker), place.brokers);
    let (config, seed) = (options.broker_config(brokers)?, random::seed());
    let network = NetworkLimits { requests_in_hand_max: REQUESTS_IN_HAND_MAX, ..NetworkLimits::default() };
    let alone = NodeOptions { id, config, seed, network, ..NodeOptions::new(client_address(id)) };
    if brokers == 1 {
        return Ok(alone);
    }
    let voters = (1..=i32::from(brokers)).map(BrokerId).map(|voter| (voter, address(voter, PEER_PORT)));
    let cluster = ClusterOptions {
        brokers_expected: brokers,
        quorum: QUORUM,
        registration: REGISTRATION,
        // The cluster's lock is ours, and a seat has one broker at a time.
        ids_are_locked: true,
        emptied: place.emptied.iter().copied().map(BrokerId).collect(),
        idle_interval: IDLE_INTERVAL,
        snapshot_bytes: SNAPSHOT_BYTES,
        ..ClusterOptions::new(voters.collect(), address(id, PEER_PORT))
    };
    Ok(NodeOptions { cluster_id: Some(place.cluster_id.clone()), cluster: Some(cluster), ..alone })
}

/// As many as an idempotent producer sends ahead. With Kafka's 1 each would wait for a transaction of its own.
const REQUESTS_IN_HAND_MAX: u32 = 5;
/// Messages within a page take microseconds, and whoever opens it waits for a leader: shorter than Kafka's.
const QUORUM: QuorumOptions = QuorumOptions {
    election_timeout: Duration::from_millis(100),
    fetch_timeout: Duration::from_millis(1_000),
    election_backoff_max: Duration::from_millis(100),
    request_timeout: Duration::from_millis(1_000),
    fetch_wait: Duration::from_millis(500),
};
/// A tab that nobody works in writes next to nothing.
const IDLE_INTERVAL: Duration = Duration::from_secs(30);
/// Each start writes records for every partition, and reads all since the last snapshot: Kafka's 20 MiB would take seconds.
const SNAPSHOT_BYTES: u64 = 1024 * 1024;
const REGISTRATION: RegistrationOptions =
    RegistrationOptions { request_timeout: Duration::from_millis(1_000), retry: Duration::from_millis(20) };

/// The one that any of its brokers was made for, else a new one.
pub async fn cluster_id(storages: &[Result<PageStorage, Refusal>]) -> String {
    for storage in storages.iter().flatten() {
        let found = storage.load(META_PROPERTIES.into(), 0, 4096).await.ok();
        if let Some(found) = found.and_then(|document| MetaProperties::parse(&document)) {
            return found.cluster_id;
        }
    }
    TopicId(Rng::new(random::seed()).uuid()).to_string()
}

pub fn durability(options: &StartOptions) -> Durability {
    if options.durability == Durable::Strict { Durability::Strict } else { Durability::Relaxed }
}
