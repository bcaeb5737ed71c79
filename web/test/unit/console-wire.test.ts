import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { addPartitions, moveReplicas } from '../../src/internal/administration.js';
import type { RunningCluster } from '../../src/internal/cluster.js';
import * as apis from '../../src/internal/wire/apis.js';
import { Asking, Disconnected } from '../../src/internal/wire/asking.js';
import { nameOf } from '../../src/internal/wire/errors.js';
import { persistently } from '../../src/internal/console/persistently.js';
import { int16, int32, int64, int8, Reader, uint16, Unfit, Writer } from '../../src/internal/wire/types.js';
import answers from '../console/fixtures/answers.json' with { type: 'json' };
import { replaying } from '../console/replay.js';
import { tell } from '../console/tell.js';

/** Of each API the largest answer that brokers gave, behind its length, number and tags. */
const LARGEST = Object.entries(apis).flatMap(([name, api]) => {
  if (typeof api === 'function') return [];
  const key = api.key.toString(16).padStart(4, '0');
  const all = answers
    .flatMap(({ exchanges }) => exchanges)
    .filter(({ question }) => question.split(' ')[1]!.startsWith(key));
  const answer = all.map(({ answer }) => answer).sort((one, other) => other.length - one.length)[0] ?? '';
  return [[name, api, new Uint8Array(Buffer.from(answer, 'hex').subarray(api.isFlexible ? 9 : 8))] as const];
});

test.each(LARGEST)('%s is read whole and written as it was, and refused where it is cut', (_, api, bytes) => {
  expect(bytes.length).toBeGreaterThan(4);
  const to = new Writer();
  api.answer.write(to, api.answer.read(new Reader(bytes)) as never);
  expect(Buffer.from(to.written).equals(bytes)).toBe(true);
  for (let end = 0; end < Math.min(bytes.length, 2_000); end++)
    expect(() => api.answer.read(new Reader(bytes.subarray(0, end)))).toThrow(RangeError);
});

test('every error that these APIs name has its name here, unless the page gives no cause for it', () => {
  const core = (file: string) => readFileSync(new URL(`../../../core/src/${file}.rs`, import.meta.url), 'utf8');
  const files = LARGEST.map(([name]) => name.replace(/(?<=.)[A-Z]/g, '_$&').toLowerCase());
  const sources = ['', ...files.map(file => `/${file}`)].map(file => core(`broker/api${file}`)).join();
  const unknown = [...core('error').matchAll(/^ {4}(\w+) = (-?\d+), "(\w+)"/gm)]
    .filter(([, variant, , name]) => sources.includes(`ErrorCode::${variant}`) || sources.includes(name!))
    .filter(([, , code, name]) => nameOf(Number(code)) !== name);
  expect(unknown.map(([, , , name]) => name)).toEqual([
    // Of the first version of Metadata.
    'REPLICA_NOT_AVAILABLE',
    // Kafka's, where ours differs.
    'INVALID_TIMESTAMP',
    // Of who names leader epochs, waits for transactions, or names topics by their ids.
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'UNSTABLE_OFFSET_COMMIT',
    'UNKNOWN_TOPIC_ID',
  ]);
});

test('a leader that has just been elected, and cannot say where its log ends, is asked again', async () => {
  const OFFSET_NOT_AVAILABLE = 78;
  const { line, tool, exchanges } = answers.find(({ line }) => line.startsWith('kafka-get-offsets --topic '))!;
  const unsure = exchanges.map(({ question, answer }) => {
    if (!question.split(' ')[1]!.startsWith('0002')) return { question, answer };
    const told = apis.ListOffsets.answer.read(new Reader(Buffer.from(answer, 'hex').subarray(9)));
    told.topics[0]!.partitions[0]!.errorCode = OFFSET_NOT_AVAILABLE;
    const to = new Writer();
    apis.ListOffsets.answer.write(to, told);
    return { question, answer: answer.slice(0, 18) + Buffer.from(to.written).toString('hex') };
  });
  expect(unsure).not.toEqual(exchanges);
  expect(await tell(line, replaying([...unsure, ...exchanges]))).toEqual(tool);
});

