//! What a promise is rejected with.

use ottla_core::{
    client::{ClientError, consumer::ConsumerError},
    config::ConfigError,
    effect::{StorageError, StorageErrorKind},
    error::{ErrorCode, Fatal},
};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use crate::value::{from_js, to_js};

/// Words of our own that a broker in another Worker refuses with.
const OWN: [&str; 7] = ["cannot-open", "closed", "gone", "in-use", "no-engine", "no-room", "no-storage"];

/// The fields of the page's `OttlaError`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Refusal {
    /// A word of our own, or Kafka's name of its code.
    pub code: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kafka_code: Option<i16>,
    /// Whether asking again may help.
    pub retriable: bool,
    /// The words of whoever refused, for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// The class of the exception that the Java client would throw.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exception: Option<String>,
}

impl Refusal {
    pub fn new(code: &'static str, detail: impl Into<String>) -> Self {
        Self { code, kafka_code: None, retriable: false, detail: Some(detail.into()), exception: None }
    }

    pub fn closed() -> Self {
        Self::new("closed", "the cluster has ended")
    }

    /// What was refused in another Worker.
    pub fn from_js(why: &JsValue) -> Self {
        #[derive(Deserialize)]
        #[serde(rename_all = "camelCase")]
        struct Refused {
            code: String,
            kafka_code: Option<i16>,
            detail: Option<String>,
        }
        let Ok(Refused { code, kafka_code, detail }) = from_js(why.clone()) else {
            return Self::kafka(ErrorCode::UnknownServerError, Some(format!("{why:?}")));
        };
        match (kafka_code, OWN.into_iter().find(|own| *own == code)) {
            (None, Some(code)) => Self { code, kafka_code: None, retriable: false, detail, exception: None },
            (code, _) => {
                Self::kafka(code.and_then(ErrorCode::from_code).unwrap_or(ErrorCode::UnknownServerError), detail)
            }
        }
    }

    pub fn kafka(error: ErrorCode, detail: Option<String>) -> Self {
        let (code, retriable) = (error.name(), error.is_retriable());
        Self { code, kafka_code: Some(error.code()), retriable, detail, exception: None }
    }

    /// What the caller gave is not what the call takes.
    pub fn invalid(detail: impl Into<String>) -> Self {
        Self::kafka(ErrorCode::InvalidRequest, Some(detail.into()))
    }

    /// Storage that cannot be opened.
    pub fn of_opening(why: StorageError) -> Self {
        let code = match why.kind {
            StorageErrorKind::TimedOut => "in-use",
            StorageErrorKind::Missing => "cannot-open",
            StorageErrorKind::NoSpace => "no-room",
            _ if why.detail.contains("later version") => "cannot-open",
            _ => "no-storage",
        };
        Self::new(code, why.detail)
    }
}

impl From<ClientError> for Refusal {
    fn from(why: ClientError) -> Self {
        let exception = Some(why.exception());
        Self { exception, ..Self::of_client(why) }
    }
}

impl Refusal {
    fn of_client(why: ClientError) -> Self {
        let detail = why.to_string();
        let retriable = why.is_retriable();
        match why {
            ClientError::Kafka(error, words) => Self::kafka(error, words),
            // What kept it from being answered says more than that time is over.
            ClientError::TimedOut(Some(reason)) if matches!(*reason, ClientError::Kafka(..)) => (*reason).into(),
            ClientError::TimedOut(_) => Self::kafka(ErrorCode::RequestTimedOut, Some(detail)),
            ClientError::Disconnected | ClientError::Unreachable(_) => {
                Self::kafka(ErrorCode::NetworkException, Some(detail))
            }
            ClientError::Cancelled => Self::new("aborted", detail),
            ClientError::TooLarge { .. } => Self::kafka(ErrorCode::MessageTooLarge, Some(detail)),
            ClientError::Closed => Self::new("closed", detail),
            ClientError::Full => Self { retriable, ..Self::new("full", detail) },
            ClientError::Invalid(_) => Self::invalid(detail),
            ClientError::Unsupported(_) => Self::kafka(ErrorCode::UnsupportedVersion, Some(detail)),
            ClientError::BadAnswer(_) => Self::kafka(ErrorCode::UnknownServerError, Some(detail)),
            ClientError::Corrupt(_) => Self::kafka(ErrorCode::CorruptMessage, Some(detail)),
            ClientError::Consumer(why) => match why {
                ConsumerError::Unreadable { why, .. } | ConsumerError::CommitFailed(why) => {
                    Self { detail: Some(detail), ..(*why).into() }
                }
                ConsumerError::OutOfRange { .. } => Self::kafka(ErrorCode::OffsetOutOfRange, Some(detail)),
                _ => Self::new(why.name(), detail),
            },
        }
    }
}

impl From<StorageError> for Refusal {
    fn from(why: StorageError) -> Self {
        Self::kafka(ErrorCode::KafkaStorageError, Some(why.detail))
    }
}

impl From<ConfigError> for Refusal {
    fn from(why: ConfigError) -> Self {
        Self::kafka(ErrorCode::InvalidConfig, Some(why.to_string()))
    }
}

impl From<Fatal> for Refusal {
    fn from(why: Fatal) -> Self {
        Self::new(if why.kind == StorageErrorKind::NoSpace { "no-room" } else { "cannot-open" }, why.to_string())
    }
}

impl From<Refusal> for JsValue {
    fn from(refusal: Refusal) -> Self {
        to_js(&refusal)
    }
}
