import { expect, test } from 'vitest';
import { Counters } from '../../src/internal/screen/metrics/counters.js';
import { MEASURES, type Seen } from '../../src/internal/screen/metrics/measures.js';
import type { BrokerStanding, Partition, Topic, TraceEvent } from '../../src/public/types.js';

const trace = (events: [name: string, at: number, fields: Record<string, number>][], missed = 0n) => ({
  next: 0n,
  missed,
  began: 0,
  events: events.map(([name, at, fields]) => ({ number: 1n, at, node: 1, name, ...fields }) as TraceEvent),
});

test('brokers and clients are told apart, and a request is timed to its answer', () => {
  const counters = new Counters();
  counters.hear(
    trace([
      ['RequestReceived', 0, { request: 1, peer: 1, api_key: 1 }],
      ['RequestReceived', 0, { request: 2, peer: 0, api_key: 1 }],
      ['RequestReceived', 1_000, { request: 3, peer: 0, api_key: 0 }],
      ['BatchAppended', 1_500, { request: 3, records: 5, bytes: 100 }],
      ['BatchesReplicated', 1_600, { bytes: 70 }],
      ['ResponseSent', 4_000, { request: 3 }],
      ['ResponseSent', 5_000, { request: 2 }],
    ]),
  );
  expect(counters.take()).toEqual({
    messagesIn: 5,
    bytesIn: 100,
    replicationBytesIn: 70,
    produceRequests: 1,
    consumerFetches: 1,
    followerFetches: 1,
    produced: 1,
    produceTime: 3_000,
  });
  expect(counters.take()?.messagesIn).toBe(0);
  // Where events were lost nobody knows how many there were.
  counters.hear(trace([['BatchAppended', 0, { records: 1, bytes: 1 }]], 3n));
  expect(counters.take()).toBeUndefined();
  expect(counters.take()).toBeDefined();
});

test('a metric is what its name says, or nothing', () => {
  const partition = (leader: number, inSync: number[]) => ({ leader, inSync, replicas: [1, 2, 3] }) as Partition;
  const topics = [{ partitions: [partition(1, [1, 2, 3]), partition(1, [1, 2]), partition(2, [1, 2])] }] as Topic[];
  const counters = new Counters();
  const seen: Seen = { broker: { id: 1 } as BrokerStanding, counts: counters.take(), seconds: 2, topics };
  const value = (id: string, of: Seen) => MEASURES.find(measure => measure.id === id)!.of(of);
  const gauges = ['leaders', 'partitions', 'underReplicated', 'controllers', 'produceTime', 'messagesIn'];
  expect(gauges.map(id => value(id, seen))).toEqual([2, 3, 1, undefined, undefined, 0]);
  expect(value('messagesIn', { ...seen, counts: { ...seen.counts!, messagesIn: 5 } })).toBe(2.5);
  expect(value('messagesIn', { ...seen, counts: undefined })).toBeUndefined();
});
