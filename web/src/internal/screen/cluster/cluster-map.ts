/** The cluster as a drawing: brokers side by side, what each keeps of the topic under it, and ways to break them. */

import { html, nothing } from 'lit';
import type { RunningCluster } from '../../cluster.js';
import { failureOf } from '../../failure.js';
import { newest } from '../../landmarks.js';
import { text } from '../../locale.js';
import { controllerOf, type PartitionView } from '../../quorum.js';
import type { BrokerStanding } from '../../../public/types.js';
import type { Refuge } from '../focus.js';
import { glossary } from '../glossary.js';
import { guardComposition, Screen } from '../screen.js';
import { addressOf } from '../screens.js';
import { Unanswered } from '../unanswered.js';
import { Inquiry } from './inquiry.js';
import { brokerBoxes, stateWords } from './brokers.js';
import { CellKeys } from './cells.js';
import { chaosMarks, chaosMenu, isBroken, linkOf, mend, setLink, type ChaosDoor } from './chaos.js';
import { Elections, type Election } from './elections.js';
import { LinkDrag } from './link-drag.js';
import { ReplicaRecords, type Values } from './replica-records.js';
import { replicaTable, type Known } from './replicas.js';
import { rowsOf } from './rows.js';
import { Unrolling } from './unrolling.js';
import { causeList } from './why-panel.js';

const DONE = { kill: 'notice.broker-kill', stop: 'notice.broker-stop', start: 'notice.broker-start' } as const;
type Verb = keyof typeof DONE;
const NONE: Values = new Map();
/** Of the partitions that got another leader at once. */
const TOLD_MAX = 6;
/** Explained below the drawing. */
const TERMS = [
  'broker',
  'partition',
  'replica',
  'leader',
  'offset',
  'in-sync',
  'watermark',
  'epoch',
  'fetched',
  'controller',
  'fenced',
  'kill',
] as const;

const REFUGE: Refuge = {
  near: control => control.closest('.member, [data-partition]')?.querySelector<HTMLElement>('h3, th button'),
  otherwise: '#screen-title',
  preventScroll: true,
};

