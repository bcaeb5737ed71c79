import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { RunningCluster } from '../../src/internal/cluster.js';
import { KNOBS, NOTHING, Producing } from '../../src/internal/screen/producer/producing.js';
import type { Pipeline } from '../../src/public/types.js';

const LOAD = { topic: 't', records: 100, hasKeys: false };

/** Holds what it is sent until the test answers. */
class HoldingProducer {
  pipeline = NOTHING;
  isConnected = false;
  connect = async () => void (this.isConnected = true);
  disconnect = async () => void (this.isConnected = false);
  flush = async () => {};
  look = async () => this.pipeline;
  send = async ({ messages }: { messages: unknown[] }) =>
    this.change({ arriving: this.pipeline.arriving + messages.length });

  change(to: Partial<Pipeline>): void {
    this.pipeline = { ...this.pipeline, ...to };
  }
}

let made: HoldingProducer[];
let producing: Producing;

beforeEach(() => {
  vi.useFakeTimers();
  made = [];
  class Kafka {
    producer = () => made[made.push(new HoldingProducer()) - 1];
  }
  producing = new Producing({ client: { Kafka } } as unknown as RunningCluster);
});
afterEach(() => vi.useRealTimers());

test('a double click makes one producer, and all that it sends is shown', async () => {
  await Promise.all([producing.send(LOAD, KNOBS), producing.send(LOAD, KNOBS)]);
  await vi.advanceTimersByTimeAsync(200);
  expect([made.length, producing.pipeline.arriving]).toEqual([1, 200]);
});

test('what an earlier producer holds is shown until it is answered, and then how', async () => {
  await producing.send(LOAD, KNOBS);
  await producing.send(LOAD, { ...KNOBS, acks: '1' });
  await vi.advanceTimersByTimeAsync(200);
  expect(producing.pipeline.arriving).toBe(200);
  const batch = { number: 1, topic: 't', partition: 0, records: 100 };
  const [kept, refused] = [
    { ...batch, offset: 0n },
    { ...batch, exception: 'TimeoutException' },
  ];
  made[1]!.change({ arriving: 0, kept: 100, ended: [kept] });
  await vi.advanceTimersByTimeAsync(200);
  made[0]!.change({ arriving: 0, refused: 100, ended: [refused] });
  await vi.advanceTimersByTimeAsync(200);
  expect(producing.pipeline).toEqual({ ...NOTHING, kept: 100, refused: 100, ended: [kept, refused] });
  expect(made.map(({ isConnected }) => isConnected)).toEqual([false, true]);
  expect(vi.getTimerCount()).toBe(0);
});

test('a producer with very many batches is looked at less often', async () => {
  await producing.send(LOAD, KNOBS);
  const batch = {
    number: 1,
    topic: 't',
    partition: 0,
    records: 1,
    bytes: 80,
    state: 'waiting',
    behind: 0,
    attempts: 0,
  } as const;
  made[0]!.change({ batches: Array.from({ length: 100_000 }, () => batch) });
  const look = vi.spyOn(made[0]!, 'look');
  await vi.advanceTimersByTimeAsync(2_000);
  expect(look).toHaveBeenCalledTimes(1);
});
