//! UpdateFeatures. Nothing here changes a level: all tests ask the same Kafka.

use kafka_wire::{UpdateFeaturesRequest, update_features_request::FeatureUpdateKey};

use super::{compare_clusters, text, with};

#[test]
fn features_stay_where_they_are_or_are_refused() {
    let cases: [&[(&str, i16)]; 10] = [
        &[],
        &[("group.version", 1)],
        &[("group.version", 1), ("transaction.version", 2)],
        &[("transaction.version", 1)],
        &[("transaction.version", 99)],
        &[("transaction.version", -1)],
        &[("none.version", 1)],
        &[("group.version", 1), ("none.version", 1)],
        &[("transaction.version", 99), ("transaction.version", 2)],
        &[("transaction.version", 2), ("transaction.version", 99)],
    ];
    compare_clusters(|both| {
        for (version, levels) in (0..=2).flat_map(|version| cases.map(|levels| (version, levels))) {
            let update = |(name, level): &(&str, i16)| {
                with(|update: &mut FeatureUpdateKey| (update.feature, update.max_version_level) = (text(name), *level))
            };
            let request = with(|request: &mut UpdateFeaturesRequest| {
                request.feature_updates = levels.iter().map(update).collect()
            });
            both.ask(&format!("{levels:?}"), version, |_| request.clone());
        }
    });
}
