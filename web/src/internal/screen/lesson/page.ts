/** Which parts a lesson shows, and in which order a reader and the keyboard meet them. */

import { html, type TemplateResult } from 'lit';
import { LESSONS } from '../../lesson/all.js';
import type { Course } from '../../lesson/course.js';
import type { Lessons } from '../../lesson/lessons.js';
import { text } from '../../locale.js';
import { ClientList } from './client-list.js';
import { LessonList } from './lesson-list.js';
import { LessonPanel } from './lesson-panel.js';
import { LogMap } from './log-map.js';
import { lessonWords } from './prose.js';
import { RequestTimes } from './request-times.js';

export const LESSON_SCREENS: Record<string, CustomElementConstructor> = {
  'ottla-client-list': ClientList,
  'ottla-lesson-list': LessonList,
  'ottla-lesson-panel': LessonPanel,
  'ottla-log-map': LogMap,
  'ottla-request-times': RequestTimes,
};

export function lessonPage(lessons: Lessons): TemplateResult {
  const { lab, course } = lessons;
  if (lessons.waiting !== undefined) return question(lessons, lessons.waiting);
  if (!course)
    return html`
      <ottla-notice-list .notices=${lab.notices}></ottla-notice-list>
      <ottla-lesson-list .lessons=${lessons}></ottla-lesson-list>
    `;
  return html`
    <ottla-notice-list .notices=${lab.notices}></ottla-notice-list>
    <div class="columns lesson-columns">
      <div class="column"><ottla-lesson-panel .lessons=${lessons} .course=${course}></ottla-lesson-panel></div>
      <div class="column">
        ${picture(lessons, course)}
        <ottla-client-list .course=${course}></ottla-client-list>
        <ottla-violation-note .lab=${lab} .reopen=${() => lessons.open(course.number)}></ottla-violation-note>
        <p class="quiet-words">${text('lesson.closer')}</p>
        <ottla-transport .lab=${lab} .isBeside=${true}></ottla-transport>
        <ottla-event-list .lab=${lab}></ottla-event-list>
        <ottla-event-detail .lab=${lab}></ottla-event-detail>
      </div>
    </div>
  `;
}

/** What the steps speak of. It stays in sight. */
function picture({ lab }: Lessons, course: Course): TemplateResult {
  if (course.lesson.isOfQuorum) return html`<ottla-world-map .lab=${lab}></ottla-world-map>`;
  if (course.lesson.isOfRequests) return html`<ottla-request-times .course=${course}></ottla-request-times>`;
  return html`<ottla-log-map .course=${course}></ottla-log-map>`;
}

function question({ lab }: Lessons, number: number): TemplateResult {
  const words = text('lesson.replace.words', { title: lessonWords(LESSONS[number - 1]!, 'title') });
  const asked = { words, no: text('lesson.replace.no'), yes: text('lesson.replace.yes') };
  return html`<ottla-discard-question .lab=${lab} .asked=${asked}></ottla-discard-question>`;
}
