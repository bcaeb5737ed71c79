/**
 * Whatever storage refuses, at each of its calls in turn: nothing acknowledged is lost, the cluster says what happened,
 * and takes records again without a reload. On the real engine, which runs beside the page, where its storage can be
 * refused.
 */

import { describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { IS_FULL } from './drive/effort.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { INSTALL_FAULTS } from './page/faults.js';
import { PRELUDE } from './page/prelude.js';
import { SWEEP, type Sweep, type Swept } from './page/sweep.js';

describe.each(BROWSERS)('in %s', (browserName, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
  });

  // W01, W02, I1, I2, I4, S3, R1.
  // `cargo verify --full` refuses every call; otherwise every so many, not the same ones in both browsers.
  test.each([
    { title: 'W01: the quota is reached at each write in turn', kind: 'quota', slice: 16 },
    { title: 'I2: each request in turn aborts its transaction', kind: 'abort', slice: 40 },
    { title: 'W02: the database is lost at each transaction in turn', kind: 'lost', slice: 8 },
  ] as const)('$title', { timeout: 1_200_000 }, async ({ title, kind, slice }) => {
    let first: number | undefined = IS_FULL ? 1 : browserName.length;
    let runs = 0;
    await tab.look(`globalThis.faults = (${INSTALL_FAULTS})();`);
    while (first !== undefined) {
      const asked: Sweep = { kind, first, step: IS_FULL ? 1 : slice, millis: 60_000 };
      const swept = await tab.look<Swept>(
        `${PRELUDE} return withoutWorker(() => (${SWEEP})({ Cluster, faults, openBook }, of));`,
        asked,
      );
      console.log(`${browserName}, ${title}:`, JSON.stringify(swept));
      expect(swept.problems).toEqual([]);
      runs += swept.runs;
      first = swept.next;
    }
    expect(runs).toBeGreaterThan(0);
  });

  test('W01: far beyond the quota, where nothing can be written, a topic is deleted all the same', async () => {
    const found = await tab.look<object>(`${PRELUDE}
      const faults = (${INSTALL_FAULTS})();
      await Cluster.delete('overdrawn');
      const cluster = await withoutWorker(() => Cluster.start({ name: 'overdrawn' }));
      for (const name of ['t', 'large']) await cluster.createTopic({ name, partitions: 1 });
      await send(cluster, 0, 5);
      const large = () => cluster.produce({ topic: 'large', partition: 0, records: [{ value: new Uint8Array(900_000) }] });
      for (let batch = 0; batch < 3; batch++) await large();
      faults.arm('overdrawn', 1);
      const refused = await refusal(large());
      // Longer than a broker's session: somebody still tells what there is to delete.
      await rest(4_000);
      await cluster.deleteTopic((await cluster.topics()).find(({ name }) => name !== 't').name);
      while ((await cluster.status()).state !== 'online') await rest(100);
      await send(cluster, 0, 5);
      const ends = (await cluster.topics()).map(({ name, partitions }) => name + ' ' + partitions[0].logEnd);
      const result = { refused, ends, missing: await missing(cluster) };
      await cluster.stop();
      return result;`);
    expect(found).toEqual({ refused: 'KAFKA_STORAGE_ERROR', ends: ['t 10'], missing: [] });
  });

  test('W01: but one that may not be deleted keeps its records there, too', async () => {
    const found = await tab.look<object>(`${PRELUDE}
      const faults = (${INSTALL_FAULTS})();
      await Cluster.delete('forbidden');
      const config = { 'delete.topic.enable': 'false' };
      const cluster = await withoutWorker(() => Cluster.start({ name: 'forbidden', config }));
      await cluster.createTopic({ name: 't', partitions: 1 });
      const large = () => cluster.produce({ topic: 't', partition: 0, records: [{ value: new Uint8Array(900_000) }] });
      for (let batch = 0; batch < 3; batch++) await large();
      faults.arm('overdrawn', 1);
      await refusal(large());
      await rest(4_000);
      const isRefused = await cluster.deleteTopic('t').then(() => false, () => true);
      cluster.kill();
      const again = await Cluster.start({ name: 'forbidden' });
      const [{ partitions }] = await again.topics();
      await again.stop();
      return { isRefused, end: Number(partitions[0].logEnd) };`);
    expect(found).toEqual({ isRefused: true, end: 3 });
  });

  test('W01: a cluster starts by the room that it kept back, where others have taken all else, and retention makes more', async () => {
    const found = await tab.look<object>(`${PRELUDE}
      const faults = (${INSTALL_FAULTS})();
      await Cluster.delete('crowded');
      const start = () => withoutWorker(() => Cluster.start({ name: 'crowded' }));
      let cluster = await start();
      for (const name of ['t', 'large']) await cluster.createTopic({ name, partitions: 1 });
      await send(cluster, 0, 5);
      for (let batch = 0; batch < 3; batch++)
        await cluster.produce({ topic: 'large', partition: 0, records: [{ value: new Uint8Array(900_000) }] });
      cluster.kill();
      faults.arm('quota', 1);
      cluster = await start();
      const { why } = await cluster.status();
      await cluster.alterConfigs('large', { 'retention.ms': '1' });
      while ((await refusal(send(cluster, 0, 5))) !== 'nothing') await rest(200);
      const result = { why, missing: await missing(cluster) };
      await cluster.stop();
      return result;`);
    expect(found).toEqual({ why: 'no-space', missing: [] });
  });

  test('W01: a cluster starts by the room that it kept back, where it runs out of it after its recovery', async () => {
    const found = await tab.look<object>(`${PRELUDE}
      const faults = (${INSTALL_FAULTS})();
      await Cluster.delete('late');
      const start = () => withoutWorker(() => Cluster.start({ name: 'late' }));
      let cluster = await start();
      await cluster.createTopic({ name: 't', partitions: 1 });
      await send(cluster, 0, 5);
      await cluster.stop();
      const put = IDBObjectStore.prototype.put;
      IDBObjectStore.prototype.put = function (value, key) {
        if (!faults.hit && String(key).endsWith('quorum-state')) faults.arm('overdrawn', 1);
        return put.call(this, value, key);
      };
      cluster = await start();
      const result = { hit: faults.hit, missing: await missing(cluster) };
      await cluster.stop();
      return result;`);
    expect(found).toEqual({ hit: 'put', missing: [] });
  });
});
