/** Reads topics together with the other members of its group, by KIP-848 unless its 'group.protocol' is 'classic'. */

import { LazyClient, type Clients, type EngineClient } from '../../internal/clients.js';
import { checkNames } from '../../internal/given.js';
import { lookUpIn, partitionName } from '../../internal/partitions.js';
import { OttlaError } from '../error.js';
import type { ClusterOptions, StoredRecord, Topic, TopicPartition } from '../types.js';

export interface ConsumerOptions {
  /** Without a group it reads what it is assigned. */
  groupId?: string;
  /** By Kafka's names: 'max.poll.records', 'isolation.level', … */
  config?: ClusterOptions['config'];
}

export interface ReadIn {
  /** Of the leader that wrote the message. Given with the offset behind it, a reader notices where the log was cut since (KIP-320). */
  leaderEpoch?: number | undefined;
}

export interface PartitionOffset extends TopicPartition, ReadIn {
  /** Of the next record to be read. */
  offset: bigint;
  metadata?: string;
}

/** Who a consumer is in its group: Kafka's `ConsumerGroupMetadata`. */
export interface GroupMetadata {
  groupId: string;
  /** Empty, and the generation -1, of one that was assigned its partitions by hand. */
  memberId: string;
  /** By KIP-848, the member's epoch. */
  generationId: number;
  groupInstanceId: string | null;
}

export interface Place extends TopicPartition, ReadIn {
  /** Of the next record to be read; 'latest' is behind all that there are. */
  offset: bigint | 'earliest' | 'latest';
}

