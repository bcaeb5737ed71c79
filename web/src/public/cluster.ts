/** A Kafka cluster in this tab: its brokers in Workers, the records of each in an IndexedDB database of its own. */

import { RawConnection } from '../internal/connection.js';
import type { Engine } from '../internal/engine.js';
import { expectRelease, listClusters, released, removeCluster } from '../internal/database.js';
import { Clients } from '../internal/clients.js';
import { checkNames, checkRecords, checkTopic, RECORD, type Names } from '../internal/given.js';
import type { About } from '../internal/protocol.js';
import { Kafka, type KafkaOptions } from './client/kafka.js';
import { inNewEngine } from '../internal/start-engine.js';
import { OttlaError } from './error.js';
import type {
  ClusterOptions,
  BrokerStanding,
  BrokerTroubles,
  ConfigEntry,
  Connection,
  Ended,
  Fetched,
  FetchRequest,
  ImportOptions,
  MetadataRecord,
  NewTopic,
  Produced,
  ProduceRequest,
  Status,
  Topic,
  Trace,
} from './types.js';

const OPTIONS: Names<ClusterOptions> = {
  name: 1,
  storage: 1,
  durability: 1,
  open: 1,
  brokers: 1,
  workers: 1,
  config: 1,
  wasm: 1,
  onRecovery: 1,
  signal: 1,
};

const NO_ROOM_FOR_BOTH = 'the file has no room beside the cluster that it replaces: export and delete that first';

export class Cluster implements AsyncDisposable {
  readonly name: string;
  readonly clusterId: string;
  readonly mode: 'read-write' | 'read-only';
  readonly storage: 'indexeddb' | 'memory';
  /** How many it was made with. Their ids are 1 and so on. */
  readonly brokers: number;
  /** Whether each broker has a Worker of its own. */
  readonly workers: 'each' | 'one';
  /** Kept once the cluster has ended, however it did. */
  readonly closed: Promise<Ended>;
  readonly #engine: Engine;

  private constructor(engine: Engine, about: About) {
    this.#engine = engine;
    this.name = about.name;
    this.clusterId = about.clusterId;
    this.mode = about.mode;
    this.storage = about.storage;
    this.brokers = about.brokers;
    this.workers = about.workers;
    this.closed = engine.ended;
    if (about.storage === 'indexeddb' && about.mode === 'read-write') engine.onEnd = () => expectRelease(about.name);
  }

  /** Opens the cluster of the name, made if it is missing. Kept once its brokers serve. */
  static async start(options: ClusterOptions = {}): Promise<Cluster> {
    checkNames('options', options, OPTIONS);
    return Cluster.#open('start', [], options);
  }

  /** The names of the clusters that this origin has stored, whether they are open or not. */
  static async list(): Promise<string[]> {
    return listClusters();
  }

  /** Removes a cluster and all it holds. It must not be open in any tab. */
  static async delete(name = 'default'): Promise<void> {
    await removeCluster(name);
  }

  /**
   * A cluster made of a file that `export` gave. Where that fails, the name has the cluster that it had; but if storage or the
   * Worker fails in the last step, it may have the imported one, whole.
   */
  static async import(file: Blob, options: ImportOptions = {}): Promise<Cluster> {
    checkNames('options', options, { ...OPTIONS, replace: 1 });
    const { replace = false, ...others } = options;
    let cluster: Cluster | undefined;
    try {
      cluster = await Cluster.#open('import', [file, replace], others);
      // Out of the signal's reach: whoever is told 'aborted' still has the old cluster.
      await cluster.#engine.call('takeOver', []);
      return cluster;
    } catch (error) {
      cluster?.kill();
      const isInTheWay = replace && error instanceof OttlaError && error.code === 'no-room';
      throw isInTheWay ? new OttlaError('no-room', NO_ROOM_FOR_BOTH) : error;
    }
  }

