/** Commands and forks in the Lab, over worlds that a test tells what to do, and how they are taken elsewhere. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { writeLink } from '../../src/internal/link.js';
import { FAKE_PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { goTo, openLab, openSeed } from './drive/lab.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let site: Site;
let tab: Tab;

eachTab(FAKE_PAGE, startChromium, async (opened, on) => {
  [tab, site] = [opened, on];
  await tab.driver.resize(1280, 900);
});
afterEach(() => expect(tab.errors).toEqual([]));

const now = () => tab.look<string>(`return root.querySelector('#now').textContent.trim()`);
const at = (moment: string) => tab.has('#now', moment);
const spoken = (words: string) => tab.has('#live-region', words);

async function downloaded(name: string): Promise<string> {
  const end = Date.now() + 10_000;
  while (!readdirSync(site.browser.downloads).includes(name)) {
    if (Date.now() > end) throw new Error(`${name} was not saved`);
    await new Promise(later => setTimeout(later, 20));
  }
  return join(site.browser.downloads, name);
}

test('what is broken is written down, goes into the file and the link, and comes back from both', async () => {
  await openSeed(tab, site, '42');
  await goTo(tab, 5);
  await tab.fill('[name=duration]', '300 ms');
  await tab.has('#line-kill', 'kill 1 for 300ms');
  await tab.click('#break-kill');
  await tab.has('.break .done', 'kill 1 for 300ms');
  await tab.has('.happened li', 'Fault K1: kill 1 for 300ms');
  await tab.has('.broker-state', 'down');
  await tab.fill('[name=line]', 'smash 1');
  await tab.driver.press('Enter');
  await tab.has('#line-failure', 'nobody knows how to `smash`');
  await tab.fill('[name=line]', 'produce orders k v acks=all；heal');
  await tab.driver.press('Enter');
  await tab.has('.break .done', 'produce orders k v acks=all;heal');

  const savedAt = await now();
  await tab.click('#save');
  await spoken('Journal saved');
  const file = await downloaded('ottla-seed-42.txt');
  expect(readFileSync(file, 'utf8')).toContain('at 5s kill 1 for 300ms\n');

  await tab.click('#link');
  await spoken('Link copied');
  await tab.fill('[name=line]', '');
  await tab.driver.press('Control+v');
  const link = await tab.look<string>(`return root.querySelector('[name=line]').value`);
  expect(link).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/#s=1\.[\w-]+$/);

  await tab.click('#draw');
  await tab.click('#discard-yes');
  await tab.until('another world', `return !root.querySelector('.break .done')`);
  for (const way of [
    () => tab.driver.upload('#lab-file', file),
    () => tab.look('location.hash = of', new URL(link).hash),
  ]) {
    await openSeed(tab, site, '1');
    await way();
    await tab.has('.lab-state', 'Seed 42');
    await tab.click('#transport-end');
    await at(savedAt);
    await tab.has('.happened li', 'kill 1 for 300ms');
  }
});

test('a link that is long is warned of', async () => {
  await openSeed(tab, site, '42');
  const lines = Array.from({ length: 900 }, (_, line) => `at ${line}s produce orders ${Math.sin(line)} v`).join('\n');
  await tab.look(`labDoor.opened[0].journal = async () => of`, `ottla 1\nseed 42\n${lines}\n`);
  await tab.click('#link');
  await tab.has('.notice', 'may cut it');
  await tab.look(`labDoor.opened[0].journal = async () => 'x'.repeat(70_000)`);
  await tab.click('#link');
  await tab.has('.notice', 'larger than 64 KiB');
});

test('a fork goes its own way beside the original, and the two are compared', async () => {
  await openSeed(tab, site, '42');
  await goTo(tab, 5);
  await tab.click('#fork');
  await tab.has('.branches', 'Fork 1');
  await tab.has('[data-branch="0"]', 'same as shown');
  await tab.click('#break-kill');
  await tab.has('.break .done', 'kill 1');
  await goTo(tab, 9);
  await tab.has('[data-branch="0"]', 'at another moment');
  await tab.click('#align');
  await tab.has('[data-branch="0"]', '≠ differs');
  await tab.screenshot('lab-fork');
  await tab.click('#back-to-original');
  await tab.until('the original', `return root.querySelector('[data-branch="0"]').hasAttribute('data-shown')`);
  expect(await tab.look(`return root.querySelector('.broker-state').textContent`)).toContain('serving');
  await tab.click('[data-branch="1"] button', 'Close');
  await tab.click('#discard-yes');
  await tab.until('one course', `return root.querySelector('.branches') === null`);
});

test('what was aimed at and done in one world is not left over in the next', async () => {
  await openLab(tab, site, await writeLink('ottla 1\nseed 42\nbrokers 3\n'));
  await tab.choose('.break [name=broker]', '3');
  await tab.click('#break-kill');
  await tab.has('.break .done', 'kill 3');
  await tab.fill('[name=seed]', '5');
  await tab.driver.press('Enter');
  await tab.click('#discard-yes');
  await tab.has('.lab-state', 'Seed 5');
  expect(await tab.text('#line-kill')).toBe('kill 1 for 2s');
  expect(await tab.text('.break')).not.toContain('Done at');
});

test('the focus is not lost with a button that has done its work', async () => {
  async function pressed(button: string, until: string, words?: string): Promise<string> {
    await tab.look('root.querySelector(of).focus()', button);
    await tab.driver.press('Enter');
    await tab.has(until, words);
    // The browser takes the focus from what is disabled when it draws.
    return tab.look(
      `for (const _ of [1, 2]) await new Promise(requestAnimationFrame);
       return root.activeElement?.id ?? 'nowhere';`,
    );
  }
  await openSeed(tab, site, '42');
  await tab.look(
    `const lab = labDoor.opened[0];
     const { command } = lab;
     lab.command = line => new Promise(later => setTimeout(later, 100)).then(() => command.call(lab, line));`,
  );
  expect([
    await pressed('#transport-end', '.lab-state', 'Over'),
    await pressed('#transport-start', '#transport-start:disabled'),
    await pressed('#break-kill', '.break .done'),
    await pressed('#fork', '.branches'),
    await pressed('#break-pause', '.break .done', 'pause'),
    await pressed('#back-to-original', '[data-branch="0"][data-shown]'),
    await pressed('[data-branch="1"] button:last-child', '.discard'),
    await pressed('#discard-yes', 'main:not(:has(.branches))'),
  ]).toEqual(['slider', 'slider', 'break-kill', 'fork', 'break-pause', 'branches-title', 'discard-title', 'slider']);
  await pressed('#draw', '.discard');
  await pressed('#discard-yes', '#now', '0.000000 s');
  await pressed('#fork', '.branches');
  expect(await pressed('[data-branch="1"] button:last-child', 'main:not(:has(.branches))')).toBe('slider');
});

test('what the map cannot have done is told', async () => {
  await openLab(tab, site, await writeLink('ottla 1\nseed 42\nbrokers 3\n'));
  await tab.has('.member');
  await tab.look(
    `labDoor.opened[0].command = () => Promise.reject({ code: 'closed', detail: 'the engine has ended' })`,
  );
  await tab.click('.member .danger');
  await tab.has('.notice', 'The engine has ended');
});
