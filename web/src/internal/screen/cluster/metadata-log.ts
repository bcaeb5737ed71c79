/** The metadata log, which took ZooKeeper's place: who votes and leads, how far each is, and what was decided. */

import { html, nothing, type TemplateResult } from 'lit';
import { number } from '../../format.js';
import { text } from '../../locale.js';
import { metadataWords, namesIn } from '../../metadata-words.js';
import { roleOf, spokesman, windowOf, type Member } from '../../quorum.js';
import type { MetadataRecord } from '../../../public/types.js';
import { CELLS, strip } from './strip.js';

export function metadataLog(
  members: readonly Member[],
  records: readonly MetadataRecord[],
  topicNames: ReadonlyMap<string, string>,
): TemplateResult {
  const speaks = spokesman(members)?.quorum;
  return html`
    <section class="card metadata" aria-labelledby="metadata-title">
      <header class="card-bar">
        <h2 id="metadata-title">${text('metadata.title')}</h2>
        <p class="quiet-words" id="quorum">${speaks ? standing(members) : text('metadata.none')}</p>
      </header>
      ${
        speaks
          ? html`<div class="metadata-columns">
              ${positions(members)} ${log(records, speaks.highWatermark, new Map([...namesIn(records), ...topicNames]))}
            </div>`
          : nothing
      }
    </section>
  `;
}

function standing(members: readonly Member[]): string {
  const { leader, epoch, voters } = spokesman(members)!.quorum!;
  // Whoever led and is down leads no more, though nobody has noticed yet.
  const isThere = members.some(({ id, state }) => id === leader && state !== 'down');
  const of = { epoch, voters: voters.join(', ') };
  return isThere ? text('metadata.led', { leader, ...of }) : text('metadata.leaderless', of);
}

function positions(members: readonly Member[]): TemplateResult {
  const known = members.flatMap(({ quorum }) => (quorum ? [quorum] : []));
  const range = windowOf(
    known.map(({ logEnd }) => logEnd),
    known.map(({ logStart }) => logStart),
    CELLS,
  );
  return html`<div class="scroll" tabindex="0" role="group" aria-labelledby="metadata-title">
    <table class="positions">
      <thead>
        <tr>
          <th scope="col">${text('metadata.member')}</th>
          <th scope="col">${text('metadata.role')}</th>
          <th scope="col" class="figure">${text('metadata.epoch')}</th>
          <th scope="col" class="figure">${text('partition.log-end')}</th>
          <th scope="col" class="figure">${text('partition.high-watermark')}</th>
          <th scope="col" aria-hidden="true"></th>
        </tr>
      </thead>
      <tbody>
        ${members.map(member => position(member, range))}
      </tbody>
    </table>
  </div>`;
}

function position(member: Member, range: { from: number; to: number }): TemplateResult {
  const { quorum } = member;
  const role = roleOf(member);
  return html`<tr data-role=${role ?? nothing}>
    <th scope="row">${text('who.broker', { index: member.id })}</th>
    <td>
      ${role === 'leader' ? html`<span aria-hidden="true">◆</span> ` : nothing}${role ? text(`role.${role}`) : text('broker.state.opening')}
    </td>
    <td class="figure">${quorum ? number(quorum.epoch) : '–'}</td>
    <td class="figure">${quorum ? number(quorum.logEnd) : '–'}</td>
    <td class="figure">${quorum ? number(quorum.highWatermark) : '–'}</td>
    <td aria-hidden="true">${quorum ? strip(range, quorum) : nothing}</td>
  </tr>`;
}

function log(
  records: readonly MetadataRecord[],
  highWatermark: number,
  topicNames: ReadonlyMap<string, string>,
): TemplateResult {
  return html`<ol class="words decided scroll" tabindex="0" aria-label=${text('metadata.records')}>
    ${records.toReversed().map(
      record => html`<li data-offset=${record.offset} ?data-open=${record.offset >= highWatermark}>
        <span class="figure"
          ><span class="visually-hidden">${text('record.offset')}</span> ${number(record.offset)}</span
        >
        <span
          >${metadataWords(record, topicNames)}
          ${record.offset >= highWatermark ? html`<em>${text('metadata.open')}</em>` : nothing}</span
        >
      </li>`,
    )}
  </ol>`;
}
