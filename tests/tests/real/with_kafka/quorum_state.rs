//! What our members must never forget, read by Apache Kafka.

use ottla_core::{
    ids::{BrokerId, DirectoryId},
    quorum::{ElectionState, ReplicaKey},
};

use crate::tools::{java, run};

#[test]
fn kafka_reads_our_quorum_state_and_leaves_its_checksum_alone() {
    let voted = ReplicaKey { id: BrokerId(3), directory: DirectoryId(*b"0123456789abcdef") };
    let states = [
        (ElectionState { epoch: 7, leader: Some(BrokerId(2)), voted: None }, "7 2 nobody".to_owned()),
        (ElectionState { epoch: 8, leader: None, voted: Some(voted) }, format!("8 -1 3 {}", voted.directory)),
    ];
    for (state, expected) in states {
        let said = run(&mut java("quorum_state/Read.java"), state.document().as_bytes()).expect_success();
        assert_eq!(String::from_utf8(said).unwrap().trim(), expected);
    }
}