export interface Received extends TopicPartition {
  message: StoredRecord & ReadIn;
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

/** Others wait until `revoked` is done: how far it has read can be committed there. `disconnect` calls it too. */
export interface Rebalance {
  assigned?(partitions: TopicPartition[]): Promise<void> | void;
  revoked?(partitions: TopicPartition[]): Promise<void> | void;
  /** Others may read them already. */
  lost?(partitions: TopicPartition[]): Promise<void> | void;
}

/** How long the engine waits before it says that there is nothing. */
const POLL_MS = 1_000;
const CLOSE_MS = 30_000;
/** Default of 'max.poll.interval.ms'. */
const POLL_INTERVAL_MS = 300_000;
/** After this part of it the rest of a poll is given back: who takes messages one by one cannot know how many a poll has brought. */
const POLL_KEPT_PART = 0.1;

type Polled =
  { records: Received[] } | { revoked: TopicPartition[] } | { assigned: TopicPartition[] } | { lost: TopicPartition[] };

export class Consumer implements AsyncDisposable {
  readonly #clients: Clients;
  readonly #clientId: string;
  readonly #config: Record<string, string>;
  readonly #client = new LazyClient(() => this.#open());
  #rebalance: Rebalance = {};
  #stopping = new AbortController();
  #isRunning = false;
  #ran: Promise<void> = Promise.resolve();
  /** The message that is being read, and the rest of its poll. The engine takes them for read until they are given back. */
  #current: Received | undefined;
  #unread: Received[] = [];
  /** When they came, by `performance.now`. */
  #polledAt = 0;
  /** By partition, the `#polledAt` of its last message that was read. */
  readonly #servedAt = new Map<string, number>();
  /** What the last poll has told as revoked. The engine has them until the next. */
  #givenUp: TopicPartition[] = [];
  /** Kept once `revoked` has been told of a disconnect. */
  #revoked: Promise<void> | undefined;
  /** The poll that is under way. */
  #polling: Promise<Polled | undefined> | undefined;
  /** The last of the calls that go by where it reads, or change that. Each waits for the one before, and the next message for all. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(clients: Clients, clientId: string, { groupId, config }: ConsumerOptions) {
    this.#clients = clients;
    this.#clientId = clientId;
    const group = groupId === undefined ? {} : { 'group.id': groupId, 'group.protocol': 'consumer' };
    this.#config = { ...group, ...config };
  }

  /** Rejects with INVALID_CONFIG for configs that Kafka's consumer does not take. */
  async connect(): Promise<void> {
    // Only tried: `subscribe`, which comes after this in kafkajs, may have a config to add.
    await (await this.#open()).end();
  }

  /**
   * In place of what it was subscribed to. An expression stands for the topics that match it now: a RegExp, or
   * whatever else has its `test`. `fromBeginning`, which is 'auto.offset.reset=earliest', counts where it has done no more than
   * connect.
   */
  async subscribe(
    to: { topics: (string | Pick<RegExp, 'test'>)[]; fromBeginning?: boolean } & Rebalance,
  ): Promise<void> {
    checkNames('a subscription', to, { topics: 1, fromBeginning: 1, assigned: 1, revoked: 1, lost: 1 });
    const { topics, fromBeginning, ...rebalance } = to;
    if (fromBeginning !== undefined) this.#config['auto.offset.reset'] = fromBeginning ? 'earliest' : 'latest';
    const known = topics.some(topic => typeof topic !== 'string')
      ? ((await this.#clients.call('topics', [])) as Topic[]).map(({ name }) => name)
      : [];
    const names = topics.flatMap(topic => (typeof topic === 'string' ? topic : known.filter(name => topic.test(name))));
    this.#rebalance = rebalance;
    await this.#change({ subscribe: { topics: [...new Set(names)] } });
  }

  /** These partitions, whoever else reads them, in place of what it was subscribed to. */
  async assign(partitions: TopicPartition[]): Promise<void> {
    this.#rebalance = {};
    await this.#change({ assign: { partitions: partitions.map(({ topic, partition }) => ({ topic, partition })) } });
  }

  /** Has each message read by `eachMessage`. Kept once it has begun; how it ends is for `stopped` to tell. */
  async run(options: RunOptions): Promise<void> {
    checkNames('a run', options, { eachMessage: 1, signal: 1 });
    const { eachMessage, signal } = options;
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
  async *messages(options: { signal?: AbortSignal } = {}): AsyncGenerator<Received, void, undefined> {
    checkNames('options', options, { signal: 1 });
    const { signal } = options;
    const stopping = this.#stopping.signal;
    const either = signal ? AbortSignal.any([signal, stopping]) : stopping;
    try {
      for (;;) {
        const { message, polling } = await this.#inTurn(() => this.#next(either));
        if (message) {
          yield message;
          this.#current = undefined;
          continue;
        }
        const polled = await polling;
        if (!polled) return;
        if ('revoked' in polled) await this.#rebalance.revoked?.(polled.revoked);
        if ('assigned' in polled) await this.#rebalance.assigned?.(polled.assigned);
        if ('lost' in polled) await this.#rebalance.lost?.(polled.lost);
      }
    } finally {
      await this.#giveAllBack();
    }
  }

  /** Neither, once it is called off. */
  async #next(signal: AbortSignal): Promise<{ message?: Received; polling?: Promise<Polled | undefined> }> {
    const interval = Number(this.#config['max.poll.interval.ms'] ?? POLL_INTERVAL_MS);
    if (performance.now() - this.#polledAt > interval * POLL_KEPT_PART) await this.#giveBack();
    if (signal.aborted) return {};
    this.#current = this.#unread.shift();
    if (this.#current) this.#servedAt.set(partitionName(this.#current), this.#polledAt);
    return this.#current ? { message: this.#current } : { polling: (this.#polling = this.#poll(signal)) };
  }

  /** Nothing: the consumer or the cluster has ended. */
  async #poll(signal: AbortSignal): Promise<Polled | undefined> {
    try {
      const polled = (await this.#client.ask({ poll: { withinMs: POLL_MS } }, signal)) as Polled;
      if ('records' in polled) [this.#unread, this.#polledAt] = [this.#fairly(polled.records), performance.now()];
      this.#givenUp = 'revoked' in polled ? polled.revoked : [];
      return polled;
    } catch (error) {
      if (signal.aborted || (error instanceof OttlaError && error.code === 'closed')) return undefined;
      throw error;
    } finally {
      this.#polling = undefined;
    }
  }

  /** The partition that has waited longest comes first, or the same one could be given back each time. */
  #fairly(records: Received[]): Received[] {
    const servedAt = (of: TopicPartition) => this.#servedAt.get(partitionName(of)) ?? -1;
    return records.sort((one, other) => (isSame(one, other) ? 0 : servedAt(one) - servedAt(other)));
  }

  #inTurn<T>(call: () => Promise<T>): Promise<T> {
    const done = this.#last.then(call);
    this.#last = done.catch(() => {});
    return done;
  }

  /** What is unread was polled before that, and may not be wanted after it. */
  #change(what: object, affected?: TopicPartition[]): Promise<void> {
    return this.#inTurn(async () => {
      await this.#client.ask(what);
      await this.#giveBack(affected);
    });
  }

  #giveAllBack(): Promise<void> {
    return this.#inTurn(() => {
      if (this.#current) this.#unread.unshift(this.#current);
      this.#current = undefined;
      return this.#giveBack();
    });
  }

