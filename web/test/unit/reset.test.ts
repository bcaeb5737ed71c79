import { expect, test } from 'vitest';
import { planReset, type Reset } from '../../src/internal/screen/groups/reset.js';
import { FakeCluster } from '../fake.js';

test('a group that is moved stays within each log, and other topics are left alone', async () => {
  const cluster = new FakeCluster();
  for (const name of ['read', 'other']) await cluster.createTopic({ name, partitions: 2 });
  for (let at = 0; at < 5; at++) await cluster.produce({ topic: 'read', partition: 0, records: [{ value: `${at}` }] });
  const topics = await cluster.topics();
  const offset = async () => ({ offset: 3n });
  const plan = async (reset: Reset) => {
    const steps = await planReset({ offset }, topics, [{ topic: 'read', partition: 0, offset: 4n }], reset);
    expect(steps.map(({ topic, partition, before }) => [topic, partition, before])).toEqual([
      ['read', 0, 4n],
      ['read', 1, undefined],
    ]);
    return steps.map(({ after }) => Number(after));
  };
  expect(await plan({ to: 'earliest' })).toEqual([0, 0]);
  expect(await plan({ to: 'latest' })).toEqual([5, 0]);
  expect(await plan({ to: 'shift', by: -3n })).toEqual([1, 0]);
  expect(await plan({ to: 'shift', by: 9n })).toEqual([5, 0]);
  expect(await plan({ to: 'offset', offset: 2n })).toEqual([2, 0]);
  expect(await plan({ to: 'time', at: new Date() })).toEqual([3, 3]);
});

test('nothing is planned by the ends of a log that no leader tells of', async () => {
  const cluster = new FakeCluster();
  await cluster.createTopic({ name: 'read', partitions: 2 });
  const topics = await cluster.topics();
  topics[0]!.partitions[1]!.leader = -1;
  const plan = planReset(cluster, topics, [{ topic: 'read', partition: 1, offset: 4n }], { to: 'latest' });
  await expect(plan).rejects.toMatchObject({ code: 'LEADER_NOT_AVAILABLE', detail: 'read-1' });
});
