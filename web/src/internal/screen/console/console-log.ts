/** What was typed and said, the newest below. */

import { html, type TemplateResult } from 'lit';
import type { Changing } from '../../changing.js';
import { commandOf, COMMANDS } from '../../console/run.js';
import type { Entry, Shell } from '../../console/shell.js';
import { text, textIfKnown } from '../../locale.js';
import { cellParts } from '../../visible.js';
import { shown } from '../fragments.js';
import { rolling } from '../rolling.js';
import { SaidPart } from '../said-part.js';

const MARKS: Partial<Record<Entry['kind'], string>> = { typed: '$ ', input: '> ' };

export class ConsoleLog extends SaidPart {
  static override properties = { shell: { attribute: false } };
  declare shell: Shell;

  protected override sources(): Changing[] {
    return [this.shell];
  }

  override render() {
    return html`<div class="said scroll" role="log" tabindex="0" aria-label=${text('console.log')}>
      <p class="note">${text('console.note.welcome')}</p>
      <ol>
        ${rolling(
          this.shell.said.entries,
          ({ number }) => number,
          entry => html`<li data-kind=${entry.kind}>${entry.note ? note(entry) : said(entry)}</li>`,
        )}
      </ol>
    </div>`;
  }
}

/** Tabs stay, as tables are made of them; everything else that cannot be seen is written out. */
function said({ kind, text }: Entry): TemplateResult {
  const mark = MARKS[kind];
  return html`${mark ? html`<span class="mark" aria-hidden="true">${mark}</span>` : ''}${cellParts(text).map(
    (cell, at) => html`${at > 0 ? '\t' : ''}${shown(cell)}`,
  )}`;
}

function note({ note, text: about }: Entry): TemplateResult {
  const words = html`<span class="note">${textIfKnown(`console.note.${note}`, { about })}</span>`;
  if (note === 'commands') return html`${words}${rows(COMMANDS.map(({ name }) => [name, '']))}`;
  return note === 'help' ? html`${words}${manual(about)}` : words;
}

function manual(name: string): TemplateResult {
  const { flags, isLettered, words = [] } = commandOf(name)!;
  const mark = isLettered ? '-' : '--';
  const there = Object.entries(flags).filter(([, { isAbsent }]) => !isAbsent);
  return rows([
    ...words.map((word): [string, string] => [word, textIfKnown(`flag.${word}`) ?? '']),
    ...there.map(([flag, { takes }]): [string, string] => [
      `${mark}${flag}${takes ? ` ${takes}` : ''}`,
      textIfKnown(`flag.${isLettered ? '-' : ''}${flag}`) ?? '',
    ]),
  ]);
}

function rows(of: [string, string][]): TemplateResult {
  return html`<dl>${of.map(([name, about]) => html`<div><dt><code>${name}</code></dt><dd>${about}</dd></div>`)}</dl>`;
}
