/** How far a group has read, partition by partition. */

import { html, nothing, type TemplateResult } from 'lit';
import type { Group, Partition, TopicPartition } from '../../../public/types.js';
import { duration, number } from '../../format.js';
import { isKnown } from '../../known.js';
import { text } from '../../locale.js';
import { partitionName } from '../../partitions.js';
import { content } from '../fragments.js';
import { more } from '../more.js';
import { rolling } from '../rolling.js';
import { addressOf } from '../screens.js';
import { committed, type Grouping } from './grouping.js';
import type { LastRead } from './last-read.js';

const VALUE_MAX = 40;

export function offsetTable(group: Group, grouping: Grouping): TemplateResult | typeof nothing {
  const all = grouping.partitionsOf(group);
  const rows = all.slice(0, grouping.rowsShown(group));
  if (rows.length === 0) return nothing;
  return html`<div class="scroll" tabindex="0" role="region" aria-label=${text('groups.offsets', { group: group.id })}>
    <table class="group-offsets">
      <thead>
        <tr>
          <th scope="col">${text('partition.partition')}</th>
          <th scope="col">${text('groups.last')}</th>
          <th scope="col">${text('groups.lag')}</th>
        </tr>
      </thead>
      <tbody>
        ${rolling(rows, partitionName, row => {
          const { topic, partition } = row;
          const read = committed(group, row);
          return html`<tr>
            <th scope="row"><code>${topic}-${partition}</code></th>
            <td>${lastWords(row, read ?? 0n, grouping.last.get(`${group.id} ${topic}-${partition}`))}</td>
            <td>
              ${isKnown(row) ? behind(grouping.lagOf(group, row), grouping.waiting.get(`${group.id} ${topic}-${partition}`)) : '–'}
              <span class="quiet-words">${place(row, read)}</span>
            </td>
          </tr>`;
        })}
      </tbody>
    </table>
  </div>
  ${more('offsets', rows, all, () => grouping.showMoreRows(group))}`;
}

function place(partition: Partition, next: bigint | undefined): string {
  if (!isKnown(partition)) return text('groups.unknown');
  const end = number(partition.highWatermark);
  return next === undefined ? text('groups.unread', { end }) : text('groups.place', { next: number(next), end });
}

/** The way to the record leads there even where nobody could tell what it holds. */
function lastWords({ topic, partition }: TopicPartition, next: bigint, found: LastRead | undefined): TemplateResult {
  const last = next === 0n ? 'nothing' : found;
  if (typeof last === 'string') return html`<span class="none">${text(`groups.last.${last}`)}</span>`;
  const offset = last?.offset ?? next - 1n;
  return html`<a class="last-read" href=${addressOf('messages', topic, { partition, offset })}>
    <span class="visually-hidden">${text('record.offset')}</span> ${number(offset)}
    ${last ? html`<span class="content">${content(last.value, VALUE_MAX)}</span>` : nothing}
  </a>`;
}

/** How many records it has not read, and since when the first of them has been there. */
function behind(lag: bigint, since: Date | undefined): string {
  if (!since) return number(lag);
  return `${number(lag)} · ${duration(Math.max(0, Date.now() - since.getTime()) * 1000, 1000)}`;
}
