import type { Partition } from '../public/types.js';

/** Every log has a segment. Where no broker that runs has the log, its figures are zeros that mean nothing. */
export function isKnown({ segments }: Partition): boolean {
  return segments > 0;
}
