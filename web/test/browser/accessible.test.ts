/** The page for everybody: both languages, both themes, a phone's width, without a mouse, told aloud. */

import { describe, expect, test } from 'vitest';
import { SCREENS, type ScreenId } from '../../src/internal/screen/screens.js';
import { violations } from './drive/axe.js';
import { FAKE_PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { LOOKS } from './drive/effort.js';
import { cutOff, smallTargets, unseenFocus } from './drive/legible.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(FAKE_PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await tab.driver.resize(1280, 900);
  await tab.open(`${site.origin}/`);
  await tab.has('.cluster-state', 'Cluster running');
  await tab.look(
    `await page.cluster.createTopic({ name: 'orders', partitions: 3 });
     for (let at = 0; at < 9; at++) await page.cluster.produce({ topic: 'orders', partition: at % 3, records: [
       { key: 'order-' + at, value: at === 4 ? null : JSON.stringify({ item: '纸', at }), headers: [['trace', 'a1']] }] });`,
  );
  await tab.show('messages');
  await tab.has('.record-table td', 'order-8');
  await tab.click('.record-table tbody tr:nth-child(2)');
  await tab.has('.record dd');
  await tab.show('producer');
  await tab.fill('.producer [name=records]', '1');
  await tab.click('.producer button', 'Send to orders');
  await tab.has('.batch', 'NotLeaderOrFollowerException');
});

/** What a screen shows beyond what it opens with: each is looked at as well. */
const MORE: Partial<Record<ScreenId, string[]>> = {
  messages: ['.record summary'],
  'request-path': ['words', 'events', 'table'].map(view => `[name="requests-view"][value="${view}"]`),
};

for (const [language, theme, width] of LOOKS)
  test(`axe finds nothing on any screen: ${language}, ${theme}, ${width} px`, async () => {
    await tab.driver.resize(width, 900);
    await tab.choose('#language', language);
    await tab.choose('#theme', theme);
    await tab.until('the language', 'return document.documentElement.lang === of', language);
    const found: string[] = [];
    for (const { id } of SCREENS) {
      await tab.show(id);
      const note = async () => found.push(...(await violations(tab)).map(violation => `${id}: ${violation}`));
      await note();
      for (const more of MORE[id] ?? []) {
        await tab.click(more);
        await note();
      }
      await tab.screenshot(`${id}-${language}-${theme}-${width}`);
    }
    expect(found).toEqual([]);
  });

describe('at 320 px', () => {
  for (const language of ['en', 'zh-Hans'])
    test(`nothing is cut off, and every target is at least 24 px: ${language}`, async () => {
      await tab.driver.resize(320, 800);
      await tab.choose('#language', language);
      for (const { id } of SCREENS) {
        await tab.show(id);
        for (const more of [undefined, ...(MORE[id] ?? [])]) {
          if (more) await tab.click(more);
          expect([id, more, await cutOff(tab, 'pre, .fields')]).toEqual([id, more, []]);
          expect([id, more, await smallTargets(tab)]).toEqual([id, more, []]);
        }
      }
    });

  test('a button that has room only on a desk is told of there, too', async () => {
    await tab.driver.resize(1280, 900);
    await tab.look(`
      const button = Object.assign(document.createElement('button'), { id: 'long', textContent: 'w'.repeat(40) });
      root.querySelector('.screen .card').append(button);`);
    const found = await violations(tab);
    await tab.look(`root.getElementById('long').remove()`);
    expect(found).toEqual([
      'reflow: #long has no room for its words',
      expect.stringMatching(/^reflow: #long is wider than the window/),
    ]);
    expect(await tab.look('return innerWidth')).toBe(1280);
  });
});

test('the focus is seen on everything the Tab key reaches', async () => {
  await tab.driver.resize(1280, 900);
  for (const { id } of SCREENS) {
    await tab.show(id);
    expect([id, await unseenFocus(tab, 30)]).toEqual([id, []]);
  }
});

test('who goes to a screen is at its title, and by the address too', async () => {
  const at = () => tab.look(`return [location.hash, root.activeElement?.id, root.activeElement?.textContent.trim()]`);
  await tab.choose('#language', 'en');
  await tab.show('topics');
  await tab.show('messages');
  expect(await at()).toEqual(['#live/messages/orders', 'screen-title', 'Messages']);
  await tab.look('history.back()');
  await tab.has('#screen-title', 'Topics');
  expect(await at()).toEqual(['#live/topics/orders', 'screen-title', 'Topics']);
});

test('a short log has its cells even where nobody can read what they hold', async () => {
  await tab.show('cluster');
  await tab.has('[data-partition="2"] [data-broker="3"] [data-offset="2"]', '…');
});

test('text keeps its meaning where colours are the reader’s own', async () => {
  const has = (selector: string) => tab.look('return root.querySelector(of) !== null', selector);
  await tab.show('messages');
  expect(await has('.record-table [aria-selected=true]')).toBe(true);
  await tab.show('topics');
  expect(await has('.topic[aria-current]')).toBe(true);
  await tab.show('request-path');
  await tab.has('.stage[data-busy] .now');
  expect(await tab.text('.stage[data-busy] .now')).not.toMatch(/^0/);
});
