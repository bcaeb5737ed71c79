/** Where the cells of the Cluster screen lie: brokers are compared along a row, on a desk and on a phone. */

import { expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await tab.open(`${site.origin}/#live/cluster`);
  await tab.look('await ottla.ready');
});

async function show(name: string, configs: Record<string, string> = {}): Promise<void> {
  await tab.look('await ottla.cluster.createTopic(of)', { name, partitions: 1, configs });
  await tab.choose('#topic', name);
}

test('an offset is at one height on all brokers, though followers have more to say', async () => {
  await tab.driver.resize(1280, 800);
  await show('level');
  for (let count = 0; count < 5; count++)
    await tab.look(`await ottla.cluster.produce({ topic: 'level', partition: 0, records: [{ value: 'tea' }] })`);
  await tab.until('all cells', `return root.querySelectorAll('.last a[data-offset="4"]').length === 3`);
  await tab.has('.fetched');
  const tops = `return [...root.querySelectorAll('.last')].map(last => last.getBoundingClientRect().top)`;
  expect(new Set(await tab.look<number[]>(tops)).size).toBe(1);
});

test('the buttons of all brokers are at one height, though the controller’s badge takes a line of its own', async () => {
  await tab.driver.resize(1100, 720);
  await tab.has('.member .badge', 'active controller');
  const tops = `return [...root.querySelectorAll('.member .buttons')].map(buttons => buttons.getBoundingClientRect().top)`;
  expect(new Set(await tab.look<number[]>(tops)).size).toBe(1);
  await tab.screenshot('cluster-buttons-level');
});

test('on a phone, the controller’s badge is one line in Chinese, which has no blank to break at', async () => {
  await tab.driver.resize(360, 780);
  const isOneLine = `const badge = root.querySelector('.member .badge');
    return badge.clientHeight < 2 * parseFloat(getComputedStyle(badge).fontSize) && badge.offsetWidth <= badge.parentElement.clientWidth;`;
  await tab.choose('#language', 'zh-Hans');
  await tab.has('.member .badge', '活动控制器');
  expect(await tab.look(isOneLine)).toBe(true);
  await tab.choose('#language', 'en');
});

test('on a phone, the hint below the button that writes begins at the left, though it is short in Chinese', async () => {
  await tab.driver.resize(390, 800);
  await show('hinted');
  await tab.choose('#language', 'zh-Hans');
  await tab.has('#write', '写入');
  const left = (selector: string) => tab.look('return root.querySelector(of).getBoundingClientRect().left', selector);
  const [hint, form] = [await left('#write-words'), await left('.write')];
  await tab.screenshot('cluster-hint', false);
  await tab.choose('#language', 'en');
  expect(hint).toBe(form);
});

test('on a phone, that a record is not committed fits its cell', async () => {
  await tab.driver.resize(360, 780);
  // Two brokers never commit it, whoever of them leads and however long the test takes.
  await show('narrow', { 'min.insync.replicas': '3' });
  await tab.look(`
    const { leader } = (await ottla.cluster.topics()).find(({ name }) => name === 'narrow').partitions[0];
    await ottla.cluster.killBroker((leader % 3) + 1);
    await ottla.cluster.produce({ topic: 'narrow', partition: 0, acks: 1, records: [{ value: 'tea' }] });`);
  await tab.has('.last [data-cell=open]', 'not committed yet');
  const beyond = `const cell = root.querySelector('.last [data-cell=open] a'); return cell.scrollWidth - cell.clientWidth;`;
  expect(await tab.look(beyond)).toBe(0);
});
