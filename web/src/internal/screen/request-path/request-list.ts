/** The last requests: a table with the time in each stage, the same in words, and every event in words. */

import { html, nothing, type TemplateResult } from 'lit';
import { apiName } from '../../apis.js';
import { eventWords, whyWords } from '../../event-words.js';
import { clockStep, duration, number, size } from '../../format.js';
import { text } from '../../locale.js';
import { STAGES, stageTimes, type Request, type Stage } from '../../model.js';
import { partitionsOf, type PartitionView } from '../../quorum.js';
import type { TraceEvent } from '../../../public/types.js';
import { Inquiry } from '../cluster/inquiry.js';
import { causeList } from '../cluster/why-panel.js';
import type { Refuge } from '../focus.js';
import { rolling } from '../rolling.js';
import { Screen } from '../screen.js';
import { refusal } from './refusal.js';
import { topicOf, waitingOf } from './waiting.js';
import { segments } from '../radios.js';

const SHOWN = 12;
const EVENTS_SHOWN = 60;
const VIEWS = ['table', 'words', 'events'] as const;
type View = (typeof VIEWS)[number];

/** A request is received by its processor; the acceptor only takes connections. */
const TIMED: readonly Stage[] = STAGES.filter(stage => stage !== 'acceptor' && stage !== 'sender');

/** A row goes with its request as later ones push it down, and so does the focus of its button. */
const keyOf = ({ broker, id }: Request) => `${broker}/${id}`;

const REFUGE: Refuge = { near: () => undefined, otherwise: '#requests-title', preventScroll: true };

export class RequestList extends Screen {
  protected override readonly refuge = REFUGE;
  /** A table of eight columns is no help on a phone. */
  #view: View = globalThis.matchMedia?.('(max-width: 40rem)').matches ? 'words' : 'table';
  /** The request that is asked about, as it was seen last. */
  #asked: Request | undefined;
  /** Its topic's id, until that is chosen: brokers tell of the chosen one's replicas. The page may hear of it after the request. */
  #toChoose: string | undefined;
  readonly #inquiry = new Inquiry(() => this.requestUpdate());

  override willUpdate(): void {
    const asked = this.#asked;
    if (!asked) return;
    const now = [...this.session.live.model.requests.values()].find(
      ({ broker, id, received }) => broker === asked.broker && id === asked.id && received === asked.received,
    );
    this.#asked = now ?? asked;
    const topic = this.session.live.topics.find(({ id }) => id === this.#toChoose);
    if (topic) {
      this.#toChoose = undefined;
      this.session.select(topic.name);
    }
    this.#inquiry.follow(this.session);
  }

  override render() {
    return html`
      <section class="card requests" aria-labelledby="requests-title">
        <header class="card-bar">
          <h3 id="requests-title" tabindex="-1">${text('requests.title')}</h3>
          ${segments({ name: 'requests-view', legend: text('requests.view'), words: view => text(`requests.view.${view}`) }, VIEWS, this.#view, view => this.#show(view))}
        </header>
        ${this.#asked ? this.#why(this.#asked) : nothing}
        ${this.#view === 'events' ? this.#events() : this.#requests()}
        <p class="quiet-words">${text('requests.step', { step: number(clockStep() / 1000) })}</p>
      </section>
    `;
  }

  #show(view: View): void {
    this.#view = view;
    this.requestUpdate();
  }

