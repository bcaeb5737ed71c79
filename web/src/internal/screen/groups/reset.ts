/** Where a group is to go on, partition by partition, before it is told so. */

import type { PartitionOffset } from '../../../public/client/consumer.js';
import { OttlaError } from '../../../public/error.js';
import type { Topic, TopicPartition } from '../../../public/types.js';
import type { RunningCluster } from '../../cluster.js';
import { isKnown } from '../../known.js';

/** As `kafka-consumer-groups --reset-offsets` has it. */
export const RESETS = ['earliest', 'latest', 'shift', 'time', 'offset'] as const;

export type Reset =
  | { to: 'earliest' | 'latest' }
  | { to: 'shift'; by: bigint }
  | { to: 'time'; at: Date }
  | { to: 'offset'; offset: bigint };

export interface Step extends TopicPartition {
  /** Missing: nobody of the group has read it. */
  before?: bigint;
  after: bigint;
}

/**
 * For all partitions of the topics that the group has read something of. What lies outside of a log becomes its nearest
 * end; a time after the last record is the log's end.
 */
export async function planReset(
  cluster: Pick<RunningCluster, 'offset'>,
  topics: readonly Topic[],
  read: readonly PartitionOffset[],
  reset: Reset,
): Promise<Step[]> {
  const steps: Step[] = [];
  for (const { name: topic, partitions } of topics) {
    if (!read.some(offset => offset.topic === topic)) continue;
    for (const log of partitions) {
      const { partition, leader, logStart, highWatermark } = log;
      // Where its log ends is not known then: "latest" would be 0.
      if (leader < 0 || !isKnown(log)) throw new OttlaError('LEADER_NOT_AVAILABLE', `${topic}-${partition}`);
      const before = read.find(offset => offset.topic === topic && offset.partition === partition)?.offset;
      const within = (offset: bigint) =>
        offset < logStart ? logStart : offset > highWatermark ? highWatermark : offset;
      const after = async (): Promise<bigint> => {
        switch (reset.to) {
          case 'earliest':
            return logStart;
          case 'latest':
            return highWatermark;
          case 'shift':
            return within((before ?? logStart) + reset.by);
          case 'offset':
            return within(reset.offset);
          case 'time':
            return (await cluster.offset(topic, partition, reset.at))?.offset ?? highWatermark;
        }
      };
      steps.push({ topic, partition, ...(before === undefined ? {} : { before }), after: await after() });
    }
  }
  return steps;
}
