/** Ways through a lesson that many of its tests take. */

import { LESSONS } from '../../../src/internal/lesson/all.js';
import type { Lesson } from '../../../src/internal/lesson/lesson.js';
import { lessonEn } from '../../../src/internal/locale/lesson/en.js';
import { lessonZhHans } from '../../../src/internal/locale/lesson/zh-Hans.js';
import type { Message } from '../../../src/internal/locale.js';
import type { Site } from './site.js';
import type { Tab } from './tab.js';

export const LANGUAGES = ['en', 'zh-Hans'] as const;
export type Language = (typeof LANGUAGES)[number];

const WORDS: Record<Language, Record<string, Message>> = { en: lessonEn, 'zh-Hans': lessonZhHans };

export function words({ id }: Lesson, key: string, language: Language): string {
  return String(WORDS[language][`lesson.${id}.${key}`]).replaceAll('`', '');
}

export async function openLesson(
  tab: Tab,
  site: Site,
  number: number,
  language: Language,
  theme = 'light',
): Promise<void> {
  await tab.open(`${site.origin}/#lesson/${number}`);
  await tab.has('#language');
  await tab.choose('#language', language);
  await tab.choose('#theme', theme);
  await tab.has('#lesson-title', words(LESSONS[number - 1]!, 'title', language));
}

export async function openFirst(tab: Tab, site: Site): Promise<void> {
  await openLesson(tab, site, 1, 'en');
  await tab.has('#lesson-do:not(:disabled)');
}

export async function takeStep(tab: Tab, index: number, question: Lesson['question']): Promise<void> {
  if (index === question.before) await tab.click('[name=lesson-answer]');
  await tab.click('#lesson-do');
  await tab.has(`.steps > :nth-child(${index + 1}) .seen`);
}

/** What is next is never in doubt: of all the buttons one is the main one. */
export function mainButtons(tab: Tab): Promise<number> {
  return tab.look(`return [...root.querySelectorAll('main .primary')].filter(e => e.checkVisibility()).length`);
}

export function stepsDone(tab: Tab): Promise<number> {
  return tab.look(`return root.querySelectorAll('.steps > [data-done]').length`);
}
