/** Where code is written and started. What is written is kept for the next visit; it runs only when somebody runs it. */

import { html, nothing } from 'lit';
import type { Changing } from '../../changing.js';
import type { Program } from '../../code/program.js';
import { text } from '../../locale.js';
import { keep, load } from '../../preferences.js';
import { Part, showBelow } from '../part.js';
import { EXAMPLES } from './examples.js';
import { indent, newLine, write } from './writing.js';

const SOURCE_KEY = 'ottla.code';
/** What examples took the place of, the latest first: the field forgets what it could undo when its screen is left. */
const EARLIER_KEYS = ['', '.2', '.3', '.4', '.5'].map(end => `ottla.code.earlier${end}`);

const earlier = () => EARLIER_KEYS.flatMap(key => load(key) ?? []);

function setAside(source: string): void {
  if (!source.trim() || EXAMPLES.some(example => example.source === source)) return;
  const kept = [...new Set([source, ...earlier()])].slice(0, EARLIER_KEYS.length);
  kept.forEach((source, index) => keep(EARLIER_KEYS[index]!, source));
}

export class CodeEditor extends Part {
  static override properties = { program: { attribute: false } };
  declare program: Program;
  /** Stop goes when a program ends by itself. On Run, a late Enter would start it again. */
  protected override readonly refuge = {
    near: () => this.querySelector<HTMLElement>('#code-keys'),
    otherwise: '#screen-title',
    preventScroll: true,
  };
  /** Only then the Tab key indents: nobody who passes by is held up, and Escape ends it. */
  #isWriting = false;

  protected override sources(): Changing[] {
    return [this.program];
  }

  get #field(): HTMLTextAreaElement {
    return this.querySelector('textarea')!;
  }

  override firstUpdated(): void {
    this.#field.value = load(SOURCE_KEY) ?? EXAMPLES[0].source;
  }

  override render() {
    const { isRunning } = this.program;
    return html`
      <div class="examples" role="group" aria-labelledby="code-examples">
        <span id="code-examples">${text('code.examples')}</span>
        ${EXAMPLES.map(
          ({ id, source }) =>
            html`<button type="button" @click=${() => this.#replace(source)}>${text(`code.example.${id}`)}</button>`,
        )}
        ${earlier().map(
          (source, index) =>
            html`<button type="button" @click=${() => this.#replace(source)}>${text('code.earlier')} ${index > 0 ? index + 1 : nothing}</button>`,
        )}
      </div>
      <label for="code-source">${text('code.source')}</label>
      <textarea
        id="code-source"
        rows="18"
        wrap="off"
        dir="ltr"
        spellcheck="false"
        autocomplete="off"
        autocapitalize="off"
        autocorrect="off"
        aria-describedby="code-keys"
        @keydown=${this.#onKey}
        @pointerdown=${() => (this.#isWriting = true)}
        @blur=${() => (this.#isWriting = false)}
        @input=${() => {
          this.#isWriting = true;
          keep(SOURCE_KEY, this.#field.value);
        }}
      ></textarea>
      <div class="buttons">
        <button type="button" class="primary above-effect" @click=${this.#onRun}>${text('code.run')}</button>
        ${isRunning ? html`<button type="button" @click=${() => this.#stop()}>${text('code.stop')}</button>` : nothing}
        <span role="status">${isRunning ? text('code.running') : ''}</span>
      </div>
      <p class="quiet-words" id="code-keys">${text('code.keys')}</p>
    `;
  }

  /** Who runs it by keys stays with the text. */
  #onRun = () => {
    this.#run();
    showBelow(this);
  };

  #run(): void {
    this.program.run(this.#field.value);
  }

  /** The button goes with what it stopped. */
  #stop(): void {
    this.program.stop();
    this.querySelector<HTMLElement>('.primary')!.focus();
  }

  /** Undone like anything typed, so that nobody's own code is lost by it. */
  #replace(source: string): void {
    setAside(this.#field.value);
    this.requestUpdate();
    this.#field.focus();
    this.#field.select();
    write(this.#field, source);
    this.#field.setSelectionRange(0, 0);
    this.#field.scrollTop = 0;
    this.#isWriting = false;
  }

  #onKey(event: KeyboardEvent): void {
    if (event.isComposing || event.keyCode === 229) return;
    if (event.key === 'Escape') this.#isWriting = false;
    const isPlain = !event.shiftKey && !event.altKey && !event.ctrlKey && !event.metaKey;
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) this.#run();
    else if (event.key === 'Enter' && isPlain) newLine(this.#field);
    else if (event.key === 'Tab' && isPlain && this.#isWriting) indent(this.#field);
    else return;
    event.preventDefault();
  }
}
