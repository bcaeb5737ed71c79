/** Producers that take a `transactional.id` from each other, the log they write to, and who reads what of it. */

import { html, nothing } from 'lit';
import type { Changing } from '../../changing.js';
import { number } from '../../format.js';
import { text } from '../../locale.js';
import { awaited, content, failureWords } from '../fragments.js';
import { Screen } from '../screen.js';
import type { Entry } from './log-tail.js';
import { ACTS, LEVELS, TRANSACTIONAL_ID, type Level, type Transacting, type Writer } from './transacting.js';

const VALUE_MAX = 40;
const BUTTONS = ['begin', 'send', 'commit', 'abort'] as const;
const SIGNS = { plain: '·', open: '…', commit: '✓', abort: '✕' };

export class TransactionsCard extends Screen {
  static override properties = { ...Screen.properties, transacting: { attribute: false } };
  declare transacting: Transacting;

  protected override sources(): Changing[] {
    return [...super.sources(), this.transacting];
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.transacting.rest();
  }

  override willUpdate(): void {
    const { live, selected } = this.session;
    if (this.isConnected) void this.transacting.follow(live.topics.find(({ name }) => name === selected));
  }

  /** One that is fenced has no buttons: the focus goes to its title, which says so. */
  override update(changed: Map<PropertyKey, unknown>): void {
    const control = (this.getRootNode() as ShadowRoot).activeElement;
    const title = control?.closest('.writer')?.querySelector('h4');
    super.update(changed);
    if (!control?.isConnected) title?.focus({ preventScroll: true });
  }

  /** A button that has done its work gives the focus to the one that goes on. */
  override updated(): void {
    const active = (this.getRootNode() as ShadowRoot).activeElement;
    if (!(active instanceof HTMLButtonElement) || !active.disabled || !this.contains(active)) return;
    const next = active.parentElement?.querySelector<HTMLElement>('button:not(:disabled)');
    (next ?? this.querySelector<HTMLElement>('#start-producer'))?.focus();
  }

