//! What a config value can be, how it reads and prints.

use std::time::Duration;

use crate::{sorted::SortedSet, time::long_millis};

/// The kinds DescribeConfigs knows (`DescribeConfigsResponse.ConfigType`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Boolean = 1,
    String = 2,
    Int = 3,
    Short = 4,
    Long = 5,
    Double = 6,
    List = 7,
}

impl Kind {
    /// A value of this kind as it is told, however it was written (`ConfigDef.convertToString`).
    pub fn normal(self, text: &str) -> String {
        let printed = match self {
            Self::Boolean => bool::parse(text).map(|value| value.print()),
            Self::Int | Self::Short | Self::Long => i64::parse(text).map(|value| value.print()),
            Self::Double => Ratio::parse(text).map(|value| value.print()),
            Self::String => Ok(text.trim().to_owned()),
            Self::List => {
                let mut met = SortedSet::new();
                Ok(items(text).filter(|item| met.insert(*item)).collect::<Vec<_>>().join(","))
            }
        };
        printed.unwrap_or_else(|_| text.to_owned())
    }
}

/// Of a `Kind::List`.
pub fn items(text: &str) -> impl Iterator<Item = &str> {
    text.split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// The check of a count, or of a time in milliseconds, that cannot be nothing.
pub fn positive<N: Default + PartialOrd>(number: &N) -> Result<(), String> {
    (*number > N::default()).ok_or_else(|| "Value must be at least 1".to_owned())
}

/// The check of a number that has a range (`ConfigDef.Range`).
pub fn within(number: i64, least: i64, most: i64) -> Result<(), String> {
    match number {
        _ if number < least => Err(format!("Value must be at least {least}")),
        _ if number > most => Err(format!("Value must be no more than {most}")),
        _ => Ok(()),
    }
}

/// The check of a time that Kafka keeps in an INT: up to 24 days.
pub fn int_millis(span: &Duration) -> Result<(), String> {
    within(long_millis(*span), 0, i32::MAX.into())
}

/// The check of a name that is empty as long as it is not set.
pub fn named(name: &impl AsRef<str>) -> Result<(), String> {
    if name.as_ref().is_empty() { Err("String must be non-empty".to_owned()) } else { Ok(()) }
}

/// The check of `max.decompressed.message.bytes`: up to the largest array of a JVM.
pub fn record_size(bytes: &u32) -> Result<(), String> {
    within((*bytes).into(), 1, 2_147_483_639)
}

/// What a type without a sign says of a number that has one.
pub(crate) const NEGATIVE: &str = "Value must be at least 0";

/// A type that stands in a table. What is wrong with a text is said in Kafka's words (`ConfigDef`).
pub trait Value: Sized {
    const KIND: Kind;
    fn parse(text: &str) -> Result<Self, String>;
    fn print(&self) -> String;
}

macro_rules! numbers {
    ($($kind:ty => $variant:ident, $name:literal, $parsed:ty;)*) => {$(
        impl Value for $kind {
            const KIND: Kind = Kind::$variant;
            fn parse(text: &str) -> Result<Self, String> {
                let parsed: $parsed = text.trim().parse().map_err(|_| format!("Not a number of type {}", $name))?;
                Self::try_from(parsed).map_err(|_| NEGATIVE.to_owned())
            }
            fn print(&self) -> String { self.to_string() }
        }
    )*};
}
numbers! {
    i16 => Short, "SHORT", i16;
    i32 => Int, "INT", i32;
    i64 => Long, "LONG", i64;
    u32 => Int, "INT", i32;
    u64 => Long, "LONG", i64;
}

impl Value for bool {
    const KIND: Kind = Kind::Boolean;
    fn parse(text: &str) -> Result<Self, String> {
        match text.trim() {
            text if text.eq_ignore_ascii_case("true") => Ok(true),
            text if text.eq_ignore_ascii_case("false") => Ok(false),
            _ => Err("Expected value to be either true or false".to_owned()),
        }
    }
    fn print(&self) -> String {
        self.to_string()
    }
}

impl Value for String {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        Ok(text.to_owned())
    }
    fn print(&self) -> String {
        self.clone()
    }
}

/// A time in whole milliseconds, as all of Kafka's `*.ms` are.
impl Value for Duration {
    const KIND: Kind = Kind::Long;
    fn parse(text: &str) -> Result<Self, String> {
        u64::parse(text).map(Duration::from_millis)
    }
    fn print(&self) -> String {
        self.as_millis().to_string()
    }
}

/// How a leader chooses whom of its replicas a consumer reads from (`ReplicaSelector`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ReplicaSelector {
    /// Itself.
    #[default]
    Leader,
    /// One in the consumer's rack.
    RackAware,
}

const RACK_AWARE: &str = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

impl Value for ReplicaSelector {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        match text.trim() {
            "" => Ok(Self::Leader),
            RACK_AWARE => Ok(Self::RackAware),
            _ => Err(format!("There is {RACK_AWARE} and no other")),
        }
    }
    fn print(&self) -> String {
        match self {
            Self::Leader => String::new(),
            Self::RackAware => RACK_AWARE.to_owned(),
        }
    }
}

/// A part of a whole, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Ratio(pub f64);

impl Value for Ratio {
    const KIND: Kind = Kind::Double;
    fn parse(text: &str) -> Result<Self, String> {
        let ratio: f64 = text.trim().parse().map_err(|_| "Not a number of type DOUBLE".to_owned())?;
        match ratio {
            0.0..=1.0 => Ok(Self(ratio)),
            _ if ratio > 1.0 => Err("Value must be no more than 1".to_owned()),
            _ => Err(NEGATIVE.to_owned()),
        }
    }
    fn print(&self) -> String {
        print_double(self.0)
    }
}

/// As Java's `Double.toString` does: digits from a thousandth up to ten millions, powers of ten beyond.
pub fn print_double(number: f64) -> String {
    if number == 0.0 || (1e-3..1e7).contains(&number.abs()) {
        return format!("{number:?}");
    }
    let scientific = format!("{number:E}");
    if scientific.contains('.') { scientific } else { scientific.replace('E', ".0E") }
}

/// A limit that may be absent, written as -1, or as any negative number down to `LEAST`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limit<const LEAST: i64 = { i64::MIN }>(pub Option<u64>);

impl<const LEAST: i64> Value for Limit<LEAST> {
    const KIND: Kind = Kind::Long;
    fn parse(text: &str) -> Result<Self, String> {
        let number = i64::parse(text)?;
        within(number, LEAST, i64::MAX).map(|()| Self(number.try_into().ok()))
    }
    fn print(&self) -> String {
        self.0.map_or("-1".to_owned(), |number| number.to_string())
    }
}
