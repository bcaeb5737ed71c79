/** How a broker finds a record in a segment: the first entries of its two indexes, under the names of their files. */

import { html, nothing, type TemplateResult } from 'lit';
import type { Index, Partition } from '../../../public/types.js';
import { clock, number } from '../../format.js';
import { text } from '../../locale.js';

type Pair = [string, string];

export function indexes({ indexes: { offsets, times }, newestSegments }: Partition): TemplateResult | typeof nothing {
  const active = newestSegments.at(-1);
  if (!active) return nothing;
  const name = String(active.baseOffset).padStart(20, '0');
  const [offset, position, time] = [text('indexes.offset'), text('indexes.position'), text('indexes.time')];
  return html`<details class="indexes">
    <summary>${text('indexes.title')}</summary>
    <p class="quiet-words">${text('indexes.words')}</p>
    ${
      offsets.count === 0
        ? html`<p>${text('indexes.empty')}</p>`
        : html`<div>
            ${table(`${name}.index`, offsets, [offset, position], (of, at) => [number(of), number(at)])}
            ${table(`${name}.timeindex`, times, [time, offset], (of, at) => [clock(new Date(at)), number(of)])}
          </div>`
    }
  </details>`;
}

function table(file: string, { count, first }: Index, heads: Pair, cells: (offset: bigint, at: number) => Pair) {
  return html`<table>
    <caption>
      <code>${file}</code> <span class="quiet-words">${text('indexes.entries', { shown: first.length, count })}</span>
    </caption>
    <thead>
      <tr>${heads.map(head => html`<th scope="col" class="figure">${head}</th>`)}</tr>
    </thead>
    <tbody>
      ${first.map(entry => html`<tr>${cells(...entry).map(cell => html`<td class="figure">${cell}</td>`)}</tr>`)}
    </tbody>
  </table>`;
}
