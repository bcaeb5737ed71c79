/**
 * One cluster's life as the page sees it.
 *
 *   starting ──► running ──► (stopped for import, reset, delete) ──► starting | deleted
 *      │  ▲         │
 *      │  └─ once ──┤ the worker ended without being asked
 *      ▼            ▼
 *   in-use, failed  ended
 *
 * Every way out of `running` keeps what storage holds; only `reset`, `delete` and a confirmed import throw it away.
 */

import { Changing } from './changing.js';
import type { ClusterDoor, RunningCluster } from './cluster.js';
import { Copies } from './copies.js';
import { failureOf, type Failure } from './failure.js';
import { Live } from './live.js';
import { Notices } from './notices.js';
import { PointerSource } from './pointer.js';
import { isUnserved } from './quorum.js';
import type { ReadRecord, RecordPlace } from './reader.js';
import type { ClusterOptions, Ended, Topic } from '../public/types.js';

export type Life =
  | { at: 'starting'; done: number; total: number }
  | { at: 'running'; cluster: RunningCluster }
  | { at: 'in-use' }
  | { at: 'failed'; failure: Failure }
  | { at: 'ended'; ended: Ended; storage: RunningCluster['storage'] }
  | { at: 'deleted' };

/** Something that takes a while and moves whole files. */
export interface Job {
  kind: 'export' | 'import' | 'open' | 'delete';
  done: number;
  total: number;
  /** Missing where it has to be seen through. */
  giveUp?: () => void;
}

export class Session extends Changing {
  readonly notices = new Notices();
  readonly live = new Live();
  /** On whichever screen the visitor is. */
  readonly movements = new PointerSource();
  life: Life = { at: 'starting', done: 0, total: 0 };
  job: Job | undefined;
  readonly copies: Copies;
  /** The topic all of the page's topic screens are about. */
  selected: string | undefined;
  /** Where the first lesson is found; missing where there are none. */
  firstLesson: string | undefined;
  /** The record of the selected topic that somebody wants to see. */
  sought: RecordPlace | undefined;
  /** The record whose batch is shown byte by byte. */
  inspected: ReadRecord | undefined;
  readonly ready: Promise<RunningCluster>;

  #answered!: (cluster: RunningCluster) => void;
  /** Raised at each start and each deliberate end, so that what an older cluster still says is not believed. */
  #turn = 0;
  #hasRestarted = false;
  /** Of the latest start. */
  #starting: AbortController | undefined;
  /** With the name of the cluster that ran last: whoever has opened a copy stays with that until it is deleted. */
  #options: ClusterOptions;
  /** The selected topic was made just now, and no list has it yet. */
  #isAwaited = false;
  /** The topic to select once the cluster runs, and what is sought in it. */
  #wanted: { topic: string; record: RecordPlace | undefined } | undefined;
  /** The selected topic is an internal one, for want of another. */
  #isStopgap = false;
  /** The id of the inspected record's topic: one that is made anew has the same name. */
  #inspectedIn: Topic['id'] | undefined;

