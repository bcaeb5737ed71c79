/**
 * The trace, folded into what the page shows of the broker. Pure: the same events give the same model.
 *
 *   acceptor ─► processor ─► request queue ─► handler ─► log ─► purgatory ─► response queue ─► sender
 *
 * A request is in exactly one stage from its first byte to the last of its answer; the time in a stage is the time
 * between two stamps of the broker's clock, so a stage passed within one turn took "less than the clock's step".
 *
 * What brokers ask of each other goes the same way and never ends: it is counted, and otherwise left out.
 */

import type { Trace, TraceEvent } from '../public/types.js';
import { mark, partitionOf, type Dated, type Landmarks } from './landmarks.js';

export const STAGES = [
  'acceptor',
  'processor',
  'request-queue',
  'handler',
  'log',
  'purgatory',
  'response-queue',
  'sender',
] as const;
export type Stage = (typeof STAGES)[number];

export interface Request {
  id: number;
  broker: number;
  connection: number;
  apiKey: number;
  apiVersion: number;
  correlation: number;
  bytes: number;
  /** Microseconds of the broker's clock. */
  received: number;
  /** Entered, in order. The last one holds it, unless `sent` says that it is over. */
  path: { stage: Stage; at: number }[];
  waitsFor: string | undefined;
  /** The first error its answer carried. */
  refused: string | undefined;
  sent: number | undefined;
  responseBytes: number;
  /** What explains where it is, the oldest first. */
  past: readonly Dated[];
}

export interface Model {
  /** Newest last. Ended ones are kept up to `REQUESTS_KEPT`, open ones always. */
  requests: ReadonlyMap<number, Request>;
  /** How many requests ever entered each stage, each once; for the acceptor, connections. */
  passed: Readonly<Record<Stage, number>>;
  connections: ReadonlySet<number>;
  /** Connections and open requests of other brokers, and how many requests there were. */
  peers: Peers;
  /** Commits and loads that storage has not answered yet. */
  io: ReadonlySet<number>;
  /** Connections the broker does not read from for now. */
  paused: ReadonlySet<number>;
  /** Newest last. */
  events: readonly TraceEvent[];
  /** Events lost between two looks: the page was too slow, and says so. */
  missed: bigint;
  /** Raised by whatever changes what `topics()` answers. */
  topicChanges: number;
  /** Raised when settings of any topic change. */
  configChanges: number;
  logDirChanges: number;
  /** Events that the page shows. */
  told: number;
  /** Of this broker's replicas. */
  landmarks: Landmarks;
  /** What compaction came to last, under the same names: of so many segments, their bytes before and after. */
  compactions: ReadonlyMap<string, Compaction>;
}

export interface Compaction {
  segments: number;
  before: number;
  after: number;
}

interface Peers {
  connections: ReadonlySet<number>;
  /** Each with its connection. */
  requests: ReadonlyMap<number, number>;
  asked: number;
}

export const REQUESTS_KEPT = 40;
const EVENTS_KEPT = 200;
/** What is kept of a request's past, of which a Produce has a batch for each partition. */
const PAST_KEPT = 6;
const PAST = new Set(['RequestReceived', 'BatchAppended', 'RequestParked', 'ResponseSent']);

export function emptyModel(): Model {
  return {
    requests: new Map(),
    passed: Object.fromEntries(STAGES.map(stage => [stage, 0])) as Record<Stage, number>,
    connections: new Set(),
    peers: { connections: new Set(), requests: new Map(), asked: 0 },
    io: new Set(),
    paused: new Set(),
    events: [],
    missed: 0n,
    topicChanges: 0,
    configChanges: 0,
    logDirChanges: 0,
    told: 0,
    landmarks: new Map(),
    compactions: new Map(),
  };
}

/** How many are in each stage: connections in the acceptor, storage calls in the log, requests elsewhere. */
export function occupancy(model: Model): Record<Stage, number> {
  const now = Object.fromEntries(STAGES.map(stage => [stage, 0])) as Record<Stage, number>;
  for (const request of model.requests.values()) {
    const last = request.path.at(-1);
    if (last && request.sent === undefined && last.stage !== 'log') now[last.stage]++;
  }
  now.acceptor = model.connections.size;
  now.log = model.io.size;
  return now;
}

