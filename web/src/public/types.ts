/** What the package's users see, in Kafka's words. Offsets are bigint; times are Date; sizes are bytes. */

export type Compression = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

export interface ClusterOptions {
  /** 1 to 64 of a-z, 0-9 and '-'. Its IndexedDB databases are `ottla-<name>.1` and so on. Default 'default'. */
  name?: string;
  /** Default 'indexeddb'. There is no silent fallback: without it `start` rejects with 'no-storage'. */
  storage?: 'indexeddb' | 'memory';
  /** When a write counts: 'relaxed' survives the browser's end, 'strict' a power cut as well. Default 'relaxed'. */
  durability?: 'relaxed' | 'strict';
  /**
   * 'exclusive' (default) rejects with 'in-use' while another tab has the cluster; 'copy' opens a consistent copy
   * named `<name>-copy-N`; 'read-only' a consistent snapshot in memory that never writes to the database. Both reject
   * with 'too-large' where the brokers hold more than 3 GiB together.
   */
  open?: 'exclusive' | 'copy' | 'read-only';
  /**
   * 3 make a cluster with a metadata quorum, all of them voters; 1 is on its own. Default: as many as the cluster was made
   * with, and 3 for a new one.
   */
  brokers?: 1 | 3;
  /**
   * 'each': every broker has a Worker of its own, which `killBroker` terminates. It needs IndexedDB and more than one
   * broker; elsewhere, and by default, all share 'one'.
   */
  workers?: 'each' | 'one';
  /**
   * Broker configs by Kafka's names. 'log.flush.interval.messages' is '1' in a tab unless it is given: what is
   * acknowledged is as durable as `durability` says. The topics of groups and transactions have 6 partitions each, not 50.
   * 'log.retention.ms' and 'offsets.retention.minutes' are Kafka's seven days, and count while the tab is closed.
   */
  config?: Record<string, string>;
  wasm?: URL | string | WebAssembly.Module | BufferSource;
  /**
   * Progress of opening, in bytes scanned, up to about a hundred times for each broker. An import tells 0 of 0 first, once all of
   * its file is stored.
   */
  onRecovery?: (done: number, total: number) => void;
  signal?: AbortSignal;
}

/** `import` only. */
export interface ImportOptions extends ClusterOptions {
  /** Throw away what the cluster of that name holds, once the file's cluster serves. Until then both need room. */
  replace?: boolean;
}

export interface Ended {
  reason: 'stopped' | 'killed' | 'panicked' | 'gone';
  message?: string;
}

export interface Partition {
  partition: number;
  leader: number;
  leaderEpoch: number;
  replicas: number[];
  inSync: number[];
  logStart: bigint;
  highWatermark: bigint;
  logEnd: bigint;
  /** What storage has confirmed: `logEnd` or less. */
  committedEnd: bigint;
  /** From here on a transaction is open: readers of committed records see nothing of it. */
  lastStableOffset: bigint;
  bytes: number;
  segments: number;
  /** At most twelve, oldest first. The last one is written to. */
  newestSegments: Segment[];
  /** Of the segment that is written to. */
  indexes: Indexes;
}

/** A piece of a log: a file with records from an offset on. */
export interface Segment {
  baseOffset: bigint;
  bytes: number;
}

/** Kafka's `OffsetIndex` and `TimeIndex`: an entry for about every 4 KiB of log. */
export interface Indexes {
  /** `at`: where the batch that ends with the offset begins in the segment, in bytes. */
  offsets: Index;
  /** `at`: the latest timestamp up to the offset, in milliseconds since 1970. */
  times: Index;
}

export interface Index {
  count: number;
  /** At most five of its entries. */
  first: [offset: bigint, at: number][];
}

export interface Topic {
  name: string;
  /** As Kafka prints topic ids. */
  id: string;
  /** Brokers keep in it what groups and transactions have come to: anybody may read it, and only they write. */
  isInternal: boolean;
  partitions: Partition[];
}

export interface NewTopic {
  name: string;
  partitions?: number;
  /** Default: all brokers of the cluster. */
  replicationFactor?: number;
  configs?: Record<string, string>;
}

