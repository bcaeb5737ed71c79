/** A link copied in one browser's Lab and opened in the other's: both engines come to the same end, and go on alike. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startChromium, type Browser } from './drive/chromium.js';
import { startFirefox } from './drive/firefox.js';
import { serve, type StaticServer } from './drive/server.js';
import type { Tab } from './drive/tab.js';

let server: StaticServer;
let browsers: Record<'chromium' | 'firefox', Browser>;

beforeAll(async () => {
  server = await serve(PAGE, { isCached: true });
  const [chromium, firefox] = await Promise.all([startChromium(), startFirefox()]);
  browsers = { chromium, firefox };
});
afterAll(async () => {
  await Promise.all(Object.values(browsers).map(browser => browser.close()));
  await server.close();
});

test.each([
  ['chromium', 'firefox'],
  ['firefox', 'chromium'],
] as const)('from %s to %s', async (from, to) => {
  const [sender, receiver] = [await browsers[from].tab(), await browsers[to].tab()];
  await openLab(sender, `${server.origin}/#lab`);
  await sender.fill('[name=seed]', '42');
  await sender.choose('[name=brokers]', '3');
  await sender.click('.seed button');
  await sender.has('.lab-state', 'Seed 42');
  await goTo(sender, 4);
  await sender.click('#break-kill');
  await sender.has('.break .done', 'kill 1');
  await goTo(sender, 7);
  const sent = await end(sender);
  const link = await copyLink(sender);

  await openLab(receiver, link);
  await receiver.has('.lab-state', 'Seed 42');
  expect((await end(receiver)).digest).not.toBe(sent.digest);
  await receiver.click('#transport-end');
  await receiver.has('#now', sent.now);
  await receiver.has('.lab-state', 'Paused');
  expect(await end(receiver)).toEqual(sent);
  await receiver.has('.happened li', 'kill 1');
  expect(await receiver.look(`return root.querySelectorAll('[data-note]').length`)).toBe(0);

  for (const tab of [sender, receiver]) await goTo(tab, 9);
  expect(await end(receiver)).toEqual(await end(sender));
  for (const tab of [sender, receiver]) {
    expect(tab.errors).toEqual([]);
    await tab.driver.close();
  }
});

async function openLab(tab: Tab, address: string): Promise<void> {
  await tab.driver.resize(1280, 1000);
  await tab.open(address);
  await tab.has('#open-title');
  await tab.choose('#language', 'en');
}

async function goTo(tab: Tab, seconds: number): Promise<void> {
  await tab.fill('[name=goto]', String(seconds));
  await tab.driver.press('Enter');
  await tab.has('#now', `${seconds}.000000 s`);
  await tab.has('.lab-state', 'Paused');
}

function end(tab: Tab): Promise<{ now: string; step: string; digest: string }> {
  return tab.look(`
    const [now, step, digest] = ['#now', '#step', '#digest'].map(id => root.querySelector(id).textContent.trim());
    return { now, step, digest };`);
}

/** As a person does it: the button, and then pasted somewhere. */
async function copyLink(tab: Tab): Promise<string> {
  await tab.click('#link');
  await tab.has('#live-region', 'Link copied');
  await tab.fill('[name=line]', '');
  await tab.driver.press('Control+v');
  return tab.until<string>('the link', `return root.querySelector('[name=line]').value`);
}
