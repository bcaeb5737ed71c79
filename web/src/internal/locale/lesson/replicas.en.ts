/** Lessons 3 to 6: how records are kept when brokers are lost. */
export const replicasEn = {
  'lesson.fetch.title': 'Followers fetch',
  'lesson.fetch.ask': 'How does a copy get to the other brokers?',
  'lesson.fetch.idea':
    'One broker leads a partition, others keep a copy of its log. Follow one record on its way, moment by moment.',
  'lesson.fetch.1': 'Write tea, and stop time as soon as the leader has it.',
  'lesson.fetch.1.seen': 'Only the leader has it. It is not committed, so no reader sees it yet.',
  'lesson.fetch.question': 'Who makes the next move?',
  'lesson.fetch.answer.leader': 'The leader sends tea to the followers',
  'lesson.fetch.answer.followers': 'The followers ask the leader for it',
  'lesson.fetch.answer.controller': 'The controller copies it',
  'lesson.fetch.2': 'Go on until a follower has it.',
  'lesson.fetch.2.seen': 'A follower had asked “what comes after my last offset?”. The leader’s answer was tea.',
  'lesson.fetch.why':
    'A follower sends `Fetch`, just as a consumer does, and waits. The leader only answers: it never pushes.',
  'lesson.fetch.3': 'Go on until the leader knows that they have it.',
  'lesson.fetch.3.seen':
    'The followers asked for the next offset. That told the leader that they have tea, and it moved the high watermark: tea is committed.',
  'lesson.fetch.4': 'Broker 4 stands still for six seconds. Write milk meanwhile.',
  'lesson.fetch.4.seen':
    'Who does not ask gets nothing. Milk is on two brokers, and the high watermark waits for the third.',
  'lesson.fetch.5': 'Let broker 4 wake up.',
  'lesson.fetch.5.seen':
    'It asked where it had left off, and has caught up. Nobody had to keep track of what it missed.',
  'lesson.fetch.belief': '“The leader pushes records to its followers.” They come for them.',
  'lesson.fetch.real':
    'A follower asks again at once when it has an answer; when there is nothing new, the leader holds the answer back for up to `replica.fetch.wait.max.ms`, 500 ms.',

  'lesson.acks.title': 'Acknowledged by all – all of whom?',
  'lesson.acks.ask': 'Does acks=all wait for a dead broker?',
  'lesson.acks.idea':
    'With `acks=all` a producer hears “kept” only when every in-sync replica has the record. The list of those is the ISR, and it changes.',
  'lesson.acks.1': 'Write tea with `acks=all`. All three replicas are in sync.',
  'lesson.acks.1.seen': 'Acknowledged within milliseconds: all three have it.',
  'lesson.acks.2': 'Kill broker 4, and write milk.',
  'lesson.acks.2.seen': 'No answer. The leader still counts broker 4 as in sync, and waits for it.',
  'lesson.acks.question': 'Broker 4 stays dead. What becomes of milk?',
  'lesson.acks.answer.refused': 'It is refused: a replica is missing',
  'lesson.acks.answer.waits': 'It waits until broker 4 is back',
  'lesson.acks.answer.kept': 'It is acknowledged without broker 4',
  'lesson.acks.3': 'Let ten seconds pass.',
  'lesson.acks.3.seen': 'The controller gave broker 4 up and took it off the ISR. Two of two have milk: acknowledged.',
  'lesson.acks.why':
    '“All” means all that are in sync. Whoever is gone for too long leaves the ISR, and nobody waits for it any more.',
  'lesson.acks.4': 'Kill broker 3, too, and write bread.',
  'lesson.acks.4.seen':
    'Refused: NOT_ENOUGH_REPLICAS. One replica is left, and this topic wants two (`min.insync.replicas=2`). The producer tries again and again.',
  'lesson.acks.5': 'Wait until both are back.',
  'lesson.acks.5.seen': 'They caught up and are in sync again.',
  'lesson.acks.belief': '“acks=all waits for all replicas.” It waits for those in sync, and that may be only one.',
  'lesson.acks.real':
    'The usual choice: 3 replicas, `min.insync.replicas=2`, `acks=all`. One broker may fail, and writing goes on. The default of `min.insync.replicas` is 1: then “all” can mean the leader alone.',

  'lesson.epoch.title': 'Written is not yet safe',
  'lesson.epoch.ask': 'Can a written record vanish?',
  'lesson.epoch.idea':
    'A record is safe once it is below the high watermark: then every in-sync replica has it. What happens to one that only the leader has?',
  'lesson.epoch.1': 'Write tea.',
  'lesson.epoch.1.seen': 'All three have it, and it is committed.',
  'lesson.epoch.2':
    'Cut the leader, broker 2, off from all other brokers. Then write milk with `acks=1`: the leader’s word is enough.',
  'lesson.epoch.2.seen': 'The client heard “kept”. But only broker 2 has milk, and the high watermark does not move.',
  'lesson.epoch.3': 'Let the controller notice.',
  'lesson.epoch.3.seen':
    'Broker 2 is silent for too long. Another leads, in a new epoch. Broker 2 has not heard of it.',
  'lesson.epoch.4': 'Client 2 writes bread, to the new leader.',
  'lesson.epoch.4.seen': 'Look at offset 1: milk on broker 2, bread on the others. They cannot both be right.',
  'lesson.epoch.question': 'The network is mended. What becomes of milk?',
  'lesson.epoch.answer.both': 'Both stay: milk is put behind bread',
  'lesson.epoch.answer.cut': 'Broker 2 cuts milk off its log',
  'lesson.epoch.answer.wins': 'Milk was there first, so bread has to go',
  'lesson.epoch.5': 'Mend the network.',
  'lesson.epoch.5.seen': 'Milk is gone, though its client was told that it was kept.',
  'lesson.epoch.why':
    'The new leader knows where the old epoch ended. Broker 2 cuts its log back to there, and fetches what the others have.',
  'lesson.epoch.belief': '“The leader has written it, so it is safe.” It is safe when the others have it, too.',
  'lesson.epoch.real':
    'With `acks=all`, the default since Kafka 3.0, milk would never have been acknowledged: the client would have sent it again, to the new leader. The log’s `leader-epoch-checkpoint` file says where each epoch begins.',

  'lesson.election.title': 'When the last one goes',
  'lesson.election.ask': 'Who may lead when nobody is left?',
  'lesson.election.idea':
    'A new leader must have everything that was committed. Lose one broker after the other, and see who may follow.',
  'lesson.election.1': 'Write tea. Then kill broker 4, and write milk.',
  'lesson.election.1.seen': 'Brokers 2 and 3 have both records. Broker 4 went down with tea alone.',
  'lesson.election.2': 'Kill broker 3, and then broker 2.',
  'lesson.election.2.seen': 'All replicas are down.',
  'lesson.election.question': 'Broker 4 comes back first. It has tea, but not milk. What does it do?',
  'lesson.election.answer.leads': 'It leads: somebody has to',
  'lesson.election.answer.waits': 'It waits, and nobody leads',
  'lesson.election.answer.empty': 'It leads with an empty log',
  'lesson.election.3': 'Wait for broker 4.',
  'lesson.election.3.seen': 'It is up, but the partition has no leader. Nobody can read or write.',
  'lesson.election.why':
    'Milk was acknowledged, and broker 4 does not have it. Kafka would rather wait than lose it. The controller remembers that brokers 2 and 3 have everything: they are the eligible leader replicas (ELR).',
  'lesson.election.4':
    'Say that you would rather lose records than wait: allow an unclean election. The controller looks every five minutes.',
  'lesson.election.4.seen':
    'Broker 4 leads, and milk is not in its log. To commit anything it still needs a second replica in sync.',
  'lesson.election.5': 'Now brokers 2 and 3 come back, too late.',
  'lesson.election.5.seen': 'They follow the new leader, and cut milk off. It is gone for good.',
  'lesson.election.belief': '“With three replicas nothing can be lost.” One setting is enough.',
  'lesson.election.real':
    '`unclean.leader.election.enable` is false unless you set it. Leave it so, and bring back the brokers of the ELR: `kafka-topics --describe` lists them. One that was stopped cleanly leads at once; after crashes Kafka waits for all.',
} as const;
