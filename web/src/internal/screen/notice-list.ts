/** What happened, in words: shown until dismissed, a success or news only for a while, and said once to a screen reader. */

import { html, nothing, type TemplateResult } from 'lit';
import { text } from '../locale.js';
import { isPassing, type Notice, type Notices } from '../notices.js';
import type { Refuge } from './focus.js';
import { failureWords, shownText, unconfirmedWords } from './fragments.js';
import { Part } from './part.js';
import { rolling } from './rolling.js';
import { addressOf } from './screens.js';

const STAY = 12_000;
const SIGNS: Record<Notice['kind'], string> = { done: '✓', news: 'i', failed: '!', crashed: '!' };

const REFUGE: Refuge = {
  near: control => control.closest('ul'),
  otherwise: '#screen-title, #lesson-title, #slider',
  preventScroll: true,
};

export class NoticeList extends Part {
  static override properties = { notices: { attribute: false } };
  declare notices: Notices;

  protected override readonly refuge = REFUGE;
  /** The timers of those that go by themselves, by their ids. */
  readonly #leaving = new Map<number, ReturnType<typeof setTimeout>>();

  protected override sources() {
    return [this.notices];
  }

  override updated(): void {
    this.#time(this.notices.shown.filter(isPassing).map(({ id }) => id));
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#time([]);
  }

  /** These go in their time, and no others. */
  #time(ids: readonly number[]): void {
    for (const [id, timer] of this.#leaving) {
      if (ids.includes(id)) continue;
      clearTimeout(timer);
      this.#leaving.delete(id);
    }
    for (const id of ids) if (!this.#leaving.has(id)) this.#leaveLater(id);
  }

  /** Not from under a pointer, nor from who is in the list. */
  #leaveLater(id: number): void {
    const leave = () =>
      this.querySelector('.notices:hover, .notices:focus-within') ? this.#leaveLater(id) : this.notices.dismiss(id);
    this.#leaving.set(id, setTimeout(leave, STAY));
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
              // One row for all news, so that the next leaves the focus where it is.
              ({ id, kind }) => (kind === 'news' ? kind : id),
              notice =>
                html`<li class="notice" data-kind=${notice.kind}>
                  <span class="sign" aria-hidden="true">${SIGNS[notice.kind]}</span>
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
    case 'news':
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
