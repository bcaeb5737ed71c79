/** Reads a topic's records for the page: once from a chosen start, or following the end of each partition. */

import type { RunningCluster } from './cluster.js';
import type { Batch, StoredRecord, Topic } from '../public/types.js';

export interface ReadRecord {
  partition: number;
  batch: Batch;
  /** Which record of the batch. */
  index: number;
  record: StoredRecord;
}

/** Where a record lies in its topic. */
export interface RecordPlace {
  partition: number;
  offset: bigint;
}

export type Start =
  { from: 'newest' } | { from: 'oldest' } | { from: 'offset'; offset: bigint } | { from: 'time'; at: Date };

export interface Reading {
  cluster: RunningCluster;
  topic: Topic;
  /** The partitions to read. */
  partitions: number[];
  signal: AbortSignal;
  /** Only these records; all of them if it is missing. */
  isWanted?: (read: ReadRecord) => boolean;
}

/** Records in one read, and at most in the table. */
export const RECORDS_MAX = 100;
/** Fewer are kept once their batches take so much unpacked: a few kilobytes in a log may be 64 MiB here. */
const KEPT_BYTES_MAX = 64 << 20;
/** What JavaScript takes for a record or a header beside its bytes, about. */
const OBJECT_BYTES = 100;
/** Partitions that are read side by side. Each may hold `KEPT_BYTES_MAX`. */
const READ_AT_ONCE = 4;
/** How far back the newest are looked for, in each partition, where not every record is wanted. */
const SEARCHED_MAX = 10_000;
const FETCH_BYTES = 1 << 20;
/** A read begins small: a megabyte may be some 100,000 records, all unpacked for the few that are shown. */
const FIRST_FETCH_BYTES = 1 << 14;
/** A read gives up after so many fetches to a partition, whatever the broker answers. Each record may take one. */
const FETCHES_MAX = 128;
/** Fetches that wait side by side: each answer may take `KEPT_BYTES_MAX`, and the client has so many connections to a broker for them. */
const FOLLOWED_AT_ONCE = 8;
/** How long a broker is asked to wait for records, and how long where other partitions wait for their turn. */
const FOLLOW_WAIT_MS = 2_000;
const TURN_MS = 250;

export interface Read {
  /** As many as are `foremost`: the newest first from 'newest', otherwise the oldest first. */
  records: ReadRecord[];
  /** Where following goes on. */
  ends: Map<number, bigint>;
  /** How many were looked at. */
  seen: number;
}

export async function read(reading: Reading, start: Start): Promise<Read> {
  const ends = new Map<number, bigint>();
  let seen = 0;
  let records: ReadRecord[] = [];
  const order = start.from === 'newest' ? (a: ReadRecord, b: ReadRecord) => byTime(b, a) : byTime;
  const left = reading.partitions.values();
  const readLeft = async () => {
    for (const partition of left) {
      const found = await readPartition(reading, partition, start);
      ends.set(partition, found.end);
      seen += found.count;
      const both = [...records, ...found.records].sort(order);
      // What one partition gives stays whole: the record that was sought may be its latest by the clock.
      records = records.length > 0 ? foremost(both) : both;
    }
  };
  await Promise.all(Array.from({ length: READ_AT_ONCE }, readLeft));
  return { records, ends, seen };
}

/** The first of them, as many as the page keeps. */
export function foremost(records: readonly ReadRecord[]): ReadRecord[] {
  return records.slice(0, filledAt(records));
}

const hindmost = (records: ReadRecord[]) => foremost(records.reverse()).reverse();

/** How many of them leave room for no more; undefined where all do not. */
function filledAt(records: readonly ReadRecord[]): number | undefined {
  const batches = new Set<Batch>();
  let bytes = 0;
  for (const [at, { batch }] of records.entries()) {
    if (!batches.has(batch)) bytes += unpackedBytes(batch);
    batches.add(batch);
    const next = records[at + 1];
    if (at + 1 === RECORDS_MAX || (bytes >= KEPT_BYTES_MAX && !(next && batches.has(next.batch)))) return at + 1;
  }
  return undefined;
}

