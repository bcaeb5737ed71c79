/** What a group has read last of a partition: the record before the offset where it goes on. */

import type { Partition, StoredRecord, TopicPartition } from '../../../public/types.js';
import type { RunningCluster } from '../../cluster.js';
import { markerOf } from '../../marker.js';

/** A record, or why there is none. */
export type LastRead = StoredRecord | 'nothing' | 'deleted' | 'compacted' | 'beyond';

/** Ends of transactions are passed over: so many batches are looked at. */
const BATCHES_MAX = 8;

/** `offset`: where the group goes on. Undefined where it takes too long to find out. */
export async function lastRead(
  cluster: Pick<RunningCluster, 'fetch'>,
  { topic, partition, logStart }: TopicPartition & Pick<Partition, 'logStart'>,
  offset: bigint,
): Promise<LastRead | undefined> {
  let at = offset - 1n;
  for (let batches = 0; batches < BATCHES_MAX; batches++) {
    if (at < 0n) return 'nothing';
    if (at < logStart) return 'deleted';
    const fetched = await cluster.fetch({ topic, partition, offset: at, maxBytes: 1, maxWaitMs: 0 });
    // Any offset may be committed, and a log may lose its end.
    if (at >= fetched.highWatermark) return 'beyond';
    const [batch] = fetched.batches;
    // What had this offset was compacted with its whole batch.
    if (!batch || batch.baseOffset > at) return 'compacted';
    const found = batch.records.findLast(record => record.offset < offset && !markerOf(batch, record));
    if (found) return found;
    at = batch.baseOffset - 1n;
  }
  return undefined;
}
