/** What the lesson's clients wait for, were answered last, and read. */

import { html, nothing, type TemplateResult } from 'lit';
import { happened, topicNames } from '../../lab/happened.js';
import { moment } from '../../lab/moment.js';
import { text } from '../../locale.js';
import type { LabConsumer, LabEvent, LabVisitor } from '../../../public/lab-types.js';
import { CoursePart } from './course-part.js';
import { readBy } from './readings.js';

const SHOWN = 3;
const READERS_NEWS = ['assigned', 'revoked', 'lost', 'failed'];

export class ClientList extends CoursePart {
  override render() {
    const { visitors } = this.course.branch.state;
    const shown = visitors.map(visitor => ({ visitor, told: this.#told(visitor) }));
    const busy = shown.filter(({ visitor, told }) => visitor.consumer || visitor.waiting.length > 0 || told.length > 0);
    if (busy.length === 0) return html``;
    return html`
      <section class="card clients" aria-labelledby="clients-title">
        <h2 id="clients-title">${text('visitors.title')}</h2>
        <ul>
          ${busy.map(({ visitor, told }) => this.#client(visitor, told))}
        </ul>
      </section>
    `;
  }

  /** Who reads has news of its own, and asks the same things over and over. */
  #told({ index }: LabVisitor): LabEvent[] {
    const { told, lesson } = this.course;
    const own = told.filter(event => event.index === index && event.at > lesson.from * 1_000_000);
    const isReader = told.some(event => event.index === index && event.name === 'assigned');
    const isNews = ({ name, question }: LabEvent) =>
      isReader
        ? READERS_NEWS.includes(name) || (lesson.isOfOffsets && question === 'OffsetCommit')
        : name === 'answered';
    return own.filter(isNews).slice(-SHOWN);
  }

  #client({ index, waiting, consumer }: LabVisitor, told: LabEvent[]): TemplateResult {
    const names = topicNames(this.course.branch);
    const open = consumer ? [] : waiting;
    return html`<li data-client=${index}>
      <h3>${text('who.visitor', { index })}</h3>
      ${consumer ? reader(consumer) : nothing}
      ${consumer && consumer.readCount > 0 && !this.course.lesson.isOfReaders ? readBy(consumer) : nothing}
      <ul class="told">
        ${told.map(event => html`<li><time>${moment(event.at, 3)}</time> ${happened(event, names)}</li>`)}
        ${open.map(
          ({ question, since }) =>
            html`<li class="waits"><time>${moment(since, 3)}</time> ${text('lesson.waits', { question })}</li>`,
        )}
      </ul>
    </li>`;
  }
}

function reader({ group, epoch, assigned, isStalled }: LabConsumer): TemplateResult {
  const partitions = assigned.map(({ topic, partition }) => `${topic}-${partition}`).join(', ');
  return html`<p class="reader">
      ${group ? text('lesson.member', { group, epoch }) : nothing}
      ${partitions ? text('lesson.reads', { partitions }) : text('lesson.reads.nothing')}
      ${isStalled ? html`<span class="strong">${text('lesson.stalled')}</span>` : nothing}
    </p>`;
}
