/** In the place of a lesson that would throw away what somebody did in the Lab. */

import { html } from 'lit';
import type { Changing } from '../../changing.js';
import { LESSONS } from '../../lesson/all.js';
import type { Lessons } from '../../lesson/lessons.js';
import { text } from '../../locale.js';
import { Part } from '../part.js';
import { lessonWords } from './prose.js';

export class LessonQuestion extends Part {
  static override properties = { lessons: { attribute: false } };
  declare lessons: Lessons;

  protected override sources(): Changing[] {
    return [this.lessons];
  }

  override render() {
    const { lessons } = this;
    const number = lessons.waiting;
    if (number === undefined) return html``;
    return html`<section class="banner" aria-labelledby="lessons-title">
      <h2 id="lessons-title" tabindex="-1">${text('lesson.replace')}</h2>
      <p>${text('lesson.replace.words', { title: lessonWords(LESSONS[number - 1]!, 'title') })}</p>
      <p class="buttons">
        <a class="button primary" id="lesson-keep" href=${lessons.lab.address}>${text('lesson.replace.no')}</a>
        <button class="danger" id="lesson-replace" @click=${() => lessons.replace(number)}>
          ${text('lesson.replace.yes')}
        </button>
      </p>
    </section>`;
  }

  /** The link that led here is gone. */
  override firstUpdated(): void {
    this.querySelector<HTMLElement>('h2')?.focus();
  }
}
