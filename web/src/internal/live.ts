/**
 * What the cluster does right now: each broker's trace folded into a model, its standing, the topics and the status.
 *
 * Traces, standings and the status cost the brokers no request; the topics do (Metadata), so they are asked for only when
 * a trace says that they changed, or a broker came or went. A hidden page asks for nothing once it has something to show.
 */

import { Changing } from './changing.js';
import type { RunningCluster } from './cluster.js';
import { emptyModel, ended, fold, together, type Model } from './model.js';
import { spokesman, standstillOf } from './quorum.js';
import type { BrokerStanding, MetadataRecord, Status, Topic, Trace } from '../public/types.js';
import { timeOrigin } from './time-origin.js';

const TRACE_EVERY = 200;
/** While the traces tell of something; at rest less often. */
const STATUS_EVERY = 400;
const STATUS_EVERY_AT_REST = 2_000;
const TOPICS_EVERY = 500;
/** Where that is longer. Brokers do nothing else while they tell of their logs, which takes them about a fifth of this. */
const TOPICS_EVERY_FOR_A_PARTITION = 0.5;

export class Live extends Changing {
  /** As of the last look, whether the strip is held or not. Of all brokers. */
  model: Model = emptyModel();
  topics: Topic[] = [];
  status: Status | undefined;
  standings: BrokerStanding[] = [];
  /** The newest records of the metadata log, as `spokesman` has it. */
  metadata: MetadataRecord[] = [];
  /** The broker whose requests are shown; undefined: all of them. */
  broker: number | undefined;
  /** Whose replicas are shown. */
  topic: string | undefined;

  /** Told of each look: the brokers' traces since the one before. */
  readonly listeners = new Set<(traces: ReadonlyMap<number, Trace>) => void>();

  #models = new Map<number, Model>();
  #held: ReadonlyMap<number, Model> | undefined;
  #cluster: RunningCluster | undefined;
  #next = new Map<number, bigint>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #statusAt = 0;
  /** Something happened since the last status. */
  #isStatusOld = false;
  #topicsAt = 0;
  #topicsSeen = 0;
  /** How often a broker came or went, and its logs with it. Without a controller no trace tells of that. */
  #comings = 0;
  /** Questions and answers overtake each other: both by the question's number. */
  #topicsAsked = 0;
  #topicsAnswered = 0;
  #isAskingForTopics = false;
  #isAskingForMetadata = false;
  #logDirSeen = 0;
  #standingsSeen = '';
  #metadataSeen = '';

