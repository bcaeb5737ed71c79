/**
 * What the last records of each replica are, read from that replica itself, as a consumer in its rack would.
 *
 * It is read once the logs rest for a moment: nobody could follow records that pour in.
 */

import type { BrokerStanding, Replica } from '../../../public/types.js';
import type { RunningCluster } from '../../cluster.js';
import { Asking } from '../../wire/asking.js';
import { Fetch, from, valuesOf } from '../../wire/fetch.js';
import { LAST } from './strip.js';

const REST = 250;
/** Logs that have moved at more looks in a row than this have to rest for longer: one look that comes late is no rest. */
const POURING = 3;
const REST_AFTER_POURING = 1_000;
const BYTES_MAX = 1 << 16;
/** A follower that has just started serves no readers before it has heard of its leader. */
const AGAIN = 1_000;
const TRIES_MAX = 10;

export type Values = ReadonlyMap<number, Uint8Array | null>;

export class ReplicaRecords {
  readonly #known = new Map<string, Values>();
  #asking: Asking | undefined;
  #cluster: RunningCluster | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Up to where the logs went when they were read last. */
  #seen = '';
  /** Looks at which they had moved since they were read. */
  #moves = 0;

  constructor(private readonly onRead: () => void) {}

  /** By offset; undefined: nothing was read of it. What a broker that is down has told before still lies on its disk. */
  of(broker: number, { topic, partition }: Pick<Replica, 'topic' | 'partition'>): Values | undefined {
    return this.#known.get(`${broker} ${topic}-${partition}`);
  }

  look(cluster: RunningCluster, standings: readonly BrokerStanding[]): void {
    const seen = standings
      .map(({ state, partitions }) => [state, ...partitions.map(({ topic, highWatermark }) => topic + highWatermark)])
      .join();
    if (seen === this.#seen && cluster === this.#cluster) return;
    if (cluster !== this.#cluster) this.stop();
    this.#cluster = cluster;
    this.#seen = seen;
    clearTimeout(this.#timer);
    const rest = ++this.#moves > POURING ? REST_AFTER_POURING : REST;
    this.#timer = setTimeout(() => void this.#readAll(cluster, standings, 1), rest);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#asking?.close();
    this.#asking = this.#cluster = undefined;
    this.#known.clear();
    this.#seen = '';
  }

  async #readAll(cluster: RunningCluster, standings: readonly BrokerStanding[], tries: number): Promise<void> {
    this.#moves = 0;
    const asking = (this.#asking ??= new Asking(cluster));
    const serving = standings.filter(({ state }) => state === 'serving');
    const seen = this.#seen;
    const read = await Promise.allSettled(serving.map(({ id, partitions }) => this.#read(asking, id, partitions)));
    if (asking !== this.#asking) return;
    this.onRead();
    const isWhole = read.every(result => result.status === 'fulfilled' && result.value);
    if (isWhole || tries === TRIES_MAX || seen !== this.#seen) return;
    this.#timer = setTimeout(() => void this.#readAll(cluster, standings, tries + 1), AGAIN);
  }

  /** Whether each replica gave what it has. */
  async #read(asking: Asking, broker: number, replicas: readonly Replica[]): Promise<boolean> {
    const filled = replicas.filter(({ logStart, highWatermark }) => highWatermark > logStart);
    const found = new Map(filled.map(replica => [replica, new Map<number, Uint8Array | null>()]));
    // What is in memory alone comes with another Fetch than what lies in storage.
    for (let left = filled; left.length > 0;) {
      const told = await this.#fetch(asking, broker, left, replica => firstMissing(replica, found.get(replica)!));
      left = left.filter(replica => {
        const values = found.get(replica)!;
        const before = values.size;
        told.get(replica.partition)?.forEach((value, offset) => values.set(offset, value));
        return values.size > before && firstMissing(replica, values) < replica.highWatermark;
      });
    }
    for (const [{ topic, partition }, values] of found)
      if (values.size > 0) this.#known.set(`${broker} ${topic}-${partition}`, values);
    return filled.every(replica => found.get(replica)!.has(replica.highWatermark - 1));
  }

  /** Values by offset, of each partition that gave some. */
  async #fetch(
    asking: Asking,
    broker: number,
    replicas: readonly Replica[],
    first: (replica: Replica) => number,
  ): Promise<ReadonlyMap<number, Values>> {
    const partitions = replicas.map(replica => from(replica.partition, first(replica), BYTES_MAX));
    const answer = await asking.ask(
      Fetch,
      {
        ...{ replicaId: -1, maxWaitMs: 0, minBytes: 0, maxBytes: BYTES_MAX * partitions.length, isolationLevel: 0 },
        ...{ sessionId: 0, sessionEpoch: -1, forgotten: [], rackId: '' },
        topics: [{ topic: replicas[0]!.topic, partitions }],
      },
      broker,
    );
    const told = answer.topics.flatMap(({ partitions }) => partitions);
    return new Map(
      told.flatMap(({ partition, errorCode, records }) =>
        errorCode === 0 && records ? [[partition, valuesOf(records)]] : [],
      ),
    );
  }
}

function firstMissing({ logStart, highWatermark }: Replica, values: Values): number {
  let offset = Math.max(logStart, highWatermark - LAST);
  while (values.has(offset)) offset++;
  return offset;
}
