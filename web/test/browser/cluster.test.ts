/** The package's public API on the real engine: what a page can ask of a cluster, and what becomes of its records. */

import { afterEach, describe, expect, test } from 'vitest';
import { CODECS } from '../../src/internal/batch.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { PRELUDE } from './page/prelude.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
  });
  afterEach(() => expect(tab.errors.splice(0)).toEqual([]));

  const inPage = <T>(body: string) => tab.look<T>(PRELUDE + body);

  test('every codec that a broker reads, the page writes', async () => {
    const found = await inPage(`
      const cluster = await Cluster.start({ name: 'codecs', storage: 'memory', brokers: 1 });
      await cluster.createTopic({ name: 't' });
      const records = [{ value: 'again '.repeat(500) }];
      const write = compression => cluster.produce({ topic: 't', partition: 0, compression, records });
      for (const codec of ${JSON.stringify(CODECS)}) await write(codec);
      const unknown = await write('brotli').catch(error => error.detail);
      const { batches } = await cluster.fetch({ topic: 't', partition: 0, offset: 0n });
      await cluster.stop();
      return { unknown, read: batches.map(batch => [batch.compression, batch.bytes.length < 500, text(batch.records[0].value)]) };
    `);
    expect(found).toEqual({
      unknown: expect.stringContaining('not `brotli`'),
      read: CODECS.map(codec => [codec, codec !== 'none', 'again '.repeat(500)]),
    });
  });

  test('records come back as they were sent', async () => {
    const found = await inPage(`
      await Cluster.delete('sent');
      const cluster = await Cluster.start({ name: 'sent' });
      await cluster.createTopic({ name: 't', partitions: 2, configs: { 'retention.ms': '3600000' } });
      const at = new Date(Date.now() - 1000);
      const produced = await cluster.produce({ topic: 't', partition: 1, compression: 'lz4', records: [
        { key: 'k', value: new Uint8Array([0, 255]), headers: [['h', 'x'], ['n', null]], timestamp: at },
        { key: null, value: null },
      ] });
      const { batches: [batch], highWatermark } = await cluster.fetch({ topic: 't', partition: 1, offset: 0n });
      const [one, two] = batch.records;
      const configs = await cluster.configs('t');
      const result = {
        base: Number(produced.baseOffset), highWatermark: Number(highWatermark), compression: batch.compression,
        key: text(one.key), value: [...one.value], headers: one.headers.map(([name, value]) => [name, text(value)]),
        at: one.timestamp - at, tombstone: [two.key, two.value], whole: batch.bytes.length > 61,
        retention: configs.find(({ name }) => name === 'retention.ms')?.value,
        late: await cluster.offset('t', 1, new Date(Date.now() + 1e6)) ?? 'none',
        latest: Number((await cluster.offset('t', 1, 'latest')).offset),
        deleted: Number(await cluster.deleteRecords('t', 1, 1n)),
        unknown: await refusal(cluster.alterConfigs('t', { 'no.such': '1' })),
        name: await refusal(cluster.createTopic({ name: 't' })),
      };
      await cluster.stop();
      return { ...result, closed: await cluster.closed, after: await refusal(cluster.topics()) };
    `);
    expect(found).toEqual({
      base: 0,
      highWatermark: 2,
      compression: 'lz4',
      key: 'k',
      value: [0, 255],
      headers: [
        ['h', 'x'],
        ['n', null],
      ],
      at: 0,
      tombstone: [null, null],
      whole: true,
      retention: '3600000',
      late: 'none',
      latest: 2,
      deleted: 1,
      unknown: 'INVALID_CONFIG',
      name: 'TOPIC_ALREADY_EXISTS',
      closed: { reason: 'stopped' },
      after: 'closed',
    });
  });

  test('what was acknowledged is there after the Worker was killed', async () => {
    const found = await inPage(`
      await Cluster.delete('killed');
      const cluster = await Cluster.start({ name: 'killed' });
      await cluster.createTopic({ name: 't' });
      await cluster.produce({ topic: 't', partition: 0, records: [{ value: 'one' }, { value: 'two' }] });
      const open = refusal(cluster.fetch({ topic: 't', partition: 0, offset: 2n, maxWaitMs: 20000 }));
      cluster.kill();
      const again = await Cluster.start({ name: 'killed' });
      const result = [await open, (await cluster.closed).reason, await values(again, 't', 0)];
      await again.stop();
      return result;
    `);
    expect(found).toEqual(['closed', 'killed', ['one', 'two']]);
  });

  test('a Worker that is slow to end is waited for, and whoever has the cluster after it is not', async () => {
    const found = await inPage(`
      const names = ['slow-deleted', 'slow-started'];
      const clusters = await Promise.all(names.map(name => Cluster.start({ name, brokers: 1, workers: 'one' })));
      // As on a busy machine, and for longer than another tab is waited for.
      const { terminate } = Worker.prototype;
      Worker.prototype.terminate = function () {
        setTimeout(() => terminate.call(this), 2_000);
      };
      for (const cluster of clusters) cluster.kill();
      Worker.prototype.terminate = terminate;
      const [deleted, again] = await Promise.all([refusal(Cluster.delete(names[0])), Cluster.start({ name: names[1] })]);
      const from = performance.now();
      const inUse = await refusal(Cluster.delete(names[1]));
      const isSoon = performance.now() - from < 10_000;
      await again.stop();
      return { deleted, inUse, isSoon };
    `);
    expect(found).toEqual({ deleted: 'nothing', inUse: 'in-use', isSoon: true });
  });

  test.each([
    ['free', 0],
    ['let go of meanwhile', 2_500],
  ])('a browser that is slow to grant a lock that is %s is not taken for another tab', async (_, heldMs) => {
    const found = await inPage(`
      // As on a busy machine, and for longer than another tab is waited for.
      const { request } = LockManager.prototype;
      LockManager.prototype.request = async function (...given) {
        await rest(2_000);
        return request.apply(this, given);
      };
      const hold = () => void request.call(navigator.locks, 'ottla-cluster-slow-lock', () => rest(${heldMs}));
      hold();
      const deleted = await refusal(Cluster.delete('slow-lock'));
      hold();
      const start = withoutWorker(() => Cluster.start({ name: 'slow-lock', brokers: 1 }));
      const started = await refusal(start.then(cluster => cluster.stop()));
      LockManager.prototype.request = request;
      return { deleted, started };
    `);
    expect(found).toEqual({ deleted: 'nothing', started: 'nothing' });
  });

  test('a call can be given up, and a connection carries raw bytes', async () => {
    const found = await inPage(`
      const cluster = await Cluster.start({ storage: 'memory' });
      await cluster.createTopic({ name: 't' });
      const controller = new AbortController();
      const fetch = refusal(cluster.fetch({ topic: 't', partition: 0, offset: 0n, maxWaitMs: 20000, signal: controller.signal }));
      setTimeout(() => controller.abort(), 50);
      // ApiVersions v0, correlation 7, no client id.
      const connection = await cluster.connect();
      connection.send(new Uint8Array([0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, 255, 255]));
      let answer = [];
      for await (const bytes of connection) {
        answer.push(...bytes);
        if (answer.length >= 10) break;
      }
      connection.close();
      const result = [await fetch, answer.slice(4, 10)];
      await cluster.stop();
      return result;
    `);
    expect(found).toEqual(['aborted', [0, 0, 0, 7, 0, 0]]);
  });

  // P3.
  test('a broker waits for a connection that is not read, and then it brings every answer in order', async () => {
    const [requests, valueBytes] = [24, 900_000];
    const found = await inPage<{ waiting: number; answered: number[] }>(`
      const cluster = await Cluster.start({ storage: 'memory', brokers: 1 });
      await cluster.createTopic({ name: 't' });
      await cluster.produce({ topic: 't', partition: 0, records: [{ value: new Uint8Array(${valueBytes}) }] });
      const connection = await cluster.connect();
      let { next } = await cluster.trace(1, 0n);
      const int = value => [value >> 24, value >> 16, value >> 8, value];
      for (let correlation = 0; correlation < ${requests}; correlation++) {
        // Fetch v4 of t-0 from its beginning, without a client id and without waiting.
        const head = [0, 1, 0, 4, ...int(correlation), 255, 255, ...[-1, 0, 1, 1e6].flatMap(int), 0];
        const request = [...head, ...int(1), 0, 1, 116, ...[1, 0, 0, 0, 1e6].flatMap(int)];
        connection.send(Uint8Array.from([...int(request.length), ...request]));
        // The broker has had its turns by the time that this is answered.
        await cluster.topics();
      }
      const { events } = await cluster.trace(1, next);
      const waiting = ${requests} - events.filter(event => event.name === 'RequestReceived' && event.api_key === 1).length;
      const answered = [];
      let unread = new Uint8Array();
      for await (const bytes of connection) {
        unread = new Uint8Array(await new Blob([unread, bytes]).arrayBuffer());
        const at = place => new DataView(unread.buffer, unread.byteOffset).getInt32(place);
        while (unread.length >= 4 && unread.length >= 4 + at(0)) {
          if (at(0) > ${valueBytes}) answered.push(at(4));
          unread = unread.subarray(4 + at(0));
        }
        if (answered.length === ${requests}) break;
      }
      await cluster.stop();
      return { waiting, answered };
    `);
    // About 2 MiB are in the page, and 4 wait for it.
    expect(found.waiting).toBeGreaterThanOrEqual(requests - 8);
    expect(found.waiting).toBeLessThan(requests);
    expect(found.answered).toEqual(Array.from({ length: requests }, (_, correlation) => correlation));
  });

  test('a cluster is exported, deleted and imported with the same bytes', async () => {
    const found = await inPage(`
      for (const name of ['moved', 'spoilt']) await Cluster.delete(name);
      const cluster = await Cluster.start({ name: 'moved' });
      await cluster.createTopic({ name: 't', partitions: 2 });
      const value = new Uint8Array(200_000).map((_, index) => index * 7);
      for (let number = 0; number < 4; number++)
        await cluster.produce({ topic: 't', partition: number % 2, records: [{ value }, { value: 'x' + number }] });
      const before = [await bytes(cluster, 't', 0), await bytes(cluster, 't', 1)];
      const file = await cluster.export();
      const inUse = await refusal(Cluster.import(file, { name: 'moved' }));
      await cluster.stop();
      const exists = await refusal(Cluster.import(file, { name: 'moved' }));
      // One bit of a record's value.
      const rotten = new Uint8Array(await file.arrayBuffer());
      rotten[rotten.findIndex((_, at) => value.subarray(0, 64).every((byte, index) => rotten[at + index] === byte))] ^= 1;
      const damaged = await refusal(Cluster.import(new Blob([rotten]), { name: 'moved', replace: true }));
      const kept = await Cluster.start({ name: 'moved' });
      const isKept = await bytes(kept, 't', 0) === before[0];
      await kept.stop();
      await Cluster.delete('moved');
      const imported = await Cluster.import(file, { name: 'moved' });
      const after = [await bytes(imported, 't', 0), await bytes(imported, 't', 1)];
      const same = imported.clusterId === cluster.clusterId && before.every((bytes, index) => bytes === after[index]);
      await imported.stop();
      const spoilt = [
        new Blob(['no tar at all']),
        file.slice(0, file.size / 2),
        new Blob([file.slice(0, 512), 'x', file.slice(513)]),
      ];
      const refusals = [];
      for (const blob of spoilt) refusals.push(await refusal(Cluster.import(blob, { name: 'spoilt' })));
      const left = (await indexedDB.databases()).some(({ name }) => name?.startsWith('ottla-spoilt'));
      return { inUse, exists, damaged, isKept, same, size: file.size > 800_000, refusals, left };
    `);
    expect(found).toEqual({
      inUse: 'in-use',
      exists: 'exists',
      damaged: 'bad-file',
      isKept: true,
      same: true,
      size: true,
      refusals: ['bad-file', 'bad-file', 'bad-file'],
      left: false,
    });
  });

  test('the page runs a cluster of its own', async () => {
    await tab.has('.cluster-state', 'Cluster running');
    expect(await inPage('return (await first.status()).state')).toBe('online');
  });
});
