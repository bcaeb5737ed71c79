/** The bar above takes no more of a laptop's window than it has to. */

import { expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { cutOff } from './drive/legible.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let site: Site;
let tab: Tab;

eachTab(PAGE, startChromium, async (opened, on) => void ([tab, site] = [opened, on]));

test.each(['#live/cluster', '#lesson/1'])('it is one row at %s', async hash => {
  await tab.open(`${site.origin}/${hash}`);
  await tab.has('.cluster-state .fact + .fact');
  for (const language of ['en', 'zh-Hans'])
    for (const width of [900, 1000, 1160, 1280]) {
      await tab.choose('#language', language);
      await tab.driver.resize(width, 700);
      const isOneRow = await tab.look(
        `const box = selector => root.querySelector(selector).getBoundingClientRect();
         return box('.top-bar').height < 2 * box('.homes').height;`,
      );
      expect([language, width, isOneRow, await cutOff(tab, 'pre')]).toEqual([language, width, true, []]);
    }
});