  /** What is unread of these partitions, or of all, is read next. By one seek: the engine looks at every partition for each. */
  async #giveBack(only?: TopicPartition[]): Promise<void> {
    const isOne = only ? lookUpIn(only) : () => true;
    if (!this.#unread.some(isOne)) return;
    const [held, first] = [await this.#assignment().catch(() => []), this.#firstUnread()];
    // What is somebody else's by now is read there.
    const places = held.flatMap(of => {
      const { offset, leaderEpoch } = first(of)?.message ?? {};
      return isOne(of) && offset === of.position ? { ...of, offset, leaderEpoch } : [];
    });
    this.#unread = this.#unread.filter(unread => !isOne(unread));
    if (places.length > 0) await this.#client.ask(seeking(places)).catch(() => {});
  }

  #firstUnread(): (of: TopicPartition) => Received | undefined {
    return lookUpIn(this.#unread.toReversed());
  }

  [Symbol.asyncIterator](): AsyncGenerator<Received, void, undefined> {
    return this.messages();
  }

  /**
   * All up to the message that is being read, that one too; or these. Rejects where it has lost its place in the group.
   * As in Kafka, a member may name any partition, also one that it has handed over: commit those before `revoked` returns.
   */
  async commitOffsets(offsets?: PartitionOffset[]): Promise<void> {
    // Nobody else waits for the coordinator.
    const [kept] = await this.#inTurn(async () => [
      this.#client.ask({ commit: { offsets: offsets ?? (await this.#given()) } }),
    ]);
    await kept;
  }

  /** For `sendOffsetsToTransaction`, each time anew. Rejects with UNKNOWN_MEMBER_ID where it has lost its place, or has none yet. */
  async groupMetadata(): Promise<GroupMetadata> {
    return (await this.#inTurn(() => this.#client.ask({ groupMetadata: {} }))) as GroupMetadata;
  }

  /** Null: as the engine has it. */
  async #given(): Promise<PartitionOffset[] | null> {
    if (this.#unread.length === 0 && !this.#polling) return null;
    const all = await this.#assignment();
    return all.flatMap(({ topic, partition, position: offset, leaderEpoch }) =>
      offset === null ? [] : { topic, partition, offset, leaderEpoch },
    );
  }

  /**
   * The partition's next message is from there, whether or not this is waited for. Many are moved sooner together than one by
   * one: all of them, or none.
   */
  seek(to: Place | Place[]): Promise<void> {
    const places = [to].flat();
    return this.#inTurn(async () => {
      await this.#client.ask(seeking(places));
      const sought = lookUpIn(places);
      this.#unread = this.#unread.filter(unread => !sought(unread));
      if (this.#current && sought(this.#current)) this.#current = undefined;
    });
  }

  pause(partitions: TopicPartition[]): Promise<void> {
    return this.#change({ pause: { partitions } }, partitions);
  }

  async resume(partitions: TopicPartition[]): Promise<void> {
    await this.#inTurn(() => this.#client.ask({ resume: { partitions } }));
  }

  async assignment(): Promise<Assigned[]> {
    // Without the epoch: spread into a `seek`, it would go with another offset.
    return (await this.#inTurn(() => this.#assignment())).map(({ leaderEpoch: _, ...of }) => of);
  }

  async #assignment(): Promise<(Assigned & ReadIn)[]> {
    const [all, first] = [(await this.#client.ask({ assignment: {} })) as Assigned[], this.#firstUnread()];
    return all.map(of => {
      const { offset: position, leaderEpoch } = first(of)?.message ?? {};
      // Where the engine has gone back, the log was cut or its topic made anew: what is unread is no place in it.
      if (position === undefined || of.position === null || of.position < position) return of;
      return { ...of, position, leaderEpoch, lag: of.lag === null ? null : of.lag + of.position - position };
    });
  }

  /** Ends the run behind the message that is being read. So `eachMessage` and `revoked` may call this, and must not wait for it. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#stopping = new AbortController();
    await this.#ran.catch(() => {});
  }

  /** Stops as `stop` does, commits and leaves the group. It has left even where this rejects with what `revoked` threw. */
  async disconnect(): Promise<void> {
    await this.stop();
    // A loop over its messages may be in the middle of one, and may be who has called this.
    await this.#polling?.catch(() => {});
    await this.#giveAllBack();
    try {
      await (this.#revoked ??= this.#revokeAll());
    } finally {
      [this.#revoked, this.#rebalance] = [undefined, {}];
      await this.#client.leave({ close: { withinMs: CLOSE_MS } });
    }
  }

  async #revokeAll(): Promise<void> {
    // It has none where the cluster has ended.
    const all = this.#rebalance.revoked ? await this.assignment().catch(() => []) : [];
    const givenUp = lookUpIn(this.#givenUp);
    const held = all.filter(of => !givenUp(of));
    if (held.length > 0) await this.#rebalance.revoked?.(held.map(({ topic, partition }) => ({ topic, partition })));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.disconnect();
  }

  #open(): Promise<EngineClient> {
    return this.#clients.open('consumer', this.#clientId, this.#config);
  }
}

function isSame(one: TopicPartition, other: TopicPartition): boolean {
  return one.partition === other.partition && one.topic === other.topic;
}

function seeking(all: Place[]): object {
  const places = all.map(({ topic, partition, offset, leaderEpoch }) => {
    const to = offset === 'earliest' ? 'beginning' : offset === 'latest' ? 'end' : { offset };
    return { of: { topic, partition }, to, leaderEpoch };
  });
  return { seek: { places } };
}
