/** What the wasm modules export, as `wasm/src/lib.rs` and `wasm/lab/src/lib.rs` declare it, and how they are loaded. */

import type { LabUntil } from '../public/lab-types.js';
import type { About } from './protocol.js';

export interface Native {
  startCluster(options: unknown, listener: Listener): Promise<NativeCluster>;
  beginImport(options: unknown, brokers: number, replace: boolean): Promise<NativeImport>;
  checkFileName(name: string): void;
  /** A broker of a cluster that another engine has. */
  startBroker(options: unknown, place: unknown, port: unknown, listener: Listener): Promise<NativeBroker>;
  compiledModule(): unknown;
}

export interface NativeBroker {
  ask(question: unknown): Promise<unknown>;
}

/** A broker in a Worker of its own. */
export interface Elsewhere extends NativeBroker {
  end(): void;
}

/** The other module: a page that opens no lab does not load it. */
export interface NativeLabs {
  openLab(text: string): NativeLab;
}

export interface Listener {
  onRecovery(done: number, total: number): void;
  onGone(why: string): void;
  launch(place: unknown, port: MessagePort, onRecovery: (done: number, total: number) => void): Promise<Elsewhere>;
}

export interface NativeCluster {
  about(): About & { build: string };
  /** One that was imported becomes the cluster of its name. */
  takeOver(): Promise<void>;
  createTopic(topic: unknown): Promise<void>;
  deleteTopic(name: string): Promise<void>;
  topics(): Promise<unknown>;
  groups(): Promise<unknown>;
  configs(topic: string): Promise<unknown>;
  alterConfigs(topic: string, edits: unknown): Promise<void>;
  deleteRecords(topic: string, partition: number, before: bigint): Promise<bigint>;
  produce(request: unknown, signal?: AbortSignal): Promise<unknown>;
  fetch(request: unknown, signal?: AbortSignal): Promise<unknown>;
  offset(topic: string, partition: number, at: unknown): Promise<unknown>;
  status(): Promise<{ storedBytes: number }>;
  brokers(topic: string | undefined): Promise<unknown>;
  metadata(broker: number): Promise<unknown>;
  killBroker(broker: number): void;
  stopBroker(broker: number): Promise<void>;
  startBroker(broker: number): Promise<void>;
  cutLink(from: number, to: number, isCut: boolean): void;
  delayLink(from: number, to: number, millis: number): void;
  trouble(broker: number, changes: unknown): Promise<void>;
  trace(broker: number, after: bigint): Promise<unknown>;
  export(sink: FileSink): Promise<void>;
  openProducer(clientId: string, configs: unknown): NativeProducer;
  openConsumer(clientId: string, configs: unknown): NativeConsumer;
  connect(broker: number | undefined): Promise<NativeConnection>;
  reopen(): Promise<void>;
  stop(): Promise<void>;
  kill(): void;
}

/** Every call is short: a long way is many calls. */
export interface NativeLab {
  state(): unknown;
  /** Goes on for at most so many steps. True once it is there, or can go no further. */
  advance(steps: number, until: LabUntil | undefined): Advanced;
  /** Goes to the snapshot from which `at` is reached soonest, if that is nearer than where it stands. */
  jump(at: number): void;
  command(lines: string): void;
  events(limit: number, who: string | undefined): unknown;
  metadata(broker: number): unknown;
  records(): unknown;
  fork(): NativeLab;
  journal(): string;
  free(): void;
}

export interface Advanced {
  taken: number;
  /** What was waited for has happened. */
  reached: boolean;
  /** There is nothing left to go on with. */
  over: boolean;
  now: number;
}

export interface FileSink {
  /** A file of that broker's log dir. */
  file(broker: number, name: string, length: number): void;
  bytes(broker: number, bytes: Uint8Array<ArrayBuffer>): void;
}

export interface NativeProducer {
  send(messages: unknown, signal?: AbortSignal): Promise<unknown>;
  flush(): Promise<void>;
  look(): Promise<unknown>;
  sendOffsets(offsets: unknown, group: unknown): Promise<void>;
  transact(step: string): Promise<void>;
  free(): void;
}

export interface NativeConsumer {
  ask(what: unknown, signal?: AbortSignal): Promise<unknown>;
  free(): void;
}

export interface NativeConnection {
  send(bytes: Uint8Array): void;
  /** Until it is closed. */
  listen(onBytes: (bytes: Uint8Array<ArrayBuffer>) => void): Promise<void>;
  makeRoom(bytes: number): void;
  close(): void;
}

export interface NativeImport {
  file(broker: number, name: string, length: number): Promise<void>;
  write(bytes: Uint8Array): Promise<void>;
  start(options: unknown, listener: Listener): Promise<NativeCluster>;
  giveUp(): Promise<void>;
}

/**
 * A module out of the package, or out of `source`: an address, bytes, or a compiled module. A server that does not call
 * wasm by its type costs the streaming, no more (the glue sees to that).
 */
type Load<T> = (source: unknown, onPanic: (text: string) => void) => Promise<T>;

// @ts-ignore: made by the build out of wasm/, and missing before it.
export const loadNative: Load<Native> = async (...how) => started(await import('./wasm/ottla_wasm.js'), ...how);

// @ts-ignore: likewise.
export const loadNativeLabs: Load<NativeLabs> = async (...how) => started(await import('./wasm/ottla_lab.js'), ...how);

interface Glue {
  default(wasm?: { module_or_path: unknown }): Promise<unknown>;
  init(onPanic: (text: string) => void): void;
}

async function started<T>(glue: Glue & T, source: unknown, onPanic: (text: string) => void): Promise<T> {
  await glue.default(source === undefined ? undefined : { module_or_path: source });
  glue.init(onPanic);
  return glue;
}
