import { expect, test } from 'vitest';
import type { Batch } from '../../src/public/types.js';
import { lastRead } from '../../src/internal/screen/groups/last-read.js';
import { FakeCluster } from '../fake.js';

const CONTROL = 0x20;

/** Offsets 0 to 2 in one batch, 3 alone, a transaction's end at 4. */
async function clusterWith(change: (batches: Batch[]) => Batch[] = batches => batches) {
  const cluster = new FakeCluster();
  await cluster.createTopic({ name: 't' });
  for (const values of [['a', 'b', 'c'], ['d'], ['marker']])
    await cluster.produce({ topic: 't', partition: 0, records: values.map(value => ({ value })) });
  const { batches, ...rest } = await cluster.fetch({ topic: 't', partition: 0, offset: 0n });
  batches[2] = { ...batches[2]!, attributes: CONTROL };
  const left = change(batches);
  return {
    fetch: async ({ offset }: { offset: bigint }) => ({
      ...rest,
      batches: left.filter(({ lastOffset }) => lastOffset >= offset),
    }),
  };
}

async function found(cluster: Awaited<ReturnType<typeof clusterWith>>, offset: bigint, logStart = 0n) {
  const last = await lastRead(cluster, { topic: 't', partition: 0, logStart }, offset);
  return typeof last === 'object' ? new TextDecoder().decode(last.value!) : last;
}

test('it is the record before the offset, within a batch and before the end of a transaction', async () => {
  const cluster = await clusterWith();
  expect(await Promise.all([1n, 2n, 3n, 4n, 5n].map(offset => found(cluster, offset)))).toEqual([
    'a',
    'b',
    'c',
    'd',
    'd',
  ]);
});

test('where there is none, it is known why', async () => {
  expect(await found(await clusterWith(), 0n)).toBe('nothing');
  expect(await found(await clusterWith(), 3n, 3n)).toBe('deleted');
  expect(await found(await clusterWith(), 6n)).toBe('beyond');
  // A batch that is gone, one with nothing left in it, and nothing but ends of transactions.
  expect(await found(await clusterWith(([first, , last]) => [first!, last!]), 4n)).toBe('compacted');
  expect(await found(await clusterWith(([first, second]) => [first!, { ...second!, records: [] }]), 4n)).toBe('c');
  const ends = await clusterWith(batches => batches.map(batch => ({ ...batch, attributes: CONTROL })));
  expect(await found(ends, 5n)).toBe('nothing');
});
