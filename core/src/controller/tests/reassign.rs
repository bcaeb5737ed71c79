use super::*;

fn reassign(cluster: &mut Cluster, replicas: Option<&[i32]>) -> Result<(), Refused> {
    let asked = [Reassignment { topic: "t".into(), partition: 0, replicas: replicas.map(ids) }];
    let decision = cluster.controller.alter_partition_reassignments(&asked, true);
    cluster.carry_out(decision).1.remove(0)
}

fn in_sync(cluster: &mut Cluster, topic: TopicId, in_sync: &[i32]) -> Result<Vec<BrokerId>, ErrorCode> {
    let current = cluster.partition(topic, 0).clone();
    let leader = current.leader.unwrap();
    let proposal = IsrProposal {
        id: TopicPartition { topic, partition: 0 },
        leader_epoch: current.leader_epoch,
        partition_epoch: current.partition_epoch,
        in_sync: ids(in_sync).into_iter().map(|broker| ProposedReplica { broker, epoch: None }).collect(),
        is_recovering: false,
    };
    let epoch = cluster.image().broker(leader).unwrap().epoch;
    let decision = cluster.controller.alter_partition(leader, epoch, &[proposal]);
    cluster.carry_out(decision).1.unwrap().remove(0).map(|partition| partition.in_sync)
}

#[test]
fn replicas_that_go_leave_when_those_that_come_are_in_sync() {
    let mut cluster = Cluster::of(4);
    let topic = cluster.assigned("t", &[&[1, 2]]);
    reassign(&mut cluster, Some(&[3, 4])).unwrap();
    let ongoing = ongoing_reassignments(cluster.image(), None);
    let expected = OngoingReassignment {
        topic: "t".into(),
        partition: 0,
        replicas: ids(&[3, 4, 1, 2]),
        adding: ids(&[3, 4]),
        removing: ids(&[1, 2]),
    };
    assert_eq!(ongoing, [expected]);
    assert_eq!(in_sync(&mut cluster, topic, &[1, 2, 3]), Ok(ids(&[1, 2, 3])));
    assert_eq!(in_sync(&mut cluster, topic, &[1, 2, 3, 4]), Err(ErrorCode::NewLeaderElected));
    let done = cluster.partition(topic, 0);
    assert_eq!((&done.replicas, &done.in_sync, done.leader), (&ids(&[3, 4]), &ids(&[3, 4]), Some(BrokerId(3))));
    assert_eq!(done.directories, [DirectoryId(uuid(3)), DirectoryId(uuid(4))]);
    assert!(ongoing_reassignments(cluster.image(), None).is_empty());
}

#[test]
fn another_order_is_done_at_once() {
    let mut cluster = Cluster::of(2);
    let topic = cluster.assigned("t", &[&[1, 2]]);
    reassign(&mut cluster, Some(&[2, 1])).unwrap();
    let done = cluster.partition(topic, 0);
    assert_eq!((&done.replicas, done.leader, done.is_reassigning()), (&ids(&[2, 1]), Some(BrokerId(1)), false));
}

#[test]
fn a_reassignment_is_taken_back() {
    let mut cluster = Cluster::of(3);
    let topic = cluster.assigned("t", &[&[1, 2]]);
    assert_eq!(error(&reassign(&mut cluster, None)), ErrorCode::NoReassignmentInProgress);
    reassign(&mut cluster, Some(&[3])).unwrap();
    reassign(&mut cluster, None).unwrap();
    let back = cluster.partition(topic, 0);
    assert_eq!((&back.replicas, &back.in_sync, back.is_reassigning()), (&ids(&[1, 2]), &ids(&[1, 2]), false));
}

#[test]
fn one_that_is_asked_for_twice_is_taken_back_all_the_same() {
    let mut cluster = Cluster::of(3);
    let topic = cluster.assigned("t", &[&[1, 3]]);
    for replicas in [Some(&[1, 2][..]), Some(&[1, 2]), None] {
        reassign(&mut cluster, replicas).unwrap();
    }
    assert_eq!(cluster.partition(topic, 0).replicas, ids(&[1, 3]));
}

/// R2: it has deleted its log.
#[test]
fn a_replica_that_was_moved_away_is_eligible_for_nothing() {
    let mut cluster = Cluster::of(2);
    let topic = cluster.assigned("t", &[&[1, 2]]);
    cluster.set(ConfigResource::topic("t"), "min.insync.replicas", "2").unwrap();
    reassign(&mut cluster, Some(&[1])).unwrap();
    assert_eq!(cluster.state(topic, 0), (Some(1), vec![1], vec![]));
    cluster.fence(1);
    reassign(&mut cluster, Some(&[1, 2])).unwrap();
    assert_eq!(cluster.state(topic, 0), (None, vec![], vec![1]));
}