  static #open(how: 'start' | 'import', args: unknown[], options: ClusterOptions): Promise<Cluster> {
    const { wasm: _, signal: __, onRecovery, ...plain } = options;
    const { name = 'default' } = options;
    return inNewEngine('live', options, async engine => {
      await released(name);
      const onProgress = (done: number, total: number) => {
        // An import that gets so far has the lock, and may be called off with it.
        if (how === 'import') engine.onEnd = () => expectRelease(name);
        onRecovery?.(done, total);
      };
      return new Cluster(engine, (await engine.call(how, [...args, withoutUndefined(plain)], { onProgress })) as About);
    });
  }

  async createTopic(topic: NewTopic): Promise<void> {
    checkTopic(topic);
    await this.#engine.call('createTopic', [topic]);
  }

  async deleteTopic(name: string): Promise<void> {
    await this.#engine.call('deleteTopic', [name]);
  }

  /**
   * What Metadata answers, and for each partition what its log says of itself. Without a controller it is what the last one decided;
   * while no broker serves, it waits for one, and after 30 seconds fails with REQUEST_TIMED_OUT. One that is paused does not serve.
   */
  async topics(): Promise<Topic[]> {
    return (await this.#engine.call('topics', [])) as Topic[];
  }

  async configs(topic: string): Promise<ConfigEntry[]> {
    return (await this.#engine.call('configs', [topic])) as ConfigEntry[];
  }

  /** null: back to what lies under the topic's own value. */
  async alterConfigs(topic: string, edits: Record<string, string | null>): Promise<void> {
    await this.#engine.call('alterConfigs', [topic, edits]);
  }

  /** Drops records before the offset; gives the partition's new log start. */
  async deleteRecords(topic: string, partition: number, before: bigint): Promise<bigint> {
    return (await this.#engine.call('deleteRecords', [topic, partition, before])) as bigint;
  }

  /**
   * The records go in their order, in batches of about 16 KiB. Rejects as the first that was refused: others may have been kept. After
   * a time-out, an abort or KAFKA_STORAGE_ERROR it is unknown which, as in Kafka: a batch that was under way may still be read
   * later. Records that join a waiting batch time out with it.
   */
  async produce(request: ProduceRequest): Promise<Produced> {
    checkNames('a batch', request, { topic: 1, partition: 1, records: 1, compression: 1, acks: 1, signal: 1 });
    checkRecords(request.records, RECORD);
    const { signal, ...batch } = request;
    return (await this.#engine.call('produce', [batch], { signal })) as Produced;
  }

  async fetch(request: FetchRequest): Promise<Fetched> {
    const limits = { maxBytes: 1, maxWaitMs: 1, minBytes: 1 } as const;
    checkNames('a fetch', request, { topic: 1, partition: 1, offset: 1, ...limits, signal: 1 });
    const { signal, ...from } = request;
    return (await this.#engine.call('fetch', [from], { signal })) as Fetched;
  }

  /** undefined: no record is so late. */
  async offset(
    topic: string,
    partition: number,
    at: 'earliest' | 'latest' | 'max-timestamp' | Date,
  ): Promise<{ offset: bigint; timestamp?: Date } | undefined> {
    const found = await this.#engine.call('offset', [topic, partition, at]);
    return found as { offset: bigint; timestamp?: Date } | undefined;
  }

  async status(): Promise<Status> {
    return (await this.#engine.call('status', [])) as Status;
  }

  /** What each broker is up to, and its replicas of the topic. */
  async standings(topic?: string): Promise<BrokerStanding[]> {
    return (await this.#engine.call('brokers', [topic])) as BrokerStanding[];
  }

  /** The newest records of the metadata log as that broker has it, committed or not. */
  async metadata(broker: number): Promise<MetadataRecord[]> {
    return (await this.#engine.call('metadata', [broker])) as MetadataRecord[];
  }

  /** Ends a broker in the middle of whatever it does. The others go on. */
  async killBroker(broker: number): Promise<void> {
    await this.#engine.call('killBroker', [broker]);
  }

  /** A clean shutdown of one broker: others lead first what it leads, where they can. */
  async stopBroker(broker: number): Promise<void> {
    await this.#engine.call('stopBroker', [broker]);
  }

  /** Starts a broker again, over what it left. Done once it serves; 'aborted' where it is stopped or killed before. */
  async startBroker(broker: number): Promise<void> {
    await this.#engine.call('startBroker', [broker]);
  }

  /**
   * From one broker to another nothing gets through from here on, or everything again, with what was held back. A broker that is
   * cut off from two that reach each other is as good as down to this class's calls, while one of those runs; producers and
   * consumers still reach it.
   */
  async cutLink(from: number, to: number, isCut = true): Promise<void> {
    await this.#engine.call('cutLink', [from, to, isCut]);
  }

  /** What one broker sends another comes so many milliseconds late from here on: 60,000 at most, 0 for none. */
  async delayLink(from: number, to: number, millis: number): Promise<void> {
    await this.#engine.call('delayLink', [from, to, millis]);
  }

  /** Puts a broker through something, or ends that. What is not named stays as it is. */
  async trouble(broker: number, changes: Partial<BrokerTroubles>): Promise<void> {
    checkNames('troubles', changes, { isPaused: 1, diskDelayMs: 1, isDiskFull: 1, clockAheadMs: 1 });
    await this.#engine.call('trouble', [broker, changes]);
  }

  /** A broker's events from number `after` on, a bounded number at once: go on from `next`. */
  async trace(broker: number, after = 0n): Promise<Trace> {
    return (await this.#engine.call('trace', [broker, after])) as Trace;
  }

  /** kafkajs's shape, and clients of the engine's own behind it: `new cluster.client.Kafka({ clientId })`. */
  get client(): { Kafka: new (options?: KafkaOptions) => Kafka } {
    const clients = new Clients(this.#engine);
    return { Kafka: Kafka.bind(undefined, clients) as never };
  }

  /** What clients are told of: 'broker-1:9092' and so on. */
  get bootstrap(): string[] {
    return Array.from({ length: this.brokers }, (_, index) => `broker-${index + 1}:9092`);
  }

  /** To that broker, or to one that runs; to one that is paused or at a cut link only for want of another. */
  async connect(broker?: number): Promise<Connection> {
    return new RawConnection(this.#engine, (await this.#engine.call('connect', [broker])) as number);
  }

  /**
   * A tar of each broker's log dir, laid out as Kafka's, behind an `ottla.json` that says what it is. `onProgress` counts each
   * byte twice: when it is read, and when it is packed.
   */
  async export(onProgress?: (done: number, total: number) => void): Promise<Blob> {
    return (await this.#engine.call('export', [], { onProgress })) as Blob;
  }

  /** Opens log dirs that went offline once more. Rejects with 'gone' where a database is lost: the next `start` makes one. */
  async reopen(): Promise<void> {
    await this.#engine.call('reopen', []);
  }

  /** A clean shutdown. Done already where the cluster has ended. */
  async stop(): Promise<void> {
    try {
      await this.#engine.call('stop', []);
    } catch (error) {
      if (!(error instanceof OttlaError && error.code === 'closed')) throw error;
    }
    this.#engine.end({ reason: 'stopped' });
  }

  /** The end in the middle of whatever it does, as a crash would bring it. */
  kill(): void {
    this.#engine.end({ reason: 'killed' });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

/** The engine tells a value that is missing from one that is wrong by its being there. */
function withoutUndefined(options: object): object {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}
