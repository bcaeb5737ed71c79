/** What somebody did in the Lab gives way to another world only when they say so. */

import { expect, test } from 'vitest';
import { writeLink } from '../../src/internal/link.js';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { plainOnlyIn } from './drive/effort.js';
import { openWithWork, THREE_BROKERS } from './drive/lab.js';
import { cutOff } from './drive/legible.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const OTHER = 'ottla 1\nseed 8\n';

let tab: Tab;

eachTab(PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await openWithWork(tab, site, 'a command');
});

const isAt = (selector: string) => tab.until(selector, 'return root.activeElement?.matches(of)', selector, 10_000);
const isAddress = (hash: string) => tab.until(hash, 'return location.hash === of', hash, 10_000);

async function typeSeed(): Promise<void> {
  await tab.fill('[name=seed]', '8');
  await tab.driver.press('Enter');
}

const dropFile = () =>
  tab.look(
    `const files = new DataTransfer();
     files.items.add(new File([of], 'world.txt'));
     window.dispatchEvent(new DragEvent('drop', { dataTransfer: files, cancelable: true }));`,
    OTHER,
  );

test.each([
  ['a seed', typeSeed],
  ['a file', dropFile],
  ['a link', async () => tab.look('location.hash = of', await writeLink(OTHER))],
])('%s asks first, and the address follows the answer', async (_, open) => {
  const digest = await tab.text('#digest');
  await open();
  await isAt('#discard-title');
  await tab.driver.press('Tab');
  await tab.driver.press('Enter');
  await tab.until('no question', `return !root.querySelector('.discard')`);
  await isAddress(THREE_BROKERS);
  await isAt('#open-title');
  expect(await tab.text('#digest')).toBe(digest);
  await open();
  await tab.click('#discard-yes');
  await tab.has('.lab-state', 'Seed 8');
  await isAddress(await writeLink(OTHER));
  expect(tab.errors).toEqual([]);
});

test('a text that is being written is there after a look at another home', async () => {
  await tab.click('#writing summary');
  await tab.fill('#writing textarea', OTHER);
  await tab.click('.homes a[href="#lessons"]');
  await tab.has('.lessons');
  await tab.look('history.back()');
  await tab.has('#writing');
  expect(await tab.look(`return root.querySelector('#writing textarea').value`)).toBe(OTHER);
});

test('the question can be read on a phone, light and dark', async () => {
  await tab.driver.resize(360, 780);
  await typeSeed();
  await isAt('#discard-title');
  // Though no lesson has brought its styles.
  expect(await tab.look(`return getComputedStyle(root.querySelector('#discard-no')).borderTopStyle`)).toBe('solid');
  for (const [language, theme] of plainOnlyIn('zh-Hans', [
    ['en', 'light'],
    ['en', 'dark'],
    ['zh-Hans', 'light'],
    ['zh-Hans', 'dark'],
  ])) {
    await tab.choose('#language', language);
    await tab.choose('#theme', theme);
    expect(await violations(tab)).toEqual([]);
    expect(await cutOff(tab, 'pre, .happened, svg, table')).toEqual([]);
    await tab.screenshot(`lab-discard-phone-${language}-${theme}`, false);
  }
});
