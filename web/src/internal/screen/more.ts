/** Below a list that is not shown whole. */

import { html, nothing, type TemplateResult } from 'lit';
import { number } from '../format.js';
import { text } from '../locale.js';

/** Rows that are shown at first, and with each wish for more. */
export const PARTITIONS_SHOWN = 100;

const WORDS = {
  groups: 'groups.more.groups',
  offsets: 'groups.more.partitions',
  partitions: 'topic.more.partitions',
  topics: 'topics.more',
} as const;

export function more(
  of: keyof typeof WORDS,
  shown: readonly unknown[],
  all: readonly unknown[],
  showMore: () => void,
): TemplateResult | typeof nothing {
  if (shown.length === all.length) return nothing;
  const words = text(WORDS[of], { shown: number(shown.length), all: number(all.length) });
  return html`<p class="buttons"><button class="small more-${of}" @click=${showMore}>${words}</button></p>`;
}