/** Microseconds per stage, summed where a stage was entered twice; undefined where it was not entered. */
export function stageTimes(request: Request): Partial<Record<Stage, number>> {
  const times: Partial<Record<Stage, number>> = {};
  request.path.forEach(({ stage, at }, index) => {
    const left = request.path[index + 1]?.at ?? request.sent;
    if (left !== undefined) times[stage] = (times[stage] ?? 0) + (left - at);
  });
  return times;
}

export function fold(model: Model, trace: Trace): Model {
  const draft: Draft = {
    ...model,
    requests: new Map(model.requests),
    passed: { ...model.passed },
    connections: new Set(model.connections),
    peers: {
      connections: new Set(model.peers.connections),
      requests: new Map(model.peers.requests),
      asked: model.peers.asked,
    },
    io: new Set(model.io),
    paused: new Set(model.paused),
    landmarks: new Map(model.landmarks),
    compactions: new Map(model.compactions),
  };
  if (trace.missed > 0n) forgetOpen(draft, trace.missed);
  const told = trace.events.filter(event => !isOfPeers(draft.peers, event));
  for (const event of told) {
    STEPS[event.name]?.(draft, event);
    const time = trace.began + event.at / 1e3;
    mark(draft.landmarks, { event, time });
    if (PAST.has(event.name))
      change(draft, event, ({ past }) => ({ past: [...past.slice(0, PAST_KEPT - 1), { event, time }] }));
  }
  draft.told += told.length;
  draft.events = [...model.events, ...told].slice(-EVENTS_KEPT);
  dropOldest(draft.requests);
  return draft;
}

/** Of a broker whose process is gone: what was under way is not any more. */
export function ended(model: Model): Model {
  const requests = new Map([...model.requests].filter(([, { sent }]) => sent !== undefined));
  return { ...model, requests, connections: new Set(), io: new Set(), paused: new Set() };
}

/** Several brokers as one. */
export function together(models: readonly Model[]): Model {
  const [only] = models;
  if (models.length === 1 && only) return only;
  /** Brokers number their requests, connections and writes each for itself. */
  const all = (of: (model: Model) => Iterable<number>) =>
    new Set(models.flatMap((model, index) => [...of(model)].map(id => id * models.length + index)));
  const sum = (of: (model: Model) => number) => models.reduce((total, model) => total + of(model), 0);
  const requests = models.flatMap(({ requests }) => [...requests.values()]).sort((a, b) => a.received - b.received);
  return {
    requests: new Map(requests.map((request, index) => [index, request])),
    passed: Object.fromEntries(STAGES.map(stage => [stage, sum(({ passed }) => passed[stage])])) as Record<
      Stage,
      number
    >,
    connections: all(({ connections }) => connections),
    peers: { ...emptyModel().peers, asked: sum(({ peers }) => peers.asked) },
    io: all(({ io }) => io),
    paused: all(({ paused }) => paused),
    events: models
      .flatMap(({ events }) => events)
      .sort((a, b) => a.at - b.at)
      .slice(-EVENTS_KEPT),
    missed: models.reduce((total, { missed }) => total + missed, 0n),
    topicChanges: sum(({ topicChanges }) => topicChanges),
    configChanges: sum(({ configChanges }) => configChanges),
    logDirChanges: sum(({ logDirChanges }) => logDirChanges),
    told: sum(({ told }) => told),
    landmarks: new Map(),
    compactions: new Map(),
  };
}

interface Draft extends Omit<
  Model,
  'requests' | 'passed' | 'connections' | 'peers' | 'io' | 'paused' | 'landmarks' | 'compactions'
> {
  requests: Map<number, Request>;
  passed: Record<Stage, number>;
  connections: Set<number>;
  peers: DraftPeers;
  io: Set<number>;
  paused: Set<number>;
  landmarks: Map<string, Dated>;
  compactions: Map<string, Compaction>;
}

interface DraftPeers {
  connections: Set<number>;
  requests: Map<number, number>;
  asked: number;
}

