import { expect, test } from 'vitest';
import type { Host } from '../../src/internal/quorum.js';
import { Elections } from '../../src/internal/screen/cluster/elections.js';

/** Two brokers that agree on who leads each partition of the topic; below 0: nobody. */
function led(topic: string, ...leaders: number[]): Host[] {
  const partitions = leaders.map((leader, partition) => ({
    ...{ topic, topicId: topic, partition, leader, leaderEpoch: 0, replicas: [1, 2], inSync: [1, 2] },
    ...{ logStart: 0, highWatermark: 0, committedEnd: 0, logEnd: 0 },
  }));
  return [1, 2].map(id => ({ id, state: 'serving', partitions }) as Host);
}

test('an election is told once, with who led before, however long nobody did', () => {
  const elections = new Elections();
  expect(elections.look(led('a', 1, 2))).toEqual([]);
  expect(elections.look(led('a', 1, 2))).toEqual([]);
  expect(elections.look(led('a', -1, 2))).toEqual([]);
  expect(elections.look(led('a', 2, 2))).toEqual([{ topic: 'a', partition: 0, from: 1, to: 2 }]);
  expect(elections.look(led('a', 2, 2))).toEqual([]);
});

test('another topic is no election, nor is the first leader of a new one', () => {
  const elections = new Elections();
  elections.look(led('a', 1));
  expect(elections.look(led('b', -1))).toEqual([]);
  expect(elections.look(led('b', 2))).toEqual([]);
});

test('nor is a topic that was made anew', () => {
  const elections = new Elections();
  elections.look(led('a', 1));
  const anew = led('a', 2).map(host => ({ ...host, partitions: [{ ...host.partitions[0]!, topicId: 'another' }] }));
  expect(elections.look(anew)).toEqual([]);
});

test('who is down is not elected by what it told last', () => {
  const elections = new Elections();
  const down = { ...led('a', 1)[0]!, state: 'down' } as const;
  const other = led('a', 2)[1]!;
  elections.look([down, other]);
  expect(elections.look([down, { ...other, partitions: [] }])).toEqual([]);
});
