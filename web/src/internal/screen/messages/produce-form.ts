/** Writes records to the selected topic: any key and value, null included. */

import { html, nothing } from 'lit';
import { CODECS } from '../../batch.js';
import type { Failure } from '../../failure.js';
import { text } from '../../locale.js';
import type { ReadRecord } from '../../reader.js';
import type { NewRecord, Produced, ProduceRequest, StoredRecord, Topic } from '../../../public/types.js';
import type { Unconfirmed } from '../../notices.js';
import { unconfirmedWords } from '../fragments.js';
import { glossary } from '../glossary.js';
import { guardComposition, Screen } from '../screen.js';
import { addressOf } from '../screens.js';
import { Unanswered } from '../unanswered.js';
import { HEADERS_MAX } from './headers.js';

const ACKS = [-1, 1, 0] as const;

export class ProduceForm extends Screen {
  protected override readonly refuge = {
    near: (control: Element) => control.closest('.headers')?.querySelector('button'),
    otherwise: '#screen-title',
  };
  #headers = 0;
  #isKeyNull = true;
  #isValueNull = false;
  #failure: (Unconfirmed & { failure: Failure }) | undefined;
  #produced: Produced | undefined;
  /** The id of the topic that those two are about. */
  #sentTo: string | undefined;
  /** The name of the one that the form was for when it was drawn last. */
  #drawnFor: string | undefined;
  /** Its buttons only say so: one that is disabled loses the focus. */
  #isBusy = false;
  readonly #unanswered = new Unanswered(
    () => this.session,
    () => this.requestUpdate(),
  );

  /** When a topic goes the next is selected, and what is typed here would go there without a word. */
  override willUpdate(): void {
    const { live, notices, selectedTopic } = this.session;
    const topic = this.#drawnFor;
    this.#drawnFor = selectedTopic?.name;
    if (selectedTopic && topic !== undefined && !live.topics.some(({ name }) => name === topic))
      notices.say('notice.no-topic', { topic });
  }

  override render() {
    const topic = this.session.selectedTopic;
    if (!topic || !this.session.canWrite) return nothing;
    if (topic.isInternal)
      return html`<section class="card produce" aria-labelledby="produce-title">
        <header class="card-bar"><h3 id="produce-title">${text('produce.title')}</h3></header>
        <p>${text('topic.internal', { topic: topic.name })}</p>
      </section>`;
    return html`
      <section class="card produce" aria-labelledby="produce-title">
        <header class="card-bar"><h3 id="produce-title">${text('produce.title')}</h3> <code>${topic.name}</code></header>
        ${this.#again()}
        <form @submit=${this.#onSubmit} @keydown=${this.#onKey}>
          ${this.#routing(topic)} ${this.#content()} ${this.#headerRows()}
          <p class="buttons">
            <button class="primary" aria-disabled=${this.#isBusy}>${text('produce.button')}</button>
            <span class="hint keys"><kbd>Ctrl</kbd> + <kbd>Enter</kbd></span>
          </p>
        </form>
        ${this.#unanswered.render()} ${topic.id === this.#sentTo ? this.#outcome() : nothing} ${glossary([
          [text('produce.key'), text('produce.term.key')],
          ['acks', text('produce.term.acks')],
          [text('produce.tombstone'), text('produce.term.tombstone')],
        ])}
      </section>
    `;
  }

  /** The record that is selected in the table, to be written once more. */
  #again() {
    const { inspected } = this.session;
    if (!inspected) return nothing;
    const { partition, record } = inspected;
    const of = { partition, offset: record.offset };
    return html`<div class="again" role="group" aria-labelledby="again-title">
      <p class="quiet-words" id="again-title">${text('produce.again.title', of)}</p>
      <p class="buttons">
        <button class="small" aria-disabled=${this.#isBusy} @click=${() => this.#repeat(inspected)}>
          ${text('produce.again')}
        </button>
        <button class="small" ?disabled=${textsOf(record) === undefined} @click=${() => this.#edit(inspected)}>
          ${text('produce.edit')}
        </button>
        <a href=${addressOf('cluster', this.session.selected)}>${text('produce.see')}</a>
      </p>
    </div>`;
  }

  #routing(topic: Topic) {
    return html`<div class="row">
      <label class="grow">
        <span>${text('produce.partition')}</span>
        <select name="partition">
          ${topic.partitions.map(({ partition }) => html`<option value=${partition}>${partition}</option>`)}
        </select>
      </label>
      <label class="grow">
        <span>${text('produce.compression')}</span>
        <select name="compression">
          ${CODECS.map(name => html`<option value=${name}>${name}</option>`)}
        </select>
      </label>
      <label class="grow">
        <span>acks</span>
        <select name="acks">
          ${ACKS.map(acks => html`<option value=${acks}>${acks === -1 ? 'all' : acks}</option>`)}
        </select>
      </label>
    </div>`;
  }

  #content() {
    return html`
      ${this.#text('key', text('produce.key'), this.#isKeyNull, 1, isNull => (this.#isKeyNull = isNull))}
      ${this.#text('value', text('produce.value'), this.#isValueNull, 3, isNull => (this.#isValueNull = isNull))}
    `;
  }

  #text(name: string, label: string, isNull: boolean, rows: number, setNull: (isNull: boolean) => void) {
    const onNull = (event: Event) => {
      const { checked } = event.target as HTMLInputElement;
      if (checked) this.querySelector<HTMLTextAreaElement>(`#produce-${name}`)!.value = '';
      setNull(checked);
      this.requestUpdate();
    };
    // Who writes something means it.
    const onInput = () => {
      setNull(false);
      this.requestUpdate();
    };
    return html`<div class="field">
      <div class="field-bar">
        <label for="produce-${name}">${label}</label>
        <label class="check">
          <input type="checkbox" name="${name}-null" .checked=${isNull} @change=${onNull} />
          <span>${name === 'value' ? text('produce.tombstone') : 'null'}</span>
        </label>
      </div>
      <textarea
        id="produce-${name}"
        name=${name}
        rows=${rows}
        dir="auto"
        autocomplete="off"
        autocapitalize="off"
        autocorrect="off"
        spellcheck="false"
        placeholder=${isNull ? 'null' : nothing}
        @input=${onInput}
      ></textarea>
    </div>`;
  }

  #headerRows() {
    return html`<fieldset class="headers">
      <legend>${text('produce.headers')}</legend>
      ${Array.from(
        { length: this.#headers },
        (_, index) =>
          html`<div class="row">
            <input name="header-name" aria-label=${text('produce.header.name', { number: index + 1 })} autocomplete="off" autocapitalize="off" autocorrect="off" />
            <input name="header-value" aria-label=${text('produce.header.value', { number: index + 1 })} autocomplete="off" autocapitalize="off" autocorrect="off" />
          </div>`,
      )}
      <p class="buttons">
        <button type="button" class="small" @click=${() => this.#resizeHeaders(1)}>${text('produce.header.add')}</button>
        ${
          this.#headers > 0
            ? html`<button type="button" class="small" @click=${() => this.#resizeHeaders(-1)}>
              ${text('produce.header.remove')}
            </button>`
            : nothing
        }
      </p>
    </fieldset>`;
  }

  #outcome() {
    if (this.#failure)
      return html`<p class="failure"><span aria-hidden="true">!</span> ${unconfirmedWords(this.#failure.failure, this.#failure)}</p>`;
    if (!this.#produced) return nothing;
    const { partition, baseOffset } = this.#produced;
    return html`<p class="done">
      <span aria-hidden="true">✓</span>
      ${
        baseOffset < 0n
          ? text('produce.sent', { partition })
          : text('produce.stored', { partition, offset: baseOffset })
      }
      <a href=${addressOf('cluster', this.session.selected)}>${text('produce.see')}</a>
    </p>`;
  }

  #resizeHeaders(by: 1 | -1): void {
    this.#headers += by;
    this.requestUpdate();
    if (by > 0)
      void this.updateComplete.then(() =>
        [...this.querySelectorAll<HTMLElement>('[name="header-name"]')].at(-1)?.focus(),
      );
  }

  #onKey = (event: KeyboardEvent) => {
    guardComposition(event);
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !event.defaultPrevented) {
      event.preventDefault();
      (event.currentTarget as HTMLFormElement).requestSubmit();
    }
  };

  #onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    const request = this.#request(new FormData(event.target as HTMLFormElement));
    if (request) await this.#send(request);
  };

  /** Byte for byte, to the partition that it is in. */
  #repeat({ partition, record }: ReadRecord): Promise<void> {
    const { key, value, headers } = record;
    return this.#send({ topic: this.session.selected!, partition, records: [{ key, value, headers }] });
  }

  async #edit({ partition, record }: ReadRecord): Promise<void> {
    const texts = textsOf(record);
    if (!texts) return;
    this.#isKeyNull = texts.key === null;
    this.#isValueNull = texts.value === null;
    this.#headers = texts.headers.length;
    this.requestUpdate();
    await this.updateComplete;
    const fill = (name: string, contents: (string | null)[]) =>
      this.querySelectorAll<HTMLInputElement>(`[name="${name}"]`).forEach((field, index) => {
        field.value = contents[index] ?? '';
      });
    fill('partition', [String(partition)]);
    fill('key', [texts.key]);
    fill('value', [texts.value]);
    fill(
      'header-name',
      texts.headers.map(([name]) => name),
    );
    fill(
      'header-value',
      texts.headers.map(([, value]) => value),
    );
    this.querySelector<HTMLElement>('#produce-value')?.focus();
  }

  async #send(request: ProduceRequest): Promise<void> {
    const { cluster } = this.session;
    if (this.#isBusy || !cluster) return;
    this.#isBusy = true;
    this.#failure = this.#produced = undefined;
    this.#sentTo = this.session.selectedTopic?.id;
    this.requestUpdate();
    const answer = await this.#unanswered.produce(cluster, request);
    const { notices } = this.session;
    if ('failure' in answer) {
      this.#failure = answer;
      this.tellFailed(answer.failure, this.#sentTo, { obstacle: answer.obstacle });
    } else {
      this.#produced = answer;
      notices.speak({ key: 'notice.produced', of: { topic: request.topic, partition: String(request.partition) } });
    }
    this.#isBusy = false;
    this.requestUpdate();
  }

  #request(form: FormData): ProduceRequest | undefined {
    const topic = this.session.selected;
    if (topic === undefined) return undefined;
    const names = form.getAll('header-name');
    const values = form.getAll('header-value');
    const record: NewRecord = {
      key: this.#isKeyNull ? null : String(form.get('key') ?? ''),
      value: this.#isValueNull ? null : String(form.get('value') ?? ''),
      headers: names.map((name, index) => [String(name), String(values[index] ?? '')]),
    };
    return {
      topic,
      partition: Number(form.get('partition')),
      compression: String(form.get('compression')) as (typeof CODECS)[number],
      acks: Number(form.get('acks')) as (typeof ACKS)[number],
      records: [record],
    };
  }
}

/**
 * What can be typed of a record. Undefined: some of it is no text, or has a line break that its field would change; a header has no
 * value, or there are too many.
 */
function textsOf({ key, value, headers }: StoredRecord) {
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  const textOf = (bytes: Uint8Array | null) => bytes && decoder.decode(bytes);
  try {
    if (headers.length > HEADERS_MAX || headers.some(([, content]) => content === null)) return undefined;
    const texts = headers.map(([name, content]): [string, string] => [name, textOf(content)!]);
    const all = { key: textOf(key), value: textOf(value), headers: texts };
    return /\r/.test(`${all.key}${all.value}`) || /[\r\n]/.test(texts.join()) ? undefined : all;
  } catch {
    return undefined;
  }
}