/** Follows what other brokers ask, and says whether the event is of that. */
function isOfPeers(peers: DraftPeers, event: TraceEvent): boolean {
  if (event.name === 'BrokerStarted') {
    peers.connections.clear();
    peers.requests.clear();
    return false;
  }
  const [connection, request] = [Number(event['connection']), Number(event['request'])];
  if (Number(event['peer']) === 1) peers.connections.add(connection);
  if (peers.connections.has(connection)) {
    if (event.name === 'RequestReceived') {
      peers.requests.set(request, connection);
      peers.asked++;
    }
    if (event.name === 'ConnectionClosed') {
      peers.connections.delete(connection);
      for (const [open, of] of peers.requests) if (of === connection) peers.requests.delete(open);
    }
    return true;
  }
  const isOpen = peers.requests.has(request);
  if (event.name === 'ResponseSent') peers.requests.delete(request);
  return isOpen;
}

/** Whatever was under way may have ended in the part that was missed; what goes on will be seen again. */
function forgetOpen(draft: Draft, missed: bigint): void {
  draft.missed += missed;
  draft.topicChanges++;
  draft.configChanges++;
  draft.logDirChanges++;
  // What is the newest of its kind is not known any more.
  draft.landmarks.clear();
  dropOpen(draft);
}

function dropOpen(draft: Draft): void {
  draft.connections.clear();
  draft.io.clear();
  draft.paused.clear();
  for (const [id, request] of draft.requests) if (request.sent === undefined) draft.requests.delete(id);
}

function dropOldest(requests: Map<number, Request>): void {
  let over = requests.size - REQUESTS_KEPT;
  for (const [id, request] of requests) {
    if (over <= 0) return;
    if (request.sent === undefined) continue;
    requests.delete(id);
    over--;
  }
}

/** Moves a request on. Requests received before the page began to look are not known, and stay so. */
function change(draft: Draft, event: TraceEvent, edit: (request: Request) => Partial<Request>): void {
  const id = Number(event['request']);
  const request = draft.requests.get(id);
  if (request) draft.requests.set(id, { ...request, ...edit(request) });
}

function enter(draft: Draft, event: TraceEvent, stage: Stage, also: Partial<Request> = {}): void {
  change(draft, event, request => {
    // One that has waited is at its handler for the second time.
    if (!request.path.some(been => been.stage === stage)) draft.passed[stage]++;
    return { path: [...request.path, { stage, at: event.at }], ...also };
  });
}

/** One visit, however many batches it is for. A coordinator writes for a request that waits already, and goes on waiting. */
function visitLog(draft: Draft, event: TraceEvent): void {
  const request = draft.requests.get(Number(event['request']));
  if (!request || request.path.some(({ stage }) => stage === 'log')) return;
  enter(draft, event, 'log');
  if (request.waitsFor !== undefined) enter(draft, event, 'purgatory');
}

function receive(draft: Draft, event: TraceEvent): void {
  draft.passed.processor++;
  draft.connections.add(Number(event['connection']));
  const id = Number(event['request']);
  draft.requests.set(id, {
    id,
    broker: event.node,
    connection: Number(event['connection']),
    apiKey: Number(event['api_key']),
    apiVersion: Number(event['api_version']),
    correlation: Number(event['correlation']),
    bytes: Number(event['bytes']),
    received: event.at,
    path: [{ stage: 'processor', at: event.at }],
    waitsFor: undefined,
    refused: undefined,
    sent: undefined,
    responseBytes: 0,
    past: [],
  });
}

function send(draft: Draft, event: TraceEvent): void {
  enter(draft, event, 'sender');
  change(draft, event, () => ({ sent: event.at, responseBytes: Number(event['bytes']) }));
}

function closeConnection(draft: Draft, event: TraceEvent): void {
  const connection = Number(event['connection']);
  draft.connections.delete(connection);
  draft.paused.delete(connection);
  // Nobody is left to answer.
  for (const [id, request] of draft.requests)
    if (request.connection === connection && request.sent === undefined)
      draft.requests.set(id, { ...request, sent: event.at });
}

function changeTopics(draft: Draft): void {
  draft.topicChanges++;
}

function beginCompaction(draft: Draft, event: TraceEvent): void {
  draft.compactions.set(partitionOf(event), { segments: 0, before: 0, after: 0 });
}

