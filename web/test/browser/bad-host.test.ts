/** A host that does not send a part of the page, or never answers: the page says so, and what to do. */

import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium, type Browser } from './drive/chromium.js';
import { serve } from './drive/server.js';
import { sharedBrowser } from './drive/site.js';

/** Longer than the page waits before it says more than that it is loading. */
const PATIENCE = 20_000;
/** It waits by an animation, which is played so many times as fast. */
const HASTE = 5;

let browser: Browser;
sharedBrowser(startChromium, async shared => void (browser = shared));

test('a screen that never comes', async () => {
  const server = await serve(PAGE, { silentOn: /^metrics-.*\.js$|^offline\.js$/ });
  const tab = await browser.tab();
  await tab.driver.resize(360, 800);
  await tab.open(`${server.origin}/#live/metrics`);
  await tab.has('.screen .empty', 'Loading');
  const isSaid = `return getComputedStyle(root.querySelector('.overdue')).visibility === 'visible'`;
  expect(await tab.look(isSaid)).toBe(false);
  await tab.look(`for (const wait of root.querySelector('.overdue').getAnimations()) wait.playbackRate = of`, HASTE);
  await tab.until('the page to say more', isSaid, null, PATIENCE / HASTE);
  await tab.has('.overdue', 'load the page again');
  await tab.choose('#language', 'zh-Hans');
  await tab.has('.overdue', '请重新加载网页');
  expect(await violations(tab)).toEqual([]);
  await tab.screenshot('bad-host-silent-zh-Hans');
  await tab.driver.close();
  await server.close();
});

test('a Lab that the host does not have', async () => {
  const page = mkdtempSync(join(tmpdir(), 'ottla-part-'));
  cpSync(PAGE, page, { recursive: true });
  for (const file of readdirSync(join(page, 'assets')))
    if (/^home-.*\.js$/.test(file)) rmSync(join(page, 'assets', file));
  const server = await serve(page);
  const tab = await browser.tab();
  await tab.driver.resize(360, 800);
  await tab.open(`${server.origin}/#lab`);
  for (const [language, words] of [
    ['en', 'could not be loaded. Load the page again'],
    ['zh-Hans', '无法加载'],
  ] as const) {
    await tab.choose('#language', language);
    await tab.has('.failure', words);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot(`bad-host-missing-${language}`);
  }
  // The cluster is not in the way of it, nor the other way round.
  await tab.open(`${server.origin}/#live/cluster`);
  await tab.has('.cluster-state', '集群运行中');
  await tab.driver.close();
  await server.close();
  rmSync(page, { recursive: true });
});

test('an engine that the host has no more, since it got another build', async () => {
  const server = await serve(PAGE, { silentOn: /^offline\.js$/ });
  const tab = await browser.tab();
  await tab.driver.resize(360, 800);
  await tab.open(`${server.origin}/#live/storage`);
  await tab.choose('#language', 'en');
  await tab.has('.cluster-state', 'Cluster running');
  await tab.has('.storage');
  server.answerBy((_, response) => response.writeHead(404).end());
  await tab.look('ottla.cluster.kill()');
  await tab.has('main button.primary');
  await tab.tabTo('main button.primary');
  await tab.driver.press('Enter');
  await tab.has('main', 'no-engine');
  await tab.has('main', 'Load the page again');
  await tab.choose('#language', 'zh-Hans');
  await tab.has('main', '请重新加载网页');
  expect(await violations(tab)).toEqual([]);
  await tab.screenshot('bad-host-another-build');
  await tab.driver.close();
  await server.close();
});
