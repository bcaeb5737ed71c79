//! The group as it was last described, and the draws that are left out by that: where we differ and mean to.
//!
//! Each difference is told in the header of the API that is named here. Some more are evened out in `Coordinate.java`.

#[derive(Default)]
pub struct Seen {
    /// Its kind and its state first.
    pub words: String,
    /// The names of its members of the consumer protocol.
    consumers: Vec<String>,
    /// It has classic members, which have never agreed on anything.
    is_gathering: bool,
    /// It was a consumer group, and no leader has assigned since.
    is_turned_back: bool,
}

impl Seen {
    pub fn next(&self, words: String, consumers: Vec<String>) -> Self {
        let was_empty = ["none", "classic Empty", "consumer Empty"].iter().any(|state| self.is(state));
        let is_preparing = words.starts_with("classic Preparing");
        let is_unsettled = is_preparing || words.starts_with("classic Completing");
        Self {
            is_gathering: is_preparing && (was_empty || self.is_gathering),
            is_turned_back: is_unsettled && (!self.consumers.is_empty() || self.is_turned_back),
            words,
            consumers,
        }
    }

    fn is(&self, state: &str) -> bool {
        self.words.starts_with(state)
    }

    /// ConsumerGroupHeartbeat: a group that is classic again is written with what its members have, and as unsettled.
    pub fn may_change_coordinator(&self) -> bool {
        !self.is_turned_back
    }

    /// ConsumerGroupHeartbeat: that again; and Kafka fails at a classic group in its first rebalance.
    pub fn may_turn(&self) -> bool {
        !self.is_turned_back && !self.is_gathering
    }

    /// ConsumerGroupHeartbeat: what a cooperative member said to have stays its own when the group turns.
    pub fn may_say_what_it_has(&self) -> bool {
        self.is("consumer") && !self.is("consumer Empty")
    }

    /// JoinGroup: for an id that it does not know Kafka forgets an empty consumer group.
    pub fn may_join_with_id(&self) -> bool {
        !self.is("consumer Empty")
    }

    /// JoinGroup: all join again when a static member takes the place of the last one of the consumer protocol.
    pub fn may_join_as(&self, instance: &str) -> bool {
        !matches!(&self.consumers[..], [last] if last.starts_with(instance))
    }
}
