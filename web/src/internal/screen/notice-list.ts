/** What happened, in words: shown until dismissed, a success only for a while, and said once to a screen reader. */

import { html, nothing, type TemplateResult } from 'lit';
import { text } from '../locale.js';
import type { Notice, Notices } from '../notices.js';
import type { Refuge } from './focus.js';
import { failureWords, shownText, unconfirmedWords } from './fragments.js';
import { Part } from './part.js';
import { rolling } from './rolling.js';
import { addressOf } from './screens.js';

const STAY = 12_000;

const REFUGE: Refuge = {
  near: control => control.closest('ul'),
  otherwise: '#screen-title, #lesson-title, #slider',
  preventScroll: true,
};

export class NoticeList extends Part {
  static override properties = { notices: { attribute: false } };
  declare notices: Notices;

  protected override readonly refuge = REFUGE;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** The success that goes by itself when it has been there for a while. */
  #leaving: number | undefined;

  protected override sources() {
    return [this.notices];
  }

  override updated(): void {
    const done = this.notices.shown.find(({ kind }) => kind === 'done')?.id;
    if (done === this.#leaving) return;
    clearTimeout(this.#timer);
    this.#leaving = done;
    if (done !== undefined) this.#timer = setTimeout(() => this.#leave(done), STAY);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    clearTimeout(this.#timer);
    this.#leaving = undefined;
  }

  /** Not from under a pointer, nor from who is in it. */
  #leave(done: number): void {
    if (this.querySelector('.notices:hover, .notices:focus-within'))
      this.#timer = setTimeout(() => this.#leave(done), STAY);
    else this.notices.dismiss(done);
  }

  override render() {
    const { shown, spoken } = this.notices;
    return html`
      <div class="visually-hidden" role="status" aria-live="polite" id="live-region">
        ${spoken ? noticeWords(spoken) : nothing}
      </div>
      ${
        shown.length === 0
          ? nothing
          : html`<ul class="notices" aria-label=${text('notices.title')}>
            ${rolling(
              shown,
              ({ id }) => id,
              notice =>
                html`<li class="notice" data-kind=${notice.kind}>
                  <span class="sign" aria-hidden="true">${notice.kind === 'done' ? '✓' : '!'}</span>
                  <p>${noticeWords(notice)} ${next(notice)}</p>
                  <button class="quiet" @click=${() => this.notices.dismiss(notice.id)}>
                    <span aria-hidden="true">✕</span><span class="visually-hidden">${text('notices.dismiss')}</span>
                  </button>
                </li>`,
            )}
          </ul>`
      }
    `;
  }
}

/** Who has made a topic goes on to write to it. */
function next(notice: Notice) {
  if (notice.kind !== 'done' || notice.key !== 'notice.created') return nothing;
  return html`<a href=${addressOf('messages', notice.of['topic'])}>${text('notice.write')}</a>`;
}

function noticeWords(notice: Notice): TemplateResult {
  switch (notice.kind) {
    case 'done':
      return html`${(text as (key: string, of: Record<string, string>) => string)(notice.key, notice.of)}`;
    case 'failed':
      return html`${notice.unconfirmed ? unconfirmedWords(notice.failure, notice.unconfirmed) : failureWords(notice.failure)}
      ${notice.times > 1 ? html`<strong>${text('notice.times', { count: notice.times })}</strong>` : nothing}`;
    case 'crashed':
      return html`${text('notice.crashed')} ${text(`life.left.${notice.storage}`)}${
        notice.ended.message
          ? html` <span class="detail" lang="en">${shownText(notice.ended.message, 300)}</span>`
          : nothing
      }`;
  }
}