  constructor(
    readonly door: ClusterDoor,
    private options: ClusterOptions = {},
  ) {
    super();
    this.#options = options;
    this.copies = new Copies(door, () => this.options, this.notices);
    this.ready = new Promise(answered => (this.#answered = answered));
    this.live.watch(() => this.#keepSelection());
  }

  get cluster(): RunningCluster | undefined {
    return this.life.at === 'running' ? this.life.cluster : undefined;
  }

  /** Missing of one that brokers do not tell of yet. */
  get selectedTopic(): Topic | undefined {
    return this.live.topics.find(({ name }) => name === this.selected);
  }

  get canWrite(): boolean {
    return this.cluster?.mode === 'read-write';
  }

  /** The selected topic, or the one that will be. */
  get topic(): string | undefined {
    return this.#wanted?.topic ?? this.selected;
  }

  /** The record of that topic that is sought, or will be. */
  get record(): RecordPlace | undefined {
    return this.#wanted ? this.#wanted.record : this.sought;
  }

  async start(open: ClusterOptions['open'] = 'exclusive'): Promise<void> {
    const isBeside = open !== 'exclusive' && this.life.at === 'in-use';
    const signal = this.#newSignal();
    await this.#begin(onRecovery => this.door.start({ ...this.#options, open, onRecovery, signal }));
    if (!isBeside || this.life.at !== 'failed') return;
    // The way out of a start that has failed is to delete the cluster, which would be the other tab's.
    this.notices.failed(this.life.failure);
    this.#enter({ at: 'in-use' });
  }

  /** For a start, which `letGo` may call off. */
  #newSignal(): AbortSignal {
    this.#starting = new AbortController();
    const [own, given] = [this.#starting.signal, this.options.signal];
    return given ? AbortSignal.any([own, given]) : own;
  }

  /** For who gets no storage, and at their wish only. It stays so until the page is loaded again. */
  async startInMemory(): Promise<void> {
    this.#options = this.options = { ...this.options, storage: 'memory' };
    void this.copies.look();
    await this.start();
  }

  /** Gives up the cluster's lock at once, as a tab does that is closed. True if it had one, and is to `start` again. */
  letGo(): boolean {
    const isStarting = this.life.at === 'starting' && this.#starting !== undefined;
    if (this.options.storage === 'memory' || this.job?.kind === 'import' || !(isStarting || this.canWrite))
      return false;
    this.#turn++;
    this.#starting?.abort();
    this.cluster?.kill();
    this.#leave();
    this.#enter({ at: 'starting', done: 0, total: 0 });
    return true;
  }

  /** One of `copies`. */
  async startCopy(name: string): Promise<void> {
    // Another tab may have deleted it, and a start makes what is missing.
    await this.copies.look();
    if (!this.copies.names.includes(name)) return this.notices.say('notice.copy-deleted', { name });
    if (this.cluster) return this.#changeTo(name);
    if (this.life.at !== 'in-use') return;
    this.#options = { ...this.options, name };
    await this.start();
    if (this.life.at === 'in-use') this.#options = this.options;
  }

  /** What runs ends only once the other runs. */
  async #changeTo(name: string): Promise<void> {
    if (this.job) return;
    const before = this.cluster;
    this.#work({ kind: 'open', done: 0, total: 0 });
    try {
      const next = await this.door.start({ ...this.options, name, signal: this.#newSignal() });
      if (this.cluster !== before) return await next.stop();
      await this.#end().catch(() => before?.kill());
      this.#options = { ...this.options, name };
      await this.#begin(async () => next);
      if (this.cluster) this.notices.say('notice.copy-opened', { name });
    } catch (error) {
      const failure = failureOf(error);
      this.notices.failed(failure.code === 'in-use' ? { code: 'copy-in-use' } : failure);
    } finally {
      this.#work(undefined);
    }
  }

  select(topic: string | undefined, record?: RecordPlace): void {
    this.#isAwaited = topic !== undefined && !this.#has(topic);
    this.#isStopgap = false;
    this.sought = record;
    if (this.selected === topic && !record) return;
    if (this.selected !== topic) this.inspected = undefined;
    this.selected = this.live.topic = topic;
    this.changed();
  }

  /**
   * Selects the topic that an address names, and seeks the record. Where there is no such topic, the page says so, and what was
   * selected stays.
   */
  async open(topic: string, record?: RecordPlace): Promise<void> {
    const wanted = (this.#wanted = { topic, record });
    this.changed();
    // The list may be older than the topic, and than the record. Without a broker there is no newer one.
    const isWorthAsking = (record || !this.#has(topic)) && !isUnserved(this.live.standings);
    if (this.cluster && isWorthAsking) await this.live.lookAtTopics().catch(() => {});
    if (this.#wanted === wanted) this.#selectWanted();
  }

  #selectWanted(): void {
    if (!this.#wanted || !this.cluster) return;
    const { topic, record } = this.#wanted;
    this.#wanted = undefined;
    if (this.#has(topic)) return this.select(topic, record);
    this.notices.say('notice.no-topic', { topic });
    this.changed();
  }

  inspect(record: ReadRecord | undefined): void {
    this.inspected = record;
    this.#inspectedIn = this.selectedTopic?.id;
    this.changed();
  }

  /** Throws away every topic and starts an empty cluster of the same name. */
  async reset(): Promise<void> {
    await this.#remove();
    if (this.life.at === 'deleted') await this.start();
  }

  async delete(): Promise<void> {
    await this.#remove();
    if (this.life.at === 'deleted') this.#options = this.options;
  }

  async #remove(): Promise<void> {
    this.#work({ kind: 'delete', done: 0, total: 0 });
    try {
      await this.#end();
      // What is stored under its name is another cluster's.
      if (this.options.storage !== 'memory') await this.door.delete(this.#options.name);
      this.#wanted = undefined;
      this.select(undefined);
      this.#enter({ at: 'deleted' });
    } catch (error) {
      this.#enter({ at: 'failed', failure: failureOf(error) });
    }
    this.#work(undefined);
  }

  /** The cluster as one file. */
  async export(): Promise<Blob | undefined> {
    const cluster = this.cluster;
    if (!cluster || this.job) return undefined;
    this.#work({ kind: 'export', done: 0, total: 0 });
    try {
      return await cluster.export((done, total) => this.#work({ kind: 'export', done, total }));
    } catch (error) {
      this.notices.failed(failureOf(error));
      return undefined;
    } finally {
      this.#work(undefined);
    }
  }

  /** Replaces the cluster by the file's. Where that fails before its very last step, the cluster is as it was. */
  async import(file: Blob): Promise<void> {
    if (this.job) return;
    // The engine would refuse it too, but only after what is in memory has ended.
    if (this.options.storage === 'memory') return this.notices.failed({ code: 'no-storage' });
    this.#work({ kind: 'import', done: 0, total: file.size });
    try {
      await this.#replaceBy(file);
      if (this.life.at === 'running') return this.notices.say('notice.imported');
      this.#work({ kind: 'import', done: 0, total: 0 });
      if (this.life.at === 'in-use') this.notices.failed({ code: 'in-use' });
      if (this.life.at === 'failed') {
        const { failure } = this.life;
        this.notices.failed(failure.code === 'no-room' ? { code: 'no-room-for-both' } : failure);
      }
      await this.start();
    } catch (error) {
      this.#enter({ at: 'failed', failure: failureOf(error) });
    } finally {
      this.#work(undefined);
    }
  }

  async #replaceBy(file: Blob): Promise<void> {
    const giving = new AbortController();
    await this.#end();
    await this.#begin(onProgress => {
      const onRecovery = (done: number, total: number) => {
        // Nobody can tell a large cluster from one that will never elect a controller.
        this.#work({ kind: 'import', done: file.size, total: file.size, giveUp: () => giving.abort() });
        onProgress(done, total);
      };
      return this.door.import(file, { ...this.#options, replace: true, onRecovery, signal: giving.signal });
    });
  }

  /** After a storage failure: opens the log dir once more without losing the page. */
  async reopen(): Promise<void> {
    const cluster = this.cluster;
    try {
      await cluster?.reopen();
      this.live.refresh();
      this.notices.say('notice.reopened');
    } catch (error) {
      const failure = failureOf(error);
      if (failure.code !== 'gone' || this.cluster !== cluster) return this.notices.failed(failure);
      // One broker's database is lost. Only a start of all gives it a new one (`wasm/src/cluster/emptied.rs`).
      await this.#end();
      await this.start();
      if (this.life.at === 'running') this.notices.say('notice.replaced');
    }
  }

  async #begin(open: (onRecovery: (done: number, total: number) => void) => Promise<RunningCluster>): Promise<void> {
    const turn = ++this.#turn;
    this.#enter({ at: 'starting', done: 0, total: 0 });
    try {
      const cluster = await open((done, total) => {
        if (turn === this.#turn && this.life.at === 'starting') this.#enter({ at: 'starting', done, total });
      });
      // "Running" means that a broker answered, not that a worker was loaded.
      const topics = await cluster.topics().catch(async (error: unknown) => {
        // The next start needs its lock.
        await cluster.stop();
        throw error;
      });
      if (turn !== this.#turn) return void cluster.stop();
      this.#options = { ...this.options, name: cluster.name };
      this.#enter({ at: 'running', cluster });
      this.live.follow(cluster, topics);
      this.#selectWanted();
      this.#answered(cluster);
      void cluster.closed.then(ended => this.#onClosed(turn, cluster, ended));
    } catch (error) {
      if (turn !== this.#turn) return;
      const failure = failureOf(error);
      this.#enter(failure.code === 'in-use' ? { at: 'in-use' } : { at: 'failed', failure });
    }
  }

  #onClosed(turn: number, cluster: RunningCluster, ended: Ended): void {
    if (turn !== this.#turn) return;
    this.#leave();
    if (ended.reason === 'panicked' && !this.#hasRestarted) {
      this.#hasRestarted = true;
      this.notices.crashed(ended, cluster.storage);
      void this.start(cluster.mode === 'read-only' ? 'read-only' : 'exclusive');
      return;
    }
    this.#turn++;
    this.notices.forgetCrash();
    this.#enter({ at: 'ended', ended, storage: cluster.storage });
    // One whose storage is gone still holds its lock, which the next start needs.
    if (ended.reason === 'gone') void cluster.stop();
  }

  /** The next cluster goes on with the topic and the record of this one. */
  #leave(): void {
    const { topic, record } = this;
    this.movements.stop();
    this.#wanted = topic === undefined ? undefined : { topic, record };
    this.live.leave();
  }

  async #end(): Promise<void> {
    const cluster = this.cluster;
    this.movements.stop();
    this.#turn++;
    this.live.leave();
    await cluster?.stop();
  }

  /** The selected topic may be gone, and a cluster with topics always shows one: of the visitor's own, if there is any. */
  #keepSelection(): void {
    if (this.inspected && this.#inspectedIn !== this.selectedTopic?.id) this.inspect(undefined);
    const isThere = this.selected !== undefined && this.#has(this.selected);
    if (isThere) this.#isAwaited = false;
    if ((isThere && !this.#isStopgap) || this.#isAwaited) return;
    const own = this.live.topics.find(({ isInternal }) => !isInternal);
    this.select((own ?? this.live.topics[0])?.name);
    this.#isStopgap = own === undefined;
  }

  #has(topic: string): boolean {
    return this.live.topics.some(({ name }) => name === topic);
  }

  #enter(life: Life): void {
    this.life = life;
    if (life.at === 'in-use' || life.at === 'running') void this.copies.look();
    this.changed();
  }

  #work(job: Job | undefined): void {
    this.job = job;
    this.changed();
  }
}
