/** Ways into the Lab that many of its tests take. */

import { writeLink } from '../../../src/internal/link.js';
import type { Site } from './site.js';
import type { Tab } from './tab.js';

export const THREE_BROKERS = await writeLink('ottla 1\nseed 7\nbrokers 3\nvoters 3\n');

export async function openLab(tab: Tab, site: Site, hash = '#lab'): Promise<void> {
  await tab.open(`${site.origin}/${hash}`);
  await tab.has('#open-title');
}

export async function openSeed(tab: Tab, site: Site, seed: string): Promise<void> {
  await openLab(tab, site);
  await tab.fill('[name=seed]', seed);
  await tab.driver.press('Enter');
  // The page is not loaded anew, so the world before this one may still be shown.
  await tab.has('.lab-state', `Seed ${seed.normalize('NFKC').trim()}`);
}

export async function goTo(tab: Tab, second: number): Promise<void> {
  await tab.fill('[name=goto]', String(second));
  await tab.driver.press('Enter');
  await tab.has('#now', `${second}.000000 s`);
}

/** Its button, and what shows that it is done. */
const WORK = {
  'a command': ['#member-2 .danger', '#member-2[data-state=down]'],
  'a fork': ['#fork', '[data-branch="1"]'],
} as const;

/** `THREE_BROKERS`, with something in it that somebody would be sorry to lose. */
export async function openWithWork(tab: Tab, site: Site, ...work: (keyof typeof WORK)[]): Promise<void> {
  await openLab(tab, site, THREE_BROKERS);
  // The test before may have left another.
  await tab.choose('#language', 'en');
  await goTo(tab, 3);
  for (const [button, done] of work.map(name => WORK[name])) {
    await tab.click(button);
    await tab.has(done);
  }
}
