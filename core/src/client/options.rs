//! What a client is told, by the Java client's names and with its defaults.

use std::time::Duration;

use super::producer::{Interceptor, partitioner::OwnPartitioner};
use crate::{
    config::{
        ConfigError, ProducerConfig,
        value::{Value, int_millis},
    },
    effect::Address,
    ids::Sequence,
};

#[derive(Clone, Debug)]
pub struct ClientOptions {
    /// `bootstrap.servers`: whom to ask while no broker is known, and again when none can be reached.
    pub bootstrap: Vec<Address>,
    /// `client.id`.
    pub client_id: String,
    /// `request.timeout.ms`: how long one request waits for its answer before its connection is given up.
    pub request_timeout: Duration,
    /// `default.api.timeout.ms`: how long a call takes at most, however often it is asked. A Fetch adds its `wait`; records
    /// and transactions have the producer's own times.
    pub api_timeout: Duration,
    /// `retry.backoff.ms` and `retry.backoff.max.ms`: rest before a request is sent again, doubled each time.
    pub retry_backoff: Duration,
    pub retry_backoff_max: Duration,
    /// `reconnect.backoff.ms` and `reconnect.backoff.max.ms`: the same before an address is dialled again.
    pub reconnect_backoff: Duration,
    pub reconnect_backoff_max: Duration,
    /// `socket.connection.setup.timeout.ms`.
    pub dial_timeout: Duration,
    /// `metadata.max.age.ms`: after it a leader is asked for again.
    pub metadata_age_max: Duration,
    /// What is the producer's alone.
    pub producer: ProducerConfig,
    /// `interceptor.classes`.
    pub interceptors: Vec<Interceptor>,
    /// Instead of `partitioner.class`.
    pub partitioner: Option<OwnPartitioner>,
    /// Calls that are not answered. One more is refused (ours: the Java client makes its callers wait). Those that flush,
    /// close or end a transaction have as much room again.
    pub calls_max: u32,
    /// Largest answer that is read (ours: the Java client reads what it is sent). Above the 50 MiB of `fetch.max.bytes`.
    pub answer_bytes_max: u32,
    /// Where a new producer id's sequences begin on each partition (ours: the Java client's are 0).
    pub first_sequence: Sequence,
    /// Ours: its transactions speak as those of clients before KIP-890 do, and its caller adds to them what it is about to write to
    /// (`Question::AddToTransaction`).
    pub is_before_kip_890: bool,
    /// Of all its randomness.
    pub seed: u64,
}

impl ClientOptions {
    pub fn new(bootstrap: Vec<Address>) -> Self {
        Self {
            bootstrap,
            client_id: "ottla".to_owned(),
            request_timeout: Duration::from_secs(30),
            api_timeout: Duration::from_secs(60),
            retry_backoff: Duration::from_millis(100),
            retry_backoff_max: Duration::from_secs(1),
            reconnect_backoff: Duration::from_millis(50),
            reconnect_backoff_max: Duration::from_secs(1),
            dial_timeout: Duration::from_secs(10),
            metadata_age_max: Duration::from_secs(300),
            producer: ProducerConfig::default(),
            interceptors: Vec::new(),
            partitioner: None,
            calls_max: 10_000,
            answer_bytes_max: 64 * 1024 * 1024,
            first_sequence: 0,
            is_before_kip_890: false,
            seed: 0,
        }
    }

    /// Sets the times that all clients have, and gives the other configs. 0 counts as a millisecond: nothing may go round at one moment.
    ///
    /// # Errors
    /// Of a value that is no time, or more than 24 days.
    pub fn take_times<'a>(&mut self, configs: &'a [(String, String)]) -> Result<Vec<(&'a str, &'a str)>, ConfigError> {
        let mut times = [
            ("default.api.timeout.ms", &mut self.api_timeout),
            ("metadata.max.age.ms", &mut self.metadata_age_max),
            ("reconnect.backoff.max.ms", &mut self.reconnect_backoff_max),
            ("reconnect.backoff.ms", &mut self.reconnect_backoff),
            ("request.timeout.ms", &mut self.request_timeout),
            ("retry.backoff.max.ms", &mut self.retry_backoff_max),
            ("retry.backoff.ms", &mut self.retry_backoff),
            ("socket.connection.setup.timeout.ms", &mut self.dial_timeout),
        ];
        let mut others = Vec::new();
        for (given, text) in configs {
            let Some((name, time)) = times.iter_mut().find(|(name, _)| name == given) else {
                others.push((given.as_str(), text.as_str()));
                continue;
            };
            let read = Duration::parse(text.trim()).and_then(|read| int_millis(&read).map(|()| read));
            **time = read.map_err(|why| ConfigError::InvalidValue { name, why })?.max(Duration::from_millis(1));
        }
        Ok(others)
    }
}
