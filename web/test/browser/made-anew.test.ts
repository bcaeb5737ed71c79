/** A broker that has missed the deletion of a topic says nothing of the next one of that name. */

import { expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await tab.open(`${site.origin}/#live/cluster`);
});

const make = (value: string, count: number) =>
  tab.look(
    `await (await ottla.ready).createTopic({ name: 'orders', partitions: 1 });
     await ottla.cluster.produce({ topic: 'orders', partition: 0, records: Array(of.count).fill({ value: of.value }) });`,
    { value, count },
  );

test('the old log of a broker that is down does not hide the new records', async () => {
  await make('tea', 100);
  await tab.until(
    'three logs',
    `return (await ottla.cluster.standings('orders')).every(({ partitions }) => partitions[0]?.logEnd === 100)`,
  );
  await tab.has('.last a[data-offset="99"]');
  await tab.look(`await ottla.cluster.killBroker(3); await ottla.cluster.deleteTopic('orders')`);
  await make('milk', 1);
  await tab.has('.last .value', 'milk');
  await tab.screenshot('made-anew');
  expect(await tab.text('[data-partition="0"]')).not.toContain('100');
});
