import { expect, test } from 'vitest';
import { BATCHES_MAX, QUEUES_MAX, queuesOf } from '../../src/internal/screen/producer/queues.js';
import type { PipelineBatch } from '../../src/public/types.js';
import { FakeCluster } from '../fake.js';

async function topicOf(partitions: number) {
  const cluster = new FakeCluster();
  await cluster.createTopic({ name: 't', partitions });
  return (await cluster.topics())[0];
}

function batchesOf(partition: number, length: number): PipelineBatch[] {
  const batch = { topic: 't', partition, records: 1, bytes: 80, state: 'waiting', attempts: 0 } as const;
  return Array.from({ length }, (_, number) => ({ ...batch, number, behind: length - 1 - number }));
}

test('of a hundred thousand batches the first are drawn, and the others counted', async () => {
  const batches = batchesOf(1, 100_000).slice(0, 64);
  expect(queuesOf(batches, await topicOf(2))).toEqual({
    drawn: [
      { of: 't-0', first: [], more: 0 },
      { of: 't-1', first: batches.slice(0, BATCHES_MAX), more: 100_000 - BATCHES_MAX },
    ],
    more: 0,
  });
});

test('of many partitions those that have batches are drawn first', async () => {
  const { drawn, more } = queuesOf(batchesOf(499, 1), await topicOf(500));
  expect([drawn.length, more]).toEqual([QUEUES_MAX, 500 - QUEUES_MAX]);
  expect(drawn.slice(0, 2).map(({ of }) => of)).toEqual(['t-499', 't-0']);
});