export interface ConfigEntry {
  name: string;
  value: string | null;
  /** Kafka's word: DYNAMIC_TOPIC_CONFIG, DEFAULT_CONFIG, … */
  source: string;
  readOnly: boolean;
  documentation: string;
}

export interface NewRecord {
  key?: Uint8Array | string | null;
  /** null: a tombstone. */
  value?: Uint8Array | string | null;
  headers?: [string, Uint8Array | string | null][];
  timestamp?: Date | number;
}

export interface ProduceRequest {
  topic: string;
  partition: number;
  records: NewRecord[];
  compression?: Compression;
  acks?: -1 | 0 | 1;
  signal?: AbortSignal;
}

export interface Produced {
  topic: string;
  partition: number;
  /** Of the first record; another producer's may lie between two batches. -1 with acks=0. */
  baseOffset: bigint;
  appendTime?: Date;
}

export interface FetchRequest {
  topic: string;
  partition: number;
  offset: bigint;
  /** As they are stored. Of compressed batches fewer are given, once they have unpacked to 16 MiB. */
  maxBytes?: number;
  maxWaitMs?: number;
  minBytes?: number;
  signal?: AbortSignal;
}

export interface Fetched {
  highWatermark: bigint;
  logStart: bigint;
  batches: Batch[];
}

export interface Batch {
  baseOffset: bigint;
  lastOffset: bigint;
  leaderEpoch: number;
  magic: number;
  crc: number;
  attributes: number;
  compression: Compression;
  timestampType: 'CreateTime' | 'LogAppendTime';
  maxTimestamp: Date;
  producerId: bigint;
  producerEpoch: number;
  baseSequence: number;
  /** The whole batch as it lies in the log. */
  bytes: Uint8Array;
  records: StoredRecord[];
}

export interface StoredRecord {
  offset: bigint;
  timestamp: Date;
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: [string, Uint8Array | null][];
}

export interface Status {
  /** Of all log dirs. One whose disk was filled on purpose is told by its broker's standing alone. */
  state: 'online' | 'read-only' | 'offline';
  /** A word of the trace: 'no-space', 'aborted', 'gone', 'timed-out', … */
  why?: string;
  /**
   * What a loss of power may take of what was acknowledged: 'strict' nothing, 'relaxed' the last seconds, 'none' (in
   * memory) everything. 'relaxed' too where 'strict' was asked for and the browser does not know it.
   */
  durability: 'relaxed' | 'strict' | 'none';
  /** Record bytes held in memory. */
  hotBytes: number;
  events: number;
  wasmBytes: number;
  storedBytes: number;
  uptimeMs: number;
}

/** A broker as it is at a moment. Offsets of the metadata log and of replicas are numbers here. */
export interface BrokerStanding {
  id: number;
  state: 'down' | 'opening' | 'serving' | 'stopping' | 'paused';
  logDir: 'online' | 'read-only' | 'offline' | 'opening';
  /** A word of the trace, where the log dir is not online. */
  why?: string;
  /** How often its log dir was opened. */
  epoch: number;
  /** What kept it from starting or from going on, in the engine's words. */
  trouble?: string;
  /** Brokers from which nothing gets through to it. */
  unheard: number[];
  /** Brokers whose messages to it come late. */
  late: { from: number; millis: number }[];
  troubles: BrokerTroubles;
  /** Missing of a broker on its own, and of one that opens. */
  quorum?: QuorumStanding;
  partitions: Replica[];
}

/** What a broker is put through by itself. */
export interface BrokerTroubles {
  /** Nothing happens in its process. It ends with that. */
  isPaused: boolean;
  /** How much longer each commit of its storage takes than it has to: 60,000 at most. */
  diskDelayMs: number;
  /** Its storage has no room but for what is removed. */
  isDiskFull: boolean;
  /** How far its wall clock is ahead; below 0, behind. */
  clockAheadMs: number;
}

