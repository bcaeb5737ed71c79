/** What led to how a partition is: of each kind of event that explains it, the newest. */

import type { TraceEvent } from '../public/types.js';

/** An event, and when it was by the machine's clock, in milliseconds since 1970: brokers' own begin when they do. */
export interface Dated {
  event: TraceEvent;
  time: number;
}

/** The kinds, each with the field that tells several of a partition apart. */
const KINDS = {
  BatchAppended: undefined,
  BatchesReplicated: undefined,
  HighWatermarkMoved: undefined,
  LeaderChanged: undefined,
  LogTruncated: undefined,
  SegmentsCompacted: undefined,
  IsrExpanded: 'replica',
  IsrShrunk: 'replica',
} as const;
export type Landmark = keyof typeof KINDS;

/** Of one broker. */
export type Landmarks = ReadonlyMap<string, Dated>;

/** Its topic is an id. */
export function partitionOf(event: TraceEvent): string {
  return `${String(event['topic'])}-${String(event['partition'])}`;
}

/** `partition`: as `partitionOf` has it. `replica`: where the kind is about one. */
export function newest(of: Landmarks, name: Landmark, partition: string, replica?: number): Dated | undefined {
  return of.get(keyOf(name, partition, replica));
}

export function mark(landmarks: Map<string, Dated>, dated: Dated): void {
  const { event } = dated;
  const { name } = event;
  if (name === 'LogRemoved') forget(landmarks, partitionOf(event));
  if (!isLandmark(name)) return;
  const each = KINDS[name];
  const key = keyOf(name, partitionOf(event), each && Number(event[each]));
  landmarks.set(key, dated);
}

function forget(landmarks: Map<string, Dated>, partition: string): void {
  for (const [key, { event }] of landmarks) if (partitionOf(event) === partition) landmarks.delete(key);
}

function isLandmark(name: string): name is Landmark {
  return Object.hasOwn(KINDS, name);
}

function keyOf(name: Landmark, partition: string, replica: number | undefined): string {
  return `${name} ${partition} ${replica ?? ''}`;
}
