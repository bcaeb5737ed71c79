import { describe, expect, test } from 'vitest';
import {
  absence,
  containing,
  follow,
  read,
  RECORDS_MAX,
  type ReadRecord,
  type Reading,
} from '../../src/internal/reader.js';
import type { Batch } from '../../src/public/types.js';
import { FakeCluster } from '../fake.js';

async function topicOf(partitions: number, perPartition: number): Promise<Reading> {
  const cluster = new FakeCluster();
  await cluster.createTopic({ name: 't', partitions });
  for (let at = 0; at < perPartition; at++)
    for (let partition = 0; partition < partitions; partition++)
      await cluster.produce({
        topic: 't',
        partition,
        records: [{ value: `${partition}-${at}`, timestamp: 1_000 + at }],
      });
  const [topic] = await cluster.topics();
  return {
    cluster,
    topic: topic!,
    partitions: topic!.partitions.map(({ partition }) => partition),
    signal: new AbortController().signal,
  };
}

const values = (records: ReadRecord[]) => records.map(({ record }) => new TextDecoder().decode(record.value!));

describe('one read', () => {
  test('newest first, over all partitions, up to the bound', async () => {
    const { records } = await read(await topicOf(3, 60), { from: 'newest' });
    expect(records).toHaveLength(RECORDS_MAX);
    expect(values(records).slice(0, 4)).toEqual(['2-59', '1-59', '0-59', '2-58']);
  });

  test('oldest first, and where to go on', async () => {
    const { records, ends } = await read(await topicOf(2, 3), { from: 'oldest' });
    expect(values(records)).toEqual(['0-0', '1-0', '0-1', '1-1', '0-2', '1-2']);
    expect([...ends]).toEqual([
      [0, 3n],
      [1, 3n],
    ]);
  });

  test('from an offset, within what the log has', async () => {
    const reading = await topicOf(1, 5);
    expect(values((await read(reading, { from: 'offset', offset: 3n })).records)).toEqual(['0-3', '0-4']);
    expect((await read(reading, { from: 'offset', offset: 99n })).records).toEqual([]);
  });

  test('the record that is sought is among them, though all after it are older by the clock', async () => {
    const reading = await topicOf(1, 0);
    const records = Array.from({ length: 200 }, (_, at) => ({ value: String(at), timestamp: 1_000 - at }));
    await reading.cluster.produce({ topic: 't', partition: 0, records });
    const [topic] = await reading.cluster.topics();
    const found = await read({ ...reading, topic: topic! }, { from: 'offset', offset: 3n });
    expect(values(found.records).at(-1)).toBe('3');
  });

  test('a batch that begins earlier gives only the records asked for', async () => {
    const reading = await topicOf(1, 0);
    await reading.cluster.produce({ topic: 't', partition: 0, records: ['a', 'b', 'c'].map(value => ({ value })) });
    const [topic] = await reading.cluster.topics();
    const { records } = await read({ ...reading, topic: topic! }, { from: 'offset', offset: 2n });
    expect(values(records)).toEqual(['c']);
    expect(records[0]?.index).toBe(2);
  });
});

const unheard = () => new Map<number, number>();

test('following hands over what arrives, once, and ends when it is told to', async () => {
  const reading = await topicOf(2, 1);
  const stop = new AbortController();
  const seen: string[] = [];
  const { ends } = await read(reading, { from: 'newest' });
  const arrived = new Promise<void>(all => {
    void follow({ ...reading, signal: stop.signal }, ends, unheard, records => {
      seen.push(...values(records));
      if (seen.length === 2) all();
    }).catch(() => undefined);
  });
  await reading.cluster.produce({ topic: 't', partition: 1, records: [{ value: 'x' }] });
  await reading.cluster.produce({ topic: 't', partition: 0, records: [{ value: 'y' }] });
  await arrived;
  stop.abort();
  await reading.cluster.produce({ topic: 't', partition: 0, records: [{ value: 'z' }] });
  expect(seen.sort()).toEqual(['x', 'y']);
});

/** Follows 40 empty partitions. Each Fetch waits until `answer` ends the oldest, with nothing. */
async function followingMany(watermarks: () => Map<number, number>) {
  const reading = await topicOf(40, 0);
  const waiting: { partition: number; end(): void }[] = [];
  reading.cluster.fetch = ({ partition }) =>
    new Promise(told => waiting.push({ partition, end: () => told({ batches: [], highWatermark: 0n, logStart: 0n }) }));
  void follow(reading, new Map(), watermarks, () => {});
  return {
    asked: () => waiting.map(({ partition }) => partition),
    async answer(count: number) {
      for (const { end } of waiting.splice(0, count)) end();
      await new Promise(later => setTimeout(later));
    },
  };
}

test('many partitions take turns at eight Fetches', async () => {
  const { asked, answer } = await followingMany(unheard);
  const turns: number[] = [];
  for (let round = 0; round < 6; round++) {
    expect(asked()).toHaveLength(8);
    turns.push(...asked());
    await answer(8);
  }
  expect(turns).toEqual(Array.from({ length: 48 }, (_, turn) => turn % 40));
});

test('one that is known to have more goes first, and one whose leader is away is passed over', async () => {
  const watermarks = new Map(Array.from({ length: 20 }, (_, half) => [2 * half, 0]));
  const { asked, answer } = await followingMany(() => watermarks);
  expect(asked()).toEqual([0, 2, 4, 6, 8, 10, 12, 14]);
  watermarks.set(36, 1);
  await answer(2);
  expect(asked().slice(6)).toEqual([36, 16]);
});

