/** A lesson that is left, broken off or come back to: it goes on in its own world, or asks, or begins again. */

import { expect, test } from 'vitest';
import { LESSONS } from '../../src/internal/lesson/all.js';
import { writeLink } from '../../src/internal/link.js';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { openWithWork, THREE_BROKERS } from './drive/lab.js';
import { openFirst, openLesson, stepsDone, takeStep } from './drive/lesson.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let site: Site;
let tab: Tab;

eachTab(PAGE, startChromium, async (opened, on) => void ([tab, site] = [opened, on]));

test('what is done by hand counts as well, and nothing counts before it is done', async () => {
  await openFirst(tab, site);
  await tab.click('#transport-step');
  expect(await stepsDone(tab)).toBe(0);
  await tab.click('.lesson .place a');
  await tab.click('.lessons a');
  await tab.has('#lesson-do:not(:disabled)');
  await tab.click('#lesson-do');
  await tab.has('.steps > [data-done]');
  await tab.click('#transport-start');
  await tab.has('#now', '0.000000 s');
  expect(await stepsDone(tab)).toBe(1);
  await tab.click('#lesson-again');
  await tab.until('the beginning', `return root.querySelectorAll('.steps > [data-done]').length === 0`);
});

test('after an engine that stopped, the lesson is opened again with its world', async () => {
  await openLesson(tab, site, 1, 'en');
  await tab.click('#lesson-do:not(:disabled)');
  await tab.has('.steps > [data-done]');
  await tab.look(
    `const { step } = ottla.Lab.prototype;
     ottla.Lab.prototype.step = async () => {
       ottla.Lab.prototype.step = step;
       throw { code: 'closed' };
     };`,
  );
  await tab.click('#transport-step');
  await tab.click('.banner.alarm button');
  await tab.has('main:not(:has(.banner.alarm)) #lesson-do:not(:disabled)');
  expect(await stepsDone(tab)).toBe(0);
  await tab.click('#lesson-do');
  await tab.has('.steps > [data-done]');
});

test('after an engine that stopped, a lesson asks before it begins again without a fork', async () => {
  await openFirst(tab, site);
  await tab.click('.homes a', 'Lab');
  await tab.click('#fork');
  await tab.has('.branches');
  await tab.click('.homes a', 'Lessons');
  await tab.has('#lesson-do');
  await tab.look(`ottla.Lab.prototype.step = () => Promise.reject({ code: 'closed' })`);
  await tab.click('#transport-step');
  await tab.click('.banner.alarm button');
  await tab.has('#discard-title');
});

test('who is back before a link has opened goes on with the lesson', async () => {
  await openFirst(tab, site);
  await tab.look(
    `const { open } = ottla.Lab;
     const isBack = new Promise(back => (globalThis.back = back));
     await new Promise(asked => {
       ottla.Lab.open = text => (asked(), (globalThis.opened = isBack.then(() => open(text))));
       location.hash = of;
     });
     history.back();`,
    await writeLink('ottla 1\nseed 7\n'),
  );
  await tab.has('#lesson-do');
  await tab.look('back(); await opened');
  await tab.click('#lesson-do');
  await tab.has('.steps > [data-done]');
  expect(await tab.text('.lab-state')).not.toContain('Seed 7');
});

test('a lesson that is asked for again while it opens is taken in the newest world', async () => {
  await openFirst(tab, site);
  await tab.look(
    `const { open } = ottla.Lab;
     globalThis.held = [];
     ottla.Lab.open = text => new Promise(opened => held.push(async () => opened(await open(text))));`,
  );
  await tab.click('.place a');
  await tab.click('.lessons a');
  await tab.click('#lesson-again');
  await tab.until('one world on its way', 'return held.length === 1');
  await tab.look('history.back()');
  await tab.until('the list', `return location.hash === '#lessons'`);
  await tab.look('history.forward()');
  await tab.until('another', 'return held.length === 2');
  await tab.look('for (const letGo of held) await letGo()');
  await tab.click('#lesson-do');
  await tab.has('.steps > [data-done]');
});

test('who is back in the Lab before the lessons are loaded keeps its world', async () => {
  const link = await writeLink('ottla 1\nseed 7\n');
  await tab.open(`${site.origin}/${link}`);
  await tab.has('#now');
  await tab.look(`location.hash = '#lesson/3'; location.hash = of`, link);
  await tab.until('the lessons', `return performance.getEntries().some(({ name }) => name.includes('/lessons-'))`);
  await tab.click('#transport-step');
  await tab.has('.open[aria-busy=false]');
  expect(await tab.look('return location.hash')).toBe(link);
});

