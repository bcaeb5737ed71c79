/** The brokers side by side: what each process is up to, and what the metadata log says of it. */

import { html, nothing, type TemplateResult } from 'lit';
import { text } from '../../locale.js';
import { controllerOf, registrationOf, type Member } from '../../quorum.js';
import { shownText } from '../fragments.js';
import type { LinkDrag } from './link-drag.js';

export const stateWords = ({ state }: Member) => text(`broker.state.${state}`);

/** `links`: takes drags from one to another. `marks`: what else is to be said of a broker. */
export function brokerBoxes<M extends Member>(
  members: readonly M[],
  links: LinkDrag,
  actions: (member: M) => unknown,
  marks: (member: M) => unknown = () => nothing,
  stateOf: (member: M) => string = stateWords,
): TemplateResult {
  const controller = controllerOf(members);
  return html`<ul class="members">
    ${members.map(member => {
      const registered = registrationOf(members, member.id);
      const isOut = registered === 'fenced' && member.state !== 'opening';
      return html`<li
        class="member"
        id="member-${member.id}"
        data-broker=${member.id}
        data-state=${member.state}
        data-link=${links.over(member.id) ?? nothing}
      >
        <div class="member-head">
          <h3 tabindex="-1">${text('who.broker', { index: member.id })}</h3>
          ${links.grip(member.id)}
        </div>
        <p class="member-state">
          <span class="dot" aria-hidden="true"></span> ${stateOf(member)}
          ${member.id === controller ? html`<span class="badge"><span aria-hidden="true">◆</span> ${text('cluster.controller')}</span>` : nothing}
          ${isOut ? html`<span class="badge out" title=${text('cluster.fenced.title')}><span aria-hidden="true">✕</span> ${text('cluster.fenced')}</span>` : nothing}
          ${marks(member)}
        </p>
<div>
        <div class="buttons">${actions(member)}</div>
        ${
          member.trouble
            ? html`<p class="trouble"><span aria-hidden="true">!</span> ${text('cluster.trouble')} <code>${shownText(member.trouble, 300)}</code></p>`
            : nothing
        }
</div>
      </li>`;
    })}
    </ul>
    ${links.line()}`;
}
