/** What is drawn of a producer's batches, of which there may be one for each of a hundred thousand records. */

import type { PipelineBatch, Topic } from '../../../public/types.js';

/** So many queues are drawn, and so many batches of each; the rest are numbers. */
export const QUEUES_MAX = 32;
export const BATCHES_MAX = 6;

export interface Queue {
  /** `topic-partition`. */
  of: string;
  first: PipelineBatch[];
  more: number;
}

/** Of the chosen topic all partitions, of others those that have batches. Where they are too many, empty ones give way. */
export function queuesOf(
  batches: readonly PipelineBatch[],
  chosen: Topic | undefined,
): { drawn: Queue[]; more: number } {
  const queues = new Map<string, Queue>();
  const queueOf = (of: string) => {
    if (!queues.has(of)) queues.set(of, { of, first: [], more: 0 });
    return queues.get(of)!;
  };
  for (const { partition } of chosen?.partitions ?? []) queueOf(`${chosen!.name}-${partition}`);
  for (const [at, batch] of batches.entries()) {
    const queue = queueOf(`${batch.topic}-${batch.partition}`);
    if (queue.first.length < BATCHES_MAX) queue.first.push(batch);
    else queue.more++;
    // Of a long queue only the front is told.
    const next = batches[at + 1];
    const isFollowed =
      next?.behind === batch.behind - 1 && next.partition === batch.partition && next.topic === batch.topic;
    if (!isFollowed) queue.more += batch.behind;
  }
  const all = [...queues.values()];
  if (all.length > QUEUES_MAX) all.sort((one, other) => Math.sign(other.first.length) - Math.sign(one.first.length));
  return { drawn: all.slice(0, QUEUES_MAX), more: Math.max(0, all.length - QUEUES_MAX) };
}
