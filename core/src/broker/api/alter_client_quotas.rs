//! AlterClientQuotas (key 49, versions 0–1)
//!
//! Behaviour
//! - Sets and takes back the quotas of users, client ids and addresses (KIP-546), each entity's for itself. The answer
//!   waits until that is committed.
//! - With `validate_only` everything is checked and nothing done.
//!
//! Versions
//! - 1 flexible
//!
//! Differs from Kafka
//! - Quotas are kept and told; nobody is held to them.
//! - An entity that is named twice is altered twice; Kafka alters it once and says INVALID_REQUEST.
//! - There are quotas of 10,000 entities at most, whose names have at most 1,000 bytes; beyond that it is POLICY_VIOLATION.
//! - An address is a number: names of hosts are not looked up.
//! - A broker on its own keeps none (UNSUPPORTED_VERSION).

use std::sync::Arc;

use kafka_wire::{
    AlterClientQuotasRequest, AlterClientQuotasResponse,
    alter_client_quotas_request::EntryData as Asked,
    alter_client_quotas_response::{EntityData, EntryData},
};
use kafka_wire_core::StrBytes;

use super::Ask;
use crate::{
    broker::decide::Due,
    controller::{Controller, Decision, QuotaAlteration, QuotaEdit, Refused},
    error::ErrorCode,
    turn::Turn,
};

/// What the controller decides.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: &AlterClientQuotasRequest,
) -> Decision<Due> {
    let alterations: Vec<QuotaAlteration> = request.entries.iter().map(alteration).collect();
    controller.alter_client_quotas(&alterations, request.validate_only).map(|altered| {
        let told = request.entries.iter().zip(altered).map(|(asked, altered)| {
            if let Err(refused) = &altered {
                ask.refuse(turn, refused.error);
            }
            entry(asked, altered.err())
        });
        let mut response = AlterClientQuotasResponse::default();
        response.entries = told.collect();
        ask.due(&response, &refusal(request, ErrorCode::NotController))
    })
}

/// Every entity is told the same.
pub(in crate::broker) fn refusal(request: &AlterClientQuotasRequest, error: ErrorCode) -> AlterClientQuotasResponse {
    let mut response = AlterClientQuotasResponse::default();
    response.entries = request.entries.iter().map(|asked| entry(asked, Some(Refused::wordless(error)))).collect();
    response
}

fn entry(asked: &Asked, refused: Option<Refused>) -> EntryData {
    let mut told = EntryData::default();
    told.error_code = refused.as_ref().map_or(0, |refused| refused.error.code());
    told.error_message = refused.and_then(|refused| refused.message).map(StrBytes::from);
    let parts = asked.entity.iter().map(|part| {
        let mut told = EntityData::default();
        (told.entity_type, told.entity_name) = (part.entity_type.clone(), part.entity_name.clone());
        told
    });
    told.entity = parts.collect();
    told
}

/// Of a kind that is named twice the last one counts.
fn alteration(asked: &Asked) -> QuotaAlteration {
    let part = |text: &StrBytes| Arc::<str>::from(&**text);
    QuotaAlteration {
        subject: asked.entity.iter().map(|one| (part(&one.entity_type), one.entity_name.as_ref().map(part))).collect(),
        edits: asked
            .ops
            .iter()
            .map(|edit| QuotaEdit { key: edit.key.to_string(), value: (!edit.remove).then_some(edit.value) })
            .collect(),
    }
}
