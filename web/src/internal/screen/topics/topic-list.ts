/** Every topic of the cluster; one of them is the one that the topic's screens are about. */

import { html, nothing } from 'lit';
import type { BrokerStanding, Topic } from '../../../public/types.js';
import { number, size } from '../../format.js';
import { isKnown } from '../../known.js';
import { text } from '../../locale.js';
import { isUnserved, standstillOf } from '../../quorum.js';
import type { Refuge } from '../focus.js';
import { shownText } from '../fragments.js';
import { more } from '../more.js';
import { rolling } from '../rolling.js';
import { Screen } from '../screen.js';
import { addressOf } from '../screens.js';
import { CONFIGS, TopicFacts } from './topic-facts.js';

const GROUPS_SHOWN = 3;
/** At first, and with each wish for more. */
const TOPICS_SHOWN = 100;

const REFUGE: Refuge = {
  near: control => control.closest('section')?.querySelector<HTMLElement>('.scroll'),
  otherwise: '#screen-title',
  preventScroll: true,
};

export class TopicList extends Screen {
  protected override readonly refuge = REFUGE;
  readonly #facts = new TopicFacts(() => this.requestUpdate());
  /** Of which topics and which configs the facts were asked for. Records that come change none of them. */
  #askedFor = '';
  #rows = TOPICS_SHOWN;

  /** The selected one wherever it stands: who has made a topic is to see it. */
  get #shown(): Topic[] {
    return this.session.live.topics.filter(({ name }, at) => at < this.#rows || name === this.session.selected);
  }

  override willUpdate(): void {
    const { cluster, live } = this.session;
    const shown = this.#shown;
    const names = shown.map(({ name }) => name);
    const askedFor = `${shown.map(({ id }) => id).join()} ${live.model.configChanges}`;
    if (!cluster || names.length === 0 || askedFor === this.#askedFor) return;
    this.#askedFor = askedFor;
    void this.#facts.look(cluster, names);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#askedFor = '';
    this.#facts.stop();
  }

  override render() {
    const { topics, standings } = this.session.live;
    return html`
      <section class="card topics" aria-labelledby="topics-title">
        <header class="card-bar">
          <h3 id="topics-title">${text('topics.title')}</h3>
          <span class="count">${number(topics.length)}</span>
        </header>
        <div role="status">${topics.length === 0 ? nothing : standstill(standings)}</div>
        ${
          topics.length === 0
            ? html`<p class="empty">${text(this.session.canWrite ? 'topics.empty' : 'topics.none')}</p>`
            : this.#table(topics)
        }
      </section>
    `;
  }

  #table(topics: readonly Topic[]) {
    const shown = this.#shown;
    return html`<div class="scroll" tabindex="0" role="group" aria-labelledby="topics-title">
      <table>
        <thead>
          <tr>
            <th scope="col">${text('topics.name')}</th>
            <th scope="col" class="figure">${text('topics.offsets')}</th>
            <th scope="col" class="figure">${text('topics.partitions')}</th>
            <th scope="col" class="figure">${text('topics.replicas')}</th>
            <th scope="col" class="figure">${text('topics.out-of-sync')}</th>
            <th scope="col" class="figure">${text('partition.size')}</th>
            ${CONFIGS.map(config => html`<th scope="col"><code>${config.split(/(?<=\.)/).map(word => html`${word}<wbr />`)}</code></th>`)}
            <th scope="col">${text('topics.groups')}</th>
          </tr>
        </thead>
        <tbody>
          ${rolling(
            shown,
            ({ id }) => id,
            topic => this.#row(topic),
          )}
        </tbody>
      </table>
    </div>
    ${more('topics', shown, topics, () => this.#showMore())}
    <p class="quiet-words">${text('topics.offsets.words')}</p>`;
  }

  #showMore(): void {
    this.#rows += TOPICS_SHOWN;
    this.requestUpdate();
  }

  #row({ name, partitions }: Topic) {
    const isSelected = name === this.session.selected;
    const sum = (of: (partition: Topic['partitions'][number]) => number) =>
      partitions.reduce((total, partition) => total + of(partition), 0);
    const out = sum(({ replicas, inSync }) => replicas.length - inSync.length);
    const known = partitions.filter(isKnown).length;
    const atLeast = (figure: string) => (known === partitions.length ? figure : known === 0 ? '–' : `≥\u00a0${figure}`);
    return html`<tr>
      <th scope="row">
        <button class="topic" aria-current=${isSelected ? 'true' : nothing} @click=${() => this.session.select(name)}>
          ${name}
        </button>
      </th>
      <td class="figure">${atLeast(number(sum(({ highWatermark, logStart }) => Number(highWatermark - logStart))))}</td>
      <td class="figure">${number(partitions.length)}</td>
      <td class="figure">${number(Math.max(...partitions.map(({ replicas }) => replicas.length)))}</td>
      <td class="figure ${out > 0 ? 'bad' : ''}">${out > 0 ? html`<span aria-hidden="true">✕</span> ` : nothing}${number(out)}</td>
      <td class="figure">${atLeast(size(sum(({ bytes }) => bytes)))}</td>
      ${CONFIGS.map(config => html`<td><code>${this.#facts.configs.get(name)?.get(config) ?? '–'}</code></td>`)}
      <td>${this.#readers(name)}</td>
    </tr>`;
  }

  #readers(topic: string) {
    const groups = this.#facts.readers.get(topic) ?? [];
    if (groups.length === 0) return '–';
    const shown = groups.slice(0, GROUPS_SHOWN).map(id => html`<code>${shownText(id, 40)}</code> `);
    const others = groups.length - GROUPS_SHOWN;
    return html`<a href=${addressOf('groups', topic)}>${shown}${others > 0 ? text('topics.groups.more', { count: others }) : nothing}</a>`;
  }
}

/** Brokers go on naming leaders that have died, as Kafka's do: only a controller chooses others. */
function standstill(standings: readonly BrokerStanding[]) {
  // The banner under the screen's title says the rest.
  if (isUnserved(standings)) return html`<p class="quiet-words">${text('topics.no-broker')}</p>`;
  return standstillOf(standings) ? html`<p class="banner">${text('topics.no-controller')}</p>` : nothing;
}
