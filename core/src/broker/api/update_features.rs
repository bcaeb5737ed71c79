//! UpdateFeatures (key 57, versions 0–2)
//!
//! Behaviour
//! - All features change their level, or none (KIP-584); the answer waits until that is committed.
//! - With `validate_only` everything is checked and nothing done.
//! - `kraft.version` is the quorum's own (KIP-853): from 1 on the metadata log names its voters, for ever. The leader must
//!   have heard of each of them where it is reached, else it is INVALID_UPDATE_VERSION.
//!
//! Versions
//! - 1 kinds of downgrade, `validate_only` (KIP-778) · 2 no result for each feature
//!
//! Differs from Kafka
//! - A broker on its own keeps its levels (UNSUPPORTED_VERSION). `kraft.version` is changed by a request of its own.

use kafka_wire::{UpdateFeaturesRequest, UpdateFeaturesResponse, update_features_response::UpdatableFeatureResult};
use kafka_wire_core::StrBytes;

use super::Ask;
use crate::{
    broker::decide::Due,
    controller::{Controller, Decision, FeatureUpdate, UpgradeKind},
    error::ErrorCode,
    quorum::VoterChange,
    turn::Turn,
};

pub(in crate::broker) const KRAFT_VERSION: &str = "kraft.version";

/// Whether the leader of the quorum answers it.
pub(in crate::broker) fn is_about_kraft_version(request: &UpdateFeaturesRequest) -> bool {
    request.feature_updates.iter().any(|update| &*update.feature == KRAFT_VERSION)
}

/// # Errors
/// `InvalidUpdateVersion` of a level that there is not, and of other features beside it.
pub(in crate::broker) fn read_kraft_version(request: &UpdateFeaturesRequest) -> Result<VoterChange, ErrorCode> {
    match &request.feature_updates[..] {
        [update] if update.max_version_level == 1 => Ok(VoterChange::Name { is_tried: request.validate_only }),
        _ => Err(ErrorCode::InvalidUpdateVersion),
    }
}

pub(in crate::broker) fn of_kraft_version(version: i16, error: Option<ErrorCode>) -> UpdateFeaturesResponse {
    let Some(error) = error else { return done(version, &[KRAFT_VERSION.into()]) };
    let mut response = refusal(error);
    let why = "The log can name its voters once the leader has heard of all of them, and names them for ever.";
    response.error_message = (error == ErrorCode::InvalidUpdateVersion).then(|| StrBytes::from(why));
    response
}

/// What the controller decides.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: UpdateFeaturesRequest,
) -> Decision<Due> {
    let kind = |allow_downgrade: bool, number: i8| match (ask.version, allow_downgrade) {
        (0, true) => Some(UpgradeKind::SafeDowngrade),
        (0, false) => Some(UpgradeKind::Upgrade),
        _ => UpgradeKind::from_number(number),
    };
    let updates = request.feature_updates.iter().map(|asked| FeatureUpdate {
        name: asked.feature.to_string(),
        level: asked.max_version_level,
        kind: kind(asked.allow_downgrade, asked.upgrade_type),
    });
    let updates: Vec<FeatureUpdate> = updates.collect();
    let decision = controller.update_features(&updates, request.validate_only);
    decision.map(|told| {
        let response = match told {
            Ok(()) => {
                done(ask.version, &Vec::from_iter(request.feature_updates.iter().map(|asked| asked.feature.clone())))
            }
            Err(refused) => {
                let mut response = UpdateFeaturesResponse::default();
                response.error_code = ask.refuse(turn, refused.error);
                let why = refused.message.unwrap_or_default();
                let why = format!("The update failed for all features since the following feature had an error: {why}");
                response.error_message = Some(StrBytes::from(why));
                response
            }
        };
        ask.due(&response, &refusal(ErrorCode::NotController))
    })
}

fn done(version: i16, features: &[StrBytes]) -> UpdateFeaturesResponse {
    let mut response = UpdateFeaturesResponse::default();
    response.error_message = None;
    for feature in features.iter().filter(|_| version < 2) {
        let mut result = UpdatableFeatureResult::default();
        (result.feature, result.error_message) = (feature.clone(), Some("NONE".into()));
        response.results.push(result);
    }
    response
}

pub(in crate::broker) fn refusal(error: ErrorCode) -> UpdateFeaturesResponse {
    let mut response = UpdateFeaturesResponse::default();
    response.error_code = error.code();
    response
}