  #requests() {
    const requests = [...this.session.live.shown.requests.values()].reverse().slice(0, SHOWN);
    if (requests.length === 0) return html`<p class="empty">${text('requests.empty')}</p>`;
    return this.#view === 'table' ? this.#table(requests) : this.#words(requests);
  }

  #table(requests: Request[]) {
    return html`<div class="scroll" tabindex="0" role="group" aria-labelledby="requests-title">
      <table>
        <thead>
          <tr>
            <th scope="col">${text('requests.request')}</th>
            <th scope="col">${text('requests.outcome')}</th>
            <th scope="col" class="figure">${text('requests.total')}</th>
            ${TIMED.map(stage => html`<th scope="col" class="figure">${text(`stage.${stage}`)}</th>`)}
          </tr>
        </thead>
        <tbody>
          ${rolling(requests, keyOf, request => this.#row(request))}
        </tbody>
      </table>
    </div>`;
  }

  #row(request: Request) {
    const times = stageTimes(request);
    const at = request.sent === undefined ? request.path.at(-1)?.stage : undefined;
    return html`<tr>
      <th scope="row"><code>${apiName(request.apiKey)}</code> <span class="quiet-words">v${request.apiVersion}${this.#whose(' · ', request.broker)}</span> ${this.#whyButton(request)}</th>
      <td class="outcome">${outcome(request)}</td>
      <td class="figure">${request.sent === undefined ? '' : duration(request.sent - request.received, clockStep())}</td>
      ${TIMED.map(stage => {
        const time = times[stage];
        const words = stage === at ? text('requests.here') : time === undefined ? '–' : duration(time, clockStep());
        return html`<td class="figure" ?data-here=${stage === at}>${words}</td>`;
      })}
    </tr>`;
  }

  #words(requests: Request[]) {
    return html`<ol class="words scroll" tabindex="0" aria-labelledby="requests-title">
      ${rolling(requests, keyOf, request => html`<li>${this.#whose('', request.broker, text('list.colon'))}${requestWords(request)} ${this.#whyButton(request)}</li>`)}
    </ol>`;
  }

  #whyButton(request: Request) {
    if (request.sent !== undefined || request.waitsFor === undefined) return nothing;
    return html`<button class="small" aria-label=${whyTitle(request)} @click=${() => this.#ask(request)}>
      ${text('cause.ask')}
    </button>`;
  }

  /** In a place of its own: rows move on while they are read. */
  #why(request: Request) {
    const { session } = this;
    const { live } = session;
    const around = {
      names: new Map(live.topics.map(({ id, name }) => [id, name])),
      partitions: partitionsOf(live.standings),
      causes: (partition: PartitionView) => this.#inquiry.causes(session, partition),
    };
    return html`<div id="why" role="region" tabindex="-1" aria-label=${whyTitle(request)}>
      <p class="card-bar">
        <strong>${whyTitle(request)}</strong>
        <button class="small" @click=${() => this.#ask(undefined)}>${text('cause.close')}</button>
      </p>
      ${causeList([waitingOf(request, around)], live.topics)}
    </div>`;
  }

  async #ask(request: Request | undefined): Promise<void> {
    this.#asked = request;
    this.#toChoose = request && topicOf(request);
    this.requestUpdate();
    await this.updateComplete;
    this.querySelector<HTMLElement>(request ? '#why' : '#requests-title')?.focus();
  }

  /** Nothing where there is one broker only. */
  #whose(before: string, broker: number, after = ''): string {
    const { standings } = this.session.live;
    return standings.length > 1 ? before + text('who.broker', { index: broker }) + after : '';
  }

  #events() {
    const events = this.session.live.shown.events.slice(-EVENTS_SHOWN).reverse();
    if (events.length === 0) return html`<p class="empty">${text('requests.empty')}</p>`;
    return html`<ol class="words events scroll" tabindex="0" aria-labelledby="requests-title">
      ${events.map(event => this.#event(event))}
    </ol>`;
  }

  #event(event: TraceEvent) {
    const names = new Map(this.session.live.topics.map(topic => [topic.id, topic.name]));
    return html`<li>
      <time>${number(event.at / 1000)} ms</time>
      <span>${this.#whose('', event.node, text('list.colon'))}${eventWords(event, names)}</span>
    </li>`;
  }
}

function whyTitle({ apiKey, broker }: Request): string {
  return text('cause.of-request', { api: apiName(apiKey), broker });
}

function outcome(request: Request): TemplateResult | string {
  if (request.refused !== undefined) return refusal(request.refused);
  if (request.sent === undefined)
    return request.waitsFor === undefined
      ? text('requests.open')
      : text('requests.waits', { why: whyWords(request.waitsFor) });
  return request.responseBytes > 0 ? html`✓ ${size(request.responseBytes)}` : text('requests.unanswered');
}

function requestWords(request: Request): TemplateResult {
  const times = stageTimes(request);
  const stages = TIMED.filter(stage => times[stage] !== undefined)
    .map(stage => text('requests.stage', { stage: text(`stage.${stage}`), time: duration(times[stage]!, clockStep()) }))
    .join(text('list.comma'));
  return html`<code>${apiName(request.apiKey)}</code> ${text('requests.words', {
    version: request.apiVersion,
    connection: request.connection,
    bytes: size(request.bytes),
  })}
    ${stages}${stages ? text('list.stop') : nothing} ${outcome(request)}`;
}
