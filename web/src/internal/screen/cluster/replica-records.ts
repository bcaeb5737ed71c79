/**
 * What the last records of each replica are, read from that replica itself, as a consumer in its rack would.
 *
 * It is read once the logs rest for a moment: nobody could follow records that pour in.
 */

import type { Replica } from '../../../public/types.js';
import type { RunningCluster } from '../../cluster.js';
import { newest } from '../../landmarks.js';
import type { Live } from '../../live.js';
import { Asking } from '../../wire/asking.js';
import { Fetch, from, heldIn, type Held } from '../../wire/fetch.js';
import { LAST } from './strip.js';

const REST = 250;
/** Logs that have moved at more looks in a row than this have to rest for longer: one look that comes late is no rest. */
const POURING = 3;
const REST_AFTER_POURING = 1_000;
const BYTES_MAX = 1 << 16;
/** A follower that has just started serves no readers before it has heard of its leader. */
const AGAIN = 1_000;
const TRIES_MAX = 10;
const NO_BYTES = new Uint8Array();

export type Values = ReadonlyMap<number, Held>;

/** A replica on a broker that serves. While `stamp` is the same, so are its last records. */
type Stamped = Replica & { broker: number; stamp: string };

export class ReplicaRecords {
  readonly #known = new Map<string, { values: Values; stamp: string | undefined; turn: number }>();
  #asking: Asking | undefined;
  #cluster: RunningCluster | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Up to where the logs went when they were read last. */
  #seen = '';
  /** Looks at which they had moved since they were read. */
  #moves = 0;
  /** Counts the readings: one that has much to read may be overtaken by the next. */
  #turn = 0;

  constructor(private readonly onRead: () => void) {}

  /** By offset; undefined: nothing was read of it. What a broker that is down has told before still lies on its disk. */
  of(broker: number, replica: Replica): Values | undefined {
    return this.#known.get(keyOf(broker, replica))?.values;
  }

  look(cluster: RunningCluster, live: Live): void {
    const replicas = stamped(live);
    const seen = replicas.map(replica => `${keyOf(replica.broker, replica)} ${replica.stamp}`).join();
    if (seen === this.#seen && cluster === this.#cluster) return;
    if (cluster !== this.#cluster) this.stop();
    this.#cluster = cluster;
    this.#seen = seen;
    clearTimeout(this.#timer);
    const rest = ++this.#moves > POURING ? REST_AFTER_POURING : REST;
    this.#timer = setTimeout(() => void this.#readAll(cluster, replicas, 1), rest);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#asking?.close();
    this.#asking = this.#cluster = undefined;
    this.#known.clear();
    this.#seen = '';
  }

  async #readAll(cluster: RunningCluster, replicas: readonly Stamped[], tries: number): Promise<void> {
    this.#moves = 0;
    const asking = (this.#asking ??= new Asking(cluster));
    const due = replicas.filter(replica => this.#known.get(keyOf(replica.broker, replica))?.stamp !== replica.stamp);
    const brokers = [...new Set(due.map(({ broker }) => broker))];
    const seen = this.#seen;
    const read = await Promise.allSettled(
      brokers.map(id =>
        this.#read(
          asking,
          id,
          due.filter(({ broker }) => broker === id),
        ),
      ),
    );
    if (asking !== this.#asking) return;
    this.onRead();
    const isWhole = read.every(result => result.status === 'fulfilled' && result.value);
    if (isWhole || tries === TRIES_MAX || seen !== this.#seen) return;
    this.#timer = setTimeout(() => void this.#readAll(cluster, replicas, tries + 1), AGAIN);
  }

  /** Whether each replica gave what it has. */
  async #read(asking: Asking, broker: number, replicas: readonly Stamped[]): Promise<boolean> {
    const turn = ++this.#turn;
    const found = new Map(replicas.map(replica => [replica, new Map<number, Held>()]));
    const next = (replica: Stamped) => firstMissing(replica, found.get(replica)!);
    const left = () => replicas.filter(replica => next(replica) < replica.highWatermark);
    // What is in memory alone comes with another Fetch than what lies in storage, and of batches beyond the limit one in each.
    for (let isMoving = true; isMoving && left().length > 0;) {
      const asked = left();
      const told = await this.#fetch(asking, broker, asked, next);
      isMoving = false;
      for (const replica of asked)
        for (const [offset, held] of heldIn(
          replica.topic,
          told.get(replica.partition) ?? NO_BYTES,
          next(replica),
          replica.highWatermark,
        )) {
          found.get(replica)!.set(offset, held);
          isMoving = true;
        }
    }
    const unread = new Set(left());
    for (const [replica, values] of found) {
      const [key, isWhole] = [keyOf(broker, replica), !unread.has(replica)];
      if ((isWhole || values.size > 0) && turn > (this.#known.get(key)?.turn ?? 0))
        this.#known.set(key, { values, stamp: isWhole ? replica.stamp : undefined, turn });
    }
    return unread.size === 0;
  }

  /** The batches of each partition that gave some. */
  async #fetch(
    asking: Asking,
    broker: number,
    replicas: readonly Stamped[],
    first: (replica: Stamped) => number,
  ): Promise<ReadonlyMap<number, Uint8Array | null>> {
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
    return new Map(told.map(({ partition, errorCode, records }) => [partition, errorCode === 0 ? records : null]));
  }
}

function keyOf(broker: number, { topicId, partition }: Replica): string {
  return `${broker} ${topicId}-${partition}`;
}

/** Compaction and a truncation change records and may leave the ends where they were. */
function stamped(live: Live): Stamped[] {
  return live.standings.flatMap(({ id: broker, state, epoch, partitions }) => {
    const model = live.modelOf(broker);
    return (state === 'serving' ? partitions : []).map(replica => {
      const rewritten = (['SegmentsCompacted', 'LogTruncated'] as const).map(
        name => model && newest(model.landmarks, name, `${replica.topicId}-${replica.partition}`)?.time,
      );
      return { ...replica, broker, stamp: [epoch, model?.missed, ...rewritten, replica.highWatermark].join() };
    });
  });
}

function firstMissing({ logStart, highWatermark }: Replica, values: Values): number {
  let offset = Math.max(logStart, highWatermark - LAST);
  while (values.has(offset)) offset++;
  return offset;
}
