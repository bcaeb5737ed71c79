/** Why a request waits: what it waits for, what led there, and why its partitions are as they are. Pure. */

import type { Request } from '../../model.js';
import type { PartitionView } from '../../quorum.js';
import { cause, type Cause } from '../cluster/why.js';

/** What waits for the high watermark of a partition that it was written to. */
const FOR_REPLICAS = ['high-watermark', 'decision'];

export interface Around {
  /** Names of topics by their ids. */
  names: ReadonlyMap<string, string>;
  partitions: readonly PartitionView[];
  causes(partition: PartitionView): Cause[];
}

/** The topic that it waits for, by its id. */
export function topicOf({ past }: Request): string | undefined {
  const appended = past.find(({ event }) => event.name === 'BatchAppended');
  return appended && String(appended.event['topic']);
}

export function waitingOf(request: Request, { names, partitions, causes }: Around): Cause {
  const { past, waitsFor, sent } = request;
  if (sent !== undefined || waitsFor === undefined) return cause('request-answered', {}, [], [...past]);
  if (!FOR_REPLICAS.includes(waitsFor)) return cause(`request-${waitsFor}`, {}, [], [...past]);
  const written = past.filter(({ event }) => event.name === 'BatchAppended');
  const behind = partitions.filter(({ topic, index }) =>
    written.some(({ event }) => names.get(String(event['topic'])) === topic && Number(event['partition']) === index),
  );
  // Only what holds the high watermark holds the request, not that others are out of sync.
  const held = behind.flatMap(causes).filter(({ key }) => key === 'held');
  return cause(`request-${waitsFor}`, {}, held, [...past]);
}
