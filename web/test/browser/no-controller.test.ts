/** Two of three brokers die, and then the last: the Topics screen shows what is still known, and says what stands still. */

import { expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { oneTab } from './drive/site.js';
import { spreadTopic } from './drive/spread.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await tab.open(`${site.origin}/#live/topics`);
  await spreadTopic(tab, 'lone', 1);
  await tab.look(`
    for (const partition of [0, 1, 2]) await ottla.cluster.produce({ topic: 'lone', partition, records: [{ value: 'tea' }] });`);
  await offsets('3');
});

const offsets = (figure: string) =>
  tab.until(`${figure} offsets`, `return root.querySelector('.topics td')?.textContent === of`, figure, 20_000);

test('without a controller the list follows the brokers that go, and says what does not', async () => {
  await expect.poll(() => tab.text('.topics [role=status]'), { timeout: 20_000 }).toBe('');
  await tab.look(`await ottla.cluster.killBroker(1)`);
  // The controller has had its last word.
  await tab.has('.topic-head', 'none for now');
  await offsets('≥\u00a02');
  await new Promise(rested => setTimeout(rested, 2_000));
  await tab.look(`await ottla.cluster.killBroker(2)`);
  await offsets('≥\u00a01');
  await tab.has('.topics .banner', 'no active controller');
  expect(await tab.text('.cluster-state .strong')).toBe('No controller');
  expect(await violations(tab)).toEqual([]);
  await tab.screenshot('no-controller');
});

test('a broker that waits for a controller can be killed, which is no failure', async () => {
  await tab.look(`await ottla.cluster.killBroker(3)`);
  await tab.show('cluster');
  await tab.click('#member-3 .primary');
  await tab.has('#member-3 .member-state', 'waits for a controller');
  expect(await violations(tab)).toEqual([]);
  await tab.driver.resize(360, 780);
  await tab.choose('#language', 'zh-Hans');
  await tab.has('#member-3 .member-state', '控制器');
  await tab.tabTo('#member-3 .danger');
  expect(await violations(tab)).toEqual([]);
  await tab.screenshot('waiting-killed');
  await tab.driver.press('Enter');
  await tab.has('#member-3 .primary:enabled');
  expect(
    await tab.look(
      `return [...root.querySelectorAll('.banner, .notice:not([data-kind=done], [data-kind=news])')].map(each => each.textContent)`,
    ),
  ).toEqual([]);
  await tab.choose('#language', 'en');
  await tab.driver.resize(1280, 800);
  await tab.show('topics');
});

test('without any broker the list says that it is old, and is new when they are back', async () => {
  await tab.has('.cluster-state', 'No broker runs');
  const banners = `return [...root.querySelectorAll('.banner')].map(({ id }) => id)`;
  expect(await tab.look(banners)).toEqual(['unserved']);
  await tab.has('.topics [role=status]', 'when they last answered');
  await tab.show('storage');
  await tab.has('#storage-state', 'No broker runs');
  await tab.show('topics');
  await tab.show('configs');
  await tab.has('#unserved', 'gives up after 30 seconds');
  expect(await violations(tab)).toEqual([]);
  await tab.screenshot('no-broker');
  await tab.click('#unserved a');
  await tab.click('#member-1 .primary');
  await tab.has('#member-1 .member-state', 'waits for a controller');
  await tab.screenshot('started-alone');
  await tab.look(`globalThis.asked = ottla.cluster.topics()`);
  for (const id of [2, 3]) await tab.click(`#member-${id} .primary`);
  // As the banner has said.
  expect(await tab.look(`return (await asked).map(({ name }) => name)`)).toContain('lone');
  await tab.show('topics');
  await offsets('3');
  await tab.until('no word of it', `return !root.querySelector('.topics [role=status] p, #unserved')`);
  await tab.has('.cluster-state', 'Cluster running');
  expect(tab.errors).toEqual([]);
});
