/** Every lesson as somebody takes it: by its visible controls, in the real engine, to the same end as its journal tells. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { LESSONS } from '../../src/internal/lesson/all.js';
import type { Lesson } from '../../src/internal/lesson/lesson.js';
import { lessonEn } from '../../src/internal/locale/lesson/en.js';
import { lessonZhHans } from '../../src/internal/locale/lesson/zh-Hans.js';
import type { Message } from '../../src/internal/locale.js';
import { writeLink } from '../../src/internal/link.js';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { plainOnlyIn } from './drive/effort.js';
import { openWithWork, THREE_BROKERS } from './drive/lab.js';
import { cutOff, smallTargets, unseenFocus, withoutRoom } from './drive/legible.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const WORDS: Record<string, Record<string, Message>> = { en: lessonEn, 'zh-Hans': lessonZhHans };
type Language = 'en' | 'zh-Hans';
const LANGUAGES: Language[] = ['en', 'zh-Hans'];

let site: Site;
let tab: Tab;

eachTab(PAGE, startChromium, async (opened, on) => void ([tab, site] = [opened, on]));

async function open(number: number, language: Language, theme = 'light'): Promise<void> {
  await tab.open(`${site.origin}/#lesson/${number}`);
  await tab.has('#language');
  await tab.choose('#language', language);
  await tab.choose('#theme', theme);
  await tab.has('#lesson-title', words(LESSONS[number - 1]!, 'title', language));
}

async function openFirst(): Promise<void> {
  await open(1, 'en');
  await tab.has('#lesson-do:not(:disabled)');
}

async function takeStep(index: number, question: Lesson['question']): Promise<void> {
  if (index === question.before) await tab.click('[name=lesson-answer]');
  await tab.click('#lesson-do');
  await tab.has(`.steps > :nth-child(${index + 1}) .seen`);
}

function words({ id }: Lesson, key: string, language: Language): string {
  return String(WORDS[language]![`lesson.${id}.${key}`]).replaceAll('`', '');
}

/** What is next is never in doubt: of all the buttons one is the main one. */
const mainButtons = () =>
  tab.look<number>(`return [...root.querySelectorAll('main .primary')].filter(e => e.checkVisibility()).length`);

const done = () => tab.look<number>(`return root.querySelectorAll('.steps > [data-done]').length`);

/** Where the world ended, as the journal beside the native tests has it. */
function digestOf({ id }: Lesson): string {
  const journal = readFileSync(new URL(`../../../tests/lessons/${id}.txt`, import.meta.url), 'utf8');
  return /digest (\w{16})\n$/.exec(journal)![1]!;
}

describe.each(LESSONS.map((lesson, index) => ({ lesson, number: index + 1 })))(
  '$number $lesson.id',
  ({ lesson, number }) => {
    const language = LANGUAGES[number % 2]!;
    const speak = async (language: (typeof LANGUAGES)[number]) => {
      await tab.choose('#language', language);
      await tab.has('.steps', words(lesson, '1', language));
    };

    test(`is taken by its buttons: ${language}`, async () => {
      const { before, answers, right } = lesson.question;
      await tab.driver.resize(1280, 1000);
      await open(number, language, number % 3 === 0 ? 'dark' : 'light');
      for (const index of lesson.steps.keys()) {
        await tab.has('.steps > [aria-current=step]', words(lesson, `${index + 1}`, language));
        expect(await done()).toBe(index);
        expect(await mainButtons()).toBe(1);
        // One lesson is foretold rightly, the next one not.
        const answer = number % 2 ? right : answers.find(answer => answer !== right)!;
        if (index === before) await tab.click(`[name=lesson-answer][value=${answer}]`);
        await tab.click('#lesson-do');
        await tab.has('.steps .seen', words(lesson, `${index + 1}.seen`, language));
        if (index === before) await tab.has(`.verdict[data-right=${number % 2 ? 'yes' : 'no'}]`);
      }
      await tab.has('.lesson-end');
      expect(await mainButtons()).toBe(1);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`lesson-${number}-${language}`);
      await speak(LANGUAGES[(number + 1) % 2]!);
      expect(await withoutRoom(tab)).toEqual([]);
      await speak(language);

      await tab.click('.lesson-end a:last-child');
      await tab.has('#digest', digestOf(lesson));
      // Nobody is led back to what is finished.
      await tab.click('.homes a', language === 'en' ? 'Lessons' : '课程');
      await tab.has('.lessons [data-finished]', words(lesson, 'title', language));
      expect(tab.errors).toEqual([]);
    });
  },
);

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
  await open(number, LANGUAGES[number % 2]!);
  for (const index of steps.keys()) await takeStep(index, question);
  const isInSight = `const e = root.querySelector(of), { x, y, width, height } = e.getBoundingClientRect();
    return e.contains(root.elementFromPoint(x + width / 2, y + height / 2));`;
  await tab.until(`${selector} in sight`, isInSight, selector);
  expect(await violations(tab)).toEqual([]);
});