test('of a record that is not there it is known why', async () => {
  const { topic } = await topicOf(1, 5);
  topic.partitions[0]!.logStart = 2n;
  const why = (offset: bigint, partition = 0) => absence(topic, { partition, offset });
  expect([why(1n), why(2n), why(4n), why(5n), why(0n, 7)]).toEqual([
    'deleted',
    'compacted',
    'compacted',
    'unread',
    'unread',
  ]);
});

test('a search goes through the whole end of each log, and says how much it has read', async () => {
  const reading = await topicOf(2, 300);
  const found = await read({ ...reading, isWanted: containing('1-7') }, { from: 'newest' });
  expect(values(found.records)).toEqual([...Array.from({ length: 10 }, (_, at) => `1-${79 - at}`), '1-7']);
  expect(found.seen).toBe(600);
});

test('text is found in keys, values and headers, in capitals or not', () => {
  const encode = (text: string) => new TextEncoder().encode(text);
  const record: ReadRecord['record'] = {
    offset: 0n,
    timestamp: new Date(),
    key: null,
    value: encode('墨 Ink'),
    headers: [],
  };
  expect(['ink', '墨', 'paper'].map(text => containing(text)({ record } as ReadRecord))).toEqual([true, true, false]);
  const traced = { ...record, value: null, headers: [['trace', encode('a1')]] as [string, Uint8Array | null][] };
  expect(['TRACE', 'A1', 'ink'].map(text => containing(text)({ record: traced } as ReadRecord))).toEqual([
    true,
    true,
    false,
  ]);
  expect(containing('paper', () => 'Paper')({ record } as ReadRecord)).toBe(true);
});

describe('where a fetch brings only so many bytes', () => {
  const range = (from: number, count: number) => Array.from({ length: count }, (_, at) => from + at);

  /** A batch of `bytes` at each of the offsets, which unpacks to `value`. `brought` has how many came with each fetch. */
  async function logOf(offsets: number[], bytes: number, value = new Uint8Array(bytes)) {
    const reading = await topicOf(1, 0);
    const highWatermark = (reading.topic.partitions[0]!.highWatermark = BigInt(offsets.at(-1)! + 1));
    const all = offsets.map(
      at =>
        ({
          lastOffset: BigInt(at),
          records: [{ offset: BigInt(at), timestamp: new Date(at), key: null, value, headers: [] }],
        }) as unknown as Batch,
    );
    const brought: number[] = [];
    reading.cluster.fetch = async ({ offset, maxBytes }) => {
      const batches = all.filter(({ lastOffset }) => lastOffset >= offset).slice(0, Math.max(1, maxBytes! / bytes));
      brought.push(batches.length);
      return { batches, highWatermark, logStart: 0n };
    };
    return { reading, brought };
  }

  test.each([
    ['compacted', [...range(0, 5), 204, 205], 100],
    ['long, before a wide gap', [...range(0, 20_000), 1e9], 1_000],
    ['thin all along', range(0, 300).map(at => at * 777), 5_000],
    ['of large records', range(0, 170), 540_000],
  ])('the newest are found in a log that is %s', async (_, offsets, bytes) => {
    const { records, ends } = await read((await logOf(offsets, bytes)).reading, { from: 'newest' });
    expect(records.map(({ record }) => Number(record.offset))).toEqual(offsets.slice(-RECORDS_MAX).reverse());
    expect(ends.get(0)).toBe(BigInt(offsets.at(-1)! + 1));
  });

  test('a search that gives up has seen the newest, and left out none between them', async () => {
    const { reading, brought } = await logOf(range(0, 5_000), 540_000);
    const { records } = await read(
      { ...reading, isWanted: ({ record }) => record.offset % 2n === 0n },
      { from: 'newest' },
    );
    expect(records.length).toBeGreaterThanOrEqual(50);
    expect(records.map(({ record }) => Number(record.offset))).toEqual(records.map((_, at) => 4_998 - 2 * at));
    expect(brought.length).toBeLessThanOrEqual(128);
  });

  test.each([
    ['newest', 299],
    ['oldest', 0],
  ] as const)('what unpacks to much is kept up to 64 MiB, however many partitions: the %s', async (from, offset) => {
    const { reading } = await logOf(range(0, 300), 1 << 20, new Uint8Array(16 << 20));
    const [first] = reading.topic.partitions;
    const partitions = range(0, 50);
    reading.topic.partitions = partitions.map(partition => ({ ...first!, partition }));
    const { fetch } = reading.cluster;
    let [under, most] = [0, 0];
    reading.cluster.fetch = async request => {
      most = Math.max(most, ++under);
      const fetched = await fetch(request).finally(() => under--);
      return { ...fetched, batches: fetched.batches.map(batch => ({ ...batch })) };
    };
    const { records } = await read({ ...reading, partitions }, { from });
    expect(records.map(({ record }) => Number(record.offset))).toEqual(Array(4).fill(offset));
    expect(most).toBe(4);
  });

  test('a search goes back only so far', async () => {
    const { reading } = await logOf(range(0, 20_000), 6_000);
    expect((await read({ ...reading, isWanted: () => false }, { from: 'newest' })).seen).toBe(10_000);
  });

  test.each([100, 10_000])('little more is fetched than is shown, in few steps: records of %i bytes', async bytes => {
    const { reading, brought } = await logOf(range(0, 20_000), bytes);
    expect((await read(reading, { from: 'oldest' })).seen).toBeLessThan(2 * RECORDS_MAX);
    expect(brought.length).toBeLessThan(5);
  });
});
