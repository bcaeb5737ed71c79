/** The built page on a server of its own, and so with storage of its own, for as long as the tests around it last. */

import { afterAll, afterEach, beforeEach, test } from 'vitest';
import type { Browser } from './chromium.js';
import { serve, type StaticServer } from './server.js';
import type { Tab } from './tab.js';

export interface Site extends Pick<StaticServer, 'origin' | 'reports'> {
  readonly browser: Browser;
}

type Start = () => Promise<Browser>;

/** Browsers go on from one file to the next: to start one takes as long as a test, and Firefox as long as three. */
const sharing = test.extend<{ $worker: { running: Map<Start, Browser> } }>({
  running: [
    async ({}, use) => {
      const running = new Map<Start, Browser>();
      await use(running);
      for (const browser of running.values()) await browser.close();
    },
    { scope: 'worker' },
  ],
});

/** Calls `use` with a fresh tab before each test, which is closed behind it. */
export function eachTab(folder: string, start: Start, use: (tab: Tab, site: Site) => Promise<void>): void {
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
export function oneTab(folder: string, start: Start, use: (tab: Tab, site: Site) => Promise<void>): void {
  aroundAll(folder, start, async site => use(await site.browser.tab(), site));
}

/** Calls `use` with the browser alone, for tests that need a host of their own making. */
export function sharedBrowser(start: Start, use: (browser: Browser) => Promise<void>): void {
  let browser: Browser;
  sharing.beforeAll(async ({ running }) => {
    browser = running.get(start) ?? (await start());
    running.set(start, browser);
    await use(browser);
  });
  afterAll(() => browser.clear());
}

function aroundAll(folder: string, start: Start, use: (site: Site) => Promise<void>): void {
  let server: StaticServer;
  // Hooks behind the tests run from the last to the first: the host outlasts its tabs.
  afterAll(() => server.close());
  sharedBrowser(start, async browser => {
    server = await serve(folder, { isCached: true });
    await use({ origin: server.origin, reports: server.reports, browser });
  });
}
