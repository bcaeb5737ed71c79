/** Each partition's log as each broker has it, record by record: a row for each replica, a column for each offset. */

import { html, nothing, type TemplateResult } from 'lit';
import { number } from '../../format.js';
import { text } from '../../locale.js';
import { partitionsIn } from '../../lesson/seen.js';
import { controllerOf, registrationOf, standingOf, windowOf, type PartitionView } from '../../quorum.js';
import type { LabBroker, LabRecord, LabVisitor } from '../../../public/lab-types.js';
import { shownText } from '../fragments.js';
import { CoursePart } from './course-part.js';
import { readings } from './readings.js';

/** Offsets that are drawn at least, and at most. */
const [CELLS_MIN, CELLS_MAX] = [6, 12];
/** So many partitions stand two by two, with fewer offsets. */
const [MANY, CELLS_MIN_OF_MANY] = [4, 3];
/** The last lesson that teaches what the columns are. */
const OFFSETS_TAUGHT = 2;
const SIGNS = { leader: '★', 'in-sync': '✓', 'out-of-sync': '✕', down: '✕' } as const;

export class LogMap extends CoursePart {
  override render() {
    const { brokers } = this.course.branch.state;
    const partitions = partitionsIn(this.course.branch.state);
    const isMany = partitions.length >= MANY;
    const isLong =
      brokers.length === 1 && partitions.some(({ on }) => [...on.values()].some(({ logEnd }) => logEnd > CELLS_MIN));
    const controller = controllerOf(brokers);
    return html`
      <section class="card log-map" aria-labelledby="logs-title">
        <header class="card-bar">
          <h2 id="logs-title">${text('lesson.logs')}</h2>
          ${
            brokers.length > 1 && controller !== undefined
              ? html`<p class="quiet-words">${text('lesson.controller', { broker: controller })}</p>`
              : nothing
          }
        </header>
        <div class="logs ${isMany ? 'many' : ''}" ?data-long=${isLong}>
          ${partitions.map(partition => this.#partition(partition, isMany ? CELLS_MIN_OF_MANY : CELLS_MIN))}
        </div>
        ${partitions.length === 0 ? html`<p class="empty">${text('lesson.logs.none')}</p>` : nothing}
        ${this.course.lesson.isOfReaders ? readings(this.course) : legend()}
      </section>
    `;
  }

