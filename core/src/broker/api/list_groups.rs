//! ListGroups (key 16, versions 0–5)
//!
//! Behaviour
//! - Tells the groups that this broker coordinates, of the states and types that are asked for; COORDINATOR_LOAD_IN_PROGRESS
//!   while it does not know all of them.
//!
//! Versions
//! - 3 flexible · 4 states · 5 types
//!
//! Differs from Kafka
//! - Groups come by rising name within each partition of `__consumer_offsets`.

use kafka_wire::{ListGroupsRequest, ListGroupsResponse, list_groups_response::ListedGroup};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{broker::groups::Groups, error::ErrorCode, sorted::SortedSet, turn::Turn};

const STATES_FROM: i16 = 4;
const TYPES_FROM: i16 = 5;

impl Groups {
    pub(in crate::broker) fn on_list_groups(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: &ListGroupsRequest,
    ) -> Handled {
        let mut response = ListGroupsResponse::default();
        if !self.is_loaded() {
            response.error_code = ask.refuse(turn, ErrorCode::CoordinatorLoadInProgress);
            return ask.reply(&response);
        }
        let [states, kinds] = [&request.states_filter, &request.types_filter]
            .map(|filter| SortedSet::from_iter(filter.iter().map(|asked| asked.trim().to_ascii_lowercase())));
        let fits =
            |filter: &SortedSet<String>, word: &str| filter.is_empty() || filter.contains(&word.to_ascii_lowercase());
        for group in self.coordinators().flat_map(|(_, coordinator)| coordinator.listed()) {
            if !fits(&states, group.state) || !fits(&kinds, group.kind) {
                continue;
            }
            let mut told = ListedGroup::default();
            told.group_id = StrBytes::from(&*group.id);
            told.protocol_type = StrBytes::from(&*group.protocol_type);
            if ask.version >= STATES_FROM {
                told.group_state = StrBytes::from(group.state);
            }
            if ask.version >= TYPES_FROM {
                told.group_type = StrBytes::from(group.kind);
            }
            response.groups.push(told);
        }
        ask.reply(&response)
    }
}
