import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import type { Request } from '../../src/internal/model.js';
import { partitionsOf, type PartitionView } from '../../src/internal/quorum.js';
import type { Dated, Landmark } from '../../src/internal/landmarks.js';
import { whyEn } from '../../src/internal/locale/why/en.js';
import { cause, causesOf, type Cause } from '../../src/internal/screen/cluster/why.js';
import { waitingOf } from '../../src/internal/screen/request-path/waiting.js';
import type { Replica } from '../../src/public/types.js';
import { FakeQuorum } from '../fake-quorum.js';

const REPLICA: Replica = {
  topic: 'orders',
  topicId: 'O',
  partition: 0,
  leader: 1,
  leaderEpoch: 3,
  replicas: [1, 2, 3],
  inSync: [1, 2, 3],
  logStart: 0,
  highWatermark: 5,
  logEnd: 5,
  committedEnd: 5,
};

/** As the traces of brokers would have it: the newest event of each kind, by `broker kind replica`. */
let past: Record<string, Dated> = {};
function happened(broker: number, name: Landmark, time: number, fields: Record<string, number>): void {
  const event = { number: 0n, at: 0, node: broker, name, topic: 'T', partition: 0, ...fields };
  past[`${broker} ${name} ${fields['replica'] ?? ''}`] = { event, time };
}
beforeEach(() => void (past = {}));

/** What is found, each cause with what lies behind it, as `key(behind)`. `ends`: of each broker's log. */
function why(quorum: FakeQuorum, of: Partial<Replica> = {}, ends: Record<number, number> = {}): string[] {
  const standings = quorum.standings([{ ...REPLICA, ...of }]).map(standing => ({
    ...standing,
    partitions: standing.partitions.map(part => {
      const logEnd = ends[standing.id] ?? part.logEnd;
      return { ...part, logEnd, committedEnd: of.committedEnd ?? logEnd };
    }),
  }));
  const found = causesOf({
    standings,
    partition: partitionsOf(standings)[0]!,
    inSyncMin: 2,
    past: (...[broker, name, replica]) => past[`${broker} ${name} ${replica ?? ''}`],
  });
  const said = ({ key, because, past }: Cause): string => {
    expect(Object.keys(whyEn)).toContain(`cause.${key}`);
    const events = past.map(({ event, time }) => `@${time} ${event.name}`).join(' ');
    const words = events ? `${key}[${events}]` : key;
    return because.length > 0 ? `${words}(${because.map(said).join(' ')})` : words;
  };
  return found.map(said);
}

test('where all in sync have everything, everything is committed', () => {
  expect(why(new FakeQuorum())).toEqual(['committed']);
});

test('the high watermark waits for whoever is in sync and lacks records, and for what keeps that one', () => {
  const quorum = new FakeQuorum();
  expect(why(quorum, {}, { 1: 7, 2: 7 })).toEqual(['held(waits-for(fetching))']);
  quorum.cut(1, 3, true);
  expect(why(quorum, {}, { 1: 7, 2: 7 })).toEqual(['held(waits-for(cut leaves))']);
  expect(why(quorum, { inSync: [1, 2] }, { 1: 7, 2: 7 })).toEqual(['held(learns)', 'out(cut)']);
  quorum.end(3);
  expect(why(quorum, {}, { 1: 7, 2: 7 })).toEqual(['held(waits-for(down leaves))']);
  quorum.trouble(1, { diskDelayMs: 500 });
  expect(why(quorum, { inSync: [1, 2], committedEnd: 5 }, { 1: 7, 2: 7 })).toEqual([
    'held(storing(slow))',
    'out(down)',
  ]);
});

test('a broker that is paused, full or far away is why', () => {
  const quorum = new FakeQuorum();
  quorum.delay(1, 3, 200);
  expect(why(quorum, {}, { 1: 7, 2: 7 })).toEqual(['held(waits-for(late))']);
  quorum.trouble(3, { isDiskFull: true });
  expect(why(quorum, { inSync: [1, 2] }, { 1: 5, 2: 5 })).toEqual(['committed', 'out(full)']);
  quorum.trouble(3, { isPaused: true });
  expect(why(quorum, { inSync: [1, 2] }, { 1: 5, 2: 5 })).toEqual(['committed', 'out(paused)']);
  quorum.trouble(1, { isPaused: true });
  expect(why(quorum)).toEqual(['paused(no-majority)']);
  quorum.trouble(3, { isPaused: false });
  expect([why(quorum), why(quorum, { inSync: [1] })]).toEqual([['paused(replaced)'], ['paused']]);
});

