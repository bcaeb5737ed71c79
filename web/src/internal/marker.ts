import type { Batch, StoredRecord } from '../public/types.js';

const TRANSACTIONAL = 0x10;
const CONTROL = 0x20;
/** The type in a marker's key (`ControlRecordType`). */
const COMMIT = 1;

export type Marker = 'commit' | 'abort';

/** How a transaction ended, if this is what its coordinator wrote into the log at its end; undefined of anybody's record. */
export function markerOf(
  { attributes }: Pick<Batch, 'attributes'>,
  { key }: Pick<StoredRecord, 'key'>,
): Marker | undefined {
  if ((attributes & CONTROL) === 0) return undefined;
  return key?.[3] === COMMIT ? 'commit' : 'abort';
}

export function isTransactional({ attributes }: Pick<Batch, 'attributes'>): boolean {
  return (attributes & TRANSACTIONAL) !== 0;
}