  /** Of the first column. With one broker it says little, and the records need its room. */
  get #headClass() {
    const { branch, number } = this.course;
    return branch.state.brokers.length === 1 && number > OFFSETS_TAUGHT ? 'visually-hidden' : nothing;
  }

  #partition(partition: ReturnType<typeof partitionsIn>[number], cellsMin: number): TemplateResult {
    const { brokers } = this.course.branch.state;
    const { topic, index, leader, leaderEpoch, inSync, replicas, eligible } = partition;
    const ends = [...partition.on.values()];
    const range = windowOf(
      ends.map(({ logEnd }) => logEnd),
      ends.map(({ logStart }) => logStart),
      CELLS_MAX,
    );
    // Where the next record goes is part of a file, too.
    const next = this.course.lesson.isOfSegments ? 2 : 0;
    const to = Math.max(range.to + next, range.from + cellsMin);
    const offsets = Array.from({ length: to - range.from }, (_, at) => range.from + at);
    const list = (ids: readonly number[]) => ids.toSorted((a, b) => a - b).join(', ') || text('metadata.nobody');
    const copies = { replicas: list(replicas), inSync: list(inSync) };
    const words =
      replicas.length < 2
        ? nothing
        : html`${leader < 0 ? text('replicas.leaderless') : text('replicas.led', { leader, epoch: leaderEpoch })}
          ${text('replicas.copies', copies)}`;
    const id = `log-${topic}-${index}`;
    return html`<div class="scroll" tabindex="0" role="group" aria-labelledby=${id}>
      <table data-partition=${index}>
        <caption id=${id}><code>${shownText(topic, 249)}-${index}</code> <span class="quiet-words">${words} ${eligible.length > 0 ? text('lesson.eligible', { brokers: list(eligible) }) : nothing} ${this.#readers(partition)}</span></caption>
        <thead>
          ${this.course.lesson.isOfSegments ? this.#segments(partition, offsets) : nothing}
          <tr>
            <th scope="col" class=${this.#headClass}>${text('lesson.offset')}</th>
            ${offsets.map(offset => html`<th scope="col">${offset}</th>`)}
          </tr>
        </thead>
        <tbody>
          ${brokers.filter(({ id }) => replicas.includes(id)).map(broker => this.#replica(broker, partition, offsets))}
        </tbody>
      </table>
    </div>
    ${this.course.lesson.isOfKeys ? this.#keys(partition) : nothing}`;
  }

  #readers({ topic, index }: PartitionView) {
    const reads = ({ consumer }: LabVisitor) =>
      consumer?.assigned.some(assigned => assigned.topic === topic && assigned.partition === index);
    const clients = this.course.branch.state.visitors.filter(reads).map(visitor => visitor.index);
    if (clients.length === 0) return nothing;
    return text('lesson.readers', { clients: clients.join(', ') });
  }

  /** The files over the offsets that they hold. */
  #segments({ topic, index, leader }: PartitionView, offsets: readonly number[]): TemplateResult {
    const log = this.course.logs.find(log => log.topic === topic && log.partition === index && log.broker === leader);
    const bases = log?.segments ?? [];
    const lengthOf = (at: number) =>
      offsets.filter(offset => offset >= bases[at]! && offset < (bases[at + 1] ?? Infinity)).length;
    const shown = bases.map((base, at) => ({ base, length: lengthOf(at) })).filter(({ length }) => length > 0);
    return html`<tr class="files">
      <th scope="col" class=${this.#headClass}>${text('lesson.segment')}</th>
      ${shown.map(
        ({ base, length }) =>
          html`<th scope="colgroup" colspan=${length}>
            …${String(base).padStart(4, '0')}.log ${base === bases.at(-1) ? text('lesson.segment.active') : nothing}
          </th>`,
      )}
    </tr>`;
  }

  /** How the keys of a partition came to be there. */
  #keys({ topic, index }: PartitionView): TemplateResult {
    const { logs, branch } = this.course;
    const records = logs
      .filter(log => log.topic === topic && log.partition === index)
      .flatMap(({ records }) => records);
    const hashes = new Map(records.map(({ key, keyHash }) => [key, keyHash]));
    const count = partitionsIn(branch.state).length;
    return html`<ul class="hashes">
      ${[...hashes].map(([key, hash]) =>
        key === undefined || hash === undefined
          ? nothing
          : html`<li><code>murmur2(${shownText(key, 12)}) = ${hash}</code>, <code>${hash} % ${count} = ${hash % count}</code></li>`,
      )}
    </ul>`;
  }

  #replica(broker: LabBroker, partition: PartitionView, offsets: readonly number[]): TemplateResult {
    const standing = standingOf(broker, partition)!;
    const replica = standing === 'down' ? undefined : partition.on.get(broker.id);
    const log = this.course.logs.find(
      log => log.broker === broker.id && log.topic === partition.topic && log.partition === partition.index,
    );
    const records = new Map((replica ? log?.records : [])?.map(record => [record.offset, record]));
    const isFenced = registrationOf(this.course.branch.state.brokers, broker.id) === 'fenced';
    const state = broker.state === 'paused' ? text('broker.state.paused') : text(`replica.${standing}`);
    return html`<tr data-replica=${standing} data-broker=${broker.id}>
      <th scope="row" class=${this.#headClass}>
        <span class="strong">${text('who.broker', { index: broker.id })}</span>
        <span class="replica-state"><span aria-hidden="true">${SIGNS[standing]}</span> ${state}</span>
        ${isFenced && standing !== 'down' ? html`<span class="quiet-words">${text('cluster.fenced')}</span>` : nothing}
        ${
          replica
            ? html`<span class="quiet-words ends">
                ${text('replicas.ends', { end: number(replica.logEnd), watermark: number(replica.highWatermark) })}
              </span>`
            : nothing
        }
      </th>
      ${standing === 'down' ? html`<td class="quiet-words" colspan=${offsets.length}>${text('lesson.unreachable')}</td>` : offsets.map(offset => this.#cell(records.get(offset), offset < (replica?.highWatermark ?? 0), log?.records ?? []))}
    </tr>`;
  }

  #cell(record: LabRecord | undefined, isCommitted: boolean, log: readonly LabRecord[]): TemplateResult {
    if (!record) return html`<td></td>`;
    const { key, value, marker, epoch, producerId, sequence } = record;
    const fate = fateOf(record, log);
    return html`<td data-cell=${isCommitted ? 'committed' : 'open'} data-fate=${fate ?? nothing}>
      ${key === undefined ? nothing : html`<span class="of">${shownText(key, 12)}</span>`}
      <span class="value">
        ${marker ? text(`lesson.marker.${marker}`) : value === undefined ? html`<span class="none">null</span>` : shownText(value, 12)}
      </span>
      ${fate === 'abort' || fate === 'open' ? html`<span class="of">${text(`lesson.fate.${fate}`)}</span>` : nothing}
      ${epoch > 0 ? html`<span class="of">${text('lesson.epoch', { epoch })}</span>` : nothing}
      ${
        this.course.lesson.isOfProducers && producerId >= 0
          ? html`<span class="of">${text('lesson.sequence', { sequence })}</span>`
          : nothing
      }
      ${isCommitted ? nothing : html`<span class="visually-hidden">${text('lesson.open')}</span>`}
    </td>`;
  }
}

function legend(): TemplateResult {
  return html`<p class="key quiet-words">
    <span class="sample" data-cell="committed" aria-hidden="true"></span> ${text('lesson.committed')}
    <span class="sample" data-cell="open" aria-hidden="true"></span> ${text('lesson.open')}
  </p>`;
}

/** How the transaction of a record ended; `open`: it has not. */
function fateOf({ marker, isTransactional, producerId, offset }: LabRecord, log: readonly LabRecord[]) {
  if (marker || !isTransactional) return undefined;
  return log.find(later => later.offset > offset && later.marker && later.producerId === producerId)?.marker ?? 'open';
}