test('nobody is promised to leave the replicas in sync by a controller that has lost its voters', () => {
  const quorum = new FakeQuorum();
  for (const broker of [2, 3]) quorum.trouble(broker, { isPaused: true });
  expect(why(quorum, {}, { 1: 7, 2: 7 })).toEqual(['held(waits-for(paused no-majority))']);
});

test('too few in sync commit nothing more', () => {
  const quorum = new FakeQuorum();
  quorum.end(3);
  quorum.end(2);
  expect(why(quorum, { inSync: [1] }, { 1: 7 })).toEqual(['held(too-few)', 'out(down)', 'out(down)']);
});

test('a partition whose replicas in sync are all down has nobody to lead it', () => {
  const quorum = new FakeQuorum();
  quorum.end(3);
  expect(why(quorum, { leader: -1, inSync: [3] })).toEqual(['leaderless(candidates(down))']);
  expect(why(quorum, { leader: -1, inSync: [] })).toEqual(['leaderless(none-in-sync(down))']);
  expect(why(quorum, { leader: -1, inSync: [2, 3] })).toEqual(['leaderless(election)']);
  quorum.end(2);
  quorum.end(1);
  expect(why(quorum, { leader: -1 })).toEqual(['leaderless(no-majority)']);
});

test('a cause names the events that led there, and no others', () => {
  const quorum = new FakeQuorum();
  happened(1, 'BatchAppended', 20, { offset: 5 });
  happened(1, 'HighWatermarkMoved', 10, { from: 4, to: 5 });
  happened(3, 'BatchesReplicated', 9, { from: 4, to: 5 });
  expect(why(quorum, {}, { 1: 7, 2: 7 })).toEqual([
    'held[@10 HighWatermarkMoved @20 BatchAppended](waits-for[@9 BatchesReplicated](fetching))',
  ]);
  // The traces are ahead of the standings, or behind them.
  happened(1, 'BatchAppended', 20, { offset: 4 });
  happened(1, 'HighWatermarkMoved', 30, { from: 5, to: 6 });
  happened(3, 'BatchesReplicated', 30, { from: 5, to: 6 });
  expect(why(quorum, {}, { 1: 7, 2: 7 })).toEqual(['held(waits-for(fetching))']);
});

test('a replica is out of sync since its leader heard so, or since that one leads', () => {
  const quorum = new FakeQuorum();
  quorum.end(3);
  const outOfSync = () => why(quorum, { inSync: [1, 2] }).slice(1);
  happened(1, 'LeaderChanged', 10, { epoch: 2 });
  expect(outOfSync()).toEqual(['out(down)']);
  happened(1, 'LeaderChanged', 20, { epoch: 3 });
  expect(outOfSync()).toEqual(['out[@20 LeaderChanged](down)']);
  happened(1, 'IsrShrunk', 30, { replica: 3 });
  expect(outOfSync()).toEqual(['out[@30 IsrShrunk](down)']);
  happened(1, 'IsrExpanded', 40, { replica: 3 });
  expect(outOfSync()).toEqual(['out(down)']);
  happened(1, 'IsrShrunk', 50, { replica: 3 });
  expect(outOfSync()).toEqual(['out[@50 IsrShrunk](down)']);
});

test('a request that waits for the high watermark waits for what holds it', () => {
  const event = (name: string, time: number, fields: Record<string, unknown> = {}): Dated => ({
    event: { number: 0n, at: 0, node: 1, name, ...fields },
    time,
  });
  const appended = event('BatchAppended', 2, { topic: 'T', partition: 0, offset: 5 });
  const request = { waitsFor: 'high-watermark', sent: undefined, past: [event('RequestReceived', 1), appended] };
  const partition = (topic: string) => ({ topic, index: 0 }) as PartitionView;
  const around = {
    names: new Map([['T', 'orders']]),
    partitions: [partition('orders'), partition('others')],
    causes: ({ topic }: PartitionView) => [cause('held', { end: topic }), cause('out')],
  };
  const found = waitingOf(request as unknown as Request, around);
  expect(found).toMatchObject({ key: 'request-high-watermark', past: request.past });
  expect(found.because).toEqual([cause('held', { end: 'orders' })]);
  expect(waitingOf({ ...request, sent: 9 } as unknown as Request, around).because).toEqual([]);
});

test('there are words for all that a request waits for', () => {
  const source = readFileSync(join(import.meta.dirname, '../../../core/src/trace/event.rs'), 'utf8');
  const [, reasons] = /WaitReason \{(.*?)\n    \}/s.exec(source)!;
  const words = [...reasons!.matchAll(/= "([\w-]+)"/g)].map(match => `cause.request-${match[1]}`);
  expect(words.length).toBeGreaterThan(5);
  expect(Object.keys(whyEn)).toEqual(expect.arrayContaining(words));
});