#[test]
fn what_cannot_be_reassigned_is_refused() {
    let mut cluster = Cluster::of(2);
    cluster.assigned("t", &[&[1]]);
    for replicas in [&[][..], &[9], &[1, 1]] {
        assert_eq!(error(&reassign(&mut cluster, Some(replicas))), ErrorCode::InvalidReplicaAssignment);
    }
    let asked = [
        Reassignment { topic: "x".into(), partition: 0, replicas: None },
        Reassignment { topic: "t".into(), partition: 1, replicas: None },
        Reassignment { topic: "t".into(), partition: 0, replicas: Some(ids(&[1, 2])) },
    ];
    let reply = cluster.controller.alter_partition_reassignments(&asked, false).reply;
    let unknown = ErrorCode::UnknownTopicOrPartition;
    assert_eq!((error(&reply[0]), error(&reply[1])), (unknown, unknown));
    assert_eq!(error(&reply[2]), ErrorCode::InvalidReplicationFactor);
}

#[test]
fn a_long_name_is_not_quoted_whole() {
    // P3
    let (cluster, name) = (Cluster::of(1), "ä".repeat(16_000));
    let asked = [Reassignment { topic: name.as_str().into(), partition: 0, replicas: None }];
    let moved = cluster.controller.alter_partition_reassignments(&asked, true).reply.remove(0);
    let mut elected = cluster.controller.elect_leaders(ElectionKind::Preferred, Some(&[(name, vec![0])])).reply;
    for refused in [moved, elected[0].1.remove(0).1] {
        assert!((249..300).contains(&refused.unwrap_err().message.unwrap().len()));
    }
}

#[test]
fn a_replica_on_a_new_disk_leads_when_the_move_to_it_is_done() {
    let mut cluster = Cluster::of(2);
    let topic = cluster.assigned("t", &[&[1, 2]]);
    cluster.fence(2);
    reassign(&mut cluster, Some(&[2])).unwrap();
    cluster.renew_disk(2);
    assert_eq!(in_sync(&mut cluster, topic, &[1, 2]), Err(ErrorCode::NewLeaderElected));
    assert_eq!(cluster.state(topic, 0), (Some(2), vec![2], vec![]));
}

#[test]
fn an_empty_disk_leads_once_the_move_away_from_it_is_taken_back() {
    let mut cluster = Cluster::of(2);
    let topic = cluster.assigned("t", &[&[1]]);
    let (name, kind) = ("eligible.leader.replicas.version".into(), Some(UpgradeKind::SafeDowngrade));
    let decision = cluster.controller.update_features(&[FeatureUpdate { name, level: 0, kind }], false);
    cluster.carry_out(decision).1.unwrap();
    reassign(&mut cluster, Some(&[2])).unwrap();
    cluster.fence(1);
    cluster.renew_disk(1);
    assert_eq!(cluster.state(topic, 0).0, None, "2 may have records");
    reassign(&mut cluster, None).unwrap();
    assert_eq!(cluster.state(topic, 0).0, Some(1));
}

#[test]
fn who_led_last_does_not_lead_once_it_is_no_replica() {
    let mut cluster = Cluster::of(3);
    let topic = cluster.assigned("t", &[&[1]]);
    cluster.set(ConfigResource::topic("t"), "unclean.leader.election.enable", "true").unwrap();
    cluster.fence(3);
    reassign(&mut cluster, Some(&[2, 3])).unwrap();
    cluster.fence(1);
    assert_eq!(cluster.state(topic, 0).0, Some(2));
    cluster.fence(2);
    reassign(&mut cluster, None).unwrap();
    cluster.unfence(2);
    // It had crashed: nobody is in sync or eligible.
    cluster.wait(10_000);
    cluster.register(&BrokerRegistrationRequest { incarnation: IncarnationId(uuid(11)), ..broker(1) }).unwrap();
    assert_eq!(cluster.state(topic, 0), (None, vec![], vec![]));
    cluster.unfence(1);
    assert_eq!(cluster.state(topic, 0).0, Some(1));
}

/// A broker is fenced in one batch.
#[test]
fn a_partition_has_few_replicas_even_while_it_moves() {
    let mut cluster = Cluster::of(31);
    let all = Vec::from_iter(1..=31);
    cluster.assigned("t", &[&all[..1]]);
    assert_eq!(error(&reassign(&mut cluster, Some(&all))), ErrorCode::PolicyViolation);
    assert_eq!(error(&reassign(&mut cluster, Some(&all[1..]))), ErrorCode::PolicyViolation);
    assert_eq!(reassign(&mut cluster, Some(&all[..30])), Ok(()));
    let placed = |factor| crate::controller::placement::place(cluster.image(), &mut Rng::new(1), 1, factor).map(|_| ());
    assert_eq!((placed(30), error(&placed(31))), (Ok(()), ErrorCode::PolicyViolation));
}
