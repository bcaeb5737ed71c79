import { expect, test } from 'vitest';
import {
  controllerOf,
  partitionsOf,
  registrationOf,
  spokesman,
  standstillOf,
  windowOf,
} from '../../src/internal/quorum.js';
import type { Replica } from '../../src/public/types.js';
import { metadataWords } from '../../src/internal/metadata-words.js';
import { FakeQuorum } from '../fake-quorum.js';

test('the leader of the latest epoch speaks for all, and whoever is down for nobody who runs', () => {
  const quorum = new FakeQuorum();
  expect(spokesman(quorum.standings([]))?.id).toBe(1);
  quorum.end(1);
  const members = quorum.standings([]);
  expect([spokesman(members)?.id, controllerOf(members)]).toEqual([2, 2]);
  expect([1, 2, 3].map(id => registrationOf(members, id))).toEqual(['fenced', 'active', 'active']);
  expect(spokesman([{ id: 1, state: 'serving' }])).toBeUndefined();
});

test('a name means the topic of whoever has followed furthest, though that one is down', () => {
  const [told] = new FakeQuorum().standings([]);
  const host = (id: number, state: 'down' | 'paused', followed: number, topicId: string) => ({
    ...{ id, state, quorum: { ...told!.quorum!, followed } },
    partitions: [{ topic: 't', topicId, partition: 0, leader: id } as Replica],
  });
  const views = partitionsOf([host(1, 'paused', 10, 'old'), host(2, 'down', 20, 'new')]);
  expect(views.map(({ leader, on }) => [leader, [...on.keys()]])).toEqual([[2, [2]]]);
});

test.each([
  [['serving', 'serving', 'down'], undefined],
  [['stopping', 'serving', 'serving'], undefined],
  // Of these two their last word is known, and was that they decide.
  [['paused', 'serving', 'serving'], 'no-controller'],
  [['opening', 'down', 'down'], 'no-controller'],
  [['down', 'serving', 'down'], 'no-controller'],
  [['paused', 'down', 'down'], 'down'],
  [[], undefined],
] as const)('brokers that are %j, of which the first was controller, stand still as %s', (states, standstill) => {
  const standings = new FakeQuorum().standings([]);
  expect(standstillOf(states.map((state, at) => ({ ...standings[at]!, state })))).toBe(standstill);
});

test('a controller that was paused does not know that there is another, and the page does', () => {
  const quorum = new FakeQuorum();
  const paused = { ...quorum.standings([])[0]!, state: 'paused' as const };
  quorum.end(1);
  expect(controllerOf([paused, ...quorum.standings([]).slice(1)])).toBe(2);
});

test('a broker on its own misses no controller', () => {
  expect(standstillOf([{ id: 1, state: 'serving' }])).toBeUndefined();
});

test('a strip shows the end of the furthest log', () => {
  expect(windowOf([3, 5], [0, 0], 16)).toEqual({ from: 0, to: 5 });
  expect(windowOf([100, 90], [0, 0], 16)).toEqual({ from: 84, to: 100 });
  expect(windowOf([], [], 16)).toEqual({ from: 0, to: 0 });
});

test('a change is told by what it changes', () => {
  const record = (name: string, fields: Record<string, unknown>) => ({
    offset: 1,
    epoch: 1,
    timestamp: 0,
    name,
    fields,
  });
  const change = { topicId: 'T', partitionId: 0, leader: 2, isr: [2, 3], replicas: null };
  const names = new Map([['T', 'orders']]);
  expect(metadataWords(record('PartitionChangeRecord', change), names)).toBe(
    'Broker 2 leads orders-0, in sync for orders-0: 2, 3',
  );
  expect(metadataWords(record('PartitionChangeRecord', { ...change, leader: -2, isr: null }), names)).toBe(
    'orders-0 changed',
  );
  const eligible = (isr: number[] | null, eligibleLeaderReplicas: number[]) =>
    metadataWords(record('PartitionChangeRecord', { ...change, leader: -2, isr, eligibleLeaderReplicas }), names);
  expect([eligible([2], [3]), eligible(null, []), eligible([2, 3], [])]).toEqual([
    'in sync for orders-0: 2, eligible to lead orders-0 though not in sync: 3',
    'eligible to lead orders-0 though not in sync: nobody',
    'in sync for orders-0: 2, 3',
  ]);
  expect(metadataWords(record('LeaderChangeMessage', { leaderId: 1, grantingVoters: [{ voterId: 3 }] }), names)).toBe(
    'Broker 1 leads the quorum, elected by 3',
  );
  expect(metadataWords(record('SomethingNew', {}), names)).toBe('SomethingNew');
});
