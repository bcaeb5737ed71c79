/** What the visitor's code said, the newest below, and where it failed. */

import { html, nothing, type TemplateResult } from 'lit';
import type { Changing } from '../../changing.js';
import type { Entry, Program } from '../../code/program.js';
import { text } from '../../locale.js';
import { shownText } from '../fragments.js';
import { rolling } from '../rolling.js';
import { SaidPart } from '../said-part.js';
import { goToLine } from './writing.js';

export class CodeOutput extends SaidPart {
  static override properties = { program: { attribute: false } };
  declare program: Program;

  protected override sources(): Changing[] {
    return [this.program];
  }

  override render() {
    const { entries } = this.program.said;
    return html`<div class="said scroll" role="log" tabindex="0" aria-label=${text('code.output')}>
      ${entries.length === 0 ? html`<p class="note">${text('code.note.empty')}</p>` : nothing}
      <ol>
        ${rolling(
          entries,
          ({ number }) => number,
          entry => html`<li data-kind=${entry.kind}>${entry.note ? note(entry) : this.#said(entry)}</li>`,
        )}
      </ol>
    </div>`;
  }

  #said({ text: words, line }: Entry): TemplateResult {
    if (line === undefined) return shownText(words);
    const go = () => goToLine(this.parentElement!.querySelector('textarea')!, line);
    return html`<button type="button" class="small" @click=${go}>${text('code.line', { line })}</button> ${shownText(words)}`;
  }
}

function note({ note, text: count }: Entry): TemplateResult {
  const words = note === 'left-out' ? text('code.note.left-out', { count: Number(count) }) : text(`code.note.${note!}`);
  return html`<span class="note">${words}</span>`;
}
