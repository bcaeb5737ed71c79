/**
 * Brokers in Workers of their own, each with its database: killed by `terminate()`, cut off from each other, slowed down,
 * damaged. What was acknowledged is there, and the others go on.
 */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import type { Chromium } from './drive/chromium.js';
import { IS_FULL } from './drive/effort.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { startLoad } from './page/load.js';
import { PRELUDE } from './page/prelude.js';

const LOAD = `${PRELUDE}
  const startLoad = ${startLoad};
  /** The tests share one browser, and so what it keeps. */
  const newTopic = async () => {
    if ((await first.topics()).some(({ name }) => name === 't')) await first.deleteTopic('t');
    await first.createTopic({ name: 't', partitions: 3 });
  };`;

describe.each(BROWSERS)('in %s', (browserName, startBrowser) => {
  let site: Site;
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, on) => {
    [tab, site] = [opened, on];
    await tab.driver.resize(1280, 900);
    await tab.open(`${site.origin}/`);
    await tab.choose('#language', 'en');
    await tab.has('.cluster-state', 'Cluster running');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  test('a Worker that is terminated takes its broker along, and nothing that was acknowledged', async () => {
    const found = await tab.look<object>(`${LOAD}
      await newTopic();
      const book = openBook();
      const load = startLoad(first, book, 300);
      await load.inSync(3);
      const { broker } = await load.killLeader(0);
      const standings = await first.standings('t');
      await first.startBroker(broker);
      await load.inSync(3);
      await load.stop();
      return {
        workers: first.workers,
        states: standings.map(({ id, state }) => state === (id === broker ? 'down' : 'serving')),
        refused: load.refused,
        missing: await book.missing(first),
        unclean: await load.unclean(),
      };`);
    expect(found).toEqual({ workers: 'each', states: [true, true, true], refused: {}, missing: [], unclean: [] });
  });

  test('another cluster begins with the module that the first one compiled', async () => {
    const given = await tab.look<boolean[]>(`${PRELUDE}
      const given = [];
      const { postMessage } = Worker.prototype;
      Worker.prototype.postMessage = function (message, transfer) {
        if (message.call === 'load') given.push(message.args[1] instanceof WebAssembly.Module);
        postMessage.call(this, message, transfer);
      };
      await first.stop();
      await (await Cluster.start({ name: 'another', workers: 'each' })).stop();
      await Cluster.delete('another');
      return given;`);
    expect(given).toEqual([true, true, true, true]);
  });

  test('links are cut and mended, and a disk is slow, by what the page shows', async () => {
    // Not led by the controller: who is cut off from that is out too soon for anybody to ask what waits for it.
    const [lone, leader, controller] = await tab.look<number[]>(`
      const { cluster } = ottla;
      for (;;) {
        await cluster.createTopic({ name: 'links' });
        const standings = await cluster.standings('links');
        const leader = standings.flatMap(({ partitions }) => partitions)[0]?.leader;
        const controller = standings.find(({ quorum }) => quorum.isController)?.id;
        if (leader && controller && leader !== controller) return [6 - leader - controller, leader, controller];
        await cluster.deleteTopic('links');
      }`);
    await tab.show('cluster');
    await tab.has('#topic option', 'links');
    await tab.choose('#topic', 'links');
    const replicas = (what: string, count: number) =>
      tab.until(
        `${count} replicas that are ${what}`,
        `return root.querySelectorAll('.replicas [data-replica=' + of[0] + ']').length === of[1];`,
        [what, count],
      );
    await replicas('in-sync', 2);
    await tab.click('#write');
    await tab.has('.replicas [data-replica=leader]', 'end 1, watermark 1');
    await tab.click(`#member-${lone} .menu summary`);
    await tab.choose(`#link-${lone}-${leader}`, 'cut');
    await tab.click('#write');
    await tab.click('.replicas button', 'Why?');
    await tab.has(
      '#why [data-cause=held]:has(> [data-event=BatchAppended]) [data-cause=waits-for]:has(> [data-event=BatchesReplicated]) [data-cause=cut]',
      `broker ${lone}`,
    );
    await tab.choose(`#link-${lone}-${controller}`, 'cut');
    await tab.has(`#member-${lone} .badge.out`);
    await replicas('out-of-sync', 1);
    await tab.has('#why [data-cause=out]:has(> [data-event=IsrShrunk]) [data-cause=cut]', `broker ${lone}`);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('links-cut');
    await tab.show('messages');
    await tab.fill('#produce-value', 'while it is cut off');
    await tab.driver.press('Control+Enter');
    await tab.has('.record-table td', 'while it is cut off');
    await tab.show('cluster');
    await tab.click('.cluster header button', 'Mend everything');
    await replicas('in-sync', 2);
    await tab.has(`[data-broker="${lone}"]`, 'end 3, watermark 3');
    await tab.has(`[data-broker="${lone}"] .fetched`, 'last fetched');

    await tab.click(`#member-${lone} .menu summary`);
    await tab.click(`#diskDelayMs-${lone}`);
    const millis = await tab.look<number>(
      `
      while ((await ottla.cluster.standings())[of - 1].troubles.diskDelayMs === 0);
      const from = performance.now();
      await ottla.cluster.produce({ topic: 'links', partition: 0, records: [{ value: 'slowly' }] });
      return performance.now() - from;`,
      lone,
    );
    expect(millis).toBeGreaterThan(400);
    await tab.screenshot('disk-slow');
  });

  test('disks that take longer than an election still get a controller', async () => {
    const isAnother = await tab.look<boolean>(`${PRELUDE}
      const controller = async () =>
        (await first.standings()).find(({ state, quorum }) => state === 'serving' && quorum.isController)?.id;
      while (!(await controller())) await rest(20);
      for (const broker of [1, 2, 3]) await first.trouble(broker, { diskDelayMs: 120 });
      let before;
      while (!(before = await controller())) await rest(20);
      await first.killBroker(before);
      for (let looks = 0; looks < 600 && !(await controller()); looks++) await rest(100);
      return ![undefined, before].includes(await controller());`);
    expect(isAnother).toBe(true);
  });

  test('a topic is made whichever broker is down', async () => {
    const found = await tab.look<string[]>(`${PRELUDE}
      const [cluster, told] = [await Cluster.start({ storage: 'memory' }), []];
      for (const broker of [1, 2, 3]) {
        await cluster.createTopic({ name: 'before-' + broker, partitions: 1 });
        await cluster.stopBroker(broker);
        told.push(await refusal(cluster.createTopic({ name: 'without-' + broker, partitions: 1, replicationFactor: 2 })));
        await cluster.startBroker(broker);
      }
      cluster.kill();
      return told;`);
    expect(found).toEqual(['nothing', 'nothing', 'nothing']);
  });

  test('a leader that is cut off holds up neither the page nor, for more than one request, a producer', async () => {
    const found = await tab.look<string[]>(`${PRELUDE}
      const cluster = await Cluster.start({ storage: 'memory' });
      await cluster.createTopic({ name: 't', partitions: 3 });
      const { partition } = (await cluster.topics())[0].partitions.find(({ leader }) => leader === 1);
      const config = { 'request.timeout.ms': '3000', 'delivery.timeout.ms': '20000' };
      const producer = new cluster.client.Kafka().producer({ config });
      const all = name => [
        producer.send({ topic: 't', messages: [{ value: name, partition }] }),
        cluster.produce({ topic: 't', partition, records: [{ value: name }] }),
      ];
      await Promise.all(all('before'));
      for (const other of [2, 3]) await Promise.all([cluster.cutLink(1, other), cluster.cutLink(other, 1)]);
      const told = await Promise.all(all('after').map(refusal));
      told.push(await refusal(cluster.createTopic({ name: 'u', partitions: 1, replicationFactor: 2 })));
      for (const other of [2, 3]) await cluster.killBroker(other);
      told.push(await refusal(cluster.topics()));
      cluster.kill();
      return told;`);
    expect(found).toEqual(Array(4).fill('nothing'));
  });

  test('one damaged database keeps nobody else from serving', async () => {
    const found = await tab.look<object>(`${PRELUDE}
      const options = { name: 'damaged', workers: 'each' };
      await Cluster.delete('damaged');
      let cluster = await Cluster.start(options);
      await cluster.createTopic({ name: 't', partitions: 3 });
      for (const partition of [0, 1, 2]) await send(cluster, partition, 20);
      await cluster.stop();
      // Nothing that says whose log dir it is.
      const request = indexedDB.open('ottla-damaged.2');
      await new Promise(done => (request.onsuccess = done));
      const transaction = request.result.transaction(['names', 'chunks'], 'readwrite');
      transaction.objectStore('names').put('not a number', 'meta.properties');
      await new Promise(done => (transaction.oncomplete = done));
      request.result.close();
      cluster = await Cluster.start(options);
      const standings = await cluster.standings();
      for (const partition of [0, 1, 2]) await send(cluster, partition, 20);
      const result = {
        states: standings.map(({ state }) => state),
        hasTrouble: standings.map(({ trouble }) => trouble !== undefined),
        missing: await missing(cluster),
      };
      await cluster.stop();
      return result;`);
    expect(found).toEqual({ states: ['serving', 'down', 'serving'], hasTrouble: [false, true, false], missing: [] });
  });

  test('with one database lost, the cluster is still exported and looked into', async () => {
    const found = await tab.look<object>(`${PRELUDE}
      for (const name of ['lossy', 'saved']) await Cluster.delete(name);
      const cluster = await Cluster.start({ name: 'lossy' });
      await cluster.createTopic({ name: 't', partitions: 3 });
      for (const partition of [0, 1, 2]) await send(cluster, partition, 5);
      await new Promise(done => (indexedDB.deleteDatabase('ottla-lossy.2').onsuccess = done));
      const file = await cluster.export();
      const others = [await Cluster.start({ name: 'lossy', open: 'read-only' }), await Cluster.import(file, { name: 'saved' })];
      const result = [];
      for (const other of others) result.push(await missing(other));
      for (const each of [cluster, ...others]) each.kill();
      return result;`);
    expect(found).toEqual([[], []]);
  });

  test('a broker that has lost its database elects nobody who is behind, and two such remove nothing', async () => {
    const found = await tab.look<object>(`${PRELUDE}
      const name = 'emptied';
      const asked = request => new Promise(done => (request.onsuccess = () => done(request.result)));
      const lose = broker => asked(indexedDB.deleteDatabase('ottla-emptied.' + broker));
      let cluster = await Cluster.start({ name });
      await cluster.stopBroker(3);
      await cluster.createTopic({ name: 't', partitions: 1, replicationFactor: 2 });
      await cluster.produce({ topic: 't', partition: 0, records: [{ value: 'kept' }] });
      await cluster.stop();
      await lose(1);
      cluster = await Cluster.start({ name });
      const result = [(await cluster.standings()).map(({ state }) => state), await values(cluster, 't', 0)];
      await cluster.stop();
      for (const broker of [1, 3]) await lose(broker);
      result.push(await refusal(Cluster.start({ name })), await refusal(Cluster.start({ name })));
      const left = await asked(indexedDB.open('ottla-emptied.2'));
      result.push(await asked(left.transaction('names').objectStore('names').count('t-0/${'0'.repeat(20)}.log')));
      left.close();
      return result;`);
    expect(found).toEqual([['serving', 'serving', 'serving'], ['kept'], 'cannot-open', 'cannot-open', 1]);
  });

  test('whichever database is lost, a topic that needs one replica in sync is led again', async () => {
    const found = await tab.look<object>(`${PRELUDE}
      const options = { name: 'anew', workers: 'each' };
      let cluster = await Cluster.start(options);
      await cluster.createTopic({ name: 't', partitions: 1, configs: { 'min.insync.replicas': '1' } });
      await cluster.produce({ topic: 't', partition: 0, records: [{ value: 'kept' }] });
      const result = [];
      for (const broker of [1, 2, 3]) {
        while ((await cluster.topics())[0].partitions[0].inSync.length < 3) await rest(50);
        await cluster.stop();
        await new Promise(done => (indexedDB.deleteDatabase('ottla-anew.' + broker).onsuccess = done));
        cluster = await Cluster.start(options);
        result.push(...(await values(cluster, 't', 0)));
      }
      cluster.kill();
      return result;`);
    expect(found).toEqual(['kept', 'kept', 'kept']);
  });

  // The rates and times are promised for Chromium.
  if (browserName !== 'chromium') return;

  describe('under load', () => {
    const [KILLS, EVERY] = IS_FULL ? [12, 10_000] : [2, 3_000];

    test(
      `${KILLS} Workers terminated one after the other under 1,000 records a second`,
      { timeout: 900_000 },
      async () => {
        const { millis, ...found } = await tab.look<{ millis: number[]; records: number }>(
          `${LOAD}
        const [kills, every] = of;
        await newTopic();
        const book = openBook();
        const load = startLoad(first, book, 1_000);
        const millis = [];
        for (let kill = 0; kill < kills; kill++) {
          await Promise.all([load.inSync(3), rest(every)]);
          const killed = await load.killLeader(kill % 3);
          millis.push(killed.millis);
          await first.startBroker(killed.broker);
        }
        await load.inSync(3);
        await load.stop();
        return {
          millis,
          records: book.acknowledged.reduce((sum, { size }) => sum + size, 0),
          refused: load.refused,
          missing: await book.missing(first),
          unclean: await load.unclean(),
        };`,
          [KILLS, EVERY],
        );
        console.log(`from a kill to the first record that the next leader acknowledged: ${millis.map(Math.round)} ms`);
        expect(found).toMatchObject({ refused: {}, missing: [], unclean: [] });
        expect(found.records).toBeGreaterThan((KILLS * EVERY) / 2);
      },
    );

    // Longer than a broker's session, and with `--full` than a commit is waited for.
    const STILL = IS_FULL ? 35_000 : 3_000;

    // W3.
    test(`a browser that stands still for ${STILL / 1000} s goes on where it was`, async () => {
      await tab.look(`${LOAD}
        await newTopic();
        globalThis.book = openBook();
        globalThis.load = startLoad(first, book, 100);
        globalThis.troubles = new Set();
        // So that commits are under way whenever it comes.
        globalThis.writers = [0, 1, 2].map(async partition => {
          while (!globalThis.isOver) await book.send(first, partition, 1).catch(({ code }) => troubles.add(code));
        });
        await load.inSync(3);
        await rest(300);`);
      await (site.browser as Chromium).standStill(STILL);
      const found = await tab.look<object>(`${PRELUDE}
        await rest(1_000);
        globalThis.isOver = true;
        await Promise.all([load.stop(), ...writers]);
        // It has failed once, and nobody could say why.
        const tell = async ({ code }) => {
          const known = [await first.standings('t'), (await first.metadata(1)).slice(-30)];
          throw new Error(code + JSON.stringify(known, (_, value) => typeof value === 'bigint' ? Number(value) : value));
        };
        for (const partition of [0, 1, 2]) await book.send(first, partition, 1).catch(tell);
        await load.inSync(3);
        return {
          hasStorageFailed: [...troubles, ...Object.keys(load.refused)].includes('KAFKA_STORAGE_ERROR'),
          missing: await book.missing(first),
          unclean: await load.unclean(),
        };`);
      expect(found).toEqual({ hasStorageFailed: false, missing: [], unclean: [] });
    });

    const CLOSES = IS_FULL ? 20 : 2;

    test(`the whole tab closed under load and opened again, ${CLOSES} times`, { timeout: 900_000 }, async () => {
      // Hears what is acknowledged, and outlives the tabs that write. It runs no cluster.
      const witness = await site.browser.tab();
      await tab.open('about:blank');
      await witness.open(`${site.origin}/icon.svg`);
      await witness.look(`
        globalThis.heard = [];
        new BroadcastChannel('acknowledged').onmessage = ({ data }) => heard.push(data);`);
      const full: number[] = [];
      for (let round = 0; round <= CLOSES; round++) {
        const writer = await site.browser.tab();
        await writer.open(`${site.origin}/`);
        await writer.has('.cluster-state', 'Cluster running');
        const heard = await witness.look<number[][]>('return heard');
        const found = await writer.look<{ millis: number; missing: unknown[]; unclean: unknown[] }>(
          `${LOAD}
          const book = openBook();
          for (const [partition, from, count, base] of of.heard) book.enter(partition, from, count, BigInt(base));
          if (of.round === 0) await newTopic();
          const channel = new BroadcastChannel('acknowledged');
          let next = of.round * 10_000_000;
          const told = {
            async send(cluster, partition, count) {
              const from = next;
              next += count;
              channel.postMessage([partition, from, count, Number(await book.send(cluster, partition, count, from))]);
            },
          };
          const load = startLoad(first, told, 1_000);
          const millis = await load.inSync(3);
          return { millis, missing: await book.missing(first), unclean: await load.unclean() };`,
          { round, heard },
        );
        expect(found).toMatchObject({ missing: [], unclean: [] });
        full.push(found.millis);
        await witness.until('acknowledgements', 'return heard.length > of', heard.length + 20);
        await writer.driver.close();
      }
      await witness.driver.close();
      console.log(`until all were in sync again: ${full.map(Math.round)} ms`);
      expect(Math.max(...full)).toBeLessThan(5_000);
    });
  });
});
