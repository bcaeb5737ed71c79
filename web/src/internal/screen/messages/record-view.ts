/** The selected record in words, and below them, for who asks, the bytes that say so. */

import { html, nothing } from 'lit';
import { clock, number } from '../../format.js';
import { text } from '../../locale.js';
import { markerOf } from '../../marker.js';
import type { ReadRecord } from '../../reader.js';
import { fieldsOf, type CoordinatorRecord } from '../../wire/coordinator-records.js';
import { content, shownText } from '../fragments.js';
import { Screen } from '../screen.js';
import { decisionIn, decisionWords } from './decided.js';
import { HEADERS_MAX, moreHeaders } from './headers.js';

/** More than a screen of text. The rest of it is among the bytes. */
const CONTENT_MAX = 4_000;

export class RecordView extends Screen {
  static override properties = { ...Screen.properties, isOpen: { state: true } };
  /** Once opened they stay so, whichever record is selected next. */
  declare isOpen: boolean;

  constructor() {
    super();
    this.isOpen = false;
  }

  protected override sources() {
    return [this.session];
  }

  override render() {
    const { inspected } = this.session;
    if (!inspected) return nothing;
    const { record, partition } = inspected;
    return html`<section class="card record" aria-labelledby="record-title">
      <header class="card-bar above-effect">
        <h3 id="record-title">${text('record.title', { partition, offset: number(record.offset) })}</h3>
        <p class="quiet-words">${text('record.dated', { time: clock(record.timestamp) })}</p>
      </header>
      ${this.#words(inspected)}
      <details .open=${this.isOpen} @toggle=${this.#onToggle}>
        <summary>${text('bytes.title')}</summary>
        ${this.isOpen ? html`<ottla-batch-bytes .session=${this.session}></ottla-batch-bytes>` : nothing}
      </details>
    </section>`;
  }

  #words(read: ReadRecord) {
    const { batch, record } = read;
    const { selectedTopic, live } = this.session;
    const decision = selectedTopic && decisionIn(selectedTopic, read);
    if (decision)
      return html`<p class="decision">${decisionWords(decision, batch, live.topics)}</p>
        ${fields(decision)}`;
    const marker = markerOf(batch, record);
    if (marker) return html`<p>${text(`record.marker.${marker}`)}</p>`;
    const { key, value, headers } = record;
    return html`<dl>
      <dt>${text('record.key')}</dt>
      ${
        key === null
          ? html`<dd class="quiet-words">${text('record.no-key')}</dd>`
          : html`<dd class="content">${content(key, CONTENT_MAX)}</dd>`
      }
      <dt>${text('record.value')}</dt>
      <dd class="content">${content(value, CONTENT_MAX)}</dd>
      ${headers.slice(0, HEADERS_MAX).map(
        ([name, value]) =>
          html`<dt>${text('record.header')} <span class="content">${shownText(name, 200)}</span></dt>
            <dd class="content">${content(value, CONTENT_MAX)}</dd>`,
      )}
    </dl>
    ${moreHeaders(headers, HEADERS_MAX)}`;
  }

  #onToggle = (event: Event) => {
    this.isOpen = (event.target as HTMLDetailsElement).open;
  };
}

/** Under the names of Kafka's schemas. */
function fields({ kind, key, value }: CoordinatorRecord) {
  const rows = (of: object) =>
    fieldsOf(of).map(
      ([name, json]) =>
        html`<dt><code>${name}</code></dt>
          <dd class="content">${shownText(json, CONTENT_MAX)}</dd>`,
    );
  return html`<h4>${text('record.key')} <code>${kind}Key</code></h4>
    <dl>${rows(key)}</dl>
    <h4>${text('record.value')} ${value ? html`<code>${kind}Value</code> v${value.version}` : text('produce.tombstone')}</h4>
    ${value ? html`<dl>${rows(value.fields)}</dl>` : nothing}`;
}