const unpacked = new WeakMap<Batch, number>();

/** A record keeps its whole batch. */
function unpackedBytes(batch: Batch): number {
  let bytes = unpacked.get(batch);
  if (bytes !== undefined) return bytes;
  bytes = 0;
  for (const { key, value, headers } of batch.records) {
    bytes += OBJECT_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
    for (const [name, of] of headers) bytes += OBJECT_BYTES + name.length + (of?.length ?? 0);
  }
  unpacked.set(batch, bytes);
  return bytes;
}

/**
 * Waits at the end of the partitions with parked Fetches, and hands over what arrives, with how many were looked at.
 * Ends when `signal` says so or a fetch fails; then it rejects with that error.
 *
 * Where there are more partitions than Fetches they take turns. `watermarks`: of those whose leader serves, as last heard.
 */
export async function follow(
  reading: Reading,
  ends: ReadonlyMap<number, bigint>,
  watermarks: () => ReadonlyMap<number, number>,
  onRecords: (records: ReadRecord[], seen: number) => void,
): Promise<void> {
  const line = reading.partitions.map(partition => ({ partition, offset: ends.get(partition) ?? 0n }));
  const maxWaitMs = line.length > FOLLOWED_AT_ONCE ? TURN_MS : FOLLOW_WAIT_MS;
  const takeTurns = async () => {
    while (!reading.signal.aborted) {
      const { partition, offset } = line.splice(nextIn(line, watermarks()), 1)[0]!;
      const fetched = await fetchFrom(reading, partition, offset, { maxWaitMs });
      line.push({ partition, offset: fetched?.next ?? offset });
      if (fetched?.count && !reading.signal.aborted) onRecords(fetched.records, fetched.count);
    }
  };
  await Promise.all(Array.from({ length: Math.min(line.length, FOLLOWED_AT_ONCE) }, takeTurns));
}

/** The first that is known to have more. One whose leader is away would keep its Fetch from the others until there is a new one. */
function nextIn(line: readonly RecordPlace[], watermarks: ReadonlyMap<number, number>): number {
  const behind = line.findIndex(({ partition, offset }) => offset < (watermarks.get(partition) ?? 0));
  if (behind >= 0) return behind;
  const led = line.findIndex(({ partition }) => watermarks.has(partition));
  return Math.max(led, 0);
}

/**
 * Why there is no record at a place: what retention or somebody deleted, what compaction took, or what no reader is given,
 * since it is not written or not committed.
 */
export function absence({ partitions }: Topic, { partition, offset }: RecordPlace): 'deleted' | 'compacted' | 'unread' {
  const bounds = partitions.find(known => known.partition === partition);
  if (!bounds || offset >= bounds.highWatermark) return 'unread';
  return offset < bounds.logStart ? 'deleted' : 'compacted';
}

export function byTime(a: ReadRecord, b: ReadRecord): number {
  const time = a.record.timestamp.getTime() - b.record.timestamp.getTime();
  if (time !== 0) return time;
  if (a.partition !== b.partition) return a.partition - b.partition;
  return a.record.offset < b.record.offset ? -1 : a.record.offset > b.record.offset ? 1 : 0;
}

