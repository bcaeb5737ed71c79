/** Producers of one `transactional.id`, what they write to a partition, and what consumers of both isolation levels get of it. */

import type { Consumer } from '../../../public/client/consumer.js';
import type { Producer } from '../../../public/client/producer.js';
import type { Batch, Partition, Topic } from '../../../public/types.js';
import { Changing } from '../../changing.js';
import type { TransactionStep } from '../../clients.js';
import type { RunningCluster } from '../../cluster.js';
import { failureOf, type Failure } from '../../failure.js';
import { entriesOf, type Entry } from './log-tail.js';

/** What all of them are called. */
export const TRANSACTIONAL_ID = 'page';
export const LEVELS = ['read_uncommitted', 'read_committed'] as const;
export type Level = (typeof LEVELS)[number];

const LOOK_EVERY = 300;
/** Offsets that are shown. */
const SHOWN_MAX = 24n;
const FETCHES_MAX = 8;
/** Those that came before are let go of. */
const WRITERS_MAX = 3;
const FENCING = ['PRODUCER_FENCED', 'INVALID_PRODUCER_ID_MAPPING'];

export type Act = TransactionStep | 'send';

/** What can be done at each stage. */
export const ACTS: Record<Writer['stage'], readonly Act[]> = {
  starting: ['init'],
  ready: ['begin'],
  open: ['send', 'commit', 'abort'],
  committing: ['commit'],
  broken: ['abort'],
  fenced: [],
};

export interface Writer {
  name: string;
  producer: Producer;
  /** 'committing': a commit has timed out, and can only be repeated. 'broken': its transaction can only be aborted. */
  stage: 'starting' | 'ready' | 'open' | 'committing' | 'broken' | 'fenced';
  sent: number;
  /** What the Java client would have thrown last. */
  exception?: string;
  /** When it was fenced: then not by a producer of this screen. */
  wasLast?: boolean;
}

export class Transacting extends Changing {
  writers: readonly Writer[] = [];
  entries: readonly Entry[] = [];
  partition: Partition | undefined;
  failure: Failure | undefined;
  /** Whose act is not answered yet. */
  waiting: Writer | undefined;
  readonly seen: Record<Level, Set<bigint>> = { read_uncommitted: new Set(), read_committed: new Set() };
  #topic: Topic | undefined;
  #started = 0;
  #acting: Promise<void> = Promise.resolve();
  #consumers: Consumer[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** What the log was like when it was read last. */
  #read = '';

  constructor(private readonly cluster: RunningCluster) {
    super();
    void cluster.closed.then(() => this.rest());
  }

  /** Whoever had the id before finds out when it asks for something. */
  async start(): Promise<void> {
    const config = { 'transactional.id': TRANSACTIONAL_ID, 'linger.ms': '0' };
    const producer = new this.cluster.client.Kafka({ clientId: 'page' }).producer({ config });
    const name = String.fromCharCode(65 + (this.#started++ % 26));
    const writer: Writer = { name, producer, stage: 'starting', sent: 0 };
    const gone = this.writers.slice(0, -(WRITERS_MAX - 1));
    this.writers = [...this.writers.slice(-(WRITERS_MAX - 1)), writer];
    for (const { producer } of gone) void producer.disconnect().catch(() => {});
    await this.act(writer, 'init');
  }

  /** In turn. What cannot be done any more by then is left out. */
  act(writer: Writer, what: Act): Promise<void> {
    // By its turn another may be followed, or none.
    const topic = this.#topic?.name;
    return (this.#acting = this.#acting.then(async () => {
      if (!ACTS[writer.stage].includes(what)) return;
      delete writer.exception;
      this.waiting = writer;
      this.changed();
      try {
        if (what === 'send') await this.#send(writer, topic);
        else await this.#step(writer, what);
      } catch (error) {
        const { code } = failureOf(error);
        writer.exception = (error as { exception?: string }).exception ?? code;
        if (FENCING.includes(code)) [writer.stage, writer.wasLast] = ['fenced', writer === this.writers.at(-1)];
        else if (what === 'commit' && writer.exception === 'TimeoutException') writer.stage = 'committing';
        else if (writer.stage === 'open' || writer.stage === 'committing') writer.stage = 'broken';
      }
      this.waiting = undefined;
      this.changed();
    }));
  }

