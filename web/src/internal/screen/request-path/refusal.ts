/** The error of an answer, and whether that is the end of the matter: most that a healthy cluster tells are not. */

import { html, nothing, type TemplateResult } from 'lit';
import { join } from 'lit/directives/join.js';
import { text } from '../../locale.js';
import { RETRIABLE } from '../../wire/errors.js';

/** How a group of the classic protocol gets its members together. */
const OF_JOINING = ['MEMBER_ID_REQUIRED', 'REBALANCE_IN_PROGRESS'];

export function refusal(error: string): TemplateResult {
  const sequel = RETRIABLE.includes(error) ? 'retriable' : OF_JOINING.includes(error) && 'joining';
  // A name may be as wide as three columns.
  const name = join(error.split(/(?<=_)/), html`<wbr />`);
  return html`<span class="bad">✕ <code>${name}</code></span>
    ${sequel ? html`<span class="sequel quiet-words">${text(`requests.${sequel}`)}</span>` : nothing}`;
}
