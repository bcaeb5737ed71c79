/** The table of records while more of them come: its reader keeps their place, and nothing piles up in the page. */

import { describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import type { Chromium } from './drive/chromium.js';
import { oneTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (browserName, startBrowser) => {
  let tab: Tab;
  let site: Site;
  let written = 0;

  oneTab(PAGE, startBrowser, async (opened, on) => {
    [tab, site] = [opened, on];
    await tab.open(`${site.origin}/`);
    await tab.look(`await (await ottla.ready).createTopic({ name: 'orders', partitions: 1 })`);
    await tab.show('messages');
    await write(1);
  });

  async function write(count: number): Promise<void> {
    const records = Array.from({ length: count }, () => ({ value: `order ${++written}` }));
    await tab.look(`await ottla.cluster.produce({ topic: 'orders', partition: 0, records: of })`, records);
    await tab.has('.record-table tr:first-child .value', `order ${written}`);
    await tab.has(`.record-table tr:nth-child(${Math.min(written, 100)})`);
  }

  test('after a flood the newest hundred are there, in their order', async () => {
    await write(250);
    const values = await tab.look(
      `return [...root.querySelectorAll('.record-table .value')].map(e => e.textContent.trim())`,
    );
    expect(values).toEqual(Array.from({ length: 100 }, (_, index) => `order ${written - index}`));
  });

  test('rows that have gone leave nothing behind', async () => {
    await write(100);
    for (let round = 0; round < 10; round++) await write(10);
    // A row has two markers; of the last ten that went one each may still be there.
    expect(await tab.look(`return root.querySelector('.record-table tbody').childNodes.length`)).toBeLessThan(320);
  });

  test('the focus stays with its record, and the keys go on from there', async () => {
    const isAt = (order: number) => tab.has('.record-table tr:focus .value', `order ${order}`);
    await write(100);
    const chosen = written - 1;
    await tab.click('.record-table .value', `order ${chosen}`);
    await write(40);
    await isAt(chosen);
    await tab.driver.press('ArrowDown');
    await isAt(chosen - 1);
    await tab.driver.press('End');
    await isAt(written - 99);
    expect(tab.errors).toEqual([]);
  });

  test('it follows on after a Fetch that has timed out, as one does while the machine sleeps', async () => {
    await tab.look(`const { cluster } = ottla;
      cluster.fetch = async () => {
        delete cluster.fetch;
        throw Object.assign(new Error('timed out'), { code: 'REQUEST_TIMED_OUT', retriable: true });
      };`);
    await write(1);
    await tab.until('the time-out', `return !Object.hasOwn(ottla.cluster, 'fetch')`);
    await write(1);
  });

  test('of many partitions a few are waited at, and no record of any is missed', async () => {
    await tab.look(`await ottla.cluster.createTopic({ name: 'wide', partitions: 30 })`);
    await tab.has('#topic option', 'wide');
    await tab.look(`const { cluster } = ottla;
      const fetch = cluster.fetch.bind(cluster);
      globalThis.fetches = { now: 0, most: 0 };
      cluster.fetch = request => {
        if (request.topic !== 'wide') return fetch(request);
        fetches.most = Math.max(fetches.most, ++fetches.now);
        return fetch(request).finally(() => fetches.now--);
      };`);
    await tab.choose('#topic', 'wide');
    await tab.has('.records .card-bar', '0 records, following');
    await tab.look(`for (let partition = 29; partition >= 0; partition--)
      await ottla.cluster.produce({ topic: 'wide', partition, records: [{ value: 'to ' + partition }] });`);
    await tab.has('.records .card-bar', '30 records, following');
    expect(await tab.look(`delete ottla.cluster.fetch; return fetches.most`)).toBe(8);
    await tab.choose('#topic', 'orders');
  });

  // No other browser tells how many nodes it keeps.
  if (browserName === 'chromium')
    test('a screen with radio buttons that was left is let go', async () => {
      const tools = await (site.browser as Chromium).tools();
      const nodesAfter = async (visits: number) => {
        for (let visit = 0; visit < visits; visit++) {
          await tab.show('request-path');
          await tab.has('.segments');
          await tab.show('storage');
        }
        await tools.send('HeapProfiler.collectGarbage');
        return (await tools.send('Memory.getDOMCounters')).nodes;
      };
      const before = await nodesAfter(2);
      // It has about a thousand.
      expect((await nodesAfter(8)) - before).toBeLessThan(3_000);
      await tab.show('messages');
    });

  test('a hidden page whose records were deleted reads on from what is left', async () => {
    await tab.look(
      `Object.defineProperty(document, 'hidden', { value: true });
      await new Promise(looked => setTimeout(looked, 500));
      await ottla.cluster.deleteRecords('orders', 0, BigInt(of));`,
      written - 3,
    );
    await tab.click('.records button', 'Read');
    await tab.until('three records', `return root.querySelectorAll('.record-table .value').length === 3`);
  });
});
