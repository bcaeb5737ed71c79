/** Small pieces that many parts show the same way. */

import { html, nothing, type TemplateResult } from 'lit';
import { language, text, textIfKnown } from '../locale.js';
import type { Failure } from '../failure.js';
import type { Unconfirmed } from '../notices.js';
import { contentParts, textParts, type TextPart } from '../visible.js';

/** Somebody's text: isolated from the line's direction, escapes set apart. */
export function shown(parts: TextPart[]): TemplateResult {
  return html`<bdi>${parts.map(part => (part.isEscape ? html`<span class="escape">${part.text}</span>` : part.text))}</bdi>`;
}

export function shownText(words: string, lengthMax = Infinity): TemplateResult {
  return shown(textParts(words, lengthMax));
}

/** A key, value or header: null and empty are told apart from text. */
export function content(bytes: Uint8Array | null, lengthMax: number): TemplateResult {
  if (bytes === null) return html`<span class="none">null</span>`;
  if (bytes.length === 0) return html`<span class="none">${text('record.empty')}</span>`;
  return shown(contentParts(bytes, lengthMax));
}

/** An error: first the broker's own sentence, which knows the case, then what such errors mean, and the code as Kafka spells it. */
export function failureWords({ code, detail }: Failure): TemplateResult {
  const words = textIfKnown(`error.${code}`) ?? (detail ? undefined : text('error.other'));
  const parts = [
    detail ? html`<span lang="en">${shownText(sentence(detail), 400)}</span> ` : nothing,
    words ? html`<span>${words}</span> ` : nothing,
  ];
  // What the reader can read comes first.
  return html`${language() === 'en' ? parts : parts.reverse()}<code>${code}</code>`;
}

/** In the place of a part of the page that its host has not sent yet. Some never do. */
export function coming(): TemplateResult {
  return html`<p class="empty">
    ${text('home.loading')} <span class="overdue">${text('home.loading.long')}</span>
  </p>`;
}

/** Beside a control whose request is not answered yet. */
export function awaited(words = text('home.waiting')): TemplateResult {
  return html`<label class="awaited">${words} <progress></progress></label>`;
}

/** In words what to do; what the browser says about it is for who looks after the host. */
export function didNotCome({ detail = '' }: Failure): TemplateResult {
  return html`<div role="alert">
    <p class="failure"><span aria-hidden="true">!</span> ${text('screen.failed')}</p>
    <p class="quiet-words" lang="en">${shownText(detail, 400)}</p>
  </div>`;
}

/** Of a record that nobody has acknowledged: what was in its way, or else what its client says. */
export function unconfirmedWords(failure: Failure, { obstacle }: Unconfirmed): TemplateResult {
  const words = obstacle && textIfKnown(`obstacle.${obstacle.key}`, obstacle.of);
  return html`${text('notice.unconfirmed')} ${words ? html`${words} <code>${failure.code}</code>` : failureWords(failure)}`;
}

/** Kafka ends some of its sentences, and others not; the engine's begin in lower case, too. A name such as `segment.ms` stays as it is. */
function sentence(words: string): string {
  const begun = words.replace(/^[a-z](?=[a-z]* )/, letter => letter.toUpperCase());
  return /[.!?:)\]]\s*$/.test(begun) ? begun : `${begun}.`;
}
