//! A decision while it is made.
//!
//! Each record is applied to the draft's own image as it is added, so that what comes later in one request is decided on
//! what came earlier in it: of two brokers that leave together, the second finds the leaders that the first left.

use std::cell::OnceCell;

use super::{
    Decision,
    catalog::Refused,
    image::{Image, ResourceKind},
    rules::{ControllerOptions, Rules},
};
use crate::{
    config::BrokerConfig, decider::Decided, error::ErrorCode, quorum::BATCH_BYTES_MAX,
    record::internal::metadata::MetadataRecord,
};

/// Records of one request (`QuorumController.MAX_RECORDS_PER_USER_OP`).
const RECORDS_MAX: usize = 10_000;

pub(super) struct Draft<'a> {
    pub rules: &'a Rules,
    pub image: Image,
    records: Vec<MetadataRecord>,
    /// The request was refused a part of what it asks for because it is too much.
    is_too_large: bool,
    /// P2: a request may be about ten thousand topics, and a config have 32 KiB.
    broker_config: OnceCell<BrokerConfig>,
}

impl<'a> Draft<'a> {
    pub fn new(rules: &'a Rules, image: Image) -> Self {
        Self { rules, image, records: Vec::new(), is_too_large: false, broker_config: OnceCell::new() }
    }

    /// What this node goes by.
    pub fn broker_config(&self) -> &BrokerConfig {
        let ControllerOptions { node, config, .. } = &self.rules.options;
        self.broker_config.get_or_init(|| self.image.broker_config(*node, config))
    }

    pub fn push(&mut self, record: MetadataRecord) {
        if matches!(&record, MetadataRecord::Config(set) if set.resource_type == ResourceKind::Broker as i8) {
            self.broker_config.take();
        }
        // Nothing in an image depends on a record's offset.
        self.image.apply(&record, 0);
        self.records.push(record);
    }

    pub fn len(&self) -> usize {
        self.records.len()
    }

    /// Whether a request may have so many more records.
    pub fn check_batch(&mut self, more: usize) -> Result<(), Refused> {
        self.is_too_large |= self.records.len() + more > RECORDS_MAX;
        if self.is_too_large { Err(too_large()) } else { Ok(()) }
    }

    /// Things that are asked for one by one: each is done or refused for itself. Where they are too much for one request nothing
    /// is done, and with `is_tried` neither.
    pub fn each<T>(self, results: Vec<Result<T, Refused>>, is_tried: bool) -> Decision<Vec<Result<T, Refused>>> {
        match self.check_size() {
            Err(refused) => Decision::reply(results.iter().map(|_| Err(refused.clone())).collect()),
            Ok(()) if is_tried => Decision::reply(results),
            Ok(()) => self.decision(results),
        }
    }

    /// Whether one batch of the metadata log takes it.
    pub fn check_size(&self) -> Result<(), Refused> {
        let bytes = || self.records.iter().map(|record| record.encode().len()).sum::<usize>();
        if self.is_too_large || bytes() > BATCH_BYTES_MAX { Err(too_large()) } else { Ok(()) }
    }

    /// The metadata log takes it as one batch: all of it is committed, or nothing.
    pub fn decision<A>(self, reply: A) -> Decision<A> {
        Decision::new(self.records, reply)
    }
}

fn too_large() -> Refused {
    Refused::new(ErrorCode::PolicyViolation, "Unable to perform excessively large batch operation.")
}
