/** Every lesson as somebody takes it: by its visible controls, in the real engine, to the same end as its journal tells. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { LESSONS } from '../../src/internal/lesson/all.js';
import type { Lesson } from '../../src/internal/lesson/lesson.js';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { type Language, LANGUAGES, mainButtons, openLesson, stepsDone, words } from './drive/lesson.js';
import { withoutRoom } from './drive/legible.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let site: Site;
let tab: Tab;

eachTab(PAGE, startChromium, async (opened, on) => void ([tab, site] = [opened, on]));

/** Where the world ended, as the journal beside the native tests has it. */
function digestOf({ id }: Lesson): string {
  const journal = readFileSync(new URL(`../../../tests/lessons/${id}.txt`, import.meta.url), 'utf8');
  return /digest (\w{16})\n$/.exec(journal)![1]!;
}

describe.each(LESSONS.map((lesson, index) => ({ lesson, number: index + 1 })))(
  '$number $lesson.id',
  ({ lesson, number }) => {
    const language = LANGUAGES[number % 2]!;
    const speak = async (language: Language) => {
      await tab.choose('#language', language);
      await tab.has('.steps', words(lesson, '1', language));
    };

    test(`is taken by its buttons: ${language}`, async () => {
      const { before, answers, right } = lesson.question;
      await tab.driver.resize(1280, 1000);
      await openLesson(tab, site, number, language, number % 3 === 0 ? 'dark' : 'light');
      for (const index of lesson.steps.keys()) {
        await tab.has('.steps > [aria-current=step]', words(lesson, `${index + 1}`, language));
        expect(await stepsDone(tab)).toBe(index);
        expect(await mainButtons(tab)).toBe(1);
        // One lesson is foretold rightly, the next one not.
        const answer = number % 2 ? right : answers.find(answer => answer !== right)!;
        if (index === before) await tab.click(`[name=lesson-answer][value=${answer}]`);
        await tab.click('#lesson-do');
        await tab.has('.steps .seen', words(lesson, `${index + 1}.seen`, language));
        if (index === before) await tab.has(`.verdict[data-right=${number % 2 ? 'yes' : 'no'}]`);
      }
      await tab.has('.lesson-end');
      expect(await mainButtons(tab)).toBe(1);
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
