/** The built page on a server of its own, in a browser of its own, for as long as the tests around it last. */

import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import type { Browser } from './chromium.js';
import { serve, type StaticServer } from './server.js';
import type { Tab } from './tab.js';

export interface Site extends Pick<StaticServer, 'origin' | 'reports'> {
  readonly browser: Browser;
}

/** Calls `use` with a fresh tab before each test, which is closed behind it. */
export function eachTab(
  folder: string,
  start: () => Promise<Browser>,
  use: (tab: Tab, site: Site) => Promise<void>,
): void {
  let site: Site;
  let tab: Tab;
  aroundAll(folder, start, async opened => void (site = opened));
  beforeEach(async () => {
    tab = await site.browser.tab();
    await use(tab, site);
  });
  afterEach(() => tab.driver.close());
}

/** Calls `use` with a tab that all tests share: what it is to hold takes long, or stays from one to the next. */
export function oneTab(
  folder: string,
  start: () => Promise<Browser>,
  use: (tab: Tab, site: Site) => Promise<void>,
): void {
  aroundAll(folder, start, async site => use(await site.browser.tab(), site));
}

function aroundAll(folder: string, start: () => Promise<Browser>, use: (site: Site) => Promise<void>): void {
  let server: StaticServer;
  let browser: Browser;
  beforeAll(async () => {
    server = await serve(folder, { isCached: true });
    browser = await start();
    await use({ origin: server.origin, reports: server.reports, browser });
  });
  afterAll(async () => {
    await browser.close();
    await server.close();
  });
}