  async #step(writer: Writer, step: TransactionStep): Promise<void> {
    const { producer } = writer;
    if (step === 'init') await producer.initTransactions();
    else if (step === 'begin') await producer.beginTransaction();
    else if (step === 'commit') await producer.commitTransaction();
    else await producer.abortTransaction();
    writer.stage = step === 'begin' ? 'open' : 'ready';
  }

  async #send(writer: Writer, topic: string | undefined): Promise<void> {
    if (topic === undefined) return;
    const value = `${writer.name}${++writer.sent}`;
    await writer.producer.send({ topic, messages: [{ value, partition: 0 }] });
  }

  /** Follows the topic's first partition until `rest` is called. */
  async follow(topic: Topic | undefined): Promise<void> {
    if (topic?.id === this.#topic?.id) return;
    this.rest();
    // A copy: by it a look knows that it is of this following, and not of an earlier one of the same topic.
    this.#topic = topic && { ...topic };
    if (this.#topic) await this.#look(this.#topic);
  }

  rest(): void {
    clearTimeout(this.#timer);
    for (const consumer of this.#consumers.splice(0)) void consumer.disconnect().catch(() => {});
    for (const level of LEVELS) this.seen[level].clear();
    [this.#topic, this.#read, this.partition, this.entries] = [undefined, '', undefined, []];
  }

  async #look(topic: Topic): Promise<void> {
    const failure = await this.#lookOnce(topic).then(() => undefined, failureOf);
    if (this.#topic !== topic) return;
    this.failure = failure;
    this.changed();
    this.#timer = setTimeout(() => void this.#look(topic), LOOK_EVERY);
  }

  async #lookOnce(topic: Topic): Promise<void> {
    const topics = await this.cluster.topics();
    const partition = topics.find(({ id }) => id === topic.id)?.partitions[0];
    if (!partition || this.#topic !== topic) return;
    const { logStart, highWatermark, lastStableOffset } = partition;
    const read = [logStart, highWatermark, lastStableOffset].join();
    if (read === this.#read) return;
    const first = highWatermark - SHOWN_MAX > logStart ? highWatermark - SHOWN_MAX : logStart;
    const entries = entriesOf(await this.#fetch(topic.name, first, highWatermark), first);
    if (this.#topic !== topic) return;
    [this.partition, this.entries] = [partition, entries];
    if (this.#consumers.length === 0) await this.#consume(topic, first);
    if (this.#topic !== topic) return;
    for (const level of LEVELS)
      for (const offset of this.seen[level]) if (offset < first) this.seen[level].delete(offset);
    this.#read = read;
  }

  async #fetch(topic: string, first: bigint, end: bigint): Promise<Batch[]> {
    const fetched: Batch[] = [];
    for (let offset = first, fetches = 0; offset < end && fetches < FETCHES_MAX; fetches++) {
      const { batches } = await this.cluster.fetch({ topic, partition: 0, offset, maxWaitMs: 0 });
      const last = batches.at(-1);
      if (!last) break;
      fetched.push(...batches);
      offset = last.lastOffset + 1n;
    }
    return fetched;
  }

  /** Two real consumers that differ in nothing but `isolation.level`. */
  async #consume(topic: Topic, offset: bigint): Promise<void> {
    const { Kafka } = this.cluster.client;
    for (const level of LEVELS) {
      const consumer = new Kafka({ clientId: `page-${level}` }).consumer({ config: { 'isolation.level': level } });
      await consumer.assign([{ topic: topic.name, partition: 0 }]);
      await consumer.seek({ topic: topic.name, partition: 0, offset });
      const eachMessage = ({ message }: { message: { offset: bigint } }) => {
        if (this.#topic !== topic) return;
        this.seen[level].add(message.offset);
        this.changed();
      };
      await consumer.run({ eachMessage });
      // Only now can it be told to disconnect: any call after that would connect it again.
      if (this.#topic !== topic) return consumer.disconnect();
      this.#consumers.push(consumer);
      consumer.stopped.catch((error: unknown) => (this.failure = failureOf(error)));
    }
  }
}

/** Its producers stay while nobody looks, and end with their cluster. */
const transactings = new WeakMap<RunningCluster, Transacting>();

export function transactingOf(cluster: RunningCluster): Transacting {
  let transacting = transactings.get(cluster);
  if (!transacting) transactings.set(cluster, (transacting = new Transacting(cluster)));
  return transacting;
}
