/**
 * What passes between the page and its engine. Both sides check what they get: a message that is none is dropped.
 *
 * The page sends calls and takes replies; the engine says hello once, then what becomes of each call, and how it ends.
 */

import type { Ended } from '../public/types.js';

const CALLS = [
  'load',
  'compiled',
  'start',
  'import',
  'takeOver',
  'createTopic',
  'deleteTopic',
  'topics',
  'groups',
  'configs',
  'alterConfigs',
  'deleteRecords',
  'produce',
  'fetch',
  'offset',
  'status',
  'brokers',
  'metadata',
  'killBroker',
  'stopBroker',
  'startBroker',
  'cutLink',
  'delayLink',
  'trouble',
  'trace',
  'connect',
  'listen',
  'makeRoom',
  'closeConnection',
  'openClient',
  'askClient',
  'endClient',
  'export',
  'reopen',
  'stop',
  'openBroker',
  'askBroker',
  'labOpen',
  'labState',
  'labStep',
  'labStepUntil',
  'labSeek',
  'labCommand',
  'labEvents',
  'labMetadata',
  'labRecords',
  'labFork',
  'labJournal',
  'labClose',
] as const;

export type CallName = (typeof CALLS)[number];

/** Of labs. The first argument of all but `labOpen` is the lab's number. */
export type LabCallName = Extract<CallName, `lab${string}`>;

export function isLabCall(call: CallName): call is LabCallName {
  return call.startsWith('lab');
}

export type ToEngine =
  | { id: number; call: CallName; args: unknown[] }
  | { cancel: number }
  | { kill: true }
  /** Bytes for the connection of that number. As on any connection, nobody says that they came. */
  | { send: number; bytes: Uint8Array }
  /** Calls come over that port, too, for the module that is loaded. */
  | { serve: MessagePort }
  /** The Worker that was asked for, and how to call it. No port: there is none, or it has ended. */
  | { launched: number; port?: MessagePort };

/** An `OttlaError` as plain data. */
export interface Refused {
  code: string;
  kafkaCode?: number;
  retriable: boolean;
  detail?: string;
  exception?: string;
}

export type FromEngine =
  | { hello: true }
  | { id: number; value: unknown }
  | { id: number; refused: Refused }
  | { id: number; done: number; total: number }
  /** Of a connection that the call listens to. */
  | { id: number; bytes: Uint8Array }
  /** Start another Worker, known by that number from now on, with the same module. */
  | { launch: number }
  | { terminate: number }
  | { ended: Ended };

/** What a cluster is once it runs. */
export interface About {
  name: string;
  clusterId: string;
  mode: 'read-write' | 'read-only';
  storage: 'indexeddb' | 'memory';
  brokers: number;
  workers: 'each' | 'one';
}

/** Either end: a Worker, what a Worker sees of its page, or a MessagePort. */
export interface Port {
  postMessage(message: unknown, transfer?: Transferable[]): void;
  addEventListener(type: 'message', listener: (event: MessageEvent) => void): void;
}

export function toEngine(message: unknown): ToEngine | undefined {
  if (!isObject(message)) return undefined;
  if (message['kill'] === true) return { kill: true };
  if (typeof message['cancel'] === 'number') return { cancel: message['cancel'] };
  const { id, call, args, send, bytes, serve, launched, port } = message;
  if (typeof send === 'number' && bytes instanceof Uint8Array) return { send, bytes };
  if (isPort(serve)) return { serve };
  if (typeof launched === 'number') return { launched, ...(isPort(port) ? { port } : {}) };
  const known = CALLS.find(name => name === call);
  if (typeof id !== 'number' || !known || !Array.isArray(args)) return undefined;
  return { id, call: known, args };
}

export function fromEngine(message: unknown): FromEngine | undefined {
  if (!isObject(message)) return undefined;
  if (message['hello'] === true) return { hello: true };
  const { id, bytes, done, total, refused, ended, launch, terminate } = message;
  if (typeof launch === 'number') return { launch };
  if (typeof terminate === 'number') return { terminate };
  if (isObject(ended) && isReason(ended['reason'])) {
    const words = ended['message'];
    return { ended: { reason: ended['reason'], ...(typeof words === 'string' ? { message: words } : {}) } };
  }
  if (typeof id !== 'number') return undefined;
  if (bytes instanceof Uint8Array) return { id, bytes };
  if (isObject(refused)) return { id, refused: refusedOf(refused) };
  if (typeof done === 'number' && typeof total === 'number') return { id, done, total };
  return 'value' in message ? { id, value: message['value'] } : undefined;
}

/** Whatever was thrown, as plain data. */
export function refusedOf(why: unknown): Refused {
  if (!isObject(why) || typeof why['code'] !== 'string') {
    const detail = why instanceof Error ? why.message : String(why);
    return { code: 'UNKNOWN_SERVER_ERROR', retriable: false, detail };
  }
  const { code, kafkaCode, retriable, detail, exception } = why;
  return {
    code,
    retriable: retriable === true,
    ...(typeof kafkaCode === 'number' ? { kafkaCode } : {}),
    ...(typeof detail === 'string' ? { detail } : {}),
    ...(typeof exception === 'string' ? { exception } : {}),
  };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function isPort(value: unknown): value is MessagePort {
  return typeof MessagePort !== 'undefined' && value instanceof MessagePort;
}

function isReason(value: unknown): value is Ended['reason'] {
  return value === 'stopped' || value === 'killed' || value === 'panicked' || value === 'gone';
}
