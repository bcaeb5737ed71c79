//! Which replicas of a topic are throttled (`ThrottledReplicaListValidator`).

use std::sync::Arc;

use super::value::{Kind, Value, items};
use crate::{
    ids::{BrokerId, PartitionIndex},
    sorted::SortedSet,
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ThrottledReplicas {
    All,
    /// Rising.
    Some(Arc<SortedSet<(PartitionIndex, BrokerId)>>),
}

impl ThrottledReplicas {
    pub fn contains(&self, partition: PartitionIndex, replica: BrokerId) -> bool {
        match self {
            Self::All => true,
            Self::Some(replicas) => !replicas.is_empty() && replicas.contains(&(partition, replica)),
        }
    }
}

impl Value for ThrottledReplicas {
    const KIND: Kind = Kind::List;
    fn parse(text: &str) -> Result<Self, String> {
        if text.trim() == "*" {
            return Ok(Self::All);
        }
        let replica = |word: &str| {
            let (partition, replica) = word.split_once(':')?;
            let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
            let parsed = (partition.parse().ok()?, BrokerId(replica.parse().ok()?));
            (is_number(partition) && is_number(replica)).then_some(parsed)
        };
        let replicas: Option<SortedSet<_>> = items(text).map(replica).collect();
        replicas.map(|replicas| Self::Some(Arc::new(replicas))).ok_or_else(|| {
            "must be the literal '*' or a list of replicas in the following format: \
             [partitionId]:[brokerId],[partitionId]:[brokerId],..."
                .to_owned()
        })
    }
    fn print(&self) -> String {
        let Self::Some(replicas) = self else { return "*".to_owned() };
        let replicas = replicas.iter().map(|(partition, replica)| format!("{partition}:{replica}"));
        replicas.collect::<Vec<_>>().join(",")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replicas_are_named_or_meant_all() {
        let some = ThrottledReplicas::parse("1:3, 0:2,").unwrap();
        assert_eq!(some.print(), "0:2,1:3");
        assert!(some.contains(1, BrokerId(3)) && !some.contains(1, BrokerId(2)));
        assert!(ThrottledReplicas::parse("*").unwrap().contains(9, BrokerId(9)));
        assert_eq!(ThrottledReplicas::parse("").unwrap().print(), "");
        for text in ["1", "1:", ":2", "a:1", "-1:2", "1:2:3", "*,1:2", "99999999999:1"] {
            assert!(ThrottledReplicas::parse(text).is_err(), "{text}");
        }
    }
}
