//! `kafka-wire`'s messages in whole frames: length, header, body.
//!
//! A message is written once, and its length put in front when it is known. `kafka-wire` can do that too, but measures the
//! message first, for which the compiler makes a second encoder of each.

use bytes::{BufMut, Bytes, BytesMut};
use kafka_wire_core::{ApiVersion, DecodeError, Decoder, EncodeError, Encoder, KafkaDecode, KafkaEncode, TaggedFields};

use super::{Api, RequestHead, limits};
use crate::effect::Frame;

const LENGTH_BYTES: usize = 4;
/// Room for most messages, length and header included.
const FRAME_BYTES_EXPECTED: usize = 128;

/// # Errors
/// The version of `head` cannot say it, or it is longer than a request without records can be.
pub fn request_frame(head: &RequestHead, body: &impl KafkaEncode) -> Result<Frame, EncodeError> {
    let mut bytes = begin_request(head)?;
    body.encode(&mut Encoder::new(&mut bytes), ApiVersion::new(head.version))?;
    let (actual, limit) = (bytes.len() - LENGTH_BYTES, limits::PLAIN_FRAME_BYTES_MAX);
    if actual > limit {
        return Err(EncodeError::FrameLimitExceeded { actual, limit });
    }
    Ok(finish(bytes))
}

/// # Errors
/// The version cannot say it.
pub fn response_frame(api: Api, version: i16, correlation: i32, body: &impl KafkaEncode) -> Result<Frame, EncodeError> {
    let mut bytes = begin();
    bytes.put_i32(correlation);
    if api.has_tagged_response_header(version) {
        bytes.put_u8(0);
    }
    body.encode(&mut Encoder::new(&mut bytes), ApiVersion::new(version))?;
    Ok(finish(bytes))
}

/// Takes an answer's header off. Gives its correlation and its body.
pub fn split_response(frame: &Bytes, api: Api, version: i16) -> Result<(i32, Bytes), DecodeError> {
    let mut decoder = Decoder::new(frame.clone(), limits::decode_limits(frame.len()))?;
    let correlation = decoder.read_i32()?;
    if api.has_tagged_response_header(version) {
        decoder.read_tagged_fields()?;
    }
    Ok((correlation, frame.slice(decoder.offset()..)))
}

/// Reads a body. What follows it in its frame is passed over, as Kafka does: librdkafka asks for all topics with three bytes more.
pub fn decode<M: KafkaDecode>(body: Bytes, version: i16) -> Result<M, DecodeError> {
    let limits = limits::decode_limits(body.len());
    M::decode(&mut Decoder::new(body, limits)?, ApiVersion::new(version))
}

fn begin() -> BytesMut {
    let mut bytes = BytesMut::with_capacity(FRAME_BYTES_EXPECTED);
    bytes.put_u32(0);
    bytes
}

/// Header version 1, or 2 with tagged fields where the API's version is flexible.
fn begin_request(head: &RequestHead) -> Result<BytesMut, EncodeError> {
    let mut bytes = begin();
    let mut header = Encoder::new(&mut bytes);
    header.write_i16(head.api.key())?;
    header.write_i16(head.version)?;
    header.write_i32(head.correlation)?;
    header.write_nullable_string(head.client_id.as_ref())?;
    if head.api.is_flexible(head.version) {
        header.write_tagged_fields(&TaggedFields::default())?;
    }
    Ok(bytes)
}

fn finish(mut bytes: BytesMut) -> Frame {
    let len = (bytes.len() - LENGTH_BYTES) as u32;
    bytes[..LENGTH_BYTES].copy_from_slice(&len.to_be_bytes());
    bytes.freeze().into()
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use kafka_wire::{
        CreateTopicsRequest, MetadataRequest, MetadataResponse, OutboundFrameLimits, ResponseHeader, encode_request,
    };
    use kafka_wire_core::StrBytes;

    #[test]
    fn requests_are_the_bytes_that_kafka_wire_writes() {
        for version in Api::Metadata.served() {
            for client_id in [None, Some(StrBytes::from("me"))] {
                let head = RequestHead { api: Api::Metadata, version, correlation: 7, client_id: client_id.clone() };
                let request = MetadataRequest::default();
                let mut theirs = BytesMut::new();
                let limits = OutboundFrameLimits::new(1 << 20);
                encode_request(&mut theirs, 7, client_id, &request, ApiVersion::new(version), limits).unwrap();
                assert_eq!(request_frame(&head, &request).unwrap().to_bytes(), theirs.freeze(), "{version}");
            }
        }
    }

    #[test]
    fn responses_are_the_bytes_that_kafka_wire_writes_and_split_again() {
        for version in Api::Metadata.served() {
            let response = MetadataResponse::default();
            let mut header = ResponseHeader::default();
            header.correlation_id = 7;
            let mut theirs = BytesMut::new();
            header.encode_into(&mut theirs, ApiVersion::new(i16::from(version >= 9))).unwrap();
            response.encode_into(&mut theirs, ApiVersion::new(version)).unwrap();
            let ours = response_frame(Api::Metadata, version, 7, &response).unwrap().to_bytes();
            assert_eq!(ours.slice(4..), theirs, "{version}");
            assert_eq!(ours[..4], (theirs.len() as u32).to_be_bytes());
            let (correlation, body) = split_response(&ours.slice(4..), Api::Metadata, version).unwrap();
            assert_eq!((correlation, decode::<MetadataResponse>(body, version)), (7, Ok(response)));
        }
    }

    #[test]
    fn what_a_version_cannot_say_or_no_frame_can_hold_is_refused() {
        let head = |version| RequestHead { api: Api::CreateTopics, version, correlation: 7, client_id: None };
        let mut request = CreateTopicsRequest::default();
        assert_matches!(request_frame(&head(99), &request), Err(EncodeError::UnsupportedVersion { .. }));
        let long = StrBytes::from("x".repeat(limits::STRING_BYTES_MAX));
        let mut topic = kafka_wire::create_topics_request::CreatableTopic::default();
        topic.name = long;
        request.topics = vec![topic; limits::PLAIN_FRAME_BYTES_MAX / limits::STRING_BYTES_MAX + 1];
        assert_matches!(request_frame(&head(7), &request), Err(EncodeError::FrameLimitExceeded { .. }));
    }
}
