/** A segment's indexes on the real engine: each entry is where the batches that a reader is given say it is. */

import { describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { cutOff, smallTargets } from './drive/legible.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;
  let batches: { bytes: number; millis: number }[];

  oneTab(PAGE, startBrowser, async (opened, site) => {
    tab = opened;
    await tab.open(`${site.origin}/`);
    // Each batch is longer than the way between two entries: all but the first get one.
    batches = await tab.look(`
      const cluster = await ottla.ready;
      const place = { topic: 'orders', partition: 0 };
      await cluster.createTopic({ name: 'orders', partitions: 8 });
      const batches = [];
      for (let offset = 0n; offset < 8n; offset++) {
        await cluster.produce({ ...place, records: [{ value: 'x'.repeat(5_000) }] });
        const [{ bytes, maxTimestamp }] = (await cluster.fetch({ ...place, offset })).batches;
        batches.push({ bytes: bytes.length, millis: maxTimestamp.getMilliseconds() });
      }
      return batches;`);
  });

  test.each(
    plainOnlyIn('en', [
      ['en', 1280, 'light', '5 of 7 entries'],
      ['zh-Hans', 360, 'dark', '共 7 项'],
    ]),
  )('they are opened by keyboard: %s, %d px', async (language, width, theme, count) => {
    await tab.driver.resize(width, 900);
    await tab.choose('#language', language);
    await tab.choose('#theme', theme);
    await tab.show('cluster');
    await tab.has('.replicas [data-partition="7"]');
    await tab.show('log', 'keyboard');
    for (const partition of [0, 1]) {
      await tab.tabTo(`[data-partition="${partition}"] .indexes summary`);
      await tab.driver.press('Enter');
    }
    await tab.has('.indexes[open] caption', count);
    // Of a time its milliseconds.
    const tables = await tab.look(`
      const figure = ({ textContent }) => Number(textContent.replace(/^.*[.]|,/g, ''));
      return [...root.querySelectorAll('.indexes tbody')].map(({ rows }) => [...rows].map(({ cells }) => [...cells].map(figure)));`);
    const offsets = [1, 2, 3, 4, 5];
    expect(tables).toEqual([
      offsets.map(offset => [offset, batches.slice(0, offset).reduce((sum, { bytes }) => sum + bytes, 0)]),
      offsets.map(offset => [batches[offset]!.millis, offset]),
    ]);
    expect([await violations(tab), await cutOff(tab, 'pre'), await smallTargets(tab), tab.errors].flat()).toEqual([]);
    await tab.screenshot(`indexes-${language}`);
  });
});
