/** The end of a log as a strip: a cell for each offset, up to where the furthest of several logs ends. */

import { html, nothing, svg, type TemplateResult } from 'lit';
import { text } from '../../locale.js';
import type { Held } from '../../wire/fetch.js';
import { content } from '../fragments.js';
import { rolling } from '../rolling.js';

export const CELLS = 16;
/** Of these what they hold is shown, too. */
export const LAST = 4;
const VALUE_MAX = 40;
const CELL = 10;
const HEIGHT = 16;
/** The outline of each cell. */
const BOXES = Array.from(
  { length: CELLS },
  (_, index) => `M${index * CELL + 2} 3h${CELL - 2}v${HEIGHT - 6}h${2 - CELL}z`,
);

interface Range {
  from: number;
  to: number;
}

interface Ends {
  logStart: number;
  highWatermark: number;
  logEnd: number;
}

/** Where a record is found; missing where nobody reads them. */
export type AddressOf = (offset: number) => string;

/**
 * The figures stand beside it in words: the drawing itself says nothing more to who does not see it. Its cells lead to their
 * records for a pointer alone, being small and many.
 *
 * A screen has dozens of strips, so all cells of a kind are one shape, and one link goes to whichever is pointed at.
 */
export function strip({ from, to }: Range, ends: Ends, addressOf?: AddressOf): TemplateResult {
  const place = (offset: number) => Math.min(Math.max(offset, from), to) - from;
  const [start, end] = [place(ends.logStart), place(ends.logEnd)];
  const mark = place(ends.highWatermark);
  const committed = Math.min(Math.max(mark, start), end);
  return html`<svg class="strip" viewBox="0 0 ${CELLS * CELL + 2} ${HEIGHT}" aria-hidden="true" focusable="false">
    <path class="missing" d=${boxes(0, start) + boxes(end, to - from)}></path>
    <path class="committed" d=${boxes(start, committed)}></path>
    <path class="open" d=${boxes(committed, end)}></path>
    <path class="mark" d="M${mark * CELL + 1} 0v${HEIGHT}"></path>
    ${addressOf && start < end ? link(start, end, index => addressOf(from + index)) : nothing}
  </svg>`;
}

function boxes(start: number, end: number): string {
  return BOXES.slice(start, end).join('');
}

function link(start: number, end: number, addressOf: (index: number) => string): TemplateResult {
  const aim = ({ currentTarget, clientX }: PointerEvent) => {
    const anchor = currentTarget as SVGAElement;
    const { left, width } = anchor.querySelector('.reach')!.getBoundingClientRect();
    const along = Math.max(0, Math.floor(((clientX - left) / width) * (end - start)));
    const index = Math.min(start + along, end - 1);
    anchor.setAttribute('href', addressOf(index));
    anchor.querySelector('.aimed')!.setAttribute('d', boxes(index, index + 1));
  };
  return svg`<a tabindex="-1" @pointermove=${aim} @pointerdown=${aim}>
    <path class="aimed"></path>
    <rect class="reach" x=${start * CELL + 1} width=${(end - start) * CELL} height=${HEIGHT}></rect>
  </a>`;
}

/** The last of them, of which is shown what they hold. */
export function lastOffsets({ from, to }: Range): number[] {
  return Array.from({ length: Math.min(LAST, to - from) }, (_, index) => Math.max(from, to - LAST) + index);
}

/** Records with what they hold: an empty place is one that this replica lacks. `isDown`: what is not read yet will not be. */
export function lastRecords(
  offsets: readonly number[],
  ends: Ends,
  values: ReadonlyMap<number, Held>,
  addressOf: AddressOf,
  isDown: boolean,
): TemplateResult {
  return html`<ol class="last">
    ${rolling(offsets, String, offset => {
      const state = cell(offset, ends);
      if (state === 'missing') return html`<li data-cell="missing" aria-hidden="true"></li>`;
      const value = values.get(offset);
      return html`<li data-cell=${value === 'compacted' ? value : state}>
        <a href=${addressOf(offset)} data-offset=${offset} tabindex="-1">
          <span class="of"><span class="visually-hidden">${text('record.offset')} </span>${offset}</span>
          ${
            state === 'open'
              ? html`<span class="quiet-words">${text('metadata.open')}</span>`
              : html`<span class="value">${value !== undefined ? heldWords(value) : isDown ? heldWords('unknown') : '…'}</span>`
          }
        </a>
      </li>`;
    })}
  </ol>`;
}

function heldWords(held: Held | 'unknown'): TemplateResult {
  if (typeof held === 'string') return html`<span class="none">${text(`cluster.held.${held}`)}</span>`;
  if (held === null || held instanceof Uint8Array) return content(held, VALUE_MAX);
  const what = text(`cluster.held.${held.kind}`);
  return html`<span class="none">${held.isTombstone ? text('cluster.held.tombstone', { what }) : what}</span>`;
}

function cell(offset: number, { logStart, highWatermark, logEnd }: Ends): string {
  if (offset < logStart || offset >= logEnd) return 'missing';
  return offset < highWatermark ? 'committed' : 'open';
}
