//! Kafka's messages on their way out and in.

use bytes::Bytes;
use kafka_wire_core::{ApiVersion, EncodeError, KafkaDecode, KafkaEncode, StrBytes};

use super::ClientError;
use crate::{
    effect::Frame,
    record,
    wire::{Api, RequestHead, limits, message},
};

/// What stands in front of a request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Head<'a> {
    pub api: Api,
    pub version: i16,
    pub correlation: i32,
    pub client_id: &'a str,
}

impl Head<'_> {
    /// Length, header and `request` in one frame.
    ///
    /// # Errors
    /// `Unsupported` where the version cannot say it, `Invalid` where no version can.
    pub fn frame(self, request: &impl KafkaEncode) -> Result<Frame, ClientError> {
        let Self { api, version, correlation, client_id } = self;
        let head = RequestHead { api, version, correlation, client_id: Some(StrBytes::from(client_id)) };
        message::request_frame(&head, request).map_err(|why| match why {
            EncodeError::UnsupportedVersion { .. }
            | EncodeError::FieldNotRepresentable { .. }
            | EncodeError::NullNotAllowed { .. } => ClientError::Unsupported(api),
            _ => ClientError::Invalid("the question is longer than a request can be"),
        })
    }
}

/// What a broker answered, past its header.
#[derive(Clone, Debug)]
pub(super) struct Answer {
    pub api: Api,
    pub version: i16,
    pub body: Bytes,
}

/// Topics and partitions of an answer to a Fetch, which asks for one: a broker that sends thousands of empty ones would
/// cost a hundred times its bytes.
const FETCHED_ELEMENTS_MAX: usize = 64;

impl Answer {
    /// Takes the header of `frame` off. Gives the correlation too.
    pub fn split(frame: Bytes, api: Api, version: i16) -> Result<(i32, Self), ClientError> {
        let split = message::split_response(&frame, api, version);
        let (correlation, body) = split.map_err(|_| ClientError::BadAnswer(api))?;
        Ok((correlation, Self { api, version, body }))
    }

    /// All of the body as a message of the version that was asked.
    pub fn decode<M: KafkaDecode>(&self) -> Result<M, ClientError> {
        match self.api {
            Api::Fetch => self.decode_within(FETCHED_ELEMENTS_MAX),
            _ => self.decode_within(usize::MAX),
        }
    }

    /// `decode`, with no array longer than that plus the batches that would fit: each may be of a transaction that was aborted.
    pub fn decode_within<M: KafkaDecode>(&self, elements_max: usize) -> Result<M, ClientError> {
        let mut limits = limits::decode_limits(self.body.len());
        let batches_max = self.body.len() / record::HEADER_BYTES;
        limits.max_array_elements = limits.max_array_elements.min(elements_max.saturating_add(batches_max));
        M::decode_from_bytes(self.body.clone(), ApiVersion::new(self.version), limits).map_err(|_| self.bad())
    }

    /// That it is not an answer to what was asked.
    pub fn bad(&self) -> ClientError {
        ClientError::BadAnswer(self.api)
    }
}
