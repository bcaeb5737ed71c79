/** A browser that does not give the page all it needs: the page says what is lacking, and does what it can without. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { startChromium, type Browser } from './drive/chromium.js';
import { plainOnlyIn } from './drive/effort.js';
import { startFirefox } from './drive/firefox.js';
import { serve } from './drive/server.js';
import { sharedBrowser } from './drive/site.js';

/** By the browsers' own settings. */
const WITHOUT_SITE_DATA = {
  chromium: () => startChromium('light', { profile: { default_content_setting_values: { cookies: 2 } } }),
  firefox: () => startFirefox({ 'network.cookie.cookieBehavior': 2 }),
};

async function visit(browser: Browser, { inPage = '', inWorker = '' } = {}) {
  const server = await serve(PAGE, { inWorker });
  onTestFinished(() => server.close());
  const tab = await browser.tab();
  await tab.driver.resize(360, 780);
  if (inPage) await tab.driver.prepare(inPage);
  await tab.open(`${server.origin}/`);
  return tab;
}

describe.each(BROWSERS)('in %s', name => {
  test.each(
    plainOnlyIn('zh-Hans', [
      ['en', 'gone with this tab', 'what it held is gone', 'An import needs'],
      ['zh-Hans', '随标签页关闭而消失', '内容已丢失', '导入需要'],
    ]),
  )('I8: who has blocked site data is told so, and can run in memory: %s', async (language, gone, lost, noImport) => {
    const browser = await WITHOUT_SITE_DATA[name]();
    onTestFinished(() => browser.close());
    const tab = await visit(browser);
    await tab.choose('#language', language);
    await tab.has('.alarm code', 'no-storage');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot(`unfit-blocked-${language}`);
    await tab.tabTo('#in-memory');
    await tab.driver.press('Enter');
    await tab.has('.cluster-state', gone);

    await tab.show('topics');
    await tab.fill('.create [name=name]', 't');
    await tab.driver.press('Enter');
    await tab.has('#topic-title', 't');
    await tab.show('messages');
    await tab.fill('#produce-value', 'for now');
    await tab.click('.produce button.primary');
    await tab.has('.record-table tbody', 'for now');

    await tab.show('storage');
    await tab.has('.storage', noImport);
    expect(await tab.look(`return root.querySelector('#durability')`)).toBeNull();
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot(`unfit-memory-${language}`);
    await tab.look('ottla.cluster.kill()');
    await tab.has('.alarm', lost);
    expect(tab.errors).toEqual([]);
  });
});

describe('whichever it is', () => {
  let browser: Browser;
  sharedBrowser(startChromium, async shared => void (browser = shared));

  test('an old one without WebAssembly is told of both, in a lesson too', async () => {
    const tab = await visit(browser, { inPage: 'delete AbortSignal.any', inWorker: 'delete globalThis.WebAssembly' });
    for (const [language, old, engine] of [
      ['en', 'a newer browser', 'The engine could not be loaded'],
      ['zh-Hans', '更新的浏览器', '无法加载引擎'],
    ] as const) {
      await tab.choose('#language', language);
      await tab.has('#old-browser', old);
      await tab.has('.alarm', engine);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`unfit-old-${language}`);
    }
    await tab.look(`location.hash = '#lesson/1'`);
    await tab.has('[data-home=lessons] code', 'no-engine');
  });

  test('a page whose script is not run says what it needs', async () => {
    const tab = await browser.tab();
    await tab.open(pathToFileURL(join(PAGE, 'index.html')).href);
    expect(await tab.text()).toMatch(/web server.*Web 服务器/s);
  });
});