  /** What the strip shows: the brokers that are chosen, as they are or at the moment they were held at. */
  get shown(): Model {
    const models = this.#held ?? this.#models;
    const only = this.broker === undefined ? undefined : models.get(this.broker);
    return only ?? (this.#held ? together([...models.values()]) : this.model);
  }

  modelOf(broker: number): Model | undefined {
    return this.#models.get(broker);
  }

  /** The cluster in a word. A log dir that fails comes before the controller, which it may have cost. */
  get state(): 'running' | 'down' | 'no-controller' | 'read-only' | 'offline' {
    const [standstill, logDir] = [standstillOf(this.standings), this.status?.state ?? 'online'];
    return standstill === 'down' || logDir === 'online' ? (standstill ?? 'running') : logDir;
  }

  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  hold(isHeld: boolean): void {
    this.#held = isHeld ? new Map(this.#models) : undefined;
    this.changed();
  }

  show(broker: number | undefined): void {
    this.broker = broker;
    this.changed();
  }

  follow(cluster: RunningCluster, topics: Topic[]): void {
    this.leave();
    this.#cluster = cluster;
    this.topics = topics;
    this.changed();
    void this.#look(cluster);
  }

  leave(): void {
    clearTimeout(this.#timer);
    this.#cluster = undefined;
    this.#next.clear();
    this.#held = undefined;
    this.#models.clear();
    this.model = emptyModel();
    this.topics = [];
    this.standings = [];
    this.metadata = [];
    this.broker = undefined;
    this.status = undefined;
    this.#standingsSeen = this.#metadataSeen = '';
    this.#statusAt = this.#topicsAt = this.#topicsSeen = this.#comings = this.#logDirSeen = 0;
    this.changed();
  }

  /** Looks at everything anew at the next turn. */
  refresh(): void {
    this.#statusAt = -Infinity;
    this.#topicsAt = -Infinity;
    this.#topicsSeen = -1;
  }

  /** At once, for who has just changed them. An answer to what was asked before is not taken any more. */
  async lookAtTopics(): Promise<void> {
    const cluster = this.#cluster;
    const asked = ++this.#topicsAsked;
    const topics = await cluster?.topics();
    if (!topics || this.#cluster !== cluster || asked < this.#topicsAnswered) return;
    this.#topicsAnswered = asked;
    this.topics = topics;
    this.changed();
  }

  async #look(cluster: RunningCluster): Promise<void> {
    if (!globalThis.document?.hidden || this.standings.length === 0) {
      try {
        await this.#lookOnce(cluster);
      } catch {
        // A cluster that ends says so through `closed`; until then the next look may succeed.
      }
    }
    if (this.#cluster === cluster) this.#timer = setTimeout(() => void this.#look(cluster), TRACE_EVERY);
  }

  async #lookOnce(cluster: RunningCluster): Promise<void> {
    const ids = Array.from({ length: cluster.brokers }, (_, index) => index + 1);
    const traces = await Promise.all(ids.map(id => cluster.trace(id, this.#next.get(id)).then(onPageClock)));
    if (this.#cluster !== cluster) return;
    const before = this.model.told;
    traces.forEach((trace, index) => {
      const id = ids[index]!;
      this.#next.set(id, trace.next);
      if (trace.events.length > 0) this.#models.set(id, fold(this.#models.get(id) ?? emptyModel(), trace));
    });
    const told = new Map(ids.map((id, index) => [id, traces[index]!]));
    for (const listen of this.listeners) listen(told);
    this.model = together([...this.#models.values()]);
    const isBusy = this.model.told !== before;
    let isChanged = (await this.#lookAtBrokers(cluster)) || isBusy;
    void this.#askForMetadata(cluster);

    const now = performance.now();
    const { logDirChanges } = this.model;
    const topicChanges = this.model.topicChanges + this.#comings;
    this.#isStatusOld ||= isBusy;
    const statusEvery = this.#isStatusOld ? STATUS_EVERY : STATUS_EVERY_AT_REST;
    if (now - this.#statusAt >= statusEvery || logDirChanges !== this.#logDirSeen) {
      this.status = await cluster.status();
      this.#statusAt = now;
      this.#isStatusOld = false;
      this.#logDirSeen = logDirChanges;
      isChanged = true;
    }
    if (isChanged && this.#cluster === cluster) this.changed();
    if (topicChanges !== this.#topicsSeen && now - this.#topicsAt >= this.#topicsEvery && !this.#isAskingForTopics)
      void this.#askForTopics(cluster, topicChanges);
  }

  get #topicsEvery(): number {
    const count = this.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
    return Math.max(TOPICS_EVERY, count * TOPICS_EVERY_FOR_A_PARTITION);
  }

  /** Beside everything else: without a leader for its partitions, or cut off from it, a cluster is slow to answer. */
  async #askForTopics(cluster: RunningCluster, topicChanges: number): Promise<void> {
    this.#isAskingForTopics = true;
    try {
      await this.lookAtTopics();
      if (this.#cluster === cluster) this.#topicsSeen = topicChanges;
    } catch {
      // The next look asks again.
    } finally {
      this.#topicsAt = performance.now();
      this.#isAskingForTopics = false;
    }
  }

  /** True if any of them is another than it was. */
  async #lookAtBrokers(cluster: RunningCluster): Promise<boolean> {
    const standings = await cluster.standings(this.topic);
    const [seen, before] = [JSON.stringify(standings), this.#standingsSeen];
    if (seen === before || this.#cluster !== cluster) return false;
    if (downOf(standings) !== downOf(this.standings)) this.#comings++;
    this.standings = standings;
    this.#standingsSeen = seen;
    for (const { id, state } of standings) {
      const model = this.#models.get(id);
      if (state === 'down' && model) this.#models.set(id, ended(model));
    }
    this.model = together([...this.#models.values()]);
    return true;
  }

  /** Beside everything else, too: what is not in memory any more comes from storage, which may be slow. */
  async #askForMetadata(cluster: RunningCluster): Promise<void> {
    const speaks = spokesman(this.standings);
    const seen = `${speaks?.id} ${speaks?.quorum?.epoch} ${speaks?.quorum?.logEnd}`;
    if (!speaks || seen === this.#metadataSeen || this.#isAskingForMetadata || this.#cluster !== cluster) return;
    this.#metadataSeen = seen;
    this.#isAskingForMetadata = true;
    try {
      const metadata = await cluster.metadata(speaks.id);
      if (this.#cluster !== cluster) return;
      this.metadata = metadata;
      this.changed();
    } catch {
      // With the next record of it somebody is asked again.
    } finally {
      this.#isAskingForMetadata = false;
    }
  }
}

/** Each Worker's clock begins when it does: by its own, all that a broker does after a restart would seem long ago. */
function onPageClock(trace: Trace): Trace {
  const began = timeOrigin();
  const later = Math.round((trace.began - began) * 1e3);
  return { ...trace, began, events: trace.events.map(event => ({ ...event, at: event.at + later })) };
}

function downOf(standings: readonly BrokerStanding[]): string {
  return standings.flatMap(({ id, state }) => (state === 'down' ? id : [])).join();
}
