/** Moving the Lab's time, over worlds that a test tells what to do: where it stops, and what is told of that. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { FAKE_PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { goTo, openSeed } from './drive/lab.js';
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

describe('time', () => {
  test('plays at every speed, pauses, and says so', async () => {
    await openSeed(tab, site, '42');
    for (const speed of ['0.1', '1', '10', '100']) {
      await tab.choose('#speed', speed);
      const before = Number.parseFloat(await now());
      await tab.click('#transport-play');
      await tab.until('time to pass', `return parseFloat(root.querySelector('#now').textContent) > of`, before);
      await tab.has('.lab-state', 'Playing');
      await tab.click('#transport-pause');
      await tab.has('.lab-state', 'Paused');
    }
    await spoken('Paused at');
    for (const state of ['Playing', 'Paused']) {
      await tab.look(`root.activeElement?.blur()`);
      await tab.driver.press('Space');
      await tab.has('.lab-state', state);
    }
    await tab.choose('#speed', 'fastest');
    await tab.click('#transport-play');
    await tab.has('.lab-state', 'Over');
    await tab.has('.clock', 'every check has passed');
    expect(await tab.look(`return root.querySelector('#transport-play').disabled`)).toBe(true);
    await tab.click('#transport-start');
    await at('0.000000 s');
  });

  test('goes to what is asked for, and says where it stands', async () => {
    await openSeed(tab, site, '42');
    await tab.click('.until button', 'Run');
    await tab.has('.happened li[aria-selected=true]', 'Fault');
    await tab.has('.event-detail', 'command');
    await spoken('Fault');
    await tab.choose('#until', 'HighWatermarkMoved');
    await tab.click('.until form:last-of-type button');
    await tab.has('.happened li[aria-selected=true]', 'High watermark');
    await tab.fill('[name=goto]', '1m 2.5s');
    await tab.driver.press('Enter');
    await at('62.500000 s');
    await tab.fill('[name=goto]', 'noon');
    await tab.driver.press('Enter');
    await tab.has('#goto-wrong', 'This is no moment');
    expect(await now()).toBe('62.500000 s');
  });

  test('the slider stands where the world does when its way is called off', async () => {
    await openSeed(tab, site, '42');
    await tab.look(
      `const lab = labDoor.opened[0];
       const { seek, step } = lab;
       lab.seek = async at => {
         await seek.call(lab, at / 4);
         await new Promise(end => (lab.step = count => (end(), step.call(lab, count))));
         return lab.state();
       };
       root.querySelector('#slider').focus();`,
    );
    await tab.driver.press('End');
    await at('15.000000 s');
    await tab.click('#stop-here');
    await tab.has('.lab-state', 'Paused');
    expect(await tab.look(`return root.querySelector('#slider').value`)).toBe('15000000');
  });

  test('a long way shows how far it is, and can be called off', async () => {
    await openSeed(tab, site, '42');
    await tab.look(
      `const lab = labDoor.opened[0];
       const { seek } = lab;
       lab.seek = async at => { await seek.call(lab, at / 4); return new Promise(() => {}); };`,
    );
    await tab.fill('[name=goto]', '40');
    await tab.driver.press('Enter');
    await tab.has('.going', 'On the way to 40.000 s');
    await tab.until(
      'a quarter of the way',
      `const bar = root.querySelector('.going progress'); return bar.value / bar.max > 0.24 && bar.value / bar.max < 0.26`,
    );
    await tab.has('.happened li', 'Broker 1');
    await tab.click('#stop-here');
    await tab.until('the bar to go', `return root.querySelector('.going') === null`);
    await at('10.000000 s');
    await spoken('Paused at 10.000 s');
  });
});

test('a broken invariant is told in full, and leads to what it means', async () => {
  await openSeed(tab, site, '13');
  await tab.click('#transport-end');
  await tab.has('.violation', 'Invariant S1 is broken');
  await tab.has('.violation', 'Recovery after any crash');
  await tab.has('.violation', 'promised up to 42');
  await spoken('Invariant S1 is broken at');
  expect(await violations(tab)).toEqual([]);
  await tab.screenshot('lab-violation');
  await tab.click('.violation button');
  await tab.until('its row', `return root.activeElement?.dataset.code === 'S1'`);
  await tab.choose('#language', 'zh-Hans');
  await tab.has('.violation', '不变量 S1 被破坏');
  await tab.has('.violation', '恢复后得到的都是已追加批次的一个前缀');
  await tab.choose('#language', 'en');
});

test('an engine that stops says so, and opens again', async () => {
  await openSeed(tab, site, '42');
  await tab.look(
    `labDoor.opened[0].stepUntil = () => Promise.reject({ code: 'closed', detail: 'the engine has ended' });`,
  );
  await tab.click('#transport-play');
  await tab.has('.banner.alarm', 'The engine stopped');
  await tab.has('.banner.alarm', 'The engine has ended');
  await tab.click('.banner.alarm button');
  await tab.until(
    'a second world',
    `return labDoor.opened.length === 2 && root.querySelector('.banner.alarm') === null`,
  );
});

test('what the world did is listed though the others have done much since', async () => {
  await openSeed(tab, site, '42');
  await goTo(tab, 12);
  await tab.has('.happened:not(:has([data-who=world]))');
  await tab.click('label:has([name=events-who][value=world])');
  await tab.has('.happened [data-name=fault]');
});