function compact(draft: Draft, event: TraceEvent): void {
  changeTopics(draft);
  const so = draft.compactions.get(partitionOf(event)) ?? { segments: 0, before: 0, after: 0 };
  draft.compactions.set(partitionOf(event), {
    segments: so.segments + Number(event['segments']),
    before: so.before + Number(event['before']),
    after: so.after + Number(event['after']),
  });
}

function changeLogDir(draft: Draft): void {
  draft.topicChanges++;
  draft.logDirChanges++;
}

function endIo(draft: Draft, event: TraceEvent): void {
  draft.io.delete(Number(event['io']));
}

function beginIo(draft: Draft, event: TraceEvent): void {
  draft.io.add(Number(event['io']));
}

/** Shows in the list of events, and changes nothing else. */
function onlyTell(): void {}

/** What each event changes: a row for every event of the core. */
const STEPS: Record<string, (draft: Draft, event: TraceEvent) => void> = {
  ConnectionOpened: (draft, event) => {
    draft.passed.acceptor++;
    draft.connections.add(Number(event['connection']));
  },
  ConnectionClosed: closeConnection,
  RequestReceived: receive,
  RequestQueued: (draft, event) => enter(draft, event, 'request-queue'),
  ReadingPaused: (draft, event) => draft.paused.add(Number(event['connection'])),
  ReadingResumed: (draft, event) => draft.paused.delete(Number(event['connection'])),
  RequestDequeued: (draft, event) => enter(draft, event, 'handler'),
  BatchAppended: (draft, event) => {
    changeTopics(draft);
    visitLog(draft, event);
  },
  BatchesRead: visitLog,
  RequestParked: (draft, event) => enter(draft, event, 'purgatory', { waitsFor: String(event['why']) }),
  RequestReleased: (draft, event) => enter(draft, event, 'handler', { waitsFor: undefined }),
  ResponseQueued: (draft, event) => enter(draft, event, 'response-queue'),
  ResponseSent: send,
  ResponseOmitted: (draft, event) => change(draft, event, () => ({ sent: event.at })),
  RequestRefused: (draft, event) =>
    change(draft, event, request => ({ refused: request.refused ?? String(event['error']) })),
  HighWatermarkMoved: changeTopics,
  BatchesReplicated: changeTopics,
  LogStartMoved: changeTopics,
  LogTruncated: changeTopics,
  SegmentRolled: changeTopics,
  SegmentRemoved: changeTopics,
  CompactionBegun: beginCompaction,
  SegmentsCompacted: compact,
  LogCreated: changeTopics,
  LogRemoved: changeTopics,
  LeaderEpochRaised: changeTopics,
  TopicCreated: changeTopics,
  TopicDeleted: changeTopics,
  PartitionsAdded: changeTopics,
  ConfigChanged: draft => {
    draft.topicChanges++;
    draft.configChanges++;
  },
  CommitIssued: beginIo,
  LoadIssued: beginIo,
  CommitDone: endIo,
  LoadDone: endIo,
  CommitFailed: endIo,
  LoadFailed: endIo,
  LogDirOpened: changeLogDir,
  LogDirReadOnly: changeLogDir,
  LogDirOffline: changeLogDir,
  LogRecovered: onlyTell,
  LogMended: onlyTell,
  DuplicateFound: onlyTell,
  ProducerIdGiven: onlyTell,
  FetchSessionOpened: onlyTell,
  FetchSessionClosed: onlyTell,
  VoteAsked: onlyTell,
  VoteGiven: onlyTell,
  LeaderChanged: changeTopics,
  IsrExpanded: changeTopics,
  IsrShrunk: changeTopics,
  QuorumLeaderChanged: onlyTell,
  ControllerActivated: onlyTell,
  ControllerResigned: onlyTell,
  SnapshotRefused: onlyTell,
  MetadataFollowed: changeTopics,
  BrokerRegistered: onlyTell,
  BrokerUnfenced: onlyTell,
  BrokerFenced: onlyTell,
  BrokerLeft: onlyTell,
  BrokerStarted: dropOpen,
  BrokerFailed: onlyTell,
  BrokerStopped: onlyTell,
};