  override render() {
    const { writers, failure } = this.transacting;
    const { selected: topic, selectedTopic, canWrite } = this.session;
    const isInternal = selectedTopic?.isInternal === true;
    const isWritable = canWrite && topic !== undefined && !isInternal;
    return html`
      <section class="card" aria-labelledby="transactions-producers">
        <h3 id="transactions-producers">${text('transactions.producers')}</h3>
        <p class="quiet-words">${text('transactions.producers.about')} <code>transactional.id=${TRANSACTIONAL_ID}</code></p>
        ${writers.length > 0 ? html`<ul class="writers">${writers.map(writer => this.#writer(writer))}</ul>` : nothing}
        ${topic !== undefined && isInternal ? html`<p>${text('topic.internal', { topic })}</p>` : nothing}
        ${
          isWritable
            ? html`<p class="buttons">
              <button id="start-producer" class=${writers.length === 0 ? 'primary' : ''} @click=${() => void this.transacting.start()}>
                ${writers.length === 0 ? text('transactions.start') : text('transactions.start.again')}
              </button>
            </p>`
            : nothing
        }
      </section>
      ${failure ? html`<p class="failure" role="alert"><span aria-hidden="true">!</span> ${failureWords(failure)}</p>` : nothing}
      ${this.#log()}
    `;
  }

  #writer(writer: Writer) {
    const { name, stage, exception } = writer;
    const isTroubled = stage === 'fenced' || stage === 'broken' || stage === 'committing';
    const buttons = stage === 'starting' && exception ? ACTS.starting : BUTTONS;
    const isLast = writer === this.transacting.writers.at(-1);
    return html`<li class="writer" data-producer=${name} data-stage=${stage}>
      <h4 tabindex="-1">
        ${text('transactions.producer', { name })}
        <span class="badge ${isTroubled ? 'out' : ''}">${text(`transactions.stage.${stage}`)}</span>
      </h4>
      ${
        stage === 'fenced'
          ? nothing
          : html`<p class="buttons">
            ${buttons.map(
              what =>
                html`<button class="small" data-step=${what} ?disabled=${!ACTS[stage].includes(what)} @click=${() => void this.transacting.act(writer, what)}>
                  ${text(`transactions.${what}`)}<span class="visually-hidden"> ${text('transactions.producer', { name })}</span>
                </button>`,
            )}
          </p>`
      }
      ${writer === this.transacting.waiting ? awaited() : nothing}
      <div role="status">
        ${exception ? html`<p class="failure"><span aria-hidden="true">✕</span> <code>${exception}</code></p>` : nothing}
        ${isTroubled ? html`<p>${text(stage === 'fenced' && writer.wasLast ? 'transactions.late' : `transactions.${stage}`)}</p>` : nothing}
      </div>
      ${!isLast && stage !== 'fenced' ? html`<p class="quiet-words">${text('transactions.zombie')}</p>` : nothing}
    </li>`;
  }

  #log() {
    const { entries, partition } = this.transacting;
    const topic = this.session.selected;
    if (topic === undefined || !partition) return nothing;
    const { lastStableOffset: stable, highWatermark: end } = partition;
    return html`<section class="card" aria-labelledby="transactions-log">
      <h3 id="transactions-log">${text('transactions.log', { partition: `${topic}-0` })}</h3>
      <p id="stable">${text('transactions.stable', { stable, end })}</p>
      ${
        entries.length === 0
          ? html`<p class="empty">${text('transactions.empty')}</p>`
          : html`${tape(entries, stable)}
            <div class="scroll" tabindex="0" role="region" aria-label=${text('transactions.table')}>
              <table class="transaction-log">
                <thead>
                  <tr>
                    <th scope="col">${text('transactions.offset')}</th>
                    <th scope="col">${text('transactions.entry')}</th>
                    ${LEVELS.map(level => html`<th scope="col"><code>read_<wbr />${level.slice('read_'.length)}</code></th>`)}
                    <th scope="col">${text('transactions.by')}</th>
                  </tr>
                </thead>
                <tbody>
                  ${entries.toReversed().map(entry => this.#entry(entry))}
                </tbody>
              </table>
            </div>`
      }
    </section>`;
  }

  #entry(entry: Entry) {
    const { offset, producerId, producerEpoch, fate, isMarker, value } = entry;
    return html`<tr data-fate=${fate} ?data-marker=${isMarker}>
      <th scope="row">${number(offset)}</th>
      <td>
        ${isMarker ? html`<strong>${text(`transactions.marker.${fate === 'commit' ? 'commit' : 'abort'}`)}</strong>` : html`${content(value, VALUE_MAX)} <span class="quiet-words">${text(`transactions.fate.${fate}`)}</span>`}
      </td>
      ${LEVELS.map(level => html`<td data-level=${level}>${this.#read(entry, level)}</td>`)}
      <td>${producerId < 0n ? '–' : text('transactions.epoch', { producer: String(producerId), epoch: producerEpoch })}</td>
    </tr>`;
  }

  #read({ offset, isMarker, value }: Entry, level: Level) {
    if (this.transacting.seen[level].has(offset)) return content(value, VALUE_MAX);
    return html`<span class="quiet-words">${isMarker ? text('transactions.read.marker') : text('transactions.read.not')}</span>`;
  }
}

/** The same in small, as it lies: the table says it in words. */
function tape(entries: readonly Entry[], stable: bigint) {
  return html`<div class="tape" aria-hidden="true">
    ${entries.map(
      ({ offset, fate, isMarker }) =>
        html`${offset === stable ? html`<span class="stable">LSO</span>` : nothing}<span class="tape-cell" data-fate=${fate} ?data-marker=${isMarker}>${offset}<b>${SIGNS[fate]}</b></span>`,
    )}
    ${stable > entries.at(-1)!.offset ? html`<span class="stable">LSO</span>` : nothing}
  </div>`;
}