test('a number is written as it is, or not at all', () => {
  for (const [type, least, most] of [
    [int8, -128, 127],
    [int16, -32_768, 32_767],
    [uint16, 0, 65_535],
    [int32, -2_147_483_648, 2_147_483_647],
  ] as const) {
    for (const value of [least, most]) {
      const to = new Writer();
      type.write(to, value);
      expect(type.read(new Reader(to.written))).toBe(value);
    }
    for (const value of [least - 1, most + 1, 0.5, NaN]) expect(() => type.write(new Writer(), value)).toThrow(Unfit);
  }
  for (const value of [-(2n ** 63n), 2n ** 63n - 1n]) int64.write(new Writer(), value);
  for (const value of [-(2n ** 63n) - 1n, 2n ** 63n]) expect(() => int64.write(new Writer(), value)).toThrow(Unfit);
});

test('the page and the console refuse such a number, and ask no broker', async () => {
  // It fails in other words if it is asked anything.
  const cluster = replaying([]) as RunningCluster;
  const refusal = { code: 'out-of-range' };
  await expect(addPartitions(cluster, 'orders', 2 ** 32 + 5)).rejects.toMatchObject(refusal);
  await expect(moveReplicas(cluster, 'orders', 0, [2 ** 32 + 1])).rejects.toMatchObject(refusal);
  const { out, code } = await tell('kafka-topics --create --topic orders --partitions 4294967299', cluster);
  expect([code, ...out]).toEqual([1, expect.stringContaining('4294967299 is not a whole number from')]);
});

test('a silent broker is given up, though not within the 30 s that a request may give it', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let close!: () => void;
  const end = new Promise(ended => (close = () => ended({ done: true })));
  const silent = { send() {}, close, [Symbol.asyncIterator]: () => ({ next: () => end }) };
  const failed = vi.fn();
  const api = { ...apis.DeleteGroups, question: int8 };
  new Asking({ connect: async () => silent as never }).ask(api, 0).catch(failed);
  await vi.advanceTimersByTimeAsync(31_000);
  expect(failed).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(5_000);
  expect(failed).toHaveBeenCalledWith(expect.any(Disconnected));
});

test('tries that take half a minute each end in a time-out after two', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const ask = vi.fn(() => new Promise((_, fail) => setTimeout(fail, 30_000, new Disconnected())));
  const [thrown] = await Promise.all([persistently(ask).catch(String), vi.runAllTimersAsync()]);
  expect([ask.mock.calls.length, thrown]).toEqual([2, expect.stringContaining('TimeoutException')]);
});

/** A controller that has resigned, then one that agrees. `rest`: what follows an answer's error code. */
function resigning(rest: number[]) {
  const NOT_CONTROLLER = 41;
  const sent: Uint8Array[] = [];
  const connection = {
    send: (frame: Uint8Array) => void sent.push(frame),
    close() {},
    async *[Symbol.asyncIterator]() {
      for (;;) {
        const [correlation, tagsAndThrottle] = [sent.at(-1)!.subarray(8, 12), [0, 0, 0, 0, 0]];
        const answer = [...correlation, ...tagsAndThrottle, 0, sent.length === 1 ? NOT_CONTROLLER : 0, ...rest];
        yield Uint8Array.of(0, 0, 0, answer.length, ...answer);
      }
    },
  };
  return { sent, cluster: { connect: async () => connection } as unknown as RunningCluster };
}

test('a move and an election are asked of the next controller too', async () => {
  const moving = resigning([0, 1, 0]);
  await moveReplicas(moving.cluster, 'orders', 0, [2]);
  expect(moving.sent).toHaveLength(2);
  const electing = resigning([1, 0]);
  const told = await tell('kafka-leader-election --election-type preferred --all-topic-partitions', electing.cluster);
  expect([told.code, told.err, electing.sent.length]).toEqual([0, [], 2]);
});
