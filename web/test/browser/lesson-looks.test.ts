/** Lessons as they look, most of all on a phone. */

import { expect, test } from 'vitest';
import { LESSONS } from '../../src/internal/lesson/all.js';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { plainOnlyIn } from './drive/effort.js';
import { cutOff, smallTargets, unseenFocus } from './drive/legible.js';
import { LANGUAGES, mainButtons, openLesson, takeStep } from './drive/lesson.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let site: Site;
let tab: Tab;

eachTab(PAGE, startChromium, async (opened, on) => void ([tab, site] = [opened, on]));

test.each([
  [3, '.log-map [data-broker="4"] th'],
  [7, '.request-times tbody tr:last-child td'],
  [8, '.log-map td:last-child'],
  [12, '.log-map [data-partition="3"] td'],
  [13, '.committed'],
  [16, '.positions tbody tr:last-child td'],
])('on a phone, what lesson %i is about is in sight at its last step', async (number, selector) => {
  const { steps, question } = LESSONS[number - 1]!;
  await tab.driver.resize(390, 800);
  await openLesson(tab, site, number, LANGUAGES[number % 2]!);
  for (const index of steps.keys()) await takeStep(tab, index, question);
  const isInSight = `const e = root.querySelector(of), { x, y, width, height } = e.getBoundingClientRect();
    return e.contains(root.elementFromPoint(x + width / 2, y + height / 2));`;
  await tab.until(`${selector} in sight`, isInSight, selector);
  expect(await violations(tab)).toEqual([]);
});

test.each([2, 15])('on a phone, the long logs of lesson %i need no scrolling sideways', async number => {
  const { steps, question } = LESSONS[number - 1]!;
  const beyond = `return Math.max(...[...root.querySelectorAll('.log-map .scroll')].map(e => e.scrollWidth - e.clientWidth))`;
  await tab.driver.resize(390, 800);
  await openLesson(tab, site, number, LANGUAGES[number % 2]!);
  for (const index of steps.keys()) {
    await takeStep(tab, index, question);
    await tab.screenshot(`lesson-${number}-phone-step-${index + 1}`, false);
    expect(await tab.look(beyond)).toBe(0);
  }
  expect(await violations(tab)).toEqual([]);
});

for (const language of plainOnlyIn('zh-Hans', LANGUAGES))
  test(`on a phone, light and dark: ${language}`, async () => {
    await tab.driver.resize(360, 780);
    await openLesson(tab, site, 5, language);
    for (let step = 0; step < 4; step++) {
      await tab.click('#lesson-do:not(:disabled)');
      await tab.until('the step', `return root.querySelectorAll('.steps > [data-done]').length === of`, step + 1);
    }
    for (const theme of ['light', 'dark']) {
      await tab.choose('#theme', theme);
      expect(await mainButtons(tab)).toBe(1);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`lesson-phone-${language}-${theme}`);
    }
    expect(await cutOff(tab, 'pre, .happened, svg, .log-map table')).toEqual([]);
    expect(await smallTargets(tab)).toEqual([]);
    await tab.click('.lesson .place a');
    await tab.has('.lessons');
    expect(await violations(tab)).toEqual([]);
    expect(await cutOff(tab, 'pre')).toEqual([]);
    await tab.screenshot(`lessons-phone-${language}`);
  });

test('the focus is seen', async () => {
  await openLesson(tab, site, 3, 'en');
  expect(await unseenFocus(tab, 40)).toEqual([]);
});
