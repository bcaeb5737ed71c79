/** Reads topics together with the other members of its group, by KIP-848 unless its 'group.protocol' is 'classic'. */

import type { Clients, EngineClient } from '../../internal/clients.js';
import { OttlaError } from '../error.js';
import type { ClusterOptions, StoredRecord, Topic, TopicPartition } from '../types.js';

export interface ConsumerOptions {
  /** Without a group it reads what it is assigned. */
  groupId?: string;
  /** By Kafka's names: 'max.poll.records', 'isolation.level', … */
  config?: ClusterOptions['config'];
}

export interface PartitionOffset extends TopicPartition {
  /** Of the next record to be read. */
  offset: bigint;
  metadata?: string;
}

export interface Place extends TopicPartition {
  /** Of the next record to be read; 'latest' is behind all that there are. */
  offset: bigint | 'earliest' | 'latest';
}

export interface Received extends TopicPartition {
  message: StoredRecord;
}

export interface Assigned extends TopicPartition {
  /** Of the next record; null as long as that is not known. */
  position: bigint | null;
  /** Records before it there; null as long as that is not known. */
  lag: bigint | null;
}

export interface RunOptions {
  /** The next one waits for it. What it throws ends the run. */
  eachMessage(received: Received): Promise<void> | void;
  signal?: AbortSignal;
}

/** Others wait until `revoked` is done: how far it has read can be committed there. */
export interface Rebalance {
  assigned?(partitions: TopicPartition[]): Promise<void> | void;
  revoked?(partitions: TopicPartition[]): Promise<void> | void;
  /** Others may read them already. */
  lost?(partitions: TopicPartition[]): Promise<void> | void;
}

/** How long the engine waits before it says that there is nothing. */
const POLL_MS = 1_000;
const CLOSE_MS = 30_000;

type Polled =
  { records: Received[] } | { revoked: TopicPartition[] } | { assigned: TopicPartition[] } | { lost: TopicPartition[] };

export class Consumer implements AsyncDisposable {
  readonly #clients: Clients;
  readonly #clientId: string;
  readonly #config: Record<string, string>;
  #client: Promise<EngineClient> | undefined;
  #rebalance: Rebalance = {};
  #stopping = new AbortController();
  #isRunning = false;
  #ran: Promise<void> = Promise.resolve();
  /** Of the last poll, from the message that is being read on. The engine takes them for read until they are given back. */
  #unread: Received[] = [];
  /** The poll that is under way, or the giving back. */
  #busy: Promise<unknown> = Promise.resolve();

  constructor(clients: Clients, clientId: string, { groupId, config }: ConsumerOptions) {
    this.#clients = clients;
    this.#clientId = clientId;
    const group = groupId === undefined ? {} : { 'group.id': groupId, 'group.protocol': 'consumer' };
    this.#config = { ...group, ...config };
  }

  /** Rejects with INVALID_CONFIG for configs that Kafka's consumer does not take. */
  async connect(): Promise<void> {
    await this.#opened();
  }

