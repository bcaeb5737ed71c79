//! A live cluster over IndexedDB: what it keeps, who may open it, and what becomes of it when the database goes.

mod page;

use futures::future::{join, join3};
use ottla_wasm::{
    cluster::{Cluster, Open, StartOptions, StorageKind, Told, all_database_names, delete_all},
    idb::{Durability, IdbStorage},
};
use page::*;
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test]
async fn what_was_produced_is_read_again_after_a_stop_and_after_a_kill() {
    let options = fresh("stop-and-kill").await;
    let cluster = start(&options).await;
    create_topic(&cluster, "t", 3).await;
    for partition in 0..3 {
        assert_eq!(produce(&cluster, "t", partition, &["one", "two"]).await, 0);
        assert_eq!(produce(&cluster, "t", partition, &["three"]).await, 2);
    }
    let (id, before) = (cluster.cluster_id().to_owned(), read(&cluster, "t", 1).await);
    cluster.stop().await;
    assert_eq!(refused(cluster.topics().await), "closed");

    let cluster = start(&options).await;
    assert_eq!(cluster.cluster_id(), id);
    assert_eq!(read(&cluster, "t", 1).await, before);
    assert_eq!(produce(&cluster, "t", 1, &["four"]).await, 3);
    cluster.kill();

    let cluster = start(&options).await;
    assert_eq!(cluster.cluster_id(), id);
    assert_eq!(values(&read(&cluster, "t", 1).await), ["one", "two", "three", "four"]);
    cluster.stop().await;
}

#[wasm_bindgen_test]
async fn a_recovery_of_many_files_tells_its_progress_by_hundredths() {
    let options = StartOptions { brokers: Some(1), ..fresh("hundredths").await };
    let cluster = start(&options).await;
    create_topic(&cluster, "t", 120).await;
    for partition in 0..120 {
        produce(&cluster, "t", partition, &["one"]).await;
    }
    cluster.kill();
    let heard = listener();
    Cluster::start(options, heard.clone()).await.expect("a cluster").kill();
    let told = heard.progress.take();
    assert!((50..150).contains(&told.len()), "{}", told.len());
    assert!(told.last().is_some_and(|(done, total)| done == total), "{told:?}");
}

#[wasm_bindgen_test]
async fn the_broker_tells_what_it_did() {
    let cluster = start(&StartOptions { storage: StorageKind::Memory, ..StartOptions::default() }).await;
    create_topic(&cluster, "t", 1).await;
    produce(&cluster, "t", 0, &["one"]).await;
    let mut told = Vec::new();
    for broker in 1..=i32::from(cluster.brokers()) {
        let trace = cluster.trace(broker, 0).await.expect("a trace");
        let names: Vec<_> = each(&get(&trace, "events")).iter().map(|event| text(&get(event, "name"))).collect();
        let next = bigint(&get(&trace, "next")) as u64;
        assert_eq!(next, names.len() as u64);
        // None of them again: only what has happened since.
        let later = cluster.trace(broker, next).await.expect("a trace");
        assert_eq!(bigint(&get(&later, "next")) as u64, next + each(&get(&later, "events")).len() as u64);
        told.extend(names);
    }
    for name in ["BrokerStarted", "ControllerActivated", "RequestReceived", "BatchAppended", "HighWatermarkMoved"] {
        assert!(told.iter().any(|found| found == name), "{name} is not in {told:?}");
    }
    let status = cluster.status().await.expect("a status");
    assert_eq!(text(&get(&status, "state")), "online");
    assert!(number(&get(&status, "storedBytes")) > 0.0 && number(&get(&status, "wasmBytes")) > 0.0);
    let topics = each(&cluster.topics().await.expect("topics"));
    let partition = &each(&get(&topics[0], "partitions"))[0];
    assert_eq!(bigint(&get(partition, "logEnd")), 1);
    assert_eq!(bigint(&get(partition, "committedEnd")), 1);
    assert_eq!(number(&get(partition, "segments")), 1.0);
}

