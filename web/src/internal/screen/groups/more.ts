/** Below a list that is not shown whole. */

import { html, nothing, type TemplateResult } from 'lit';
import { number } from '../../format.js';
import { text } from '../../locale.js';

export function more(
  of: 'groups' | 'partitions',
  shown: readonly unknown[],
  all: readonly unknown[],
  showMore: () => void,
): TemplateResult | typeof nothing {
  if (shown.length === all.length) return nothing;
  const words = text(`groups.more.${of}`, { shown: number(shown.length), all: number(all.length) });
  return html`<p class="buttons"><button class="small more-${of}" @click=${showMore}>${words}</button></p>`;
}
