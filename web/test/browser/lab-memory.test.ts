/** A world that would take all memory of the tab ends before that, and says so. */

import { describe, expect, onTestFinished, test } from 'vitest';
import { writeLink } from '../../src/internal/link.js';
import { labEn } from '../../src/internal/locale/lab/en.js';
import { labZhHans } from '../../src/internal/locale/lab/zh-Hans.js';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import type { Browser } from './drive/chromium.js';
import { serve } from './drive/server.js';
import { sharedBrowser } from './drive/site.js';

const A_BUSY_DAY = await writeLink(
  'ottla 1\nseed 1\nvisitors 10\nduration 24h\nbeat 1ms\nwork send poll\nfaults none\n',
);
/** All but 16 MiB is taken at the start, and never touched. */
const NEARLY_FULL = `for (const name of ['instantiate', 'instantiateStreaming']) {
  const make = WebAssembly[name];
  WebAssembly[name] = async (...given) => {
    const made = await make(...given);
    (made.instance ?? made).exports.memory.grow((1024 - 16) * 16);
    return made;
  };
}`;
const BEYOND_SCREEN = `const { top, bottom } = root.querySelector(of).getBoundingClientRect();
  return Math.max(0, -top, bottom - innerHeight);`;

describe.each(BROWSERS)('in %s', (_, start) => {
  let browser: Browser;
  sharedBrowser(start, async started => void (browser = started));

  test('a long world stops at 1 GiB', async () => {
    const server = await serve(PAGE, { inWorker: NEARLY_FULL });
    onTestFinished(() => server.close());
    const tab = await browser.tab();
    await tab.driver.resize(360, 780);
    await tab.open(`${server.origin}/${A_BUSY_DAY}`);
    await tab.has('#now', '0.000000');
    await tab.tabTo('#transport-end');
    await tab.driver.press('Enter');
    await tab.has('.alarm');
    expect(await tab.look(BEYOND_SCREEN, '.alarm')).toBe(0);
    for (const [language, words] of Object.entries({ en: labEn, 'zh-Hans': labZhHans })) {
      await tab.choose('#language', language);
      await tab.has('.alarm', String(words['error.no-memory']));
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`lab-memory-${language}`, false);
    }
    expect(tab.errors).toEqual([]);
  });
});
