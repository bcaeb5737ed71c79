/** The page's own producer and consumers, on the real engine. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { hurryCleaner } from './drive/cleaner.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await tab.has('.cluster-state', 'Cluster running');
    // The tests share one browser, and so what it keeps.
    await tab.look("await (await ottla.ready).createTopic({ name: 'orders', partitions: 4 }).catch(() => {})");
    await tab.show('producer');
    await tab.choose('#topic', 'orders');
    await tab.has('.producer button', 'Send to orders');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  test('each batch is seen until it is acknowledged, and consumers share what was sent', async () => {
    await tab.fill('.producer [name="linger.ms"]', '2000');
    await tab.choose('.producer [name="keys"]', 'ten');
    await tab.click('.producer button', 'Send to orders');
    await tab.has('.batch[data-state="open"]', 'takes more');
    await tab.screenshot('producer');
    await tab.has('.answers li', 'from offset 0');
    await tab.has('.producer header', '100 records kept');
    await tab.until('no batch', "return root.querySelectorAll('.batch').length === 0");
    await tab.show('groups');
    await tab.click('.groups button', 'Add a consumer of orders');
    await tab.has('.group-members td', 'orders-0 orders-1 orders-2 orders-3');
    await tab.click('.groups button', 'Add a consumer of orders');
    const shares = `return [...root.querySelectorAll('.group-members tbody td:nth-child(2)')].map(cell => cell.innerText.split(' ').length).join()`;
    await tab.until('two halves', `${shares} === '2,2' && root.querySelectorAll('.group-members tr').length === 3`);
    await tab.has('.groups .quiet-words', '0 records behind');
    await tab.screenshot('groups');
    await tab.click('.groups button', 'Remove one');
    await tab.has('.groups td', 'orders-0 orders-1 orders-2 orders-3');
  });

  test('no field lies over another, however wide the page is', async () => {
    for (const width of [360, 768, 1280, 1920]) {
      await tab.driver.resize(width, 900);
      const covered = await tab.look<string[]>(`
        const fields = [...root.querySelectorAll('.producer :is(input, select, button)')];
        const boxes = fields.map(field => [field.name, field.getBoundingClientRect()]);
        return boxes.flatMap(([name, box], at) => boxes.slice(at + 1)
          .filter(([, other]) => Math.max(box.left, other.left) < Math.min(box.right, other.right) - 1
            && Math.max(box.top, other.top) < Math.min(box.bottom, other.bottom) - 1)
          .map(([other]) => name + ' and ' + other))`);
      expect(covered, `${width} px`).toEqual([]);
    }
    await tab.driver.resize(1280, 900);
  });

  test('of a compacted topic the last record of each key is left, and the page shows what that saves', async () => {
    await tab.show('configs');
    await tab.click('.settings .more summary');
    await tab.fill('.settings [name="cleanup.policy"]', 'compact');
    await tab.fill('.settings [name="min.cleanable.dirty.ratio"]', '0');
    await tab.fill('.settings [name="segment.bytes"]', '4000');
    await tab.click('.settings button', 'Save');
    await tab.has('.settings .entry button');
    await tab.show('producer');
    await tab.fill('.producer [name="linger.ms"]', '10');
    await tab.fill('.producer [name="batch.size"]', '1000');
    await tab.fill('.producer [name="records"]', '2000');
    await tab.choose('.producer [name="keys"]', 'ten');
    await tab.click('.producer button', 'Send to orders');
    await tab.has('.producer header', '2,000 records kept');
    await hurryCleaner(tab);
    await tab.show('log');
    await tab.until(
      'what compaction left of all partitions',
      `return root.querySelectorAll('.log-segments .compacted').length === 4`,
      null,
      60_000,
    );
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('compacted');
    await tab.driver.resize(360, 900);
    await tab.choose('#language', 'zh-Hans');
    await tab.has('.log-segments .compacted', '压实');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('compacted-zh-Hans-360');
    await tab.choose('#language', 'en');
    await tab.driver.resize(1280, 900);
    // Whoever reads from the beginning finds the last of each key.
    const values = await tab.look<number>(`
      const first = await ottla.ready;
      const latest = new Map();
      for (const { partition, logStart, highWatermark } of (await first.topics()).find(({ name }) => name === 'orders').partitions)
        for (let offset = logStart; offset < highWatermark; ) {
          const { batches } = await first.fetch({ topic: 'orders', partition, offset });
          for (const { records, lastOffset } of batches) {
            for (const { key, value } of records) latest.set(new TextDecoder().decode(key), JSON.parse(new TextDecoder().decode(value)).number);
            offset = lastOffset + 1n;
          }
        }
      return Math.min(...latest.values());`);
    expect(values).toBe(1991);
  });
});
