/** All lessons, and which of them somebody came through. */

import { html, nothing } from 'lit';
import type { Changing } from '../../changing.js';
import { LESSONS } from '../../lesson/all.js';
import type { Lessons } from '../../lesson/lessons.js';
import { text } from '../../locale.js';
import { failureWords } from '../fragments.js';
import { Part } from '../part.js';
import { lessonWords, prose } from './prose.js';

export class LessonList extends Part {
  static override properties = { lessons: { attribute: false } };
  declare lessons: Lessons;

  protected override sources(): Changing[] {
    return [this.lessons, this.lessons.lab];
  }

  override render() {
    const { finished, lab, address } = this.lessons;
    if (lab.isOpening || (address !== '#lessons' && !lab.failure))
      return html`<p class="empty">${text('lesson.opening')}</p>`;
    // With no lesson asked for, it is of something that the Lab was to open.
    const failure = address === '#lessons' ? undefined : lab.failure;
    const next = LESSONS.findIndex((_, index) => !finished.has(index + 1)) + 1;
    return html`
      <section class="card lessons" aria-labelledby="lessons-title">
        <h2 id="lessons-title" tabindex="-1">${text('lesson.list')}</h2>
        <p class="lead">${text('lesson.lead')}</p>
        ${failure ? html`<p class="failure">${failureWords(failure)}</p>` : nothing}
        <ol>
          ${LESSONS.map((lesson, index) => {
            const number = index + 1;
            const isFinished = finished.has(number);
            return html`<li ?data-finished=${isFinished} ?data-next=${number === next}>
              <a href="#lesson/${number}">
                <span class="number" aria-hidden="true">${isFinished ? '✓' : number}</span>
                <span class="name">
                  <strong>${lessonWords(lesson, 'title')}</strong>
                  ${isFinished ? html`<span class="visually-hidden">${text('lesson.finished')}</span>` : nothing}
                  <span class="quiet-words">${prose(lessonWords(lesson, 'ask'))}</span>
                </span>
              </a>
            </li>`;
          })}
        </ol>
      </section>
    `;
  }
}
