/** Fetch, in the last version that names topics by name. A replica that follows answers it as its leader does, up to what it knows is committed. */

import { readBatch, type BatchView } from '../batch.js';
import { markerOf, type Marker } from '../marker.js';
import { api } from './apis.js';
import { kindOf, type Kind } from './coordinator-records.js';
import { array, int16, int32, int64, int8, nullableArray, nullableBytes, string, struct } from './types.js';

export const Fetch = api(
  1,
  12,
  struct({
    replicaId: int32,
    maxWaitMs: int32,
    minBytes: int32,
    maxBytes: int32,
    isolationLevel: int8,
    sessionId: int32,
    sessionEpoch: int32,
    topics: array(
      struct({
        topic: string,
        partitions: array(
          struct({
            partition: int32,
            currentLeaderEpoch: int32,
            fetchOffset: int64,
            lastFetchedEpoch: int32,
            logStartOffset: int64,
            partitionMaxBytes: int32,
          }),
        ),
      }),
    ),
    forgotten: array(struct({ topic: string, partitions: array(int32) })),
    rackId: string,
  }),
  struct({
    throttleTimeMs: int32,
    errorCode: int16,
    sessionId: int32,
    topics: array(
      struct({
        topic: string,
        partitions: array(
          struct({
            partition: int32,
            errorCode: int16,
            highWatermark: int64,
            lastStableOffset: int64,
            logStartOffset: int64,
            aborted: nullableArray(struct({ producerId: int64, firstOffset: int64 })),
            preferredReadReplica: int32,
            records: nullableBytes,
          }),
        ),
      }),
    ),
  }),
);

/** Everything of a partition from an offset on, once. */
export function from(partition: number, offset: number, partitionMaxBytes: number) {
  const nowhere = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1n };
  return { partition, fetchOffset: BigInt(offset), partitionMaxBytes, ...nowhere };
}

/** What a log has at an offset: a record's value or its beginning, the kind of a coordinator's record, or why there is none to show. */
export type Held = Uint8Array | null | { kind: Kind; isTombstone: boolean } | Marker | 'compressed' | 'compacted';

/** Of a value, in bytes: answers are not kept for the few words that are shown of them. */
const KEPT = 256;

/** Each offset from `first` on and before `end`, as far as the whole batches among `records` reach. */
export function heldIn(topic: string, records: Uint8Array, first: number, end: number): Map<number, Held> {
  const held = new Map<number, Held>();
  const view = new DataView(records.buffer, records.byteOffset, records.byteLength);
  for (let at = 0, next = first; at + 12 <= records.length && next < end;) {
    const behind = at + 12 + view.getInt32(at + 8);
    if (behind <= at || behind > records.length) break;
    const batch = readBatch(records.subarray(at, behind));
    if (!batch.isCrcRight) break;
    const base = Number(view.getBigInt64(at));
    const found = recordsOf(topic, batch, base, view.getInt16(at + 21));
    // Only compaction leaves offsets out, between batches and within them.
    for (const last = base + view.getInt32(at + 23); next <= last && next < end; next++) {
      const isPacked = batch.isCompressed && batch.records > 0 && next >= base;
      const value = found.get(next);
      held.set(next, value === undefined ? (isPacked ? 'compressed' : 'compacted') : beginning(value));
    }
    at = behind;
  }
  return held;
}

function recordsOf(topic: string, { fields }: BatchView, base: number, attributes: number): Map<number, Held> {
  const found = new Map<number, Held>();
  let offset = base;
  let key: Uint8Array | null = null;
  const held = (value: Uint8Array | null): Held => {
    const kind = key && key.length > 1 && kindOf(topic, key);
    return markerOf({ attributes }, { key }) ?? (kind ? { kind, isTombstone: value === null } : value);
  };
  for (const { name, value, content } of fields) {
    if (name === 'offsetDelta') [offset, key] = [base + Number(value), null];
    if (name === 'key' && content) key = content;
    if (name === 'valueLength') found.set(offset, held(value === '-1' ? null : new Uint8Array()));
    if (name === 'value' && content) found.set(offset, held(content));
  }
  return found;
}

/** Text is cut between two characters, or it would be none. */
function beginning(held: Held): Held {
  if (!(held instanceof Uint8Array)) return held;
  let end = KEPT;
  while (end > KEPT - 3 && ((held[end] ?? 0) & 0xc0) === 0x80) end--;
  return held.slice(0, end);
}