test.each([2, 15])('on a phone, the long logs of lesson %i need no scrolling sideways', async number => {
  const { steps, question } = LESSONS[number - 1]!;
  const beyond = `return Math.max(...[...root.querySelectorAll('.log-map .scroll')].map(e => e.scrollWidth - e.clientWidth))`;
  await tab.driver.resize(390, 800);
  await open(number, LANGUAGES[number % 2]!);
  for (const index of steps.keys()) {
    await takeStep(index, question);
    await tab.screenshot(`lesson-${number}-phone-step-${index + 1}`, false);
    expect(await tab.look(beyond)).toBe(0);
  }
  expect(await violations(tab)).toEqual([]);
});

test('by keyboard alone, and what was learned is kept', async () => {
  await tab.driver.resize(1280, 1000);
  await tab.open(`${site.origin}/#lessons`);
  await tab.has('#lessons-title');
  await tab.choose('#language', 'en');
  await tab.tabTo('.lessons a');
  await tab.driver.press('Enter');
  await tab.has('#lesson-do:not(:disabled)');
  const { steps, question } = LESSONS[0]!;
  await tab.tabTo('#lesson-do');
  for (const index of steps.keys()) {
    // The focus goes on by itself: to the next button, or to the question.
    if (index === question.before) {
      await tab.until('the question', `return root.activeElement?.name === 'lesson-answer'`);
      await tab.driver.press('ArrowDown');
      await tab.tabTo('#lesson-do');
    } else await tab.until('the next button', `return root.activeElement?.id === 'lesson-do'`);
    await tab.driver.press('Enter');
    await tab.until('the step', `return root.querySelectorAll('.steps > [data-done]').length === of`, index + 1);
  }
  await tab.until('the next lesson', `return root.activeElement?.id === 'lesson-next'`);
  await tab.driver.press('Enter');
  await tab.has('#lesson-title', words(LESSONS[1]!, 'title', 'en'));
  await tab.driver.reload();
  await tab.has('#lesson-title', words(LESSONS[1]!, 'title', 'en'));
  await tab.click('.place a');
  await tab.has('.lessons [data-finished]', words(LESSONS[0]!, 'title', 'en'));
});

test('what is done by hand counts as well, and nothing counts before it is done', async () => {
  await openFirst();
  await tab.click('#transport-step');
  expect(await done()).toBe(0);
  await tab.click('.lesson .place a');
  await tab.click('.lessons a');
  await tab.has('#lesson-do:not(:disabled)');
  await tab.click('#lesson-do');
  await tab.has('.steps > [data-done]');
  await tab.click('#transport-start');
  await tab.has('#now', '0.000000 s');
  expect(await done()).toBe(1);
  await tab.click('#lesson-again');
  await tab.until('the beginning', `return root.querySelectorAll('.steps > [data-done]').length === 0`);
});

test('after an engine that stopped, the lesson is opened again with its world', async () => {
  await open(1, 'en');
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
  expect(await done()).toBe(0);
  await tab.click('#lesson-do');
  await tab.has('.steps > [data-done]');
});

test('after an engine that stopped, a lesson asks before it begins again without a fork', async () => {
  await openFirst();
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
  await openFirst();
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
  await openFirst();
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
  expect(await done()).toBe(1);
  await tab.click('.place a');
  await tab.look('location.hash = of', await writeLink('ottla 1\nseed 7\n'));
  await tab.has('.about', 'Seed 7');
  await tab.look(`location.hash = '#lesson/1'`);
  await tab.has('#lesson-do:not(:disabled)');
  expect(await done()).toBe(0);
});

test('a lesson whose world has given way to another is not shown again, not for a moment', async () => {
  await openFirst();
  await takeStep(0, LESSONS[0]!.question);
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
  await openFirst();
  await tab.click('.place a');
  await tab.until('the title of the list', `return root.activeElement?.id === 'lessons-title'`);
  await tab.look(`location.hash = '#lab'`);
  await tab.until('the title of the Lab', `return root.activeElement?.matches('[data-home=lab] h2')`);
});

test('time stands still behind the list', async () => {
  await openFirst();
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

describe('as it looks', () => {
  for (const language of plainOnlyIn('zh-Hans', LANGUAGES))
    test(`on a phone, light and dark: ${language}`, async () => {
      await tab.driver.resize(360, 780);
      await open(5, language);
      for (let step = 0; step < 4; step++) {
        await tab.click('#lesson-do:not(:disabled)');
        await tab.until('the step', `return root.querySelectorAll('.steps > [data-done]').length === of`, step + 1);
      }
      for (const theme of ['light', 'dark']) {
        await tab.choose('#theme', theme);
        expect(await mainButtons()).toBe(1);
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
    await open(3, 'en');
    expect(await unseenFocus(tab, 40)).toEqual([]);
  });
});
