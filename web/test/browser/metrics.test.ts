/** Kafka's metrics, on the real engine: what is written shows in them, and who leads. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { cutOff } from './drive/legible.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/#live/metrics`);
    await tab.has('.metric');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  test('records that are written are counted where they are led', async () => {
    await tab.look(`
      const cluster = await ottla.ready;
      await cluster.createTopic({ name: 'measured', partitions: 1 }).catch(() => {});
      const records = Array.from({ length: 500 }, () => ({ value: 'x' }));
      globalThis.writing = setInterval(() => cluster.produce({ topic: 'measured', partition: 0, records }).catch(() => {}), 200);`);
    const now = (metric: string) =>
      `[...root.querySelector('[aria-labelledby="metric-${metric}"] .metric-now').querySelectorAll('strong')].map(e => Number(e.textContent.replaceAll(',', '')))`;
    await tab.until(
      'a rate of thousands on one broker',
      `return ${now('messagesIn')}.filter(rate => rate > 500).length === 1`,
    );
    await tab.until('one controller', `return ${now('controllers')}.toSorted().join() === '0,0,1'`);
    await tab.until('a line', `return root.querySelector('.metric-lines .line').getAttribute('d').includes('L')`);
    await tab.click('.metric summary');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('metrics');
    await tab.driver.resize(320, 800);
    expect(await cutOff(tab, '.none')).toEqual([]);
    await tab.driver.resize(360, 800);
    await tab.choose('#language', 'zh-Hans');
    await tab.has('.metric .quiet-words', '每秒');
    expect(await violations(tab)).toEqual([]);
    expect(await cutOff(tab, '.none')).toEqual([]);
    await tab.screenshot('metrics-zh-Hans-360');
    await tab.look('clearInterval(globalThis.writing)');
  });
});
