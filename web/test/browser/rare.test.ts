/**
 * The page over the real engine when something breaks: it says in words what happened and what to do, in both languages
 * and on a phone's width, and nobody is shut out by it. Faults come from inside its Worker.
 */

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import type { Browser } from './drive/chromium.js';
import { serve, type StaticServer } from './drive/server.js';
import { sharedBrowser } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { IN_WORKER, ORDER, type Order, type Told } from './page/orders.js';
import { PRELUDE } from './page/prelude.js';

const RUNNING = { en: 'Cluster running', 'zh-Hans': '集群运行中' };

describe.each(BROWSERS)('in %s', (browserName, startBrowser) => {
  let server: StaticServer;
  let browser: Browser;
  let tab: Tab;

  beforeAll(async () => void (server = await serve(PAGE, { inWorker: IN_WORKER, isCached: true })));
  afterAll(() => server.close());
  sharedBrowser(startBrowser, async shared => void (browser = shared));
  beforeEach(async () => {
    tab = await browser.tab();
    await tab.driver.resize(1280, 900);
    await tab.open(`${server.origin}/`);
    await tab.choose('#language', 'en');
    await tab.has('.cluster-state', RUNNING.en);
  });
  afterEach(async () => {
    await tab.driver.close();
    const cleaner = await browser.tab();
    await cleaner.open(`${server.origin}/icon.svg`);
    await cleaner.look(`
      for (const { name } of await indexedDB.databases())
        await new Promise(done => (indexedDB.deleteDatabase(name).onsuccess = done));`);
    await cleaner.driver.close();
  });

  const order = (asked: Order) => tab.look<Told>(`${ORDER} return order(of);`, asked);
  const inPage = <T>(body: string, of: unknown = null) => tab.look<T>(PRELUDE + body, of);

  /** `words`: what the page says, in English and in Chinese, wherever `selector` is. */
  async function isFitForAll(name: string, selector: string, words: [en: string, zh: string], on = tab): Promise<void> {
    for (const [language, said] of [
      ['zh-Hans', words[1]],
      ['en', words[0]],
    ] as const) {
      await on.choose('#language', language);
      await on.has(selector, said);
      for (const width of browserName === 'chromium' ? [360, 1280] : [360]) {
        await on.driver.resize(width, 900);
        expect(await on.look('return document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
        expect(await violations(on), `${name}, ${language}, ${width} px`).toEqual([]);
        await on.screenshot(`rare-${name}-${language}-${width}`);
      }
    }
  }

  async function showRecords(topic: string): Promise<void> {
    await tab.show('messages');
    await tab.has('#topic option', topic);
    await tab.choose('#topic', topic);
  }

  async function produceInForm(value: string): Promise<void> {
    await tab.fill('#produce-value', value);
    await tab.driver.press('Control+Enter');
  }

  const fill = `
    const timestamp = Date.now() - 3_600_000;
    for (const name of ['old', 't']) await first.createTopic({ name, partitions: name === 't' ? 3 : 1 });
    for (let batch = 0; batch < 8; batch++)
      await first.produce({ topic: 'old', partition: 0, records: [{ value: new Uint8Array(60_000), timestamp }] });
    for (const partition of [0, 1, 2]) await send(first, partition, 5);
  `;

  test('a cluster with records', async () => {
    await inPage(fill);
    await showRecords('t');
    await tab.has('.record-table td');
    await tab.click('.record-table tbody tr:nth-child(2)');
    await tab.click('.record summary');
    await tab.has('.fields li', 'baseOffset');
    await isFitForAll('records', '.cluster-state', [RUNNING.en, RUNNING['zh-Hans']]);
    expect(tab.errors).toEqual([]);
  });

  // W01, I1, D5.
  test('W01: storage without room, and room made on the page', async () => {
    await inPage(fill);
    await showRecords('t');
    await order({ arm: ['quota', 1] });
    await produceInForm('room runs out');
    await isFitForAll('no-space', '.banner.alarm', ['no room is left', '存储空间已满']);
    // Who found no room is told so in the end, and who comes later at once. What is stored is still read.
    await tab.has('.produce .failure', 'KAFKA_STORAGE_ERROR');
    expect(await tab.text('.produce .failure')).toContain('Not confirmed');
    const late = `return refusal(first.produce({ topic: 't', partition: 0, records: [{ value: 'no room' }] }))`;
    expect(await inPage(late)).toBe('KAFKA_STORAGE_ERROR');
    await tab.driver.resize(1280, 900);
    await tab.has('.record-table td');
    await tab.show('topics');
    await tab.click('.topic', 'old');
    await tab.click('.topic-head button.danger');
    await tab.click('dialog button.danger');
    await tab.has('.cluster-state', RUNNING.en);
    await tab.until('the banner to go', `return !root.querySelector('.banner.alarm')`);
    await showRecords('t');
    await produceInForm('there is room');
    await tab.has('.record-table td', 'there is room');
    const kept = await inPage<string[]>(`
      const all = [];
      for (const partition of [0, 1, 2]) all.push(...await values(first, 't', partition));
      return all.filter(value => value.includes('room'));`);
    // R11: what was under way may have reached a replica. What was turned away was never sent.
    expect([['there is room'], ['room runs out', 'there is room']]).toContainEqual(kept);
    expect(tab.errors).toEqual([]);
  });

  test('W01: a topic that is deleted while the quorum has no room is told as deleted', async () => {
    await inPage(fill);
    await order({ arm: ['quota', 1] });
    const told = await inPage(`
      const sent = await refusal(send(first, 0, 1));
      // Long enough for the controller to give up, and not for the brokers to find room again.
      await rest(1500);
      return [sent, await refusal(first.deleteTopic('old'))];`);
    expect(told).toEqual(['KAFKA_STORAGE_ERROR', 'nothing']);
  });

  // W02, I4.
  test('W02: a database that is lost, again and again', async () => {
    await inPage(fill);
    // A broker is started again by itself, and not again a moment later: of three, one is lost twice sooner or later.
    await inPage(`${ORDER}
      globalThis.underWay = [];
      for (let offlineFor = 0; offlineFor < 6; ) {
        if (underWay.length >= 3 * 100) throw new Error('a hundred losses, and no broker stays offline');
        await order({ arm: ['lost', 1] });
        underWay.push(...[0, 1, 2].map(partition => refusal(send(first, partition, 1))));
        await rest(300);
        offlineFor = (await first.status()).state === 'offline' ? offlineFor + 1 : 0;
      }`);
    await tab.has('.banner.alarm');
    await showRecords('t');
    await isFitForAll('offline', '.banner.alarm', ['connection to the storage is gone', '与存储的连接断开了']);
    await tab.driver.resize(1280, 900);
    // The last loss may have met nobody yet: it is not for who opens the storage again.
    await order({ disarm: true });
    await tab.click('.banner button');
    await tab.has('.cluster-state', RUNNING.en);
    await tab.until('the banner to go', `return !root.querySelector('.banner.alarm')`);
    // It moves what is below.
    await tab.has('.notice', 'The log dir is open again.');
    // A record that joins their batch has only the time that is left to them, as in Kafka.
    await inPage('await Promise.all(underWay)');
    await produceInForm('open again');
    await tab.has('.record-table td', 'open again');
  });

  test('W02: a broker that has not heard of its loss yet is opened again, too', async () => {
    const found = await inPage(`${ORDER}
      await first.createTopic({ name: 't', partitions: 1 });
      // Its metadata log is in storage only, and it is not started again by itself so soon.
      await first.stopBroker(2);
      await first.startBroker(2);
      while ((await first.topics())[0].partitions[0].inSync.length < 3) await rest(50);
      await rest(1_500);
      await order({ arm: ['lost', 1] });
      await refusal(first.metadata(2));
      const { hit } = await order({ disarm: true });
      await first.reopen();
      await send(first, 0, 1);
      return [hit !== undefined, (await first.status()).state];`);
    expect(found).toEqual([true, 'online']);
  });

  test('a broker whose database was deleted gets a new one by the banner', async () => {
    await inPage(`${fill}
      await new Promise(done => (indexedDB.deleteDatabase('ottla-default.2').onsuccess = done));
      await send(first, 0, 1);`);
    await tab.click('.banner button');
    // It goes by itself, too, sooner than axe is done on a slow machine, unless the focus is in it.
    await tab.has('.notice', 'It has a new one');
    await tab.look(`root.querySelector('.notice[data-kind=done] button').focus()`);
    await isFitForAll('replaced', '.notice', ['It has a new one', '新的目录']);
    await tab.until(
      'three replicas of all that was acknowledged',
      `const [{ inSync, highWatermark }] = (await ottla.cluster.topics()).find(({ name }) => name === 't').partitions;
       return inSync.length === 3 && Number(highWatermark) === 6;`,
    );
  });

  test('a cluster that cannot be opened can be deleted, and another begun', async () => {
    await inPage(`
      await first.stop();
      for (const broker of [1, 2]) {
        const request = indexedDB.open('ottla-default.' + broker);
        await new Promise(done => (request.onsuccess = done));
        const transaction = request.result.transaction('names', 'readwrite');
        const names = transaction.objectStore('names');
        const epoch = names.get('broker.epoch');
        epoch.onsuccess = () => names.put(epoch.result, 'meta.properties');
        await new Promise(done => (transaction.oncomplete = done));
        request.result.close();
      }`);
    await tab.open(`${server.origin}/`);
    await isFitForAll('cannot-open', '.card.alarm', ['Read only', '只读']);
    await tab.click('.card.alarm button.danger');
    await tab.click('dialog button.danger');
    await tab.has('#life-title', 'deleted');
    await tab.click('.card button.primary');
    await tab.has('.cluster-state', RUNNING.en);
  });

  // W03, I3.
  test('W03: relaxed is never told as strict, and strict is what storage is asked for', async () => {
    await tab.show('storage');
    await isFitForAll('records-kept', '#durability', [
      'may take what was acknowledged',
      '最后几秒已确认的内容可能丢失',
    ]);
    await inPage(`await first.createTopic({ name: 't', partitions: 3 }); await send(first, 0, 5);`);
    const relaxed = await order({ tell: true });
    expect(new Set(relaxed.durabilities)).toEqual(new Set(['relaxed']));
    expect(await inPage('return (await first.status()).durability')).toBe('relaxed');
    // What nobody waits for is not synced; whoever is acknowledged has waited for a strict transaction.
    const strict = await inPage<{ durability: string; grown: boolean[] }>(`${ORDER}
      await first.stop();
      const cluster = await Cluster.start({ name: 'strict', durability: 'strict' });
      const count = async () => (await order({ tell: true })).durabilities.filter(word => word === 'strict').length;
      const grown = [];
      const grows = async work => {
        const before = await count();
        await work();
        grown.push(await count() > before);
      };
      await grows(() => cluster.createTopic({ name: 't', partitions: 3 }));
      for (const partition of [0, 1, 2]) await grows(() => send(cluster, partition, 5));
      const result = { durability: (await cluster.status()).durability, grown };
      await cluster.stop();
      return result;`);
    expect(strict).toEqual({ durability: 'strict', grown: [true, true, true, true] });
    expect(
      await inPage(`
      const cluster = await Cluster.start({ storage: 'memory', durability: 'strict' });
      const { durability } = await cluster.status();
      await cluster.stop();
      return durability;`),
    ).toBe('none');
  });

  // W05, W4.
  test('W05: a second tab is told in words, and cannot write', async () => {
    const second = await browser.tab();
    await second.driver.resize(1280, 900);
    await second.open(`${server.origin}/`);
    await isFitForAll('in-use', '#life-title', ['open in another tab', '另一个标签页'], second);
    await second.tabTo('#life-title ~ .buttons button:nth-child(2)');
    await second.driver.press('Enter');
    await isFitForAll('read-only', '.banner', ['Nothing can be written', '不能从这里写入'], second);
    expect(second.errors).toEqual([]);
    await second.driver.close();
  });

  // W06, I7.
  test('W06: another tab that does not let go of a database blocks nobody for ever', async () => {
    const file = `await (await Cluster.start({ name: 'held' })).stop();
      const source = await Cluster.start({ storage: 'memory' });
      await source.createTopic({ name: 't' });
      const file = await source.export();
      await source.stop();`;
    const other = await browser.tab();
    await inPage(`${file} globalThis.file = file;`);
    await other.open(`${server.origin}/icon.svg`);
    await other.look(`
      const request = indexedDB.open('ottla-held.2');
      await new Promise(done => (request.onsuccess = done));
      globalThis.held = request.result;`);
    expect(
      await inPage(`return [
      await refusal(Cluster.delete('held')),
      // It is written beside what is held.
      await refusal(Cluster.import(file, { name: 'held', replace: true }).then(cluster => cluster.stop())),
    ];`),
    ).toEqual(['in-use', 'nothing']);
    await other.look('held.close()');
    expect(
      await inPage(`
      const cluster = await Cluster.import(file, { name: 'held', replace: true });
      const names = (await cluster.topics()).map(({ name }) => name);
      await cluster.stop();
      return names;`),
    ).toEqual(['t']);
    // And the page's own cluster lets go: another tab's upgrade goes through, and the page says what became of it.
    await other.look(`
      const request = indexedDB.open('ottla-default.1', 1000);
      await new Promise((done, failed) => Object.assign(request, { onsuccess: done, onerror: failed }));
      request.result.close();`);
    // A hidden page asks for nothing.
    await other.driver.close();
    await inPage(`void refusal(first.createTopic({ name: 'late' }))`);
    await isFitForAll('upgraded', '.banner.alarm', ['Log dir offline', '日志目录离线']);
    await tab.click('.banner button');
    await tab.has('.notice', 'later version');
  });

  // I6.
  test('I6: a database that was cleared is not gone on with', async () => {
    await inPage(fill);
    const other = await browser.tab();
    await other.open(`${server.origin}/icon.svg`);
    await other.look(`
      for (const { name } of await indexedDB.databases())
        await new Promise(done => (indexedDB.deleteDatabase(name).onsuccess = done));`);
    await other.driver.close();
    await inPage(`void refusal(send(first, 0, 1))`);
    await isFitForAll('gone', '.alarm', ['cleared, replaced or deleted', '清除、替换或删除']);
    await tab.click('button', 'Start again');
    await tab.show('topics');
    await tab.has('.topics .empty');
  });

  // W08, W1.
  test('W08: an engine that stops at a bug within a commit is started anew, once', async () => {
    await inPage(fill);
    await order({ panic: true });
    const told = await inPage('return refusal(send(first, 0, 1))');
    expect(told).toBe('closed');
    await isFitForAll('crashed', '.notice', ['has been started again', '已重新启动']);
    await tab.has('.cluster-state', RUNNING.en);
    await tab.until(
      'all that was acknowledged',
      `const { cluster } = ottla;
       const ends = [];
       for (const partition of [0, 1, 2]) ends.push(Number((await cluster.offset('t', partition, 'latest')).offset));
       // The record of the broken commit may be there or not: nobody was told.
       return [5, 6].includes(ends[0]) && ends[1] === 5 && ends[2] === 5;`,
    );
    await order({ panic: true });
    await tab.look(`void ottla.cluster?.createTopic({ name: 'late' }).catch(() => {})`);
    await isFitForAll('crashed-twice', '.alarm', ['stopped at a bug, twice', '两次因程序错误停止']);
    await tab.click('button', 'Start again');
    await tab.show('topics');
    await tab.has('.topic', 't');
  });
});

describe.each(BROWSERS)('where a page gets no storage, in %s', (browserName, startBrowser) => {
  let server: StaticServer;
  let browser: Browser;

  sharedBrowser(startBrowser, async shared => void (browser = shared));
  afterEach(() => server.close());

  // I5, I8.
  test.each([
    ['there is none', `Object.defineProperty(globalThis, 'indexedDB', { value: undefined });`],
    [
      'it does not open',
      `IDBFactory.prototype.open = () => { throw new DOMException('A mutation operation was attempted on a database that did not allow mutations.', 'InvalidStateError'); };`,
    ],
  ])('I8: %s', async (what, inWorker) => {
    server = await serve(PAGE, { inWorker });
    const tab = await browser.tab();
    await tab.driver.resize(360, 780);
    await tab.open(`${server.origin}/`);
    await tab.choose('#language', 'en');
    await tab.has('.alarm', 'gives the page no storage');
    expect(await tab.text('.alarm p')).toMatch(/^[A-Z]/);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot(`rare-no-storage-${what.replaceAll(' ', '-')}`);
    await tab.choose('#language', 'zh-Hans');
    await tab.has('.alarm', '没有给本页提供存储');
    expect(await violations(tab)).toEqual([]);
    expect(await tab.look('return globalThis.ottla.cluster === undefined')).toBe(true);
    expect(tab.errors).toEqual([]);
    await tab.driver.close();
    expect(browserName).toBe(tab.browser);
  });
});