/** A broker as a member of the metadata quorum, by what it knows itself. */
export interface QuorumStanding {
  role: 'loading' | 'unattached' | 'prospective' | 'candidate' | 'leader' | 'follower' | 'resigned';
  epoch: number;
  /** -1: nobody that it knows of. */
  leader: number;
  voters: number[];
  logStart: number;
  logEnd: number;
  /** Everything below is committed, as far as it knows. */
  highWatermark: number;
  /** Up to where it goes by what is committed. */
  followed: number;
  /** Whether it decides. */
  isController: boolean;
  life: 'unregistered' | 'starting' | 'recovering' | 'running' | 'leaving' | 'left' | 'controller';
  /** What the metadata log says of the brokers. */
  registered: { id: number; epoch: number; isFenced: boolean; isLeaving: boolean }[];
}

/** One replica of a partition, on the broker that tells of it. */
export interface Replica {
  topic: string;
  /** As `Topic.id`. A broker that has missed a deletion tells of the earlier topic of the name. */
  topicId: string;
  partition: number;
  leader: number;
  leaderEpoch: number;
  replicas: number[];
  inSync: number[];
  logStart: number;
  highWatermark: number;
  logEnd: number;
  committedEnd: number;
}

/** A record of the metadata log: Kafka's names and values, as `kafka-dump-log` prints them. */
export interface MetadataRecord {
  offset: number;
  /** Of whoever led when it was appended. */
  epoch: number;
  /** Milliseconds since 1970. */
  timestamp: number;
  name: string;
  fields: Record<string, unknown>;
}

/**
 * One event of the trace: an id and its parameters, never prose. Names and fields are the core's own
 * (`RequestReceived { request, connection, api_key, … }`); a topic is its id as Kafka prints it.
 */
export interface TraceEvent {
  number: bigint;
  /** Microseconds since the broker's clock began. */
  at: number;
  node: number;
  name: string;
  [field: string]: number | string | boolean | bigint;
}

export interface Trace {
  /** Pass it as `after` to go on from here. */
  next: bigint;
  /** Events that had left the ring before they were read. */
  missed: bigint;
  /** When the broker's clock began, in milliseconds since 1970. */
  began: number;
  events: TraceEvent[];
}

/** What a producer is up to. */
export interface Pipeline {
  /** Records whose topic is being looked up, or that there is no room for. */
  arriving: number;
  /** By topic and partition, in the order in which they go. */
  batches: PipelineBatch[];
  /** Those that were answered last, the newest behind. */
  ended: EndedBatch[];
  /** Records that are kept, and records that were refused. */
  kept: number;
  refused: number;
  /** Batches that had to be sent again. */
  retried: number;
}

export interface PipelineBatch {
  /** Rises from batch to batch. */
  number: number;
  topic: string;
  partition: number;
  records: number;
  bytes: number;
  /** 'open' takes more records; 'waiting' is not sent, or rests before it is sent again. */
  state: 'open' | 'waiting' | 'in-flight';
  /** How many are behind it in its partition's queue. Of a queue the first 64 are told. */
  behind: number;
  attempts: number;
  /** What kept it from being answered last: an exception of the Java client. */
  problem?: string;
}

export interface EndedBatch {
  number: number;
  topic: string;
  partition: number;
  records: number;
  /** Of its first record. Missing with acks=0. */
  offset?: bigint;
  /** Why it is nowhere: an exception of the Java client. */
  exception?: string;
}

export interface TopicPartition {
  topic: string;
  partition: number;
}

export interface Group {
  id: string;
  protocol: 'classic' | 'consumer';
  /** Kafka's word: 'Stable', 'Empty', … */
  state: string;
  /** null: brokers do not tell a classic group's generation. */
  epoch: number | null;
  assignor: string;
  coordinator: number;
  members: GroupMember[];
  /** Of the next record that it reads of each partition. Those that nobody has read are left out. */
  offsets: (TopicPartition & { offset: bigint })[];
}

export interface GroupMember {
  id: string;
  clientId: string;
  epoch: number | null;
  assigned: TopicPartition[];
  /** What it is to have. */
  target: TopicPartition[];
}

/** Raw bytes to and from a broker, as over a socket. */
export interface Connection extends AsyncIterable<Uint8Array> {
  /** Copies them. Throws a `TypeError` for anything else. */
  send(bytes: Uint8Array): void;
  close(): void;
}