test('going back from a lesson to the Lab leaves the way forward', async () => {
  await tab.open(`${site.origin}/#lab`);
  await tab.click('.homes a[href="#lessons"]');
  await tab.click('.lessons a');
  await tab.has('#lesson-do:not(:disabled)');
  const length = await tab.look('return history.length');
  await tab.look('history.go(-2)');
  await tab.until('the address of the world', `return location.hash.startsWith('#s=')`);
  expect(await tab.look('return history.length')).toBe(length);
  await tab.look('history.go(2)');
  await tab.has('#lesson-do');
});

test('from a damaged link one step leads back to the lessons', async () => {
  await tab.open(`${site.origin}/#lessons`);
  await tab.has('.lessons');
  await tab.look(`location.hash = '#s=1.broken'`);
  await tab.has('#open-failure');
  expect(await tab.look('return location.hash')).toBe('#s=1.broken');
  await tab.look('history.back()');
  await tab.has('.lessons');
});

test('a lesson goes on after a look at the list, as long as its world is open', async () => {
  await tab.open(`${site.origin}/#lessons`);
  await tab.click('.lessons a');
  await tab.click('#lesson-do:not(:disabled)');
  await tab.has('.steps > [data-done]');
  await tab.look('history.back()');
  await tab.has('.lessons');
  await tab.look('history.forward()');
  await tab.has('#lesson-do:not(:disabled)');
  expect(await stepsDone(tab)).toBe(1);
  await tab.click('.place a');
  await tab.look('location.hash = of', await writeLink('ottla 1\nseed 7\n'));
  await tab.has('.about', 'Seed 7');
  await tab.look(`location.hash = '#lesson/1'`);
  await tab.has('#lesson-do:not(:disabled)');
  expect(await stepsDone(tab)).toBe(0);
});

test('a lesson whose world has given way to another is not shown again, not for a moment', async () => {
  await openFirst(tab, site);
  await takeStep(tab, 0, LESSONS[0]!.question);
  await tab.look('location.hash = of', await writeLink('ottla 1\nseed 7\n'));
  await tab.has('.about', 'Seed 7');
  await tab.look(`
    globalThis.mostDone = 0;
    const count = () => (mostDone = Math.max(mostDone, root.querySelectorAll('.steps > [data-done]').length));
    new MutationObserver(count).observe(root, { childList: true, subtree: true });
    location.hash = '#lesson/1';`);
  await tab.has('#lesson-do:not(:disabled)');
  expect(await tab.look('return mostDone')).toBe(0);
});

test('who leaves a lesson reads on at the title of what comes', async () => {
  await openFirst(tab, site);
  await tab.click('.place a');
  await tab.until('the title of the list', `return root.activeElement?.id === 'lessons-title'`);
  await tab.look(`location.hash = '#lab'`);
  await tab.until('the title of the Lab', `return root.activeElement?.matches('[data-home=lab] h2')`);
});

test('time stands still behind the list', async () => {
  await openFirst(tab, site);
  await tab.click('#transport-play');
  await tab.has('.lab-state[data-tone=playing]');
  await tab.click('.place a');
  await tab.has('.lessons');
  expect(await tab.text('.lab-state')).not.toContain('Playing');
});

test.each(['a command', 'a fork'] as const)(
  'a lesson asks before it takes the place of a world with %s',
  async work => {
    const begin = async () => {
      await tab.look(`location.hash = '#lessons'`);
      await tab.click('.lessons a');
    };
    await openWithWork(tab, site, work);
    const digest = await tab.text('#digest');
    await begin();
    await tab.until('the question', `return root.activeElement?.matches('ottla-discard-question h2')`);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('lesson-question');
    await tab.click('#discard-no');
    await tab.has('#digest', digest);
    await begin();
    await tab.click('#discard-yes');
    // What a lesson does is nobody's work, and neither is a world that was only looked at.
    await tab.click('#lesson-do');
    await tab.has('.steps > [data-done]');
    await tab.click('#lesson-again');
    await tab.has('.steps:not(:has([data-done]))');
    await tab.look('location.hash = of', THREE_BROKERS);
    await tab.click('#transport-step');
    await begin();
    await tab.has('#lesson-do:not(:disabled)');
    expect(tab.errors).toEqual([]);
  },
);
