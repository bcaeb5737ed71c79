/** The way of a record through the page's own producer, with every batch that is not acknowledged. */

import { html, nothing } from 'lit';
import type { EndedBatch, PipelineBatch } from '../../../public/types.js';
import type { Changing } from '../../changing.js';
import { size } from '../../format.js';
import { text } from '../../locale.js';
import { KNOBS, type Knob, type Producing } from './producing.js';
import { queuesOf, type Queue } from './queues.js';
import { failureWords } from '../fragments.js';
import { guardComposition, Screen, showBelow } from '../screen.js';

const RECORDS_MAX = 100_000;

export class ProducerCard extends Screen {
  static override properties = { session: { attribute: false }, producing: { attribute: false } };
  declare producing: Producing;

  protected override sources(): Changing[] {
    return [...super.sources(), this.producing];
  }

  override render() {
    const { kept, retried, refused } = this.producing.pipeline;
    return html`
      <section class="card producer" aria-labelledby="screen-title">
        <header class="card-bar">
          <p class="quiet-words">
            ${text('producer.kept', { count: kept })}
            ${retried > 0 ? html`· ${text('producer.retried', { count: retried })}` : nothing}
            ${refused > 0 ? html`· <strong>${text('producer.refused', { count: refused })}</strong>` : nothing}
          </p>
        </header>
        ${this.#form()} ${this.#way()} ${this.#answers()}
      </section>
    `;
  }

  #form() {
    const { selected: topic, selectedTopic, canWrite } = this.session;
    if (topic === undefined || !canWrite) return nothing;
    if (selectedTopic?.isInternal) return html`<p>${text('topic.internal', { topic })}</p>`;
    const { failure } = this.producing;
    return html`<form @submit=${this.#onSubmit} @keydown=${guardComposition}>
      <fieldset class="row">
        <legend class="visually-hidden">${text('producer.knobs')}</legend>
        ${(Object.keys(KNOBS) as Knob[]).map(name => this.#knob(name))}
        <label class="grow">
          <span>${text('producer.keys')}</span>
          <select name="keys">
            <option value="">${text('producer.keys.none')}</option>
            <option value="ten">${text('producer.keys.ten')}</option>
          </select>
        </label>
        <label class="grow">
          <span>${text('producer.records')}</span>
          <input name="records" type="number" inputmode="numeric" min="1" max=${RECORDS_MAX} value="100" required />
        </label>
        <button class="primary naming above-effect">${text('producer.send', { topic })}</button>
      </fieldset>
      ${failure ? html`<p class="failure" role="alert"><span aria-hidden="true">!</span> ${failureWords(failure)}</p>` : nothing}
    </form>`;
  }

  #knob(name: Knob) {
    const field =
      name === 'acks'
        ? html`<select name=${name}>
          ${['all', '1', '0'].map(acks => html`<option>${acks}</option>`)}
        </select>`
        : html`<input name=${name} type="number" inputmode="numeric" min="0" value=${KNOBS[name]} required />`;
    return html`<label class="grow ${name.length > 20 ? 'long' : ''}"><span class="config">${name.split(/(?<=\.)/).map(part => html`${part}<wbr />`)}</span>${field}</label>`;
  }

  #way() {
    const { arriving } = this.producing.pipeline;
    return html`<ol class="way" aria-label=${text('producer.way')}>
      <li class="stage" ?data-busy=${arriving > 0}>
        <span class="stage-name">ProducerRecord</span>
        <code class="stage-role">topic, partition, key, value</code>
        ${arriving > 0 ? html`<span>${text('producer.arriving', { count: arriving })}</span>` : nothing}
      </li>
      <li class="stage">
        <span class="stage-name">${text('producer.serializer')}</span>
        <span class="stage-role">${text('producer.serializer.role')}</span>
      </li>
      <li class="stage">
        <span class="stage-name">${text('producer.partitioner')}</span>
        <span class="stage-role">${text('producer.partitioner.role')}</span>
      </li>
      <li class="stage batches">
        <span class="stage-name">${text('producer.batches')}</span>
        <span class="stage-role">${text('producer.batches.role')}</span>
        ${this.#queues()}
      </li>
      <li class="stage">
        <span class="stage-name">${text('producer.broker')}</span>
        <span class="stage-role">${text('producer.broker.role')}</span>
      </li>
    </ol>`;
  }

  #queues() {
    const { drawn, more } = queuesOf(this.producing.pipeline.batches, this.session.selectedTopic);
    return html`<ul class="queues">
      ${drawn.map(
        queue =>
          html`<li>
            <code>${queue.of}</code>
            ${queue.first.length === 0 ? html`<span class="none">${text('producer.empty')}</span>` : this.#batches(queue)}
          </li>`,
      )}
      ${more > 0 ? html`<li class="none">${text('producer.more', { count: more })}</li>` : nothing}
    </ul>`;
  }

  #batches({ first, more }: Queue) {
    return html`<ol class="queue">
      ${first.map(batch => this.#batch(batch))}
      ${more > 0 ? html`<li class="none">${text('producer.more', { count: more })}</li>` : nothing}
    </ol>`;
  }

  #batch({ number, records, bytes, state, attempts, problem }: PipelineBatch) {
    return html`<li class="batch" data-state=${state}>
      <span>${text('producer.batch', { number, count: records, size: size(bytes) })}</span>
      <span class="quiet-words">
        ${text(`producer.batch.${state}`)}${attempts > 1 ? html`, ${text('producer.batch.again', { attempts })}` : nothing}
        ${problem ? html`<code>${problem}</code>` : nothing}
      </span>
    </li>`;
  }

  #answers() {
    const { ended } = this.producing.pipeline;
    return html`<div class="answers">
      <h3>${text('producer.answers')}</h3>
      <p class="quiet-words">${text('producer.answers.role')}</p>
      ${
        ended.length === 0
          ? html`<p class="none">${text('producer.answers.none')}</p>`
          : html`<ul>
            ${ended.toReversed().map(batch => this.#answer(batch))}
          </ul>`
      }
    </div>`;
  }

  #answer({ topic, partition, records: count, offset, exception }: EndedBatch) {
    const of = `${topic}-${partition}`;
    if (exception)
      return html`<li class="failure">
        <span aria-hidden="true">✕</span> ${text('producer.failure', { partition: of, count, exception })}
      </li>`;
    const words =
      offset === undefined
        ? text('producer.success.unsaid', { partition: of, count })
        : text('producer.success', { partition: of, count, offset });
    return html`<li><span class="good" aria-hidden="true">✓</span> ${words}</li>`;
  }

  #onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    const topic = this.session.selected;
    if (topic === undefined) return;
    const form = new FormData(event.target as HTMLFormElement);
    const knobs = Object.fromEntries(Object.keys(KNOBS).map(name => [name, String(form.get(name))]));
    const load = { topic, records: Number(form.get('records')), hasKeys: form.get('keys') === 'ten' };
    void this.producing.send(load, knobs as Record<Knob, string>);
    showBelow(this);
  };
}
