/** Faults at the touch of a button, each with the line of a script that it is; and any other line. */

import { html, nothing } from 'lit';
import { failureOf, type Failure } from '../../failure.js';
import { BREAKAGES, readDuration, type Breakage, type Target } from '../../lab/commands.js';
import type { Branch } from '../../lab/branch.js';
import { moment } from '../../lab/moment.js';
import { text, textIfKnown } from '../../locale.js';
import { failureWords, shownText } from '../fragments.js';
import { guardComposition } from '../part.js';
import { LabScreen } from './lab-screen.js';

export class BreakForm extends LabScreen {
  #broker = 1;
  #peer = 'visitor-1';
  #duration = '2s';
  #isDurationWrong = false;
  #isBusy = false;
  #failure: Failure | undefined;
  #done: { line: string; at: number } | undefined;
  /** Where all this was chosen and done. */
  #of: Branch | undefined;

  override willUpdate(): void {
    super.willUpdate();
    if (this.#of === this.branch) return;
    this.#of = this.branch;
    this.#failure = this.#done = undefined;
    // Another world may have fewer.
    if (!this.branch?.state.brokers.some(({ id }) => id === this.#broker)) this.#broker = 1;
  }

  override render() {
    const { branch } = this;
    if (!branch) return nothing;
    const target = { broker: this.#broker, peer: this.#peerOf(branch), duration: this.#duration };
    return html`
      <section class="card break" aria-labelledby="break-title">
        <header class="card-bar"><h2 id="break-title">${text('break.title')}</h2></header>
        <p class="quiet-words">${text('break.words')}</p>
        ${this.#targets(target)}
        <ul class="breakages">
          ${BREAKAGES.map(breakage => this.#breakage(breakage, target))}
        </ul>
        <form class="row free" @submit=${this.#onLine} @keydown=${guardComposition}>
          <label class="grow">
            <span>${text('break.line')}</span>
            <input
              name="line"
              dir="ltr"
              required
              maxlength="4096"
              autocomplete="off"
              autocapitalize="off"
              spellcheck="false"
              aria-describedby="line-hint ${this.#failure ? 'line-failure' : ''}"
              aria-invalid=${this.#failure ? 'true' : nothing}
            />
          </label>
          <button ?disabled=${this.#isStill}>${text('break.do')}</button>
          <p class="quiet-words" id="line-hint">${text('break.line.hint')}</p>
        </form>
        ${this.#outcome()}
      </section>
    `;
  }

  /** Nothing happens any more in a world that is over. */
  get #isStill(): boolean {
    return this.branch!.isOver;
  }

  /** Everybody that the broker has a link with. */
  #peers({ state }: Branch): string[] {
    const others = state.brokers.filter(({ id }) => id !== this.#broker);
    return [...state.visitors.map(({ index }) => `visitor-${index}`), ...others.map(({ id }) => `broker-${id}`)];
  }

  /** The chosen one, as long as there is a link with it. */
  #peerOf(branch: Branch): string {
    const peers = this.#peers(branch);
    return peers.includes(this.#peer) ? this.#peer : (peers[0] ?? '');
  }

  #targets({ peer }: Target) {
    const { brokers } = this.branch!.state;
    return html`<div class="row targets">
      <label class="narrow">
        <span>${text('break.broker')}</span>
        <select name="broker" @change=${(event: Event) => this.#aim({ broker: Number((event.target as HTMLSelectElement).value) })}>
          ${brokers.map(({ id }) => html`<option value=${id} .selected=${id === this.#broker}>${id}</option>`)}
        </select>
      </label>
      <label class="grow">
        <span>${text('break.peer')}</span>
        <select name="peer" @change=${(event: Event) => this.#aim({ peer: (event.target as HTMLSelectElement).value })}>
          ${this.#peers(this.branch!).map(name => html`<option .selected=${name === peer}>${name}</option>`)}
        </select>
      </label>
      <label class="narrow">
        <span>${text('break.for')}</span>
        <input
          name="duration"
          value="2s"
          autocomplete="off"
          aria-invalid=${this.#isDurationWrong ? 'true' : nothing}
          aria-describedby=${this.#isDurationWrong ? 'duration-wrong' : nothing}
          @input=${this.#onDuration}
        />
      </label>
      ${
        this.#isDurationWrong
          ? html`<p class="failure" id="duration-wrong"><span aria-hidden="true">!</span> ${text('break.for.wrong')}</p>`
          : nothing
      }
    </div>`;
  }

  #breakage(breakage: Breakage, target: Target) {
    const line = breakage.line(target);
    const isVisitor = target.peer.startsWith('visitor');
    const isAimless = breakage.link && (target.peer === '' || (breakage.link === 'visitor' && !isVisitor));
    return html`<li>
      <button
        class="small"
        id="break-${breakage.name}"
        title=${textIfKnown(`fault.${breakage.code}`) ?? nothing}
        aria-describedby="line-${breakage.name}"
        ?disabled=${this.#isStill || this.#isDurationWrong || isAimless}
        @click=${() => this.#command(line)}
      >
        ${text(`break.${breakage.name}`)}
      </button>
      <code id="line-${breakage.name}" dir="ltr">${line}</code>
    </li>`;
  }

  #outcome() {
    if (this.#failure)
      return html`<p class="failure" id="line-failure"><span aria-hidden="true">!</span> ${failureWords(this.#failure)}</p>`;
    if (!this.#done) return nothing;
    return html`<p class="done">
      <span aria-hidden="true">✓</span> ${text('break.done', { time: moment(this.#done.at, 3) })}
      <code dir="ltr">${shownText(this.#done.line, 200)}</code>
    </p>`;
  }

  #aim({ broker = this.#broker, peer = this.#peer }: { broker?: number; peer?: string }): void {
    this.#broker = broker;
    this.#peer = peer;
    this.requestUpdate();
  }

  #onDuration = (event: Event) => {
    const duration = readDuration((event.target as HTMLInputElement).value);
    this.#isDurationWrong = duration === undefined;
    this.#duration = duration ?? this.#duration;
    this.requestUpdate();
  };

  #onLine = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.target as HTMLFormElement;
    // Input methods for Chinese write these signs full-width.
    const line = String(new FormData(form).get('line')).replaceAll('；', ';').replaceAll('＞', '>').trim();
    if (line && (await this.#command(line))) form.reset();
  };

  async #command(line: string): Promise<boolean> {
    const { branch, lab } = this;
    if (!branch || this.#isBusy) return false;
    this.#isBusy = true;
    this.#failure = this.#done = undefined;
    this.requestUpdate();
    try {
      await branch.command(line);
      this.#done = { line, at: branch.state.now };
      lab.notices.speak({ key: 'notice.lab-commanded', of: { line } });
      return true;
    } catch (error) {
      this.#failure = failureOf(error);
      lab.notices.speak({ failure: this.#failure });
      return false;
    } finally {
      this.#isBusy = false;
      this.requestUpdate();
    }
  }
}