async function readPartition(reading: Reading, partition: number, start: Start) {
  const bounds = reading.topic.partitions.find(known => known.partition === partition);
  if (!bounds) return { records: [], end: 0n, count: 0 };
  const first = await startOffset(reading, partition, start, bounds);
  let offset = first;
  let records: ReadRecord[] = [];
  let count = 0;
  let fetches = 0;
  const mayFetch = () => fetches < FETCHES_MAX && !reading.signal.aborted;
  while (mayFetch()) {
    const maxBytes = Math.min(FETCH_BYTES, FIRST_FETCH_BYTES * 4 ** fetches++);
    const fetched = await fetchFrom(reading, partition, offset, { maxBytes });
    if (fetched === undefined) break;
    offset = fetched.next;
    count += fetched.count;
    records = (start.from === 'newest' ? hindmost : foremost)(records.concat(fetched.records));
    const isEnough = start.from !== 'newest' && filledAt(records) !== undefined;
    if (isEnough || offset >= fetched.highWatermark) break;
  }

  const wantsOlder = () => mayFetch() && filledAt(records) === undefined && count < SEARCHED_MAX;
  // A log is only read forwards, and offsets do not tell where compaction has left records: so by halves, the newer first.
  const addOlder = async (from: bigint, before: bigint): Promise<void> => {
    if (from >= before || !wantsOlder()) return;
    fetches++;
    const maxBytes = reading.isWanted ? FETCH_BYTES : FIRST_FETCH_BYTES;
    const fetched = await fetchFrom(reading, partition, from, { maxBytes, before });
    if (fetched === undefined) return;
    const middle = (fetched.next + before) / 2n;
    await addOlder(middle, before);
    await addOlder(fetched.next, middle);
    if (!wantsOlder()) return;
    count += fetched.count;
    records = hindmost(fetched.records.concat(records));
  };
  if (start.from === 'newest') {
    const near = within(bounds, bounds.highWatermark - BigInt(SEARCHED_MAX));
    await addOlder(near, first);
    await addOlder(bounds.logStart, near);
  }
  return { records, end: offset, count };
}

type Bounds = { logStart: bigint; highWatermark: bigint };

function within({ logStart, highWatermark }: Bounds, offset: bigint): bigint {
  return offset < logStart ? logStart : offset > highWatermark ? highWatermark : offset;
}

async function startOffset(
  { cluster, topic }: Reading,
  partition: number,
  start: Start,
  bounds: Bounds,
): Promise<bigint> {
  const { logStart, highWatermark } = bounds;
  switch (start.from) {
    case 'newest':
      return within(bounds, highWatermark - BigInt(RECORDS_MAX));
    case 'oldest':
      return logStart;
    case 'offset':
      return within(bounds, start.offset);
    case 'time':
      return (await cluster.offset(topic.name, partition, start.at))?.offset ?? highWatermark;
  }
}

/** What one fetch brings, from `offset` on: a fetched batch may begin before it. Undefined: nothing new. */
async function fetchFrom(
  reading: Reading,
  partition: number,
  offset: bigint,
  { maxBytes = FETCH_BYTES, maxWaitMs = 0, before }: { maxBytes?: number; maxWaitMs?: number; before?: bigint },
) {
  const { cluster, topic, signal, isWanted = () => true } = reading;
  const { batches, highWatermark } = await cluster.fetch({
    topic: topic.name,
    partition,
    offset,
    maxBytes,
    maxWaitMs,
    minBytes: 1,
    signal,
  });
  const last = batches.at(-1);
  if (last === undefined || last.lastOffset < offset) return undefined;
  const all = batches.flatMap(batch =>
    batch.records
      .map((record, index) => ({ partition, batch, index, record }))
      .filter(({ record }) => record.offset >= offset && (before === undefined || record.offset < before)),
  );
  const records = all.filter(read => isWanted(read));
  return { records, count: all.length, next: last.lastOffset + 1n, highWatermark };
}

/** Whether a record has the text in its key, its value, a header or the words that are shown for it, in capitals or not. */
export function containing(
  text: string,
  wordsFor?: (read: ReadRecord) => string | undefined,
): (read: ReadRecord) => boolean {
  const wanted = text.toLowerCase();
  const decoder = new TextDecoder();
  const has = (content: Uint8Array | string | null) =>
    content !== null &&
    (typeof content === 'string' ? content : decoder.decode(content)).toLowerCase().includes(wanted);
  return read => {
    const { key, value, headers } = read.record;
    return has(key) || has(value) || headers.some(header => header.some(has)) || has(wordsFor?.(read) ?? null);
  };
}
