/** Before a lesson, another world or the closing of a branch throws away what somebody did in the Lab. */

import { html } from 'lit';
import type { Changing } from '../../changing.js';
import type { LabSession } from '../../lab/session.js';
import { text } from '../../locale.js';
import { Part } from '../part.js';

export class DiscardQuestion extends Part {
  static override properties = { lab: { attribute: false }, asked: { attribute: false } };
  declare lab: LabSession;
  declare asked: { words: string; no: string; yes: string };

  protected override sources(): Changing[] {
    return [this.lab];
  }

  /** "No" is a link: the address may name what was to be opened. */
  override render() {
    const { lab, asked } = this;
    return html`<section class="banner discard" aria-labelledby="discard-title">
      <h2 id="discard-title" tabindex="-1" aria-describedby="discard-words">${text('discard.title')}</h2>
      <p id="discard-words">${asked.words}</p>
      <p class="buttons">
        <a class="button primary" id="discard-no" href=${lab.address} @click=${this.#keep}>${asked.no}</a>
        <button class="danger" id="discard-yes" @click=${this.#discard}>${asked.yes}</button>
      </p>
    </section>`;
  }

  /** What led here is gone, or may be far away. */
  override firstUpdated(): void {
    this.querySelector<HTMLElement>('h2')?.focus();
  }

  #keep = () => {
    // A lesson's question goes with its address.
    if (this.lab.waiting?.lesson !== undefined) return;
    this.#leave();
    this.lab.keep();
    // What is only kept has yet to be opened, and a link to where one is leads nowhere.
    if (!this.lab.current) void this.lab.openAddress(this.lab.address);
  };

  #discard = () => {
    this.#leave();
    void this.lab.discard();
  };

  /** The focus would go with the buttons. */
  #leave(): void {
    const near = this.lab.waiting?.branch === undefined ? '#open-title' : '#slider';
    (this.getRootNode() as ShadowRoot).querySelector<HTMLElement>(near)?.focus();
  }
}
