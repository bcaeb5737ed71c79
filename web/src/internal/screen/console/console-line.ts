/** Where lines are typed: with completion, and with those that were typed before. */

import { html, nothing } from 'lit';
import type { Changing } from '../../changing.js';
import { complete, type Completion } from '../../console/complete.js';
import { escaped } from '../../console/line.js';
import type { Shell } from '../../console/shell.js';
import { text, textIfKnown } from '../../locale.js';
import { guardComposition, Part } from '../part.js';
import { EXAMPLES } from './examples.js';

const NOTHING: Completion = { start: 0, end: 0, options: [] };

export class ConsoleLine extends Part {
  static override properties = {
    shell: { attribute: false },
    proposed: { state: true },
    chosen: { state: true },
  };
  declare shell: Shell;
  /** What may stand where the cursor is. */
  declare proposed: Completion;
  /** Which one of them; -1: none yet. */
  declare chosen: number;
  /** How far back in the history; 0 is the line that is being typed. */
  #back = 0;
  #draft = '';
  /** After Escape the Tab key goes on to the next control. */
  #isLeaving = false;

  constructor() {
    super();
    this.proposed = NOTHING;
    this.chosen = -1;
  }

  protected override sources(): Changing[] {
    return [this.shell];
  }

  get #input(): HTMLInputElement {
    return this.querySelector('input')!;
  }

  override render() {
    const { isRunning, isReading } = this.shell;
    const isBusy = isRunning && !isReading;
    const isOpen = this.proposed.options.length > 0;
    return html`
      <form @submit=${this.#onSubmit} @keydown=${guardComposition}>
        <span class="mark" aria-hidden="true">${isReading ? '>' : '$'}</span>
        <input
          name="line"
          type="text"
          role="combobox"
          autocomplete="off"
          autocapitalize="off"
          autocorrect="off"
          spellcheck="false"
          enterkeyhint="send"
          aria-label=${text('console.line')}
          aria-describedby="console-keys"
          aria-autocomplete="list"
          aria-controls="console-options"
          aria-expanded=${isOpen ? 'true' : 'false'}
          aria-activedescendant=${this.chosen >= 0 ? `console-option-${this.chosen}` : nothing}
          placeholder=${isBusy ? text('console.running') : ''}
          @keydown=${this.#onKey}
          @paste=${this.#onPaste}
          @input=${() => this.#propose(NOTHING)}
          @blur=${() => this.#propose(NOTHING)}
        />
        ${this.#options()}
        <button class="primary">${text(isReading ? 'console.send' : 'console.run')}</button>
        ${
          isReading
            ? html`<button type="button" @click=${() => this.#after(() => this.shell.endInput())}>${text('console.end')}</button>`
            : nothing
        }
        ${
          isRunning
            ? html`<button type="button" @click=${() => this.#after(() => this.shell.interrupt())}>${text('console.stop')}</button>`
            : nothing
        }
      </form>
      <p class="visually-hidden" role="status">
        ${isOpen ? text('console.options.count', { count: this.proposed.options.length }) : ''}
      </p>
      <div class="examples" role="group" aria-labelledby="console-examples">
        <span id="console-examples">${text('console.examples')}</span>
        ${EXAMPLES.map(
          ({ id, line }) =>
            html`<button type="button" ?disabled=${isRunning} title=${line} @click=${() => this.#after(() => void this.shell.enter(line))}>
              ${text(`console.example.${id}`)}
            </button>`,
        )}
      </div>
      <p class="quiet-words" id="console-keys">${text('console.keys')}</p>
    `;
  }

  #options() {
    const { options } = this.proposed;
    return html`<ul
      id="console-options"
      class="options"
      role="listbox"
      aria-label=${text('console.options')}
      ?hidden=${options.length === 0}
    >
      ${options.map(
        (option, at) =>
          html`<li
            id="console-option-${at}"
            role="option"
            aria-selected=${at === this.chosen ? 'true' : 'false'}
            @pointerdown=${(event: Event) => {
              // The line keeps the focus.
              event.preventDefault();
              this.#accept(option);
            }}
          >
            <code>${option}</code> <span>${textIfKnown(`flag.${option.replace(/^--/, '')}`) ?? ''}</span>
          </li>`,
      )}
    </ul>`;
  }

  override updated(): void {
    this.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: 'nearest' });
  }

  /** The line keeps the focus, whoever pressed which button. */
  #after(act: () => void): void {
    act();
    this.#input.focus();
  }

  #onSubmit(event: Event): void {
    event.preventDefault();
    const option = this.proposed.options[this.chosen];
    if (option !== undefined) return this.#accept(option);
    const line = this.#input.value;
    this.#input.value = '';
    this.#back = 0;
    this.#propose(NOTHING);
    void this.shell.enter(line);
  }

  /** The field would make a blank of each line's end. The last line waits for Enter, and no command is run by pasting. */
  #onPaste(event: ClipboardEvent): void {
    const pasted = (event.clipboardData?.getData('text/plain') ?? '').replace(/\r\n?/g, '\n').replace(/\n$/, '');
    if (!pasted.includes('\n')) return;
    event.preventDefault();
    const { value, selectionStart, selectionEnd } = this.#input;
    const typed = value.slice(0, selectionStart!) + pasted;
    const lines = this.shell.isReading ? typed.split('\n') : [typed.replaceAll('\\\n', '').replaceAll('\n', ' ')];
    const last = lines.pop()!;
    for (const line of lines) void this.shell.enter(line);
    this.#input.value = last + value.slice(selectionEnd!);
    this.#input.setSelectionRange(last.length, last.length);
    this.#propose(NOTHING);
  }

  #onKey(event: KeyboardEvent): void {
    if (event.isComposing || event.keyCode === 229) return;
    const key = `${event.ctrlKey ? 'Ctrl+' : ''}${event.shiftKey ? 'Shift+' : ''}${event.key}`;
    const isLeaving = this.#isLeaving;
    this.#isLeaving = key === 'Escape';
    const act = this.#keys(isLeaving)[key];
    if (!act || act() === false) return;
    event.preventDefault();
  }

  /** `false`: the key does what it does anywhere. */
  #keys(isLeaving: boolean): Record<string, () => void | false> {
    const { shell } = this;
    const isOpen = this.proposed.options.length > 0;
    const move = (by: number) => {
      const { length } = this.proposed.options;
      this.chosen = (Math.max(this.chosen, by < 0 ? 0 : -1) + by + length) % length;
    };
    return {
      // Nobody who only passes by is held up in an empty line.
      Tab: () => {
        if (isLeaving || shell.isReading || this.#input.value.trim() === '') return false;
        return isOpen ? move(1) : void this.#complete();
      },
      Escape: () => this.#propose(NOTHING),
      ArrowDown: () => (isOpen ? move(1) : this.#recall(-1)),
      ArrowUp: () => (isOpen ? move(-1) : this.#recall(1)),
      'Ctrl+c': () => {
        const { selectionStart, selectionEnd } = this.#input;
        if (selectionStart !== selectionEnd || getSelection()?.isCollapsed === false) return false;
        this.#input.value = '';
        return shell.interrupt();
      },
      'Ctrl+d': () => (shell.isReading && this.#input.value === '' ? shell.endInput() : false),
      'Ctrl+l': () => shell.said.clear(),
    };
  }

  #recall(by: number): void {
    const { history } = this.shell;
    const back = Math.min(Math.max(this.#back + by, 0), history.length);
    if (this.shell.isReading || back === this.#back) return;
    if (this.#back === 0) this.#draft = this.#input.value;
    this.#back = back;
    this.#input.value = back === 0 ? this.#draft : history.at(-back)!;
    const end = this.#input.value.length;
    this.#input.setSelectionRange(end, end);
  }

  async #complete(): Promise<void> {
    const { value, selectionStart } = this.#input;
    const found = await complete(value, selectionStart ?? value.length, this.shell.names());
    // The line may be another by now.
    if (this.#input.value !== value) return;
    if (found.options.length === 1) return this.#replace(found, ended(found.options[0]!));
    if (found.begun === undefined) return this.#propose(found);
    const begun = escaped(found.begun);
    this.#replace(found, begun);
    this.#propose({ ...found, end: found.start + begun.length });
  }

  #accept(option: string): void {
    this.#replace(this.proposed, ended(option));
    this.#propose(NOTHING);
  }

  #replace({ start, end }: Completion, by: string): void {
    this.#input.setRangeText(by, start, end, 'end');
  }

  #propose(found: Completion): void {
    this.proposed = found;
    this.chosen = -1;
  }
}

/** Behind a name goes a value; behind everything else the next word. */
function ended(option: string): string {
  return escaped(option) + (option.endsWith('=') ? '' : ' ');
}
