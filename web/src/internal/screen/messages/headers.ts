/** How many of a record's headers are drawn. A megabyte holds half a million, which no page can lay out. */

import { html, nothing } from 'lit';
import { text } from '../../locale.js';

export const HEADERS_MAX = 100;
export const HEADERS_IN_CELL_MAX = 8;

/** Says how many there are behind those that are `shown`. */
export function moreHeaders({ length }: readonly unknown[], shown: number) {
  if (length <= shown) return nothing;
  return html`<p class="quiet-words">${text('record.headers.more', { more: length - shown })}</p>`;
}
