/** What the lesson's consumers have read, and how far their groups have committed. */

import { html, nothing, type TemplateResult } from 'lit';
import { number } from '../../format.js';
import type { Course } from '../../lesson/course.js';
import { text } from '../../locale.js';
import type { LabConsumer } from '../../../public/lab-types.js';
import { shownText } from '../fragments.js';

const SHOWN = 12;

export function readings({ branch, lesson }: Course): TemplateResult {
  const { visitors, committed } = branch.state;
  return html`${visitors.map(({ index, consumer }) => (consumer ? readBy(consumer, text('who.visitor', { index })) : nothing))}
  ${(lesson.isOfOffsets ? committed : []).map(
    ({ group, topic, partition, offset }) =>
      html`<p class="committed">${text('lesson.group.committed', { group, partition: `${topic}-${partition}`, offset })}</p>`,
  )}`;
}

export function readBy({ read, readCount }: LabConsumer, name = ''): TemplateResult {
  return html`<p class="read">
    ${name} <span class="quiet-words">${text('lesson.read', { count: readCount })}</span>
    ${read.slice(-SHOWN).map(
      ({ partition, offset, value }) =>
        html`<span class="cell" title="${partition}: ${number(offset)}"
          >${value === undefined ? html`<span class="none">null</span>` : shownText(value, 12)}</span
        >`,
    )}
  </p>`;
}
