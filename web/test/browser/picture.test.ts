/** Makes the pictures that the README shows: the built page with an hour of somebody's orders in it, and its Lab. */

import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { IS_PLAIN } from './drive/effort.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

/** No two runs make the same bytes, and a plain verify leaves the tree as it was. */
const FOLDER = fileURLToPath(new URL(IS_PLAIN ? 'screenshots/' : '../../docs/', import.meta.url));
const PICTURE = `${FOLDER}page.png`;
const LAB_PICTURE = `${FOLDER}lab.png`;

const ALL_READ = `
  const all = [...root.querySelectorAll('.replicas .last')];
  return all.length === 9 && all.every(last => last.childElementCount === 4 && !last.textContent.includes('…'));`;

const ORDERS = `
  const { cluster } = ottla;
  await cluster.createTopic({ name: 'orders', partitions: 3 });
  const items = ['tea', 'ink', 'paper', '墨', '纸'];
  for (let at = 0; at < 24; at++) {
    const value = 1 + (at % 3) + ' ' + items[at % 5];
    await cluster.produce({ topic: 'orders', partition: at % 3, records: [{ key: 'order-' + (1000 + at), value }] });
  }`;

let site: Site;
let tab: Tab;

eachTab(PAGE, startChromium, async (opened, on) => void ([tab, site] = [opened, on]));

test('the picture', async () => {
  await tab.driver.resize(1280, 690);
  await tab.open(`${site.origin}/`);
  await tab.has('.cluster-state', 'Cluster running');
  await tab.look(ORDERS);
  await tab.choose('#topic', 'orders');
  await tab.has('.replicas [data-replica=leader]', 'end 8, watermark 8');
  // Followers learn of the last commit a moment later: a new leader would begin behind the old one.
  await tab.until(
    'all to be committed and read',
    `if (root.querySelector('.last [data-cell=open]')) return false; ${ALL_READ}`,
  );
  await tab.click('#member-3 .danger');
  await tab.has('#member-3 .badge', 'fenced');
  await tab.click('[data-partition="0"] button', 'Why?');
  await tab.has('#why [data-cause=out] [data-cause=down]', 'Broker 3');
  // It is read anew when a broker goes.
  await tab.until('what each replica holds', ALL_READ);
  await tab.look(`root.activeElement?.blur(); window.scrollTo(0, 0);`);
  await tab.driver.screenshot(PICTURE, false);
  expect(statSync(PICTURE).size).toBeLessThan(300_000);
  expect(tab.errors).toEqual([]);
});

test('the picture of the Lab', async () => {
  await tab.driver.resize(1280, 1180);
  await tab.open(`${site.origin}/#lab`);
  await tab.fill('[name=seed]', '42');
  await tab.driver.press('Enter');
  await tab.has('.lab-state', 'Seed 42');
  await tab.fill('[name=goto]', '20');
  await tab.driver.press('Enter');
  await tab.has('#now', '20.000000 s');
  await tab.click('.until button', 'Run');
  await tab.has('.happened li[aria-selected=true]', 'Fault');
  await tab.look(`root.activeElement?.blur(); window.scrollTo(0, 0);`);
  await tab.driver.screenshot(LAB_PICTURE, false);
  expect(statSync(LAB_PICTURE).size).toBeLessThan(300_000);
  expect(tab.errors).toEqual([]);
});
