/** A lesson's own column: its idea, its steps as they are done, the question before the one that decides it, and the end. */

import { html, nothing, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { failureOf } from '../../failure.js';
import { happened, topicNames, whoWords } from '../../lab/happened.js';
import { moment } from '../../lab/moment.js';
import { LESSONS } from '../../lesson/all.js';
import type { Course } from '../../lesson/course.js';
import type { Step } from '../../lesson/lesson.js';
import type { Lessons } from '../../lesson/lessons.js';
import { text } from '../../locale.js';
import { shownText } from '../fragments.js';
import { CoursePart } from './course-part.js';
import { lessonWords, prose } from './prose.js';
import { radios } from '../radios.js';

/** Each command on a line of its own. */
function lines(script: string): TemplateResult[] {
  return script.split('\n').map((line, at) => html`${at > 0 ? '\n' : nothing}${shownText(line)}`);
}

export class LessonPanel extends CoursePart {
  static override properties = { ...CoursePart.properties, lessons: { attribute: false } };
  declare lessons: Lessons;

  /** Whoever opens a lesson goes on reading there. */
  #greeted: Course | undefined;

  override render() {
    const { course } = this;
    const { lesson, number } = course;
    return html`
      <section class="card lesson" aria-labelledby="lesson-title" aria-busy=${course.isBusy ? 'true' : 'false'}>
        <p class="quiet-words place">
          <a href="#lessons">${text('lesson.list')}</a>
          <span>${text('lesson.place', { number, count: LESSONS.length })}</span>
        </p>
        <h2 id="lesson-title" tabindex="-1">${this.#words('title')}</h2>
        <p class="idea">${prose(this.#words('idea'))}</p>
        <ol class="steps">
          ${repeat(
            lesson.steps.slice(0, course.done + 1),
            (_, index) => `${number}-${index}`,
            (step, index) => this.#step(step, index),
          )}
        </ol>
        ${course.isFinished ? this.#end() : nothing}
        <p class="buttons restart">
          <button class="small" id="lesson-again" ?disabled=${course.isBusy} @click=${() => this.lessons.open(number)}>
            ${text('lesson.again')}
          </button>
        </p>
      </section>
    `;
  }

  override updated(): void {
    if (this.#greeted === this.course || this.course.isBusy) return;
    this.#greeted = this.course;
    this.querySelector<HTMLElement>('#lesson-title')?.focus({ preventScroll: true });
  }

  #words(key: string): string {
    return lessonWords(this.course.lesson, key);
  }

  #step(step: Step, index: number): TemplateResult {
    const { course } = this;
    const isDone = index < course.done;
    const isAsked = index === course.lesson.question.before;
    return html`<li ?data-done=${isDone} aria-current=${isDone ? nothing : 'step'}>
      ${isAsked ? radios(this.#question()) : nothing}
      <p class="task">
        <span class="sign" aria-hidden="true">${isDone ? '✓' : index + 1}</span>
        <span>
          ${isDone ? html`<span class="visually-hidden">${text('lesson.done')}</span>` : nothing}
          ${prose(this.#words(`${index + 1}`))}
        </span>
      </p>
      ${isDone ? html`<p class="seen">${prose(this.#words(`${index + 1}.seen`))}</p>` : this.#doing(step)}
      ${isDone && isAsked ? this.#verdict() : nothing}
    </li>`;
  }

  #doing(step: Step): TemplateResult {
    const { course } = this;
    return html`
      ${step.lines ? html`<pre class="lines" aria-label=${text('lesson.lines')}>${lines(step.lines)}</pre>` : nothing}
      <p class="buttons">
        <button
          class="primary"
          id="lesson-do"
          ?disabled=${course.isBusy || course.isAsking}
          aria-describedby=${course.isAsking ? 'lesson-foretell' : nothing}
          @click=${this.#do}
        >
          ${text(step.lines ? 'lesson.do' : 'lesson.wait')}
        </button>
        ${course.isAsking ? html`<span class="quiet-words" id="lesson-foretell">${text('lesson.foretell')}</span>` : nothing}
      </p>
    `;
  }

  #question(): TemplateResult {
    const { course } = this;
    const { answers } = course.lesson.question;
    return html`<fieldset class="question" ?disabled=${course.isAnswered}>
      <legend><span class="quiet-words">${text('lesson.question')}</span> ${prose(this.#words('question'))}</legend>
      ${answers.map(
        answer =>
          html`<label class="check">
            <input
              type="radio"
              name="lesson-answer"
              value=${answer}
              .checked=${answer === course.chosen}
              @change=${() => course.choose(answer)}
            />
            <span>${prose(this.#words(`answer.${answer}`))}</span>
          </label>`,
      )}
    </fieldset>`;
  }

  /** What was foretold, against what the engine did. */
  #verdict(): TemplateResult {
    const { course } = this;
    const { right } = course.lesson.question;
    const names = topicNames(course.branch);
    const isRight = course.chosen === right;
    return html`<div class="verdict" data-right=${isRight ? 'yes' : 'no'}>
      ${
        course.chosen === undefined
          ? nothing
          : html`<p class="strong">
              <span aria-hidden="true">${isRight ? '✓' : '✕'}</span> ${text(isRight ? 'lesson.right' : 'lesson.wrong')}
            </p>`
      }
      <p>${prose(this.#words('why'))}</p>
      ${
        course.proof.length > 0
          ? html`<p class="quiet-words">${text('lesson.proof')}</p>
              <ul class="proof">
                ${course.proof.map(
                  event =>
                    html`<li><time>${moment(event.at, 3)}</time> ${whoWords(event)}: ${happened(event, names)}</li>`,
                )}
              </ul>`
          : html`<p class="quiet-words">${text('lesson.proof.none')}</p>`
      }
    </div>`;
  }

  #end(): TemplateResult {
    const { number } = this.course;
    const next = LESSONS[number];
    return html`<div class="lesson-end">
      <h3>${text('lesson.end')}</h3>
      <p><span class="quiet-words">${text('lesson.belief')}</span> ${prose(this.#words('belief'))}</p>
      <p><span class="quiet-words">${text('lesson.real')}</span> ${prose(this.#words('real'))}</p>
      <p class="buttons">
        ${
          next
            ? html`<a class="button primary" id="lesson-next" href="#lesson/${number + 1}">
                ${text('lesson.next', { title: lessonWords(next, 'title') })}
              </a>`
            : nothing
        }
        <a class="button ${next ? '' : 'primary'}" href=${this.lessons.lab.address}>${text('lesson.lab')}</a>
      </p>
    </div>`;
  }

  /** What came of the step is read before anything else. Where there is room, so is the next one. */
  #showWhatCame(): void {
    const done = [...this.querySelectorAll('.steps > [data-done]')].at(-1);
    const behavior = matchMedia('(prefers-reduced-motion: reduce)').matches ? 'instant' : 'smooth';
    (done?.querySelector('.verdict') ?? done?.querySelector('.seen'))?.scrollIntoView({ block: 'nearest', behavior });
  }

  /** The focus stays with what comes next: the button of the step before is gone. */
  readonly #do = async () => {
    await this.course.do().catch(error => this.lessons.lab.notices.failed(failureOf(error)));
    await this.updateComplete;
    const next = this.querySelector<HTMLElement>(
      '#lesson-do:not(:disabled), .question:not(:disabled) input, .lesson-end .primary',
    );
    next?.focus({ preventScroll: true });
    this.#showWhatCame();
  };
}
