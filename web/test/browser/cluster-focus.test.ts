/** What has the keyboard's focus on the Cluster screen may go: the reader is not sent back to the top of the page by that. */

import { test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await tab.open(`${site.origin}/#live/cluster`);
  await tab.look(`
    await (await ottla.ready).createTopic({ name: 'orders' , partitions: 1 });
    await ottla.cluster.produce({ topic: 'orders', partition: 0, records: [{ value: 'tea' }] });`);
  await tab.has('.last .value', 'tea');
});

const isAt = (selector: string) => tab.until(selector, 'return root.activeElement?.matches(of)', selector, 10_000);

test('who kills a broker is one Tab before its start', async () => {
  await tab.tabTo('#member-2 .danger');
  await tab.driver.press('Enter');
  await tab.has('#member-2[data-state=down] .primary:not(:disabled)');
  await isAt('#member-2 h3');
  await tab.driver.press('Tab');
  await isAt('#member-2 .primary');
  await tab.driver.press('Enter');
  await tab.has('#member-2[data-state=serving]');
  await isAt('#member-2 h3');
});

test('who is on a record that is deleted stays with its partition', async () => {
  await tab.tabTo('.last a');
  await tab.look(`await ottla.cluster.deleteRecords('orders', 0, 1n)`);
  await isAt('[data-partition="0"] th button');
});

test('who is on a record stays on it as later ones come', async () => {
  const write = (value: string) =>
    tab.look(
      `await ottla.cluster.produce({ topic: 'orders', partition: 0, records: Array(3).fill({ value: of }) })`,
      value,
    );
  await write('milk');
  await tab.has('.last .value', 'milk');
  await tab.tabTo('.last a');
  await tab.driver.press('ArrowDown');
  await tab.driver.press('ArrowDown');
  await isAt('[data-offset="3"]');
  await write('sugar');
  await tab.has('.last a[data-offset="6"]');
  await isAt('[data-offset="3"]');
});

test('who mends everything is at the title', async () => {
  await tab.look(`await ottla.cluster.trouble(1, { diskDelayMs: 1 })`);
  await tab.has('.cluster .card-bar > button');
  await tab.tabTo('.cluster .card-bar > button', 'back');
  await tab.driver.press('Enter');
  await isAt('#screen-title');
});

test('who is on Kill of a broker that waits stays there when it begins to serve', async () => {
  await tab.look(`for (const id of [1, 2, 3]) await ottla.cluster.killBroker(id)`);
  await tab.click('#member-1 .primary');
  await tab.has('#member-1 .member-state', 'waits for a controller');
  await tab.tabTo('#member-1 .danger');
  // So another serves before it does, and for a while it neither waits nor serves.
  await tab.look(`for (const id of [2, 3]) await ottla.cluster.delayLink(1, id, 300)`);
  await tab.look(`await Promise.all([2, 3].map(id => ottla.cluster.startBroker(id)))`);
  await tab.has('#member-1[data-state=serving]');
  await isAt('#member-1 .danger');
});
