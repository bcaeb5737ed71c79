/** What a service worker keeps of the page: all of it, what nobody has looked at too, and never in place of a newer one. */

import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import type { Browser } from './drive/chromium.js';
import { serve } from './drive/server.js';
import { sharedBrowser } from './drive/site.js';
import type { Tab } from './drive/tab.js';

/** The page is kept a while after it was opened, file by file. */
const PATIENCE = 90_000;
/** That while is the page's first timer of five seconds. One test waits it out. */
const KEEP_SOON = `{
  const later = setTimeout;
  globalThis.setTimeout = (act, millis, ...more) => {
    if (millis !== 5_000) return later(act, millis, ...more);
    globalThis.setTimeout = later;
    return later(act, 500);
  };
}`;

async function kept(tab: Tab): Promise<void> {
  const isActive = `return (await navigator.serviceWorker.getRegistration())?.active?.state === 'activated'`;
  await tab.until('what is kept', isActive, null, PATIENCE);
}

describe.each(BROWSERS)('in %s', { timeout: 4 * PATIENCE }, (_, startBrowser) => {
  let browser: Browser;
  let tab: Tab;
  sharedBrowser(startBrowser, async shared => void (browser = shared));
  beforeEach(async () => void (tab = await browser.tab()));
  afterEach(() => browser.clear());

  test('a page that was loaded once opens without its host', async () => {
    const server = await serve(PAGE);
    await tab.open(`${server.origin}/`);
    await tab.has('.cluster-state', 'Cluster running');
    await kept(tab);
    expect(tab.errors).toEqual([]);
    await server.close();
    await tab.driver.reload();
    await tab.has('.cluster-state', 'Cluster running');
    expect(await tab.look('return navigator.serviceWorker.controller !== null')).toBe(true);
    await tab.show('code');
    await tab.click('.code .primary');
    await tab.has('.said .note', 'Finished');
    await tab.open(`${server.origin}/?again#lab`);
    await tab.has('main h2');
  });

  test('the first visit goes on without its host', async () => {
    const server = await serve(PAGE);
    await tab.driver.prepare(KEEP_SOON);
    await tab.open(`${server.origin}/#lab`);
    await kept(tab);
    await server.close();
    await tab.click('.homes a[href="#lessons"]');
    await tab.has('.lessons, .failure');
    expect(await tab.look(`return root.querySelector('.failure')?.innerText ?? ''`)).toBe('');
  });

  test('a page that a host sends in place of a file that it lacks is not taken for the file', async () => {
    const server = await serve(PAGE);
    onTestFinished(() => server.close());
    await tab.driver.prepare(KEEP_SOON);
    await tab.open(`${server.origin}/#lab`);
    await kept(tab);
    server.answerBy((_, response) => response.writeHead(200, { 'content-type': 'text/html' }).end('<p>'));
    await tab.click('.homes a[href="#lessons"]');
    await tab.has('.lessons, .failure');
    expect(await tab.text()).not.toContain('could not be loaded');
  });

  test('a page that was loaded once opens though its host never answers', async () => {
    const server = await serve(PAGE);
    onTestFinished(() => server.close());
    await tab.driver.prepare(KEEP_SOON);
    await tab.open(`${server.origin}/#lesson/1`);
    await kept(tab);
    server.answerBy(() => {});
    await tab.driver.reload();
    await tab.has('#lesson-do:not(:disabled)');
  });

  test('a newer page is shown at once and kept, and an open one has its files until it is left', async () => {
    const root = mkdtempSync(join(tmpdir(), 'ottla-builds-'));
    const page = join(root, 'some', 'where');
    cpSync(PAGE, page, { recursive: true });
    writeFileSync(join(root, 'beside.html'), '<!doctype html>');
    const server = await serve(root);
    try {
      // It sees what is kept, and keeps no worker in office.
      const beside = tab;
      await beside.driver.goto(`${server.origin}/beside.html`);
      tab = await browser.tab();
      await tab.driver.prepare(KEEP_SOON);
      await tab.open(`${server.origin}/some/where/`);
      await tab.has('.cluster-state', 'Cluster running');
      await kept(tab);
      await tab.driver.reload();
      await tab.has('.cluster-state', 'Cluster running');
      buildAnother(page);
      await tab.show('metrics');
      const hasOldFile = `
        const requests = await (await caches.open('ottla ' + location.origin + '/some/where/')).keys();
        return requests.some(({ url }) => /metrics-.*js$/.test(url))`;
      expect(await beside.look(hasOldFile)).toBe(true);
      await tab.driver.reload();
      const isNewer = `return document.querySelector('meta[name=build]') !== null`;
      await tab.until('the newer page', isNewer);
      const isKept = `return (await (await caches.match(location.pathname)).text()).includes('name=build')`;
      await tab.until('that it is kept', isKept, null, PATIENCE);
      await server.close();
      await tab.driver.reload();
      await tab.until('the newer page', isNewer);
      await tab.has('.cluster-state', 'Cluster running');
      await tab.driver.close();
      await expect.poll(() => beside.look(hasOldFile)).toBe(false);
    } finally {
      await server.close().catch(() => {});
      rmSync(root, { recursive: true });
    }
  });
});

/** Its page says so, and the file of one screen has gone. */
function buildAnother(page: string): void {
  const path = (file: string) => join(page, file);
  const digest = () =>
    createHash('sha256')
      .update(readFileSync(path('index.html')))
      .digest('base64');
  const before = digest();
  const metrics = readdirSync(path('assets')).find(name => /^metrics-.*\.js$/.test(name))!;
  writeFileSync(
    path('index.html'),
    readFileSync(path('index.html'), 'utf8').replace('<title>', '<meta name=build><title>'),
  );
  rmSync(path(`assets/${metrics}`));
  const entry = new RegExp(`\\["assets/${metrics}","[^"]+"\\],`);
  const worker = readFileSync(path('offline.js'), 'utf8')
    .replace(before, () => digest())
    .replace(entry, '');
  expect(worker).not.toContain(metrics);
  writeFileSync(path('offline.js'), worker);
}
