/** The Log screen on the real engine, where a log changes and no high watermark moves. */

import { expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await tab.open(`${site.origin}/#live/log`);
  await tab.look(`await (await ottla.ready).createTopic({ name: 'orders', partitions: 1 })`);
});

const says = (words: string) =>
  tab.until(words, `return root.querySelector('.log-segments').textContent.includes(of)`, words, 15_000);

test('records that are deleted, and still lie in their segment', async () => {
  await tab.look(
    `await ottla.cluster.produce({ topic: 'orders', partition: 0, records: [{ value: 'a' }, { value: 'b' }] })`,
  );
  await says('77 B');
  expect(await tab.text('.log-segments')).toContain('From offset 0: 77 B');
  expect(await tab.text('.log-segments')).not.toContain('deleted');
  await tab.look(`await ottla.cluster.deleteRecords('orders', 0, 1n)`);
  await says('before offset 1 are deleted');
});

test('logs of brokers that have died, where no controller is left to say so', async () => {
  await tab.look('await Promise.all([1, 2, 3].map(id => ottla.cluster.killBroker(id)))');
  await says('Not known');
  await tab.look('await Promise.all([1, 2, 3].map(id => ottla.cluster.startBroker(id)))');
  await tab.look(`await ottla.cluster.produce({ topic: 'orders', partition: 0, records: [{ value: 'c' }] })`);
  await tab.choose('#topic', 'orders');
  await says('146 B');
});
