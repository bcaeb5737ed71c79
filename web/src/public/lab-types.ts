/** The same simulated world that the tests run: what a `Lab` says of it. Times are microseconds of virtual time. */

import type { BrokerStanding, ClusterOptions, TopicPartition } from './types.js';

export interface LabOptions {
  wasm?: ClusterOptions['wasm'];
  signal?: AbortSignal;
}

/** Where to stand still: right behind one of these events, or at a moment, whichever comes first. */
export interface LabUntil {
  /** Names of events of any machine: 'fault', 'answered', 'HighWatermarkMoved', … */
  events?: string[];
  at?: number;
}

export interface LabState {
  now: number;
  /** The furthest it has been; of a journal at least where that says it ended. */
  end: number;
  /** How long faults go on. */
  duration: number;
  step: number;
  phase: 'faults' | 'healing' | 'reading' | 'over';
  /** 16 hexadecimal digits: what happened, in which order, up to now. */
  digest: string;
  seed: string;
  /** The engine's. */
  build: string;
  /** The journal names another build than the engine's; it ended elsewhere than it says. */
  notes: ('other-build' | 'other-end')[];
  /** A world that broke an invariant stands still from then on. */
  violation?: LabViolation;
  brokers: LabBroker[];
  /** Ids as events name topics by. */
  topics: { id: string; name: string }[];
  /** Partitions as the metadata log has them, whoever of their replicas is up. None where a broker is on its own. */
  decided: LabPartition[];
  /** Up to where groups have read, by their coordinators: offsets of the next records. */
  committed: (TopicPartition & { group: string; offset: number })[];
  visitors: LabVisitor[];
  /** An estimate. */
  snapshots: { count: number; bytes: number };
}

export interface LabViolation {
  /** As in `core/invariants.md`. */
  code: string;
  at: number;
  what: string;
}

export type LabBroker = Pick<BrokerStanding, 'id' | 'state' | 'quorum' | 'partitions'>;

export interface LabPartition extends TopicPartition {
  /** -1: nobody. */
  leader: number;
  leaderEpoch: number;
  replicas: number[];
  inSync: number[];
  /** Out of sync, but they have all that was committed: they may still lead (KIP-966). */
  eligible: number[];
}

/** A client of the world, with its calls that are not answered yet. */
export interface LabVisitor {
  index: number;
  waiting: { question: string; since: number }[];
  /** What a script's `subscribe` gave it. */
  consumer?: LabConsumer;
}

export interface LabConsumer {
  /** Empty: it reads on its own. */
  group: string;
  /** Of the member; in a classic group, its generation. 0: it is none yet. */
  epoch: number;
  /** Its application is busy, and does not poll. */
  isStalled: boolean;
  /** `position`: of the next record, -1 while it is asked for. */
  assigned: (TopicPartition & { position: number })[];
  /** The newest, oldest first. */
  read: (TopicPartition & { offset: number; value?: string })[];
  readCount: number;
}

/** The end of a partition's log as one broker has it, readable or not. */
export interface LabLog extends TopicPartition {
  broker: number;
  /** Where each of its segments begins. The last one is written to. */
  segments: number[];
  records: LabRecord[];
}

export interface LabRecord {
  offset: number;
  /** Of the leader that appended it. */
  epoch: number;
  /** Missing: none. Both are cut at 40 characters. */
  key?: string;
  value?: string;
  /** What chooses the partition of a record whose producer names none: murmur2 of its key. */
  keyHash?: number;
  /** It is no record but the end of a transaction. */
  marker?: 'commit' | 'abort';
  isTransactional: boolean;
  /** -1: none. */
  producerId: number;
  producerEpoch: number;
  sequence: number;
}

/** One thing that happened. Names and fields of brokers' events are those of `TraceEvent`. */
export interface LabEvent {
  number: number;
  at: number;
  who: 'broker' | 'visitor' | 'world';
  index: number;
  name: string;
  [field: string]: string | number | boolean;
}
