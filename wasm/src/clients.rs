//! Producers and consumers that a page has of its own, each with its own connections.

use std::rc::Rc;

use js_sys::Promise;
use ottla_core::{
    client::{
        Client, ClientOptions, Question, Reply,
        consumer::{ConsumerOptions, machine::ConsumerMachine},
    },
    config::{ConsumerConfig, ProducerConfig},
    effect::Address,
    ids::TopicId,
    rng::Rng,
};
use ottla_js::{error::Refusal, value::from_js};
use wasm_bindgen::prelude::*;
use web_sys::AbortSignal;

use crate::{
    client::PageClient,
    convert::{self, Pairs},
    exports::promise,
    random,
    world::World,
};

/// Configs by Kafka's names.
fn configs(configs: JsValue) -> Result<Vec<(String, String)>, Refusal> {
    Ok(from_js::<Pairs<String>>(configs)?.0)
}

fn options(client_id: String, bootstrap: Vec<Address>) -> ClientOptions {
    ClientOptions { client_id, seed: random::seed(), ..ClientOptions::new(bootstrap) }
}

/// Its records go by its own configs. It ends when it is freed.
#[wasm_bindgen]
pub struct LiveProducer(Rc<PageClient>);

impl LiveProducer {
    pub fn open(world: &World, bootstrap: Vec<Address>, client_id: String, given: JsValue) -> Result<Self, Refusal> {
        let (given, mut options) = (configs(given)?, options(client_id, bootstrap));
        let producer = ProducerConfig::with(&options.take_times(&given)?, options.request_timeout)?;
        Ok(Self(Rc::new(PageClient::run(world, Client::new(ClientOptions { producer, ..options })))))
    }
}

#[wasm_bindgen]
impl LiveProducer {
    /// Gives partition and offset of each record, in order. Rejects with what the first one was refused for.
    pub fn send(&self, records: JsValue, signal: Option<AbortSignal>) -> Promise {
        let client = Rc::clone(&self.0);
        promise(async move {
            let Reply::Produce(kept) = client.ask(convert::send(records)?, signal).await? else {
                return Ok(JsValue::UNDEFINED);
            };
            Ok(convert::sent(&kept.into_iter().collect::<Result<Vec<_>, _>>()?))
        })
    }

    /// What it is up to.
    pub fn look(&self) -> Promise {
        let client = Rc::clone(&self.0);
        promise(async move {
            let Reply::Pipeline(pipeline) = client.ask(Question::Pipeline, None).await? else {
                return Ok(JsValue::UNDEFINED);
            };
            Ok(convert::pipeline(&pipeline))
        })
    }

    /// Done when everything is answered that was sent before.
    pub fn flush(&self) -> Promise {
        self.done(Ok(Question::Flush))
    }

    /// A step of its transactions: `init`, `begin`, `commit` or `abort`.
    pub fn transact(&self, step: &str) -> Promise {
        self.done(match step {
            "init" => Ok(Question::InitTransactions),
            "begin" => Ok(Question::BeginTransaction),
            "commit" => Ok(Question::EndTransaction { is_committed: true }),
            "abort" => Ok(Question::EndTransaction { is_committed: false }),
            _ => Err(Refusal::invalid("a transaction has no such step")),
        })
    }

    /// `group`: what a consumer has told as its `groupMetadata`.
    #[wasm_bindgen(js_name = sendOffsets)]
    pub fn send_offsets(&self, offsets: JsValue, group: JsValue) -> Promise {
        self.done(convert::consumer::send_offsets(offsets, group))
    }

    fn done(&self, question: Result<Question, Refusal>) -> Promise {
        let client = Rc::clone(&self.0);
        promise(async move { client.ask(question?, None).await.map(|_| JsValue::UNDEFINED) })
    }
}

/// It ends when it is freed, and is missed by its group only if it was not closed before.
#[wasm_bindgen]
pub struct LiveConsumer(Rc<PageClient<ConsumerMachine>>);

impl LiveConsumer {
    pub fn open(world: &World, bootstrap: Vec<Address>, client_id: String, given: JsValue) -> Result<Self, Refusal> {
        let (given, mut client) = (configs(given)?, options(client_id, bootstrap));
        let mut rng = Rng::new(random::seed());
        let consumer = ConsumerOptions {
            config: ConsumerConfig::with(&client.take_times(&given)?)?,
            member: TopicId(rng.uuid()).to_string(),
            api_timeout: client.api_timeout,
            metadata_age_max: client.metadata_age_max,
            seed: rng.next_u64(),
        };
        Ok(Self(Rc::new(PageClient::run(world, ConsumerMachine::new(client, consumer)))))
    }
}

#[wasm_bindgen]
impl LiveConsumer {
    pub fn ask(&self, what: JsValue, signal: Option<AbortSignal>) -> Promise {
        let consumer = Rc::clone(&self.0);
        promise(
            async move { Ok(convert::consumer::told(consumer.ask(convert::consumer::asked(what)?, signal).await?)) },
        )
    }
}
