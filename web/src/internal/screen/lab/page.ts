/** Which parts the Lab shows, and in which order a reader and the keyboard meet them. */

import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import type { LabSession } from '../../lab/session.js';
import { text } from '../../locale.js';
import { AboutPanel } from './about-panel.js';
import { BranchTable, nameOf } from './branch-table.js';
import { BreakForm } from './break-form.js';
import { BrokerTable } from './broker-table.js';
import { CodeList } from './code-list.js';
import { DiscardQuestion } from './discard-question.js';
import { EventDetail } from './event-detail.js';
import { EventList } from './event-list.js';
import { LabState } from './lab-state.js';
import { OpenForm } from './open-form.js';
import { Transport } from './transport.js';
import { TransportSlider } from './transport-slider.js';
import { TransportUntil } from './transport-until.js';
import { ViolationNote } from './violation-note.js';
import { VisitorTable } from './visitor-table.js';
import { WorldMap } from './world-map.js';

export const LAB_SCREENS: Record<string, CustomElementConstructor> = {
  'ottla-about-panel': AboutPanel,
  'ottla-branch-table': BranchTable,
  'ottla-break-form': BreakForm,
  'ottla-broker-table': BrokerTable,
  'ottla-code-list': CodeList,
  'ottla-discard-question': DiscardQuestion,
  'ottla-event-detail': EventDetail,
  'ottla-event-list': EventList,
  'ottla-lab-state': LabState,
  'ottla-open-form': OpenForm,
  'ottla-transport': Transport,
  'ottla-transport-slider': TransportSlider,
  'ottla-transport-until': TransportUntil,
  'ottla-violation-note': ViolationNote,
  'ottla-visitor-table': VisitorTable,
  'ottla-world-map': WorldMap,
};

export function labPage(lab: LabSession) {
  return html`
    <ottla-notice-list .notices=${lab.notices}></ottla-notice-list>
    ${lab.waiting && lab.waiting.lesson === undefined ? question(lab) : nothing}
    <div class="columns lab-head" ?data-open=${lab.current !== undefined}>
      <ottla-open-form .lab=${lab}></ottla-open-form>
      ${lab.current ? html`<ottla-about-panel .lab=${lab}></ottla-about-panel>` : nothing}
    </div>
    ${lab.current ? world(lab) : nothing}
    <ottla-code-list .lab=${lab}></ottla-code-list>
  `;
}

/** Above the world, not in its place: its journal can be saved before the answer, and a text that was typed stays. */
function question(lab: LabSession) {
  // Each question takes the focus, also in the place of another.
  return keyed(lab.waiting, html`<ottla-discard-question .lab=${lab} .asked=${asked(lab)}></ottla-discard-question>`);
}

function asked({ current, waiting }: LabSession): DiscardQuestion['asked'] {
  if (waiting?.branch !== undefined) {
    const words = text('branches.close.words', { name: nameOf(waiting.branch) });
    return { words, no: text('branches.close.no'), yes: text('branches.close.yes') };
  }
  if (!current) return { words: text('discard.kept.words'), no: text('discard.kept.no'), yes: text('discard.yes') };
  return { words: text('discard.words'), no: text('discard.no'), yes: text('discard.yes') };
}

function world(lab: LabSession) {
  return html`
    <ottla-transport .lab=${lab}></ottla-transport>
    <ottla-violation-note .lab=${lab}></ottla-violation-note>
    <ottla-branch-table .lab=${lab}></ottla-branch-table>
    <ottla-world-map .lab=${lab}></ottla-world-map>
    <div class="columns lab-columns">
      <div class="column">
        <ottla-event-list .lab=${lab}></ottla-event-list>
        <ottla-event-detail .lab=${lab}></ottla-event-detail>
      </div>
      <div class="column">
        <ottla-break-form .lab=${lab}></ottla-break-form>
        <ottla-broker-table .lab=${lab}></ottla-broker-table>
        <ottla-visitor-table .lab=${lab}></ottla-visitor-table>
      </div>
    </div>
  `;
}
