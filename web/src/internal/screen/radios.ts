/** Radio buttons. Chromium keeps those without a form for as long as their shadow root, and with them a whole screen that was left. */

import { html, type TemplateResult } from 'lit';

export function radios(fieldset: TemplateResult): TemplateResult {
  return html`<form class="radios" @submit=${(event: Event) => event.preventDefault()}>${fieldset}</form>`;
}

/** One of a few, side by side. */
export function segments<T extends string>(
  { name, legend, words }: { name: string; legend: string; words: (of: T) => string },
  all: readonly T[],
  chosen: T,
  choose: (one: T) => void,
): TemplateResult {
  const segment = (one: T) =>
    html`<label>
      <input type="radio" name=${name} value=${one} .checked=${one === chosen} @change=${() => choose(one)} /><span>${words(one)}</span>
    </label>`;
  return radios(
    html`<fieldset class="segments"><legend class="visually-hidden">${legend}</legend>${all.map(segment)}</fieldset>`,
  );
}
