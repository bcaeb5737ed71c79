//! What a producer is up to, for the page.

use ottla_core::{
    client::reply::{BatchState, EndedBatch, Pipeline, PipelineBatch},
    ids::{Offset, PartitionIndex},
};
use ottla_js::value::to_js;
use serde::Serialize;
use wasm_bindgen::JsValue;

#[derive(Serialize)]
struct JsPipeline<'a> {
    arriving: u32,
    batches: Vec<JsBatch<'a>>,
    ended: Vec<JsEnded<'a>>,
    kept: f64,
    refused: f64,
    retried: f64,
}

#[derive(Serialize)]
struct JsBatch<'a> {
    number: f64,
    topic: &'a str,
    partition: PartitionIndex,
    records: u32,
    bytes: f64,
    state: &'static str,
    behind: u32,
    attempts: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    problem: Option<String>,
}

#[derive(Serialize)]
struct JsEnded<'a> {
    number: f64,
    topic: &'a str,
    partition: PartitionIndex,
    records: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    offset: Option<Offset>,
    #[serde(skip_serializing_if = "Option::is_none")]
    exception: Option<String>,
}

pub fn pipeline(pipeline: &Pipeline) -> JsValue {
    to_js(&JsPipeline {
        arriving: pipeline.arriving,
        batches: pipeline.batches.iter().map(batch).collect(),
        ended: pipeline.ended.iter().map(ended).collect(),
        kept: pipeline.kept as f64,
        refused: pipeline.refused as f64,
        retried: pipeline.retried as f64,
    })
}

fn batch(batch: &PipelineBatch) -> JsBatch<'_> {
    JsBatch {
        number: batch.number as f64,
        topic: &batch.topic,
        partition: batch.partition,
        records: batch.records,
        bytes: batch.bytes as f64,
        state: match batch.state {
            BatchState::Open => "open",
            BatchState::Waiting => "waiting",
            BatchState::InFlight => "in-flight",
        },
        behind: batch.behind,
        attempts: batch.attempts,
        problem: batch.problem.as_ref().map(|why| why.exception()),
    }
}

fn ended(ended: &EndedBatch) -> JsEnded<'_> {
    JsEnded {
        number: ended.number as f64,
        topic: &ended.topic,
        partition: ended.partition,
        records: ended.records,
        offset: ended.result.as_ref().ok().copied().flatten(),
        exception: ended.result.as_ref().err().map(|why| why.exception()),
    }
}
