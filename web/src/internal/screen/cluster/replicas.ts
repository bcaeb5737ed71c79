/** Replicas where they lie: a column for each broker, a row for each partition, in each cell the end of that log. */

import { html, nothing, type TemplateResult } from 'lit';
import { number } from '../../format.js';
import { text } from '../../locale.js';
import { partitionsOf, standingOf, windowOf, type Host, type PartitionView } from '../../quorum.js';
import { shownText } from '../fragments.js';
import type { Replica } from '../../../public/types.js';
import { rolling } from '../rolling.js';
import type { Values } from './replica-records.js';
import { CELLS, LAST, lastOffsets, lastRecords, strip } from './strip.js';

const SIGNS = { leader: '★', 'in-sync': '✓', 'out-of-sync': '✕', down: '✕' } as const;

/** What else is known of a partition and its replicas, where somebody knows it. */
export interface Known {
  /** What a follower took from its leader last, as the trace tells it. */
  fetched?(broker: number, topic: string, partition: number): { from: number; to: number } | undefined;
  /** What the last records of a replica hold, and where each record is found. */
  records?: {
    values(broker: number, replica: Replica): Values;
    addressOf(topic: string, partition: number, offset: number): string;
  };
  beside?(partition: PartitionView): unknown;
  below?(partition: PartitionView): TemplateResult | undefined;
}

/** Its roles are spelled out: on a phone the rows are no table's for the browser. */
export function replicaTable(
  hosts: readonly Host[],
  known: Known = {},
  partitions: readonly PartitionView[] = partitionsOf(hosts),
): TemplateResult | typeof nothing {
  if (partitions.length === 0) return nothing;
  // By the topic's place, not its name: one that is chosen takes over the rows, which made all at once would hold the page up.
  const keyOf = ({ topic, index }: PartitionView) => `${partitions.findIndex(row => row.topic === topic)} ${index}`;
  return html`<div class="replicas scroll" tabindex="0" role="group" aria-labelledby="replicas-title">
    <table role="table">
      <caption id="replicas-title" class="visually-hidden">
        ${text('replicas.title')}
      </caption>
      <thead role="rowgroup">
        <tr role="row">
          <th role="columnheader" scope="col">${text('partition.partition')}</th>
          ${hosts.map(({ id }) => html`<th role="columnheader" scope="col">${text('who.broker', { index: id })}</th>`)}
        </tr>
      </thead>
      ${rolling(partitions, keyOf, partition => rows(hosts, partition, known))}
    </table>
  </div>`;
}

function rows(hosts: readonly Host[], partition: PartitionView, known: Known): TemplateResult {
  const { beside, below } = known;
  const { index, inSync, replicas } = partition;
  const ends = [...partition.on.values()];
  const range = windowOf(
    ends.map(({ logEnd }) => logEnd),
    ends.map(({ logStart }) => logStart),
    CELLS,
  );
  // Of one that is down the others know only in a while.
  const isDown = (id: number) => hosts.some(host => host.id === id && host.state === 'down');
  const list = (ids: readonly number[], words: (id: number) => unknown = id => id) =>
    ids
      .toSorted((a, b) => a - b)
      .map(words)
      .join(', ') || text('metadata.nobody');
  const copies = {
    replicas: list(replicas),
    inSync: list(inSync, id => (isDown(id) ? text('replicas.down', { broker: id }) : id)),
  };
  const more = below?.(partition);
  // On all brokers at once, as soon as one has told what they hold: nobody has while records pour in. A short log has no
  // strip, and shows them in any case.
  const last = lastOffsets(range);
  const isShown =
    range.to - range.from <= LAST ||
    [...partition.on].some(([id, replica]) => {
      const values = known.records?.values(id, replica);
      return last.some(offset => values?.has(offset));
    });
  return html`<tbody role="rowgroup" data-partition=${index}>
    <tr role="row">
      <th role="rowheader" scope="row">
        ${name(partition, range, known)}
        <span class="led">${ledWords(hosts, partition)}</span>
        <span class="quiet-words">${text('replicas.copies', copies)} ${windowWords(range, ends)}</span>
        ${beside?.(partition) ?? nothing}
      </th>
      ${hosts.map(host => cell(host, partition, range, isShown ? last : [], known))}
    </tr>
    ${
      more
        ? html`<tr role="row">
          <td role="cell" colspan=${hosts.length + 1}>${more}</td>
        </tr>`
        : nothing
    }
  </tbody>`;
}

/** Who leads, or soon will. */
function ledWords(hosts: readonly Host[], { leader, leaderEpoch, inSync }: PartitionView): string {
  if (leader < 0) return text('replicas.leaderless');
  const of = { leader, epoch: leaderEpoch };
  const up = hosts.filter(({ state }) => state !== 'down');
  if (up.some(({ id }) => id === leader)) return text('replicas.led', of);
  const willLead = up.length * 2 > hosts.length && up.some(({ id }) => inSync.includes(id));
  return text(willLead ? 'replicas.electing' : 'replicas.led-before', of);
}

/** It leads to the first of the records that are drawn. */
function name({ topic, index }: PartitionView, { from, to }: { from: number; to: number }, { records }: Known) {
  const name = html`<code>${shownText(topic, 249)}-${index}</code>`;
  if (!records || from === to) return name;
  return html`<a href=${records.addressOf(topic, index, from)}
    >${name}<span class="visually-hidden"> ${text('cluster.records', { from: number(from) })}</span></a
  >`;
}

/** Where not all of a log is drawn. */
function windowWords({ from, to }: { from: number; to: number }, ends: readonly { logStart: number }[]) {
  const start = Math.min(to, ...ends.map(({ logStart }) => logStart));
  return from > start ? text('replicas.window', { shown: to - from, all: to - start }) : nothing;
}

function cell(
  host: Host,
  partition: PartitionView,
  range: { from: number; to: number },
  last: readonly number[],
  known: Known,
): TemplateResult {
  const { topic, index } = partition;
  const fetch = known.fetched?.(host.id, topic, index);
  const addressOf = known.records && ((offset: number) => known.records!.addressOf(topic, index, offset));
  const standing = standingOf(host, partition);
  const replica = partition.on.get(host.id);
  const values = replica && known.records?.values(host.id, replica);
  if (standing === undefined) return html`<td role="cell" class="lane quiet-words">–</td>`;
  return html`<td role="cell" class="lane" data-replica=${standing} data-broker=${host.id}>
    <p class="replica-words">
      <span class="replica-state" data-name=${host.id}><span aria-hidden="true">${SIGNS[standing]}</span> ${text(`replica.${standing}`)}</span>
      ${
        replica
          ? html`<span class="quiet-words ends">
              ${text('replicas.ends', { end: number(replica.logEnd), watermark: number(replica.highWatermark) })}
            </span>`
          : nothing
      }
      ${
        fetch && standing !== 'leader'
          ? html`<span class="fetched">
              ${
                fetch.to - fetch.from > 1
                  ? text('replicas.fetched', { from: number(fetch.from), to: number(fetch.to - 1) })
                  : text('replicas.fetched.one', { offset: number(fetch.from) })
              }
            </span>`
          : nothing
      }
    </p>
    ${replica && (!values || range.to - range.from > LAST) ? strip(range, replica, addressOf) : nothing}
    ${replica && values && addressOf ? lastRecords(last, replica, values, addressOf, host.state === 'down') : nothing}
  </td>`;
}