#[wasm_bindgen_test]
async fn a_batch_is_appended_while_the_one_before_it_is_being_stored() {
    let cluster = start(&StartOptions { brokers: Some(1), ..fresh("in-hand").await }).await;
    create_topic(&cluster, "t", 1).await;
    produce(&cluster, "t", 0, &["one"]).await;
    cluster.trouble(1, json(r#"{"diskDelayMs":1000}"#)).await.expect("a slow disk");
    let committed_at = async |end| loop {
        let partition = &each(&get(&each(&cluster.topics().await.expect("topics"))[0], "partitions"))[0];
        if bigint(&get(partition, "logEnd")) == end {
            break bigint(&get(partition, "committedEnd"));
        }
        gloo_timers::future::TimeoutFuture::new(1).await;
    };
    let third = async {
        committed_at(2).await;
        join(produce(&cluster, "t", 0, &["three"]), committed_at(3)).await
    };
    assert_eq!(join(produce(&cluster, "t", 0, &["two"]), third).await, (1, (2, 1)));
    cluster.kill();
}

/// W05.
#[wasm_bindgen_test]
async fn a_cluster_that_is_open_is_not_opened_again() {
    let options = fresh("in-use").await;
    let cluster = start(&options).await;
    create_topic(&cluster, "t", 1).await;
    produce(&cluster, "t", 0, &["one"]).await;
    let again = Cluster::start(options.clone(), listener()).await;
    assert_eq!(again.err().map(|why| why.code), Some("in-use"));

    let read_only = start(&StartOptions { open: Open::ReadOnly, ..options.clone() }).await;
    assert_eq!(values(&read(&read_only, "t", 0).await), ["one"]);
    assert_eq!(refused(read_only.create_topic(json(r#"{"name":"no"}"#)).await), "read-only");
    assert_eq!(refused(read_only.produce(records("t", 0, &["no"]), None).await), "read-only");

    delete_all(&all_database_names("in-use-copy-1")).await.expect("no copy");
    let copy = start(&StartOptions { open: Open::Copy, ..options.clone() }).await;
    assert_eq!(copy.name(), "in-use-copy-1");
    assert_eq!(produce(&copy, "t", 0, &["two"]).await, 1);
    assert_eq!(values(&read(&copy, "t", 0).await), ["one", "two"]);
    copy.stop().await;
    assert_eq!(values(&read(&cluster, "t", 0).await), ["one"]);
    cluster.stop().await;
}

#[wasm_bindgen_test]
async fn a_call_that_is_given_up_says_so() {
    let cluster = start(&StartOptions { storage: StorageKind::Memory, ..StartOptions::default() }).await;
    create_topic(&cluster, "t", 1).await;
    let controller = web_sys::AbortController::new().expect("a controller");
    let request = json(r#"{"topic":"t","partition":0,"offset":0,"minBytes":1,"maxWaitMs":25000}"#);
    let fetch = cluster.fetch(request, Some(controller.signal()));
    let (told, ()) = futures::join!(fetch, async {
        gloo_timers::future::TimeoutFuture::new(50).await;
        controller.abort();
    });
    assert_eq!(refused(told), "aborted");
    assert_eq!(produce(&cluster, "t", 0, &["one"]).await, 0);
}

/// More calls than the client's inbox holds, each given up before it was taken: none is asked after it was called off.
#[wasm_bindgen_test]
async fn calls_that_are_given_up_at_once_are_all_called_off() {
    let cluster = start(&StartOptions { storage: StorageKind::Memory, ..StartOptions::default() }).await;
    create_topic(&cluster, "t", 1).await;
    let controller = web_sys::AbortController::new().expect("a controller");
    let fetches = (0..300).map(|_| {
        let request = json(r#"{"topic":"t","partition":0,"offset":0,"minBytes":1,"maxWaitMs":25000}"#);
        cluster.fetch(request, Some(controller.signal()))
    });
    let (told, ()) = futures::join!(futures::future::join_all(fetches), async { controller.abort() });
    assert!(told.into_iter().all(|told| refused(told) == "aborted"));
    assert_eq!(produce(&cluster, "t", 0, &["one"]).await, 0);
    cluster.stop().await;
}

/// W02: the platform takes the connection away; the database is as it was.
#[wasm_bindgen_test]
async fn a_lost_connection_is_made_again_and_nothing_acknowledged_is_lost() {
    let options = fresh("lost-connection").await;
    let cluster = start(&options).await;
    create_topic(&cluster, "t", 1).await;
    produce(&cluster, "t", 0, &["one"]).await;
    let epochs = async || -> f64 {
        let brokers = cluster.tell_brokers(None).await.expect("brokers");
        each(&brokers).iter().map(|broker| number(&get(broker, "epoch"))).sum()
    };
    let before = epochs().await;
    lose_connection("ottla-lost-connection.1");
    produce(&cluster, "t", 0, &["two"]).await;
    // The other two may have been enough for that.
    let state = async || text(&get(&cluster.status().await.expect("a status"), "state"));
    until("it was opened again", async || epochs().await == before + 1.0 && state().await == "online").await;
    assert_eq!(values(&read(&cluster, "t", 0).await), ["one", "two"]);
    cluster.stop().await;
}

/// W02: one that is being started when the page asks is not passed over.
#[wasm_bindgen_test]
async fn all_are_open_again_though_one_was_being_started() {
    let cluster = start(&fresh("lost-starting").await).await;
    let epoch = async || number(&standing(&cluster, 1, "epoch").await);
    let before = epoch().await;
    (1..=3).for_each(|broker| cluster.kill_broker(broker).expect("it runs"));
    let others = async {
        until("the first waits for the others", async || epoch().await > before).await;
        lose_connection("ottla-lost-starting.1");
        join3(cluster.reopen(), cluster.start_broker(2), cluster.start_broker(3)).await
    };
    let (first, (reopened, second, third)) = join(cluster.start_broker(1), others).await;
    assert_eq!(first.err().map(|why| why.code), Some("KAFKA_STORAGE_ERROR"));
    reopened.and(second).and(third).expect("they serve");
    assert_eq!(text(&get(&cluster.status().await.expect("a status"), "state")), "online");
    assert_eq!(text(&standing(&cluster, 1, "state").await), "serving");
    cluster.stop().await;
}

/// W4: the lock goes with the cluster, and so must every broker.
#[wasm_bindgen_test]
async fn a_broker_that_waits_for_the_others_ends_with_its_cluster() {
    let cluster = start(&fresh("killed-starting").await).await;
    let epoch = async || number(&standing(&cluster, 1, "epoch").await);
    let before = epoch().await;
    (1..=3).for_each(|broker| cluster.kill_broker(broker).expect("it runs"));
    let kill = async {
        until("it waits", async || epoch().await > before).await;
        cluster.kill();
    };
    let (started, ()) = join(cluster.start_broker(1), kill).await;
    assert_eq!(started.err().map(|why| why.code), Some("closed"));
}

#[wasm_bindgen_test]
async fn a_lost_connection_to_the_room_that_is_kept_back_is_no_want_of_room() {
    let options = fresh("lost-room").await;
    lose_connection("ottla-lost-room.room");
    let cluster = start(&options).await;
    create_topic(&cluster, "t", 1).await;
    assert_eq!(produce(&cluster, "t", 0, &["one"]).await, 0);
    cluster.stop().await;
    let room = IdbStorage::open_existing("ottla-lost-room.room", Durability::Relaxed).await.expect("it was opened");
    assert_eq!(room.used(), 0, "it was written after all");
}

/// I6: what was committed is gone. Nothing may go on as if it never was.
#[wasm_bindgen_test]
async fn a_database_that_vanished_is_not_gone_on_with() {
    let options = fresh("vanished").await;
    let listener = listener();
    let cluster = Cluster::start(options.clone(), listener.clone()).await.expect("a cluster");
    create_topic(&cluster, "t", 1).await;
    produce(&cluster, "t", 0, &["one"]).await;
    let databases = all_database_names("vanished");
    delete_all(&databases).await.expect("they close for us");
    let told = refused(cluster.produce(records("t", 0, &["two"]), None).await);
    // A checkpoint may have found it out first.
    assert!(["KAFKA_STORAGE_ERROR", "LEADER_NOT_AVAILABLE", "gone"].contains(&told), "{told}");
    assert_eq!(refused(cluster.topics().await), "gone");
    let status = cluster.status().await.expect("a status");
    assert_eq!(text(&get(&status, "state")), "offline");
    assert_eq!(text(&get(&status, "why")), "gone");
    assert_eq!(listener.gone.borrow().len(), 1);
    assert_eq!(cluster.reopen().await.err().map(|why| why.code), Some("gone"));
    for database in databases {
        assert!(!IdbStorage::is_there(&database).await.expect("an answer"), "{database} was made anew");
    }
    cluster.kill();
}

/// It would vote without what it has helped to commit (decision 37).
#[wasm_bindgen_test]
async fn a_database_that_was_emptied_is_refused_however_often_it_is_tried() {
    let cluster = start(&fresh("emptied-twice").await).await;
    cluster.stop_broker(2).await.expect("it stops");
    let database = "ottla-emptied-twice.2";
    IdbStorage::delete(database).await.expect("nobody has it open");
    IdbStorage::open(database, Durability::Relaxed).await.expect("an empty one").close();
    for _ in 0..3 {
        assert_eq!(cluster.start_broker(2).await.err().map(|why| why.code), Some("gone"));
    }
    cluster.kill();
}

/// Storage of before there were clusters in the page: it has one broker, and keeps it.
#[wasm_bindgen_test]
async fn a_cluster_keeps_the_number_of_brokers_that_it_was_made_with() {
    let options = fresh("of-one").await;
    let alone = StartOptions { brokers: Some(1), ..options.clone() };
    let cluster = start(&alone).await;
    create_topic(&cluster, "t", 1).await;
    produce(&cluster, "t", 0, &["one"]).await;
    cluster.stop().await;
    assert!(IdbStorage::is_there("ottla-of-one").await.expect("an answer"));

    let cluster = start(&options).await;
    assert_eq!(cluster.brokers(), 1);
    assert_eq!(values(&read(&cluster, "t", 0).await), ["one"]);
    cluster.stop().await;
    let three = Cluster::start(StartOptions { brokers: Some(3), ..options }, listener()).await;
    let why = three.err().expect("it has one");
    assert!(why.detail.is_some_and(|detail| detail.contains("1 brokers, not with 3")), "{}", why.code);
}

async fn standing(cluster: &Cluster, broker: i32, name: &str) -> wasm_bindgen::JsValue {
    let brokers = each(&cluster.tell_brokers(None).await.expect("brokers"));
    get(&brokers[broker as usize - 1], name)
}

async fn leader(cluster: &Cluster) -> Option<i32> {
    for broker in 1..=3 {
        let quorum = standing(cluster, broker, "quorum").await;
        let is_up = text(&standing(cluster, broker, "state").await) == "serving";
        if is_up && quorum.is_object() && get(&quorum, "isController").is_truthy() {
            return Some(broker);
        }
    }
    None
}

/// The others elect one of themselves, and whoever was killed comes back with all it had.
#[wasm_bindgen_test]
async fn a_cluster_goes_on_without_its_controller() {
    let options = fresh("without-controller").await;
    let cluster = start(&options).await;
    create_topic(&cluster, "before", 3).await;
    let first = leader(&cluster).await.expect("a controller");
    cluster.kill_broker(first).expect("it runs");
    assert_eq!(text(&standing(&cluster, first, "state").await), "down");
    // Whoever is asked may become the controller itself, or have to find it.
    create_topic(&cluster, "meanwhile", 1).await;
    assert!(leader(&cluster).await.is_some_and(|now| now != first));
    cluster.start_broker(first).await.expect("it starts");
    assert_eq!(
        refused(cluster.start_broker(first).await.map(|()| wasm_bindgen::JsValue::UNDEFINED)),
        "INVALID_REQUEST"
    );
    for partition in 0..3 {
        produce(&cluster, "before", partition, &["one"]).await;
    }
    let records = each(&cluster.metadata(first).await.expect("records"));
    let topics = records.iter().filter(|record| text(&get(record, "name")) == "TopicRecord");
    assert_eq!(
        topics.map(|topic| text(&get(&get(topic, "fields"), "name"))).collect::<Vec<_>>(),
        ["before", "meanwhile"]
    );
    cluster.stop().await;
}

/// Kills the controller once the others have a record of that name, and before they can tell it so. Starts it again behind the call.
async fn with_its_answer_lost(cluster: &Cluster, record: &str, call: impl Future<Output = Told>) -> Told {
    until("a controller", async || leader(cluster).await.is_some()).await;
    let controller = leader(cluster).await.expect("it was waited for");
    let others = [controller % 3 + 1, (controller + 1) % 3 + 1];
    let slow_down = async |millis: u32| {
        for other in others {
            cluster.trouble(other, json(&format!(r#"{{"diskDelayMs":{millis}}}"#))).await.expect("a disk");
        }
    };
    let kill = async {
        for other in others {
            let records = async || each(&cluster.metadata(other).await.expect("records"));
            until(record, async || records().await.iter().any(|found| text(&get(found, "name")) == record)).await;
        }
        cluster.kill_broker(controller).expect("it runs");
        slow_down(0).await;
    };
    slow_down(300).await;
    let (told, ()) = join(call, kill).await;
    cluster.start_broker(controller).await.expect("it starts");
    told
}

#[wasm_bindgen_test]
async fn a_change_that_is_asked_again_is_not_refused_for_what_it_did_itself() {
    let cluster = start(&fresh("asked-again").await).await;
    let create = || cluster.create_topic(json(r#"{"name":"t"}"#));
    let delete = || cluster.delete_topic("t".to_owned());
    with_its_answer_lost(&cluster, "TopicRecord", create()).await.expect("it was not there");
    assert_eq!(refused(with_its_answer_lost(&cluster, "TopicRecord", create()).await), "TOPIC_ALREADY_EXISTS");
    with_its_answer_lost(&cluster, "RemoveTopicRecord", delete()).await.expect("it was there");
    let again = with_its_answer_lost(&cluster, "RemoveTopicRecord", delete()).await;
    assert_eq!(refused(again), "UNKNOWN_TOPIC_OR_PARTITION");
    cluster.stop().await;
}
