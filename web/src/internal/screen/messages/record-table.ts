/** A topic's records: where to start, which partitions, following the end. */

import { html, nothing } from 'lit';
import { guard } from 'lit/directives/guard.js';
import { failureOf, type Failure } from '../../failure.js';
import { clock, number } from '../../format.js';
import { language, text } from '../../locale.js';
import { markerOf } from '../../marker.js';
import {
  absence,
  byTime,
  containing,
  follow,
  foremost,
  read,
  type ReadRecord,
  type RecordPlace,
  type Start,
} from '../../reader.js';
import type { Topic } from '../../../public/types.js';
import { content, failureWords, shownText } from '../fragments.js';
import { rolling } from '../rolling.js';
import { guardComposition, Screen, showBelow } from '../screen.js';
import { decisionIn, decisionWords } from './decided.js';
import { HEADERS_IN_CELL_MAX, moreHeaders } from './headers.js';
import { leaderless, leadership, watermarks } from './leaders.js';
import { listed } from './listed.js';
import { Rows } from './rows.js';

const STARTS = ['newest', 'oldest', 'offset', 'time'] as const;
const CONTENTS = ['key', 'value', 'headers'] as const;
const CELL_MAX = 160;

export class RecordTable extends Screen {
  #topic: Topic | undefined;
  #from: Start['from'] = 'newest';
  #offset = '0';
  #time = '';
  /** undefined: all of them. */
  #partition: number | undefined;
  #isFollowing = true;
  /** What the records have to contain; nothing: any. */
  #text = '';
  #seen = 0;
  #isScrolled = false;
  readonly #rows = new Rows<ReadRecord>({
    draw: () => this.requestUpdate(),
    foremost,
    isInUse: () => this.#isScrolled || this.querySelector('tbody:focus-within') !== null,
  });
  #failure: Failure | undefined;
  /** The record that an address led to, and why it is not there. */
  #sought: RecordPlace | undefined;
  #absence: ReturnType<typeof absence> | undefined;
  #isReading = false;
  #readAt = new Date();
  #wasOnline = true;
  #leadership = '';
  /** The partitions that the last read asked for, and those that it left out for want of a leader. */
  #asked: number[] = [];
  #leftOut: number[] = [];
  #stop = new AbortController();

  override render() {
    if (!this.#topic) return nothing;
    return html`
      <section class="card records" aria-labelledby="records-title" id="records">
        <header class="card-bar">
          <h3 id="records-title">${text('records.title')}</h3>
          <p class="quiet-words">
            ${this.#sum()}${this.#isReading ? nothing : html` · ${text('records.read-at', { time: clock(this.#readAt) })}`}
          </p>
        </header>
        ${this.#controls(this.#topic)}
        ${
          this.#failure
            ? html`<p class="failure"><span aria-hidden="true">!</span> ${failureWords(this.#failure)}</p>`
            : nothing
        }
        ${
          this.#sought && this.#absence
            ? html`<p class="absent" role="alert">${text(`records.absent.${this.#absence}`, this.#sought)}</p>`
            : nothing
        }
        ${this.#leaderless()} ${this.#rows.all.length > 0 ? this.#table() : this.#empty()}
      </section>
    `;
  }

  override willUpdate(): void {
    const topic = this.session.selectedTopic;
    // Another topic, the same name made anew, or a cluster that has started again.
    const isAnother = topic?.id !== this.#topic?.id || topic?.partitions.length !== this.#topic?.partitions.length;
    // An offset means nothing in another topic.
    if (topic?.id !== this.#topic?.id && this.#from === 'offset') [this.#from, this.#offset] = ['newest', '0'];
    this.#topic = topic;
    const isOnline = this.session.live.status?.state === 'online';
    const led = topic ? leadership(topic, this.session.live.standings) : '';
    const isLedAnew = led !== this.#leadership;
    const mayBeWell = isLedAnew || (isOnline && !this.#wasOnline);
    this.#wasOnline = isOnline;
    this.#leadership = led;
    if (isAnother) this.#partition = undefined;
    const { sought } = this.session;
    const isSought = topic !== undefined && sought !== undefined && sought !== this.#sought;
    if (isSought) void this.#seek(sought);
    // What storage or brokers kept from being read is read now.
    else if (isAnother || (mayBeWell && this.#failure) || (topic && this.#hasOthersToRead(topic))) void this.#read();
  }

  /** One that was left out has a leader again, or one that is waited for has none. */
  #hasOthersToRead(topic: Topic): boolean {
    const without = new Set(leaderless(topic, this.session.live.standings));
    if (this.#leftOut.some(partition => !without.has(partition))) return true;
    if (this.#isReading) return this.#asked.some(partition => without.has(partition));
    // What is shown stays through an election: following finds the next leader by itself.
    return this.#isFollowed && this.#asked.some(partition => topic.partitions[partition]?.leader === -1);
  }

  get #isFollowed(): boolean {
    return this.#isFollowing && this.#from === 'newest' && !this.#failure;
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#stop.abort();
  }

  #sum() {
    if (this.#isReading) return text('records.reading');
    if (this.#text) return text('records.found', { count: this.#rows.all.length, seen: this.#seen });
    return this.#isFollowed
      ? text('records.following', { count: this.#rows.all.length })
      : text('records.sum', { count: this.#rows.all.length });
  }

  #leaderless() {
    const { length: count } = this.#leftOut;
    if (count === 0) return nothing;
    const partitions = listed(this.#leftOut, String);
    return html`<p class="absent" role="status">${text('records.leaderless', { count, partitions })}</p>`;
  }

  #empty() {
    if (this.#isReading) return html`<p class="empty">${text('records.reading')}</p>`;
    // What could not be read may well have records.
    if (this.#failure || this.#leftOut.length > 0) return nothing;
    return html`<p class="empty">${text(this.#text ? 'records.not-found' : 'records.empty')}</p>`;
  }

  #controls(topic: Topic) {
    return html`<form class="row controls" @submit=${this.#onSubmit} @keydown=${guardComposition}>
      <label>
        <span>${text('records.from')}</span>
        <select name="from" @change=${this.#onFrom}>
          ${STARTS.map(
            from =>
              html`<option value=${from} .selected=${from === this.#from}>${text(`records.from.${from}`)}</option>`,
          )}
        </select>
      </label>
      ${
        this.#from === 'offset'
          ? html`<label class="narrow">
            <span>${text('records.offset')}</span>
            <input name="offset" inputmode="numeric" pattern="[0-9]{1,18}" required .value=${this.#offset} />
          </label>`
          : nothing
      }
      ${
        this.#from === 'time'
          ? html`<label>
            <span>${text('records.time')}</span>
            <input name="time" type="datetime-local" step="1" required .value=${this.#time} />
          </label>`
          : nothing
      }
      <label class="narrow">
        <span>${text('partition.partition')}</span>
        <select name="partition" @change=${this.#onPartition}>
          <option value="" .selected=${this.#partition === undefined}>${text('records.all')}</option>
          ${topic.partitions.map(
            ({ partition }) =>
              html`<option value=${partition} .selected=${partition === this.#partition}>${partition}</option>`,
          )}
        </select>
      </label>
      <label>
        <span>${text('records.text')}</span>
        <input name="text" type="search" autocomplete="off" spellcheck="false" .value=${this.#text} />
      </label>
      <button>${text('records.read')}</button>
      ${
        this.#from === 'newest'
          ? html`<label class="check">
            <input type="checkbox" name="follow" .checked=${this.#isFollowing} @change=${this.#onFollow} />
            <span>${text('records.follow')}</span>
          </label>`
          : nothing
      }
    </form>`;
  }

  #table() {
    const selected = this.session.inspected;
    const records = this.#rows.drawn;
    const focusable = records.find(read => isSame(read, selected)) ?? records[0];
    // Coordinators write ids of topics, and the page may hear of a new one after its record.
    const named = this.#topic?.isInternal && this.session.live.topics.map(({ id }) => id).join();
    const row = (read: ReadRecord) => {
      const [isSelected, isFocusable] = [isSame(read, selected), read === focusable];
      return guard([read, isSelected, isFocusable, language(), named], () => this.#row(read, isSelected, isFocusable));
    };
    return html`<div class="scroll tall" @scroll=${this.#onScroll}>
      <table class="record-table" role="grid" aria-labelledby="records-title" @keydown=${this.#onKey}>
        <thead role="rowgroup">
          <tr role="row">
            <th role="columnheader" scope="col" class="figure">${text('record.partition')}</th>
            <th role="columnheader" scope="col" class="figure">${text('record.offset')}</th>
            <th role="columnheader" scope="col">${text('record.timestamp')}</th>
            ${
              this.#topic?.isInternal
                ? html`<th role="columnheader" scope="col" colspan="3">${text('record.decided')}</th>`
                : CONTENTS.map(part => html`<th role="columnheader" scope="col">${text(`record.${part}`)}</th>`)
            }
          </tr>
        </thead>
        <tbody role="rowgroup">
          ${rolling(records, (_, index) => this.#rows.keyAt(index), row)}
        </tbody>
      </table>
    </div>`;
  }

  #row(read: ReadRecord, isSelected: boolean, isFocusable: boolean) {
    const { record, partition } = read;
    return html`<tr
      role="row"
      tabindex=${isFocusable ? '0' : '-1'}
      aria-selected=${isSelected ? 'true' : 'false'}
      @click=${() => this.#open(read)}
    >
      <td role="gridcell" class="figure" data-name=${text('record.partition')}>${partition}</td>
      <td role="gridcell" class="figure" data-name=${text('record.offset')}>${number(record.offset)}</td>
      <td role="gridcell" class="time">
        <time datetime=${isoTime(record.timestamp)}>${clock(record.timestamp)}</time>
      </td>
      ${this.#contents(read)}
    </tr>`;
  }

  /** Of a coordinator's record. */
  #sentence(read: ReadRecord): string | undefined {
    const decision = this.#topic && decisionIn(this.#topic, read);
    return decision && decisionWords(decision, read.batch, this.session.live.topics);
  }

  #contents(read: ReadRecord) {
    const { batch, record } = read;
    const sentence = this.#sentence(read);
    if (sentence) return html`<td role="gridcell" colspan="3" class="decision">${sentence}</td>`;
    const marker = markerOf(batch, record);
    if (marker)
      return html`<td role="gridcell" colspan="3" class="quiet-words">${text(`record.marker.${marker}`)}</td>`;
    return html`<td role="gridcell" class="content" data-name=${text('record.key')}>${content(record.key, CELL_MAX)}</td>
      <td role="gridcell" class="content value">${content(record.value, CELL_MAX)}</td>
      <td role="gridcell" class="content">
        ${record.headers
          .slice(0, HEADERS_IN_CELL_MAX)
          .map(([name, value], at) => html`${at > 0 ? ', ' : nothing}${shownText(name, 40)}=${content(value, 40)}`)}
        ${moreHeaders(record.headers, HEADERS_IN_CELL_MAX)}
      </td>`;
  }

  /** To a record that an address names, as if its place had been chosen here. */
  async #seek(place: RecordPlace): Promise<void> {
    this.#sought = place;
    this.#from = 'offset';
    this.#offset = String(place.offset);
    this.#partition = place.partition;
    this.#text = '';
    const reading = this.#read();
    const { signal } = this.#stop;
    await reading;
    if (signal.aborted || this.#failure || this.#leftOut.length > 0 || !this.#topic) return;
    const found = this.#rows.all.find(({ record }) => record.offset === place.offset);
    if (found) return this.#goTo(found);
    this.#absence = absence(this.#topic, place);
    this.session.inspect(undefined);
  }

  #open(read: ReadRecord): void {
    this.session.inspect(read);
    // On a wider screen rows are clicked through, and must stay under the pointer.
    if (matchMedia('(max-width: 40rem)').matches) requestAnimationFrame(() => showBelow(this.parentElement));
  }

  #goTo(read: ReadRecord): void {
    this.#rows.reach(read);
    this.session.inspect(read);
    void this.updateComplete.then(() => this.querySelector<HTMLElement>('tbody tr[tabindex="0"]')?.focus());
  }

  /** Reads anew with what the controls say, then follows if that is asked for. */
  async #read(): Promise<void> {
    this.#stop.abort();
    const stop = (this.#stop = new AbortController());
    const { cluster } = this.session;
    this.#rows.replace([]);
    this.#isScrolled = false;
    this.#failure = this.#absence = undefined;
    this.#isReading = false;
    this.#asked = this.#leftOut = [];
    if (!cluster || !this.#topic) return;
    this.#isReading = true;
    this.#readAt = new Date();
    this.requestUpdate();
    const chosen = this.#topic.partitions
      .map(({ partition }) => partition)
      .filter(partition => this.#partition === undefined || partition === this.#partition);
    const without = new Set(leaderless(this.#topic, this.session.live.standings));
    this.#asked = chosen.filter(partition => !without.has(partition));
    this.#leftOut = chosen.filter(partition => without.has(partition));
    const isWanted = this.#text ? { isWanted: containing(this.#text, read => this.#sentence(read)) } : {};
    const reading = { cluster, topic: this.#topic, partitions: this.#asked, signal: stop.signal, ...isWanted };
    try {
      const { records, ends, seen } = await read(reading, this.#start());
      if (stop.signal.aborted) return;
      this.#rows.replace(records);
      this.#seen = seen;
      this.#isReading = false;
      this.requestUpdate();
      const heard = () => watermarks(reading.topic, this.session.live.standings);
      if (this.#from === 'newest' && this.#isFollowing) await follow(reading, ends, heard, this.#onRecords);
    } catch (error) {
      if (stop.signal.aborted) return;
      this.#failure = failureOf(error);
      const isOvertaken = this.#failure.code === 'OFFSET_OUT_OF_RANGE' && this.#from === 'newest';
      // A Fetch that waits while the machine sleeps. Where a broker is to blame, reading anew will say so.
      const hasSlept = this.#failure.code === 'REQUEST_TIMED_OUT' && !this.#isReading;
      if (isOvertaken || hasSlept) return void this.#catchUp(stop);
      this.#isReading = false;
      this.requestUpdate();
    }
  }

  /** A hidden page would not hear by itself where the log starts now, and ask on without a pause. */
  async #catchUp({ signal }: AbortController): Promise<void> {
    this.#failure = undefined;
    await this.session.live.lookAtTopics().catch(() => {});
    await this.updateComplete;
    if (!signal.aborted) void this.#read();
  }

  #onRecords = (more: ReadRecord[], seen: number) => {
    this.#seen += seen;
    if (more.length > 0) this.#rows.prepend(more.sort(byTime).reverse());
    else this.requestUpdate();
  };

  #start(): Start {
    switch (this.#from) {
      case 'offset':
        return { from: 'offset', offset: BigInt(this.#offset) };
      case 'time':
        // Another topic or leader has it read before any time is given.
        return this.#time ? { from: 'time', at: new Date(this.#time) } : { from: 'oldest' };
      default:
        return { from: this.#from };
    }
  }

  #onScroll = ({ target }: Event) => (this.#isScrolled = (target as HTMLElement).scrollTop > 0);

  #onFrom = (event: Event) => {
    this.#from = (event.target as HTMLSelectElement).value as Start['from'];
    this.requestUpdate();
    if (this.#from === 'newest' || this.#from === 'oldest') this.#submit();
  };

  #onPartition = (event: Event) => {
    this.#partition = partitionOf((event.target as HTMLSelectElement).value);
    this.#submit();
  };

  #onFollow = (event: Event) => {
    this.#isFollowing = (event.target as HTMLInputElement).checked;
    this.#submit();
  };

  /** So that what is typed counts, and is checked. A field that is about to go must not stand in the way. */
  #submit(): void {
    this.performUpdate();
    this.querySelector('form')?.requestSubmit();
  }

  #onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.target as HTMLFormElement);
    this.#offset = String(form.get('offset') ?? this.#offset);
    this.#time = String(form.get('time') ?? this.#time);
    this.#text = String(form.get('text') ?? '');
    // An address may have named one that is not among the choices.
    this.#partition = partitionOf(String(form.get('partition') ?? ''));
    void this.#read();
  };

  #onKey = (event: KeyboardEvent) => {
    const row = (event.target as HTMLElement).closest<HTMLTableRowElement>('tbody tr');
    if (!row) return;
    const last = this.#rows.all.length - 1;
    const at = row.sectionRowIndex;
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: last, Enter: at, ' ': at }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    const read = this.#rows.all[Math.min(last, Math.max(0, to))];
    if (read) this.#goTo(read);
  };
}

const partitionOf = (chosen: string) => (chosen === '' ? undefined : Number(chosen));

function isSame(a: ReadRecord, b: ReadRecord | undefined): boolean {
  return a.partition === b?.partition && a.record.offset === b.record.offset;
}

function isoTime(at: Date): string {
  return Number.isNaN(at.getTime()) ? '' : at.toISOString();
}