  /**
   * In place of what it was subscribed to. An expression stands for the topics that match it now: a RegExp, or
   * whatever else has its `test`. `fromBeginning`, which only counts before it has connected, is 'auto.offset.reset=earliest'.
   */
  async subscribe(
    to: { topics: (string | Pick<RegExp, 'test'>)[]; fromBeginning?: boolean } & Rebalance,
  ): Promise<void> {
    const { topics, fromBeginning, ...rebalance } = to;
    if (fromBeginning !== undefined) this.#config['auto.offset.reset'] = fromBeginning ? 'earliest' : 'latest';
    const known = topics.some(topic => typeof topic !== 'string')
      ? ((await this.#clients.call('topics', [])) as Topic[]).map(({ name }) => name)
      : [];
    const names = topics.flatMap(topic => (typeof topic === 'string' ? topic : known.filter(name => topic.test(name))));
    this.#rebalance = rebalance;
    await this.#ask({ subscribe: { topics: [...new Set(names)] } });
  }

  /** These partitions, whoever else reads them, in place of what it was subscribed to. */
  async assign(partitions: TopicPartition[]): Promise<void> {
    await this.#ask({ assign: { partitions: partitions.map(({ topic, partition }) => ({ topic, partition })) } });
  }

  /** Has each message read by `eachMessage`. Kept once it has begun; how it ends is for `stopped` to tell. */
  async run({ eachMessage, signal }: RunOptions): Promise<void> {
    if (this.#isRunning) throw new OttlaError('in-use', 'this consumer runs');
    this.#isRunning = true;
    this.#ran = this.#each(eachMessage, signal).finally(() => (this.#isRunning = false));
  }

  /** Kept once it does not run any more, rejected with whatever `eachMessage` threw. */
  get stopped(): Promise<void> {
    return this.#ran;
  }

  async #each(eachMessage: RunOptions['eachMessage'], signal?: AbortSignal): Promise<void> {
    for await (const received of this.messages(signal ? { signal } : {})) await eachMessage(received);
  }

  /**
   * Messages as they come, until the signal, the consumer or the cluster ends. A message counts as read once the next is asked
   * for: one that a loop breaks off at comes again.
   */
  async *messages({ signal }: { signal?: AbortSignal } = {}): AsyncGenerator<Received, void, undefined> {
    const stopping = this.#stopping.signal;
    const either = signal ? AbortSignal.any([signal, stopping]) : stopping;
    while (!either.aborted) {
      const polled = await (this.#busy = this.#poll(either));
      if (!polled) return;
      if ('records' in polled) {
        const unread = polled.records;
        try {
          for (; unread.length > 0 && !either.aborted; unread.shift()) yield unread[0]!;
        } finally {
          await (this.#busy = this.#giveBack(unread.splice(0)));
        }
      } else if ('revoked' in polled) await this.#rebalance.revoked?.(polled.revoked);
      else if ('assigned' in polled) await this.#rebalance.assigned?.(polled.assigned);
      else await this.#rebalance.lost?.(polled.lost);
    }
  }

  /** Nothing: the consumer or the cluster has ended. */
  async #poll(signal: AbortSignal): Promise<Polled | undefined> {
    try {
      const polled = (await this.#ask({ poll: { withinMs: POLL_MS } }, signal)) as Polled;
      if ('records' in polled) this.#unread = polled.records;
      return polled;
    } catch (error) {
      if (signal.aborted || (error instanceof OttlaError && error.code === 'closed')) return undefined;
      throw error;
    }
  }

  /** They are read next. */
  async #giveBack(records: Received[]): Promise<void> {
    const first = new Map<string, PartitionOffset>();
    for (const { topic, partition, message } of records) {
      const of = `${topic} ${partition}`;
      if (!first.has(of)) first.set(of, { topic, partition, offset: message.offset });
    }
    // What is somebody else's by now is read there.
    for (const offset of first.values()) await this.seek(offset).catch(() => {});
  }

  [Symbol.asyncIterator](): AsyncGenerator<Received, void, undefined> {
    return this.messages();
  }

  /** All that it was given, or these. Rejects where they are somebody else's by now. */
  async commitOffsets(offsets?: PartitionOffset[]): Promise<void> {
    await this.#ask({ commit: { offsets: offsets ?? null } });
  }

  async seek({ topic, partition, offset }: Place): Promise<void> {
    const to = offset === 'earliest' ? 'beginning' : offset === 'latest' ? 'end' : { offset };
    await this.#ask({ seek: { partitions: [{ topic, partition }], to } });
  }

  async pause(partitions: TopicPartition[]): Promise<void> {
    await this.#ask({ pause: { partitions } });
  }

  async resume(partitions: TopicPartition[]): Promise<void> {
    await this.#ask({ resume: { partitions } });
  }

  async assignment(): Promise<Assigned[]> {
    return (await this.#ask({ assignment: {} })) as Assigned[];
  }

  /** Ends the run behind the message that is being read. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#ran.catch(() => {});
    this.#stopping = new AbortController();
  }

  /** Stops, commits and leaves the group. */
  async disconnect(): Promise<void> {
    await this.stop();
    // A loop over its messages may be in the middle of one, and may be who has called this.
    await this.#busy.catch(() => {});
    await this.#giveBack(this.#unread.splice(0));
    const client = await this.#client;
    this.#client = undefined;
    await client?.ask({ close: { withinMs: CLOSE_MS } });
    await client?.end();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.disconnect();
  }

  #opened(): Promise<EngineClient> {
    return (this.#client ??= this.#clients.open('consumer', this.#clientId, this.#config));
  }

  async #ask(what: object, signal?: AbortSignal): Promise<unknown> {
    return (await this.#opened()).ask(what, signal);
  }
}
