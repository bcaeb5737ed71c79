//! The names of topics, of which no two differ in `.` and `_` alone: they would make one name of a metric (`Topic.hasCollision`).

use std::sync::Arc;

use super::catalog::Refused;
use crate::{error::ErrorCode, ids::TopicId, sorted::SortedMap};

/// The log of the metadata quorum, which is no topic.
const METADATA_LOG: &str = "__cluster_metadata";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct TopicNames {
    ids: SortedMap<Arc<str>, TopicId>,
    /// Those with a `.`, as a metric spells them. Every other one is spelled as it is.
    dotted: SortedMap<Arc<str>, TopicId>,
}

impl TopicNames {
    pub fn get(&self, name: &str) -> Option<TopicId> {
        self.ids.get(name).copied()
    }

    /// By rising name.
    pub fn ids(&self) -> impl Iterator<Item = TopicId> {
        self.ids.values().copied()
    }

    pub fn insert(&mut self, name: Arc<str>, id: TopicId) {
        if name.contains('.') {
            self.dotted.insert(of_metric(&name).into(), id);
        }
        self.ids.insert(name, id);
    }

    pub fn remove(&mut self, name: &str) {
        self.ids.remove(name);
        if name.contains('.') {
            self.dotted.remove(&*of_metric(name));
        }
    }

    /// `name_of`: of a topic that is here.
    pub fn check_free(&self, name: &str, name_of: impl Fn(TopicId) -> Option<String>) -> Result<(), Refused> {
        if name == METADATA_LOG {
            let why = format!("Creation of internal topic {name} is prohibited.");
            return Err(Refused::new(ErrorCode::InvalidRequest, why));
        }
        if self.ids.contains_key(name) {
            return Err(Refused::new(ErrorCode::TopicAlreadyExists, format!("Topic '{name}' already exists.")));
        }
        let spelled = of_metric(name);
        let Some(other) = self.get(&spelled).or(self.dotted.get(&*spelled).copied()) else { return Ok(()) };
        let why = format!("Topic '{name}' collides with existing topic: {}", name_of(other).unwrap_or_default());
        Err(Refused::new(ErrorCode::InvalidTopicException, why))
    }
}

fn of_metric(name: &str) -> String {
    name.replace('.', "_")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_taken_in_every_spelling_until_it_is_removed() {
        const SPELLINGS: [&str; 4] = ["a.b.c", "a.b_c", "a_b.c", "a_b_c"];
        for taken in SPELLINGS {
            let mut names = TopicNames::default();
            names.insert(taken.into(), TopicId([1; 16]));
            let refusal = |names: &TopicNames, name| names.check_free(name, |_| None).err().map(|why| why.error);
            for name in SPELLINGS {
                let error =
                    if name == taken { ErrorCode::TopicAlreadyExists } else { ErrorCode::InvalidTopicException };
                assert_eq!(refusal(&names, name), Some(error), "{name} beside {taken}");
            }
            assert_eq!(refusal(&names, "a-b.c"), None);
            names.remove(taken);
            assert_eq!(names, TopicNames::default());
        }
    }
}
