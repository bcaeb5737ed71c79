//! CreateAcls (key 30, versions 1–3)
//!
//! Behaviour
//! - No authorizer is configured: each creation is SECURITY_DISABLED, as in a Kafka without one.
//!
//! Versions
//! - 2 flexible · 3 users as resources
//!
//! Differs from Kafka
//! - There is no authorizer to be configured.

use kafka_wire::{CreateAclsRequest, CreateAclsResponse, create_acls_response::AclCreationResult};

use super::{Ask, Handled};
use crate::{error::ErrorCode, turn::Turn};

pub(super) const NO_AUTHORIZER: &str = "No Authorizer is configured.";

pub(in crate::broker) fn answer(turn: &mut Turn<'_>, ask: Ask, request: &CreateAclsRequest) -> Handled {
    let mut refused = AclCreationResult::default();
    refused.error_code = ask.refuse(turn, ErrorCode::SecurityDisabled);
    refused.error_message = Some(NO_AUTHORIZER.into());
    let mut response = CreateAclsResponse::default();
    response.results = vec![refused; request.creations.len()];
    ask.reply(&response)
}