export class ClusterMap extends Screen {
  protected override readonly refuge = REFUGE;
  /** What is being done to a broker. Only a kill overtakes a start. */
  readonly #orders = new Map<number, { verb: Verb }>();
  /** Brokers that have waited for a controller and do not serve yet: their buttons stay for the moment in between. */
  readonly #waited = new Set<number>();
  /** The partition that is asked about, as `topic-partition`. */
  #asked: string | undefined;
  readonly #inquiry = new Inquiry(() => this.requestUpdate());
  #written = 0;
  /** Where the last one went: its cell may be off the screen. */
  #stored: { topic: string; partition: string } | undefined;
  readonly #unanswered = new Unanswered(
    () => this.session,
    () => this.requestUpdate(),
  );

  readonly #records = new ReplicaRecords(() => this.requestUpdate());
  readonly #elections = new Elections();
  readonly #unrolling = new Unrolling(this);

  constructor() {
    super();
    new CellKeys(this);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#records.stop();
  }

  override willUpdate(): void {
    const { live, cluster } = this.session;
    if (cluster && this.isConnected) this.#records.look(cluster, live);
    if (this.#asked !== undefined) this.#inquiry.follow(this.session);
    this.#tellElections(this.#elections.look(live.standings));
  }

  #tellElections(elections: readonly Election[]): void {
    if (elections.length === 0) return;
    const told = elections
      .slice(0, TOLD_MAX)
      .map(({ topic, partition, from, to }) => `${topic}-${partition}: Broker ${from} → ${to}`);
    const more = elections.length > TOLD_MAX ? ', …' : '';
    this.session.notices.announce('notice.elected', { leaders: told.join(', ') + more });
  }

  override render() {
    const { standings } = this.session.live;
    if (standings.length === 0) return nothing;
    const up = standings.filter(({ state }) => state === 'serving').length;
    return html`
      <section class="card cluster" aria-labelledby="screen-title">
        <header class="card-bar">
          <p>${text('cluster.sum', { up, count: standings.length })}</p>
          ${this.#writeButton()}
          ${
            standings.some(isBroken)
              ? html`<button class="small" @click=${() => mend(standings, this.#chaos)}>${text('chaos.mend')}</button>`
              : nothing
          }
        </header>
        ${this.#unanswered.render()}
        <div class="map">
          <p class="legend quiet-words">${standings.some(hasRecords) ? text('cluster.legend') : nothing}</p>
          ${brokerBoxes(standings, this.#links, member => this.#actions(member), chaosMarks, stateAmong(standings))}
          ${replicaTable(standings, this.#known, this.#unrolling.of(rowsOf(standings, this.session.selectedTopic)))}
        </div>
        ${glossary(TERMS.map(term => [text(`term.${term}`), text(`term.${term}.words`)]))}
      </section>
    `;
  }

  #writeButton() {
    const { selected, selectedTopic, canWrite } = this.session;
    if (selected === undefined || !canWrite) return nothing;
    if (selectedTopic?.isInternal)
      return html`<span class="quiet-words">${text('topic.internal', { topic: selected })}</span>`;
    const write = (event: SubmitEvent) => {
      event.preventDefault();
      const input = (event.target as HTMLFormElement).elements.namedItem('value') as HTMLInputElement;
      void this.#write(selected, input.value || input.placeholder);
      input.value = '';
    };
    return html`<form class="write" @submit=${write} @keydown=${guardComposition}>
        <input
          name="value"
          autocomplete="off"
          autocapitalize="off"
          autocorrect="off"
          spellcheck="false"
          dir="auto"
          aria-label=${text('cluster.write.value')}
          placeholder=${`hello ${this.#written + 1}`}
        />
        <button class="primary small" id="write" aria-describedby="write-words">${text('cluster.write')}</button>
      </form>
      <p class="quiet-words" id="write-words">${text('cluster.write.words')} ${this.#stored?.topic === selected ? html`<strong>${text('cluster.write.last', this.#stored)}</strong>` : nothing}</p>`;
  }

  readonly #known: Known = {
    records: {
      values: (broker, replica) => this.#records.of(broker, replica) ?? NONE,
      addressOf: (topic, partition, offset) => addressOf('messages', topic, { partition, offset: BigInt(offset) }),
    },
    fetched: (broker, topic, partition) => {
      const { live } = this.session;
      const id = live.topics.find(({ name }) => name === topic)?.id;
      const model = live.modelOf(broker);
      const fetched = model && newest(model.landmarks, 'BatchesReplicated', `${id}-${partition}`);
      return fetched && { from: Number(fetched.event['from']), to: Number(fetched.event['to']) };
    },
    beside: partition => this.#whyButton(partition),
    below: partition =>
      nameOf(partition) === this.#asked
        ? html`<div id="why" role="region" aria-label=${text('cluster.why.partition', { partition: this.#asked })}>
          ${causeList(this.#inquiry.causes(this.session, partition), this.session.live.topics)}
        </div>`
        : undefined,
  };

  #whyButton(partition: PartitionView) {
    const name = nameOf(partition);
    const isAsked = name === this.#asked;
    const ask = async () => {
      this.#asked = isAsked ? undefined : name;
      this.requestUpdate();
      await this.updateComplete;
      this.querySelector('#why')?.scrollIntoView({ block: 'nearest' });
    };
    return html`<button
      class="small"
      aria-expanded=${isAsked ? 'true' : 'false'}
      aria-controls=${isAsked ? 'why' : nothing}
      aria-label=${text('cluster.why.partition', { partition: name })}
      @click=${ask}
    >
      ${text('cause.ask')}
    </button>`;
  }

  readonly #chaos: ChaosDoor = {
    link: (from, to, passes) =>
      this.#try(cluster =>
        typeof passes === 'number'
          ? cluster.delayLink(from, to, passes)
          : cluster.cutLink(from, to, passes === 'nothing'),
      ),
    trouble: (broker, changes) => this.#try(cluster => cluster.trouble(broker, changes)),
  };

  /** A link that is whole is cut, and any other is mended. */
  readonly #links = new LinkDrag(
    this,
    (from, to) => text(this.#isWhole(from, to) ? 'link.cut' : 'link.mend', { from, to }),
    (from, to) => {
      const isWhole = this.#isWhole(from, to);
      setLink(from, to, isWhole ? 'cut' : 'whole', this.#chaos);
      this.session.notices.say(isWhole ? 'notice.link-cut' : 'notice.link-whole', {
        from: String(from),
        to: String(to),
      });
    },
  );

  #isWhole(from: number, to: number): boolean {
    const { standings } = this.session.live;
    const [one, other] = [from, to].map(id => standings.find(standing => standing.id === id));
    return one !== undefined && other !== undefined && linkOf(one, other) === 'whole';
  }

  async #try(what: (cluster: RunningCluster) => Promise<unknown>): Promise<void> {
    const { cluster, notices } = this.session;
    if (cluster) await what(cluster).catch(error => notices.failed(failureOf(error)));
  }

  /** To one partition after the other. */
  async #write(topic: string, value: string): Promise<void> {
    const { selectedTopic, notices, cluster } = this.session;
    if (!cluster) return;
    const partition = this.#written++ % (selectedTopic?.partitions.length ?? 1);
    this.requestUpdate();
    const records = [{ key: null, value }];
    const answer = await this.#unanswered.produce(cluster, { topic, partition, records });
    if ('failure' in answer) return notices.failed(answer.failure, { obstacle: answer.obstacle });
    this.#stored = { topic, partition: String(partition) };
    notices.speak({ key: 'notice.produced', of: this.#stored });
    this.requestUpdate();
  }

  #actions(broker: BrokerStanding) {
    const { id, state } = broker;
    const button = (verb: Verb, tone: string, isBarred = false) =>
      html`<button
        class="small ${tone}"
        ?disabled=${isBarred || !this.#takes(verb, id)}
        aria-label=${text(`cluster.${verb}.broker`, { broker: id })}
        title=${text(`cluster.${verb}.title`)}
        @click=${() => this.#do(verb, id)}
      >
        ${text(`cluster.${verb}`)}
      </button>`;
    const { standings } = this.session.live;
    if (isWaiting(broker, standings)) this.#waited.add(id);
    if (state !== 'opening') this.#waited.delete(id);
    if (state === 'down') return button('start', 'primary');
    const isUp = state === 'serving' || state === 'paused';
    if (!isUp && !this.#waited.has(id)) return nothing;
    const isInMemory = this.session.cluster?.storage === 'memory';
    // Stop is where Start was: a click too many there is a harmless one. One template, so that Kill keeps the focus.
    return html`${state === 'paused' ? this.#resumeButton(id) : button('stop', '', !isUp)} ${button('kill', 'danger')}
    ${isUp ? chaosMenu(broker, standings, this.#chaos, isInMemory) : nothing}`;
  }

  #resumeButton(broker: number) {
    const resume = () => this.#chaos.trouble(broker, { isPaused: false });
    return html`<button class="small primary" aria-label=${text('cluster.resume.broker', { broker })} @click=${resume}>
      ${text('cluster.resume')}
    </button>`;
  }

  #takes(verb: Verb, broker: number): boolean {
    const before = this.#orders.get(broker)?.verb;
    return before === undefined || (before === 'start' && verb === 'kill');
  }

  async #do(verb: Verb, broker: number): Promise<void> {
    const { cluster, notices } = this.session;
    if (!cluster || !this.#takes(verb, broker)) return;
    const order = { verb };
    const isLast = () => this.#orders.get(broker) === order;
    this.#orders.set(broker, order);
    this.requestUpdate();
    try {
      if (verb === 'kill') await cluster.killBroker(broker);
      if (verb === 'stop') await cluster.stopBroker(broker);
      if (verb === 'start') await cluster.startBroker(broker);
      notices.speak({ key: DONE[verb], of: { broker: String(broker) } });
    } catch (error) {
      if (isLast()) notices.failed(failureOf(error));
    } finally {
      if (isLast()) this.#orders.delete(broker);
      this.requestUpdate();
    }
  }
}

/** A live broker is 'opening' until it serves, which it cannot without a controller. */
function isWaiting(broker: BrokerStanding, standings: readonly BrokerStanding[]): boolean {
  const controller = controllerOf(standings.filter(({ state }) => state === 'serving'));
  return broker.state === 'opening' && (controller === undefined || broker.unheard.includes(controller));
}

function stateAmong(standings: readonly BrokerStanding[]): (broker: BrokerStanding) => string {
  return broker => (isWaiting(broker, standings) ? text('cluster.waits') : stateWords(broker));
}

function hasRecords({ partitions }: BrokerStanding): boolean {
  return partitions.some(({ logStart, logEnd }) => logEnd > logStart);
}

function nameOf({ topic, index }: PartitionView): string {
  return `${topic}-${index}`;
}
