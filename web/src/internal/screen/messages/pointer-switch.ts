/** Turns the visitor's own movements into records, while the visitor wants that. */

import { html, nothing } from 'lit';
import { number } from '../../format.js';
import { text } from '../../locale.js';
import { POINTER_TOPIC, RECORDS_PER_SECOND_MAX } from '../../pointer.js';
import { failureWords } from '../fragments.js';
import { Screen } from '../screen.js';

export class PointerSwitch extends Screen {
  protected override sources() {
    return [this.session, this.session.movements];
  }

  override render() {
    const { isOn, stored, dropped, unconfirmed, failure } = this.session.movements;
    return html`
      <section class="card pointer" aria-labelledby="pointer-title" ?data-on=${isOn}>
        <header class="card-bar">
          <h3 id="pointer-title">${text('pointer.title')}</h3>
          <button
            class="switch"
            role="switch"
            aria-checked=${isOn ? 'true' : 'false'}
            aria-labelledby="pointer-title"
            aria-describedby="pointer-words"
            ?disabled=${!this.session.canWrite}
            @click=${this.#toggle}
          >
            <span class="thumb" aria-hidden="true"></span>
            <span class="switch-words" aria-hidden="true">${isOn ? text('pointer.on') : text('pointer.off')}</span>
          </button>
        </header>
        <p class="quiet-words" id="pointer-words">
          ${text('pointer.words', { topic: POINTER_TOPIC, rate: RECORDS_PER_SECOND_MAX })}
        </p>
        ${
          stored + unconfirmed > 0 || isOn
            ? html`<p class="pointer-counts">
              <span>${text('pointer.stored', { count: stored })}</span>
              ${unconfirmed > 0 ? html`<span>${text('pointer.unconfirmed', { unconfirmed: number(unconfirmed) })}</span>` : nothing}
              ${dropped > 0 ? html`<span class="quiet-words">${text('pointer.dropped', { dropped: number(dropped) })}</span>` : nothing}
            </p>`
            : nothing
        }
        ${failure ? html`<p class="failure"><span aria-hidden="true">!</span> ${failureWords(failure)}</p>` : nothing}
        ${
          isOn
            ? html`<p class="buttons"><button class="small" @click=${this.#toggle}><span aria-hidden="true">❙❙</span> ${text('pointer.pause')}</button></p>`
            : nothing
        }
      </section>
    `;
  }

  #toggle = async () => {
    const { cluster, movements } = this.session;
    if (movements.isOn) return movements.stop();
    if (!cluster) return;
    await movements.start(cluster, window);
    await this.session.live.lookAtTopics();
    if (movements.isOn) this.session.select(POINTER_TOPIC);
  };
}
