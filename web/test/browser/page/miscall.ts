/** Calls that are right but for one part: what a test's code in the page calls, as its own text. */

import type { Cluster } from '../../../src/public/index.js';
import { together } from './together.js';

export const MISCALL = together(miscall, rightCalls, spoilt, shown);

async function miscall(door: typeof Cluster): Promise<{ tried: number; problems: string[] }> {
  const open = async () => {
    const cluster = await door.start({ storage: 'memory' });
    await cluster.createTopic({ name: 't' });
    return cluster;
  };
  const outcome = (call: () => Promise<unknown>) =>
    Promise.race([
      call().then(
        () => 'taken',
        (why: Error) => `${why.name} ${why.message}`,
      ),
      new Promise<string>(late => setTimeout(late, 30_000, 'no answer')),
    ]);
  const found = { tried: 0, problems: [] as string[] };
  let cluster = await open();
  for (const [method, ...right] of rightCalls()) {
    for (const args of spoilt(right) as Iterable<unknown[]>) {
      found.tried++;
      const told = await outcome(() => (cluster[method] as Function)(...args));
      const after = await outcome(() => cluster.offset('t', 0, 'latest'));
      if (/^OttlaError (INVALID_REQUEST|INVALID_CONFIG|out-of-range)/.test(told) && after === 'taken') continue;
      found.problems.push(`${method}${shown(args)}: ${told}${after === 'taken' ? '' : `, and then ${after}`}`);
      if (after === 'taken') continue;
      cluster.kill();
      cluster = await open();
    }
  }
  cluster.kill();
  return found;
}

function rightCalls(): [keyof Cluster & string, ...unknown[]][] {
  const configs = { 'retention.ms': '100000' };
  const record = { key: 'k', value: 'v', headers: [['h', 'v']], timestamp: Date.now() };
  return [
    ['createTopic', { name: 'u', partitions: 1, replicationFactor: 1, configs }],
    ['deleteTopic', 'u'],
    ['configs', 't'],
    ['alterConfigs', 't', configs],
    ['deleteRecords', 't', 0, 0n],
    ['produce', { topic: 't', partition: 0, records: [record], compression: 'none', acks: 1 }],
    ['fetch', { topic: 't', partition: 0, offset: 0n, maxBytes: 1, maxWaitMs: 0, minBytes: 0 }],
    ['offset', 't', 0, 'latest'],
    ['standings', 't'],
    ['metadata', 1],
    ['trace', 1, 0n],
    ['connect', 1],
    ['cutLink', 1, 2, false],
    ['delayLink', 1, 2, 0],
    ['trouble', 1, { isPaused: false, diskDelayMs: 0, isDiskFull: false, clockAheadMs: 0 }],
    ['killBroker', 1],
    ['stopBroker', 1],
    ['startBroker', 1],
  ];
}

/** The value with one part of another type, or with one name too many. */
function* spoilt(right: unknown): Generator<unknown> {
  if (typeof right !== 'object' || right === null) return;
  const others = [7, NaN, 'x', true, [null], [7], { length: 7 }, new Set([null]), () => {}, Symbol()];
  const kind = (value: unknown) => (typeof value === 'bigint' ? 'number' : typeof value);
  for (const [name, part] of Object.entries(right)) {
    const wrong = others.filter(other => kind(other) !== kind(part) || kind(part) === 'object' || other !== other);
    for (const other of [...wrong, ...spoilt(part)]) yield Object.assign(structuredClone(right), { [name]: other });
  }
  if (!Array.isArray(right)) yield { ...right, noSuch: '1' };
}

function shown(value: unknown): string {
  const isPlain = (part: unknown) => typeof part === 'object' && !(part instanceof Set);
  return JSON.stringify(value, (_, part) => (isPlain(part) ? part : String(part))).replaceAll('"', '');
}
