/** What can be seen of a world at a moment, with what happened since a step began: what lessons judge by. */

import { partitionsOf, type PartitionView } from '../quorum.js';
import type { LabBroker, LabConsumer, LabEvent, LabLog, LabRecord, LabState } from '../../public/lab-types.js';
import type { Replica } from '../../public/types.js';

type Fields = Record<string, string | number | boolean>;
type Decided = PartitionView & { eligible: readonly number[] };

/** Partitions as the metadata log has them, with each replica that can be seen. */
export function partitionsIn({ brokers, decided }: LabState): Decided[] {
  const seen = partitionsOf(brokers).filter(({ topic }) => !topic.startsWith('__'));
  if (decided.length === 0) return seen.map(partition => ({ ...partition, eligible: [] }));
  return decided.map(({ partition: index, ...of }) => {
    const on = seen.find(found => found.topic === of.topic && found.index === index)?.on ?? new Map<number, Replica>();
    return { ...of, index, on };
  });
}

/** A lesson has one topic. */
export class Seen {
  constructor(
    readonly state: LabState,
    readonly logs: readonly LabLog[],
    /** Oldest first. */
    readonly events: readonly LabEvent[],
  ) {}

  broker(id: number): LabBroker | undefined {
    return this.state.brokers.find(broker => broker.id === id);
  }

  partition(index = 0): Decided | undefined {
    return partitionsIn(this.state).find(found => found.index === index);
  }

  /** A partition's log on a broker that is up. */
  replica(broker: number, partition = 0): Replica | undefined {
    return this.broker(broker)?.state === 'down' ? undefined : this.partition(partition)?.on.get(broker);
  }

  /** Records of a partition as its leader has them. */
  records(partition = 0): readonly LabRecord[] {
    const leader = this.partition(partition)?.leader;
    return this.logs.find(log => log.broker === leader && log.partition === partition)?.records ?? [];
  }

  /** Where the partition's log ends on its leader. */
  end(partition = 0): number {
    return this.replica(this.partition(partition)?.leader ?? -1, partition)?.logEnd ?? -1;
  }

  consumer(visitor: number): LabConsumer | undefined {
    return this.state.visitors.find(({ index }) => index === visitor)?.consumer;
  }

  isWaiting(question: string): boolean {
    return this.state.visitors.some(({ waiting }) => waiting.some(call => call.question === question));
  }

  /** Events of that name with these fields. */
  all(name: string, fields: Fields = {}): LabEvent[] {
    return this.events.filter(
      event => event.name === name && Object.entries(fields).every(([field, value]) => event[field] === value),
    );
  }

  has(name: string, fields: Fields = {}): boolean {
    return this.all(name, fields).length > 0;
  }
}
