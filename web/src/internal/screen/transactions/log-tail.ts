/** The end of a partition's log as transactions see it: who wrote each record, and what became of it. */

import { isTransactional, markerOf, type Marker } from '../../marker.js';
import type { Batch } from '../../../public/types.js';

export interface Entry {
  offset: bigint;
  producerId: bigint;
  producerEpoch: number;
  /** Of a marker what it says; of a record what became of its transaction, or 'plain' where it is in none. */
  fate: 'plain' | 'open' | Marker;
  isMarker: boolean;
  value: Uint8Array | null;
}

/** From `first` on. Decided by the next marker of the same producer. */
export function entriesOf(batches: readonly Batch[], first: bigint): Entry[] {
  const decided = new Map<bigint, Entry['fate']>();
  const entries: Entry[] = [];
  for (const batch of batches.toReversed()) {
    const { producerId, producerEpoch } = batch;
    for (const record of batch.records.toReversed()) {
      const { offset, value } = record;
      const marker = markerOf(batch, record);
      if (marker) decided.set(producerId, marker);
      const fate = isTransactional(batch) ? (decided.get(producerId) ?? 'open') : 'plain';
      if (offset >= first)
        entries.push({ offset, producerId, producerEpoch, fate, isMarker: marker !== undefined, value });
    }
  }
  return entries.reverse();
}
