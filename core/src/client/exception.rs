//! The Java client's names of what goes wrong, for who looks for them in Kafka's documentation.

use super::ClientError;
use crate::error::ErrorCode;

/// Exceptions that are not called as the error that travels (`org.apache.kafka.common.protocol.Errors`).
const OTHERS: [(ErrorCode, &str); 20] = [
    (ErrorCode::UnknownServerError, "UnknownServerException"),
    (ErrorCode::CorruptMessage, "CorruptRecordException"),
    (ErrorCode::RequestTimedOut, "TimeoutException"),
    (ErrorCode::MessageTooLarge, "RecordTooLargeException"),
    (ErrorCode::OffsetMetadataTooLarge, "OffsetMetadataTooLarge"),
    (ErrorCode::RecordListTooLarge, "RecordBatchTooLargeException"),
    (ErrorCode::TopicAuthorizationFailed, "TopicAuthorizationException"),
    (ErrorCode::ClusterAuthorizationFailed, "ClusterAuthorizationException"),
    (ErrorCode::TopicAlreadyExists, "TopicExistsException"),
    (ErrorCode::InvalidConfig, "InvalidConfigurationException"),
    (ErrorCode::OutOfOrderSequenceNumber, "OutOfOrderSequenceException"),
    (ErrorCode::DuplicateSequenceNumber, "DuplicateSequenceException"),
    (ErrorCode::InvalidProducerIdMapping, "InvalidPidMappingException"),
    (ErrorCode::InvalidTransactionTimeout, "InvalidTxnTimeoutException"),
    (ErrorCode::TransactionalIdAuthorizationFailed, "TransactionalIdAuthorizationException"),
    (ErrorCode::KafkaStorageError, "KafkaStorageException"),
    (ErrorCode::NonEmptyGroup, "GroupNotEmptyException"),
    (ErrorCode::PrincipalDeserializationFailure, "PrincipalDeserializationException"),
    (ErrorCode::FetchSessionTopicIdError, "FetchSessionTopicIdException"),
    (ErrorCode::InvalidRegularExpression, "InvalidRegularExpression"),
];

impl ClientError {
    /// The class of the exception that the Java client would throw.
    pub fn exception(&self) -> String {
        match self {
            Self::Kafka(error, _) => exception_of(*error),
            Self::TimedOut(_) => "TimeoutException".to_owned(),
            Self::Disconnected | Self::Unreachable(_) => "DisconnectException".to_owned(),
            Self::Cancelled => "InterruptException".to_owned(),
            Self::TooLarge { .. } => "RecordTooLargeException".to_owned(),
            Self::Closed => "IllegalStateException".to_owned(),
            Self::Full => "BufferExhaustedException".to_owned(),
            Self::Invalid(_) => "IllegalArgumentException".to_owned(),
            Self::Unsupported(_) => "UnsupportedVersionException".to_owned(),
            Self::BadAnswer(_) => "SchemaException".to_owned(),
            Self::Corrupt(_) => "CorruptRecordException".to_owned(),
            Self::Consumer(why) => why.exception(),
        }
    }
}

fn exception_of(error: ErrorCode) -> String {
    if let Some((_, name)) = OTHERS.iter().find(|(other, _)| *other == error) {
        return (*name).to_owned();
    }
    let mut name = String::new();
    for word in error.name().split('_') {
        let (first, rest) = word.split_at(1);
        name += first;
        name += &rest.to_ascii_lowercase();
    }
    if name.ends_with("Exception") { name } else { name + "Exception" }
}
