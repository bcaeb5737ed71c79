/** Sentences about records that were sent and not answered yet; for every screen that writes records. */
export const writingEn = {
  'writing.waits': { one: '{count} record is not confirmed yet.', other: '{count} records are not confirmed yet.' },
  'obstacle.leaderless': 'Nobody leads the partition, so nobody takes records for it.',
  'obstacle.too-few': {
    one: '{count} replica is in sync, and min.insync.replicas asks for {least}: acks=all is refused.',
    other: '{count} replicas are in sync, and min.insync.replicas asks for {least}: acks=all is refused.',
  },
  'obstacle.gone':
    'The leader waits for every replica in sync, and one of them is down: broker {brokers}. The controller is about to take it off the list.',
  'obstacle.gone-for-good':
    'The leader waits for every replica in sync, and one of them is down: broker {brokers}. Only a controller can take it off the list, and there is none.',
} as const;
