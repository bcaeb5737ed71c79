/** Sentences of the configs screen. */
export const configsEn = {
  'settings.words': 'A lower retention makes room: old segments go at the broker’s next check.',
  'settings.more': { one: '{count} more', other: '{count} more' },
  'settings.unloaded': 'The configs could not be read. The page keeps asking.',
  'settings.save': 'Save',
  'settings.default': 'Back to default',
  'settings.set': 'set here',
  'settings.is-default': 'default',
  'settings.inert': 'Kafka knows this setting. Here it is kept, and changes nothing.',

  'config.retention.bytes':
    'The oldest segment of a partition goes once so many bytes are left without it. -1: no bound.',
  'config.cleanup.policy':
    'Whether old records go by retention (delete), or all but the last of each key may go (compact).',
  'config.min.cleanable.dirty.ratio':
    'Of a compacted log: how much of it must be new before it is compacted again, from 0 to 1.',
  'config.min.compaction.lag.ms': 'How long records stay before compaction may take them.',
  'config.max.compaction.lag.ms': 'After this time a log is compacted, however little of it is new.',
  'config.delete.retention.ms': 'How long a record without a value is kept, so that readers see that its key is gone.',
  'config.retention.ms': 'How long records are kept, by the latest timestamp of their segment. -1: no bound.',
  'config.segment.bytes': 'The size at which a segment is sealed and a new one begins.',
  'config.segment.ms': 'The age at which a segment is sealed even when it is not full.',
  'config.segment.jitter.ms': 'Up to so much is taken off segment.ms for each segment, so that not all roll at once.',
  'config.segment.index.bytes': 'The size of an index at which its segment is sealed.',
  'config.max.message.bytes': 'The largest record batch that is taken, after compression.',
  'config.max.decompressed.message.bytes':
    'The largest record that is taken in a compressed batch, before compression.',
  'config.flush.messages': 'Flush after so many records. 1: acknowledge only what is flushed.',
  'config.min.insync.replicas':
    'With fewer replicas in sync than this, acks=all is refused. It always waits for all that are in sync.',
  'config.unclean.leader.election.enable':
    'Whether a replica that is not in sync may lead when no other can, which loses records.',
  'config.compression.type': 'The codec that batches are stored with; producer keeps what was sent.',
  'config.message.timestamp.type': 'Whether a record keeps its producer’s time or gets the time of its append.',
  'config.message.timestamp.before.max.ms': 'How far a record’s time may lie behind the broker’s.',
  'config.message.timestamp.after.max.ms': 'How far a record’s time may lie ahead of the broker’s.',
  'config.leader.replication.throttled.replicas':
    'Leaders that send slowly to replicas that are not in sync, as partition:broker, or * for all.',
  'config.follower.replication.throttled.replicas':
    'Replicas that fetch slowly until they are in sync, as partition:broker, or * for all.',
} as const;
