/** Commands and forks are not lost by accident: by keyboard, on a phone, over the real engine. */

import { afterEach, describe, expect, test } from 'vitest';
import { writeLink } from '../../src/internal/link.js';
import { labEn } from '../../src/internal/locale/lab/en.js';
import { labZhHans } from '../../src/internal/locale/lab/zh-Hans.js';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { openWithWork, THREE_BROKERS } from './drive/lab.js';
import { cutOff } from './drive/legible.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const OTHER = await writeLink('ottla 1\nseed 8\n');
const WORDS = { en: labEn, 'zh-Hans': labZhHans };
const LANGUAGES = ['en', 'zh-Hans'] as const;

let tab: Tab;

const isAt = (selector: string) => tab.until(selector, 'return root.activeElement?.matches(of)', selector);

async function press(selector: string): Promise<void> {
  await tab.tabTo(selector);
  await tab.driver.press('Enter');
}

async function isLegible(name: string): Promise<void> {
  expect(await violations(tab)).toEqual([]);
  expect(await cutOff(tab, 'pre, .happened, svg, table')).toEqual([]);
  await tab.screenshot(`lab-work-${name}`, false);
}

async function reloadAt(hash: string): Promise<void> {
  await tab.look(`history.replaceState(null, '', of)`, hash);
  await tab.driver.reload();
}

/** As if another build had written what the tab keeps. */
async function reloadWith(pattern: string, instead: string): Promise<void> {
  await tab.look(`sessionStorage['ottla.lab'] = sessionStorage['ottla.lab'].replace(new RegExp(of[0], 'g'), of[1])`, [
    pattern,
    instead,
  ]);
  await tab.driver.reload();
}

describe.each(BROWSERS)('in %s', (_, start) => {
  eachTab(PAGE, start, async (opened, site) => {
    tab = opened;
    await tab.driver.resize(360, 780);
    await openWithWork(tab, site, 'a command', 'a fork');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  test.each(LANGUAGES)('a reload keeps them, and a link asks before they are open: %s', async language => {
    await tab.choose('#language', language);
    const digest = await tab.text('#digest');
    await tab.driver.reload();
    await tab.has('[data-branch="1"][data-shown]', '0.000000');
    await tab.has('.notice', String(WORDS[language]['notice.lab-restored']));
    await isLegible(`restored-${language}`);
    await reloadAt(OTHER);
    await isAt('#discard-title');
    await isLegible(`kept-${language}`);
    await press('#discard-no');
    await tab.until('their address', 'return location.hash === of', THREE_BROKERS);
    await press('#transport-end');
    await tab.has('#digest', digest);
  });

  test.each(LANGUAGES)('closing a branch that has commands of its own asks: %s', async language => {
    const close = async (number: number) => {
      await press(`[data-branch="${number}"] button:last-child`);
      await isAt('#discard-title');
    };
    await tab.click('#member-3 .danger');
    await tab.has('#member-3[data-state=down]');
    // The table lies before the map, and Firefox does not come round to it.
    await tab.tabTo('#slider', 'back');
    await tab.choose('#language', language);
    await close(1);
    await isLegible(`close-${language}`);
    await press('#discard-no');
    await isAt('#slider');
    await close(0);
    await close(1);
    await press('#discard-yes');
    await tab.has('main:not(:has(.branches, .discard))');
    await isAt('#slider');
  });

  test('their link opens though this build refuses them, and the page says so', async () => {
    await reloadWith('kill', 'kilt');
    await tab.has('#slider, #open-failure');
    expect(await tab.text('.lab-state')).toContain('Seed 7');
    expect(await tab.look(`return root.querySelector('#writing textarea').value`)).toContain('kilt');
    for (const language of LANGUAGES) {
      await tab.choose('#language', language);
      await tab.has('.notice', String(WORDS[language]['error.kept-refused']));
      await isLegible(`refused-${language}`);
    }
  });

  test('the build that wrote them is named, and not that of the text that they began with', async () => {
    await reloadWith('build ', 'build second-');
    await tab.has('#slider');
    await reloadWith('"text":"ottla 1', '$&\\nbuild first');
    await tab.has('[data-note=other-build]');
    expect(await tab.text('[data-note=other-build]')).toContain('written by build second-');
    await tab.click('#transport-end');
    await tab.has('#now', '3.000001');
    await tab.click('#fork');
    await tab.has('[data-branch="2"][data-shown]');
    expect(await tab.text('[data-note=other-build]')).toContain('written by build second-');
  });

  test('the second half of a double click neither forks nor closes', async () => {
    const second = `return root.querySelector(of).dispatchEvent(new MouseEvent('click', { detail: 2, cancelable: true }))`;
    const branches = () => tab.look(`return root.querySelectorAll('[data-branch]').length`);
    const before = await branches();
    for (const button of ['#fork', '[data-branch="1"] button:last-child'])
      expect([await tab.look(second, button), await branches()]).toEqual([false, before]);
  });

  test('a lesson asks before they are open', async () => {
    await reloadAt('#lesson/1');
    await isAt('#discard-title');
    await press('#discard-no');
    await tab.has('[data-branch="1"]');
  });

  test('the page says when the browser does not keep them', async () => {
    await tab.look(`Storage.prototype.setItem = () => { throw new Error('full'); }`);
    await tab.click('#fork');
    for (const language of LANGUAGES) {
      await tab.choose('#language', language);
      await tab.has('.about .banner', String(WORDS[language]['about.unkept.work']).split('{')[0]);
      await isLegible(`unkept-${language}`);
    }
  });
});
