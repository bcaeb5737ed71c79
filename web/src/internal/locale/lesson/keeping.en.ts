/** Lessons 14 to 16: what a cluster keeps, and who decides. */
export const keepingEn = {
  'lesson.compaction.title': 'Keep the last word',
  'lesson.compaction.ask': 'When does an old value go?',
  'lesson.compaction.idea':
    'Prices change, and only the latest one matters. With `cleanup.policy=compact` Kafka keeps the last record of each key. The key is the goods, the value its price.',
  'lesson.compaction.1': 'Tea costs 3, milk 2. Then tea costs 4, and then 5.',
  'lesson.compaction.1.seen': 'All four records lie there.',
  'lesson.compaction.question': 'The cleaner looks every 15 seconds. Which prices are left after half a minute?',
  'lesson.compaction.answer.last': 'Milk 2 and tea 5',
  'lesson.compaction.answer.all': 'All four',
  'lesson.compaction.answer.first': 'Tea 3 and milk 2',
  'lesson.compaction.2': 'Let half a minute pass.',
  'lesson.compaction.2.seen': 'Nothing has changed.',
  'lesson.compaction.why':
    'A log is a row of segments, which are files. The cleaner never touches the one that is being written to, and so far there is no other.',
  'lesson.compaction.3': 'Two new prices: milk 1, tea 6. The segment is full, and another begins.',
  'lesson.compaction.3.seen':
    'Now the first segment was cleaned: of tea only the last price in it is left. Offsets stay as they were, with gaps.',
  'lesson.compaction.4': 'There is no more milk: its value is null, a tombstone. And rice is new.',
  'lesson.compaction.4.seen':
    'The old prices of milk are gone. The tombstone stays for a day, so that readers hear of it.',
  'lesson.compaction.belief': '“A compacted topic has each key once.” A key may be there several times.',
  'lesson.compaction.real':
    'Here a segment holds 300 bytes; by default `segment.bytes` is 1 GiB, so a small topic stays uncleaned until a record comes after 7 days (`segment.ms`) and begins a new segment. The cleaner starts when half of a log is new (`min.cleanable.dirty.ratio`), and tombstones go after `delete.retention.ms`.',

  'lesson.retention.title': 'Old records go in pieces',
  'lesson.retention.ask': 'When is an old record deleted?',
  'lesson.retention.idea':
    'A log is stored as a row of files, the segments. The newest one is written to. Each has room for four records here.',
  'lesson.retention.1': 'Five orders come in.',
  'lesson.retention.1.seen': 'Four fill the first segment, the fifth begins the second.',
  'lesson.retention.2': 'Four more. Now the log is larger than this topic may be (`retention.bytes`).',
  'lesson.retention.2.seen':
    'Nothing is deleted yet: the broker looks 30 seconds after its start, and then every five minutes.',
  'lesson.retention.question': 'What will it delete?',
  'lesson.retention.answer.oldest': 'The oldest records, until the size fits',
  'lesson.retention.answer.segment': 'The whole first segment',
  'lesson.retention.answer.everything': 'Everything but the last segment',
  'lesson.retention.3': 'Wait until it looks.',
  'lesson.retention.3.seen': 'The log begins at offset 4 now. The others keep their numbers.',
  'lesson.retention.why':
    'Deleting a file is cheap, rewriting one is not. So a segment goes as a whole, and only if enough is left without it.',
  'lesson.retention.4': 'Somebody asks for offset 0.',
  'lesson.retention.4.seen': 'OFFSET_OUT_OF_RANGE: it is not there any more.',
  'lesson.retention.belief':
    '“After `retention.ms` a record is gone.” It may stay much longer: its segment goes when the newest record in it is old enough.',
  'lesson.retention.real':
    'A consumer that was away for too long meets this error. `auto.offset.reset` says where it goes on: `latest`, the default, skips everything in between.',

  'lesson.quorum.title': 'Who decides?',
  'lesson.quorum.ask': 'What if the controller dies?',
  'lesson.quorum.idea':
    'Which topics there are, and who leads: one broker decides that, the active controller. It writes its decisions into a log of their own, and the other controllers copy it.',
  'lesson.quorum.1': 'Create a topic.',
  'lesson.quorum.1.seen':
    'Look at the metadata log: the decision is a record like any other. It counts once two of the three have it.',
  'lesson.quorum.2': 'Kill broker 1, the controller.',
  'lesson.quorum.2.seen': 'The other two noticed, and voted. One of them decides now, in a higher epoch.',
  'lesson.quorum.3': 'Wait until broker 1 is back.',
  'lesson.quorum.3.seen': 'It heard of the new epoch, and follows.',
  'lesson.quorum.question': 'Now brokers 2 and 3 go down. Broker 1 is alone. Who decides?',
  'lesson.quorum.answer.alone': 'Broker 1: nobody else is left',
  'lesson.quorum.answer.nobody': 'Nobody',
  'lesson.quorum.answer.zookeeper': 'ZooKeeper appoints one',
  'lesson.quorum.4': 'Kill brokers 2 and 3, and ask for another topic.',
  'lesson.quorum.4.seen': 'Broker 1 asks for votes and gets none. The new topic has to wait.',
  'lesson.quorum.why':
    'It takes two of three votes. Otherwise a broker that is cut off from the others could decide one thing, and they another.',
  'lesson.quorum.5': 'Bring them back.',
  'lesson.quorum.5.seen': 'Two votes are enough: somebody leads, and the topic is there.',
  'lesson.quorum.belief': '“Kafka needs ZooKeeper for that.” Not any more: since Kafka 4.0 it cannot even use it.',
  'lesson.quorum.real':
    '`kafka-metadata-quorum describe --status` names the leader and its epoch. Three controllers survive the loss of one, five the loss of two. They usually run apart from the brokers.',
} as const;
