/**
 * What IndexedDB refuses, told from outside: in a page, or before a Worker's own script.
 *
 * The functions go over as their own text, so they stand on nothing outside this file.
 */

import { together } from './together.js';

/**
 * - `abort`: the `at`th request aborts its transaction. Once.
 * - `quota`: from the `at`th write on there is no more room than was used by then. As in Chromium, the transaction only
 *   aborts, and no request of it says why (I1). What is deleted makes room.
 * - `overdrawn`: the same, with half of what was used by then: Chromium's own files grow past its quota, and are counted.
 * - `lost`: opening or reading or writing finds the database closed, at the `at`th attempt (I4). Once.
 */
export type FaultKind = 'abort' | 'quota' | 'overdrawn' | 'lost';

export interface Faults {
  /** What was refused first since `arm`, or nothing yet. */
  hit: string | undefined;
  /** Counts from 1. */
  arm(kind: FaultKind, at: number): void;
  disarm(): void;
  /** Called once after the next write was asked for and before it can have ended. */
  onWrite: (() => void) | undefined;
  /** Of every readwrite transaction so far: what durability it was opened with. */
  readonly durabilities: string[];
}

export const INSTALL_FAULTS = together(installFaults, countRoom, refuseReading, loseDatabases);

/** Whether this is the call that is to be refused. */
type IsDue = (kind: FaultKind, call: string) => boolean;

function installFaults(): Faults {
  let armed: { kind: FaultKind; left: number } | undefined;
  /** Bytes there is room for in all databases, once the quota is reached. */
  let room: number | undefined;
  const held = countRoom();
  const faults: Faults = {
    hit: undefined,
    arm(kind, at) {
      armed = { kind, left: at };
      room = faults.hit = undefined;
    },
    disarm() {
      armed = room = undefined;
    },
    onWrite: undefined,
    durabilities: [],
  };

  const isDue: IsDue = (kind, call) => {
    if (armed?.kind !== kind || --armed.left > 0) return false;
    armed = undefined;
    faults.hit = call;
    return true;
  };
  const outOfRoom = ({ transaction }: IDBObjectStore) => {
    const error = new DOMException('as a test wants it', 'QuotaExceededError');
    Object.defineProperty(transaction, 'error', { value: error, configurable: true });
    transaction.abort();
  };

  const methods = IDBObjectStore.prototype;
  const put = methods.put;
  methods.put = function (value: unknown, key?: IDBValidKey) {
    if (isDue('quota', 'put')) room = held.used();
    if (isDue('overdrawn', 'put')) room = held.used() / 2;
    const request = put.call(this, value, key);
    held.put(this, key!, value);
    if (isDue('abort', 'put')) this.transaction.abort();
    else if (room !== undefined && held.used() > room) outOfRoom(this);
    const told = faults.onWrite;
    faults.onWrite = undefined;
    told?.();
    return request;
  };
  const remove = methods.delete;
  methods.delete = function (which: IDBValidKey | IDBKeyRange) {
    const request = remove.call(this, which);
    held.remove(this, which);
    if (isDue('abort', 'delete')) this.transaction.abort();
    return request;
  };
  const drop = IDBFactory.prototype.deleteDatabase;
  IDBFactory.prototype.deleteDatabase = function (name) {
    held.drop(name);
    return drop.call(this, name);
  };
  refuseReading(isDue);
  loseDatabases(isDue, faults.durabilities);
  return faults;
}

/** The bytes that all databases hold. What a transaction did that aborts is taken back. */
function countRoom() {
  const NAME_BYTES = 100;
  const held = new Map<string, { key: IDBValidKey; bytes: number }>();
  const undo = new WeakMap<IDBTransaction, (() => void)[]>();
  const place = (store: IDBObjectStore, key: IDBValidKey) =>
    [store.transaction.db.name, store.name, JSON.stringify(key)].join(' ');
  const set = (store: IDBObjectStore, at: string, now: { key: IDBValidKey; bytes: number } | undefined) => {
    const before = held.get(at);
    const set = (value: typeof now) => (value ? held.set(at, value) : held.delete(at));
    set(now);
    const { transaction } = store;
    let undone = undo.get(transaction);
    if (!undone) {
      undo.set(transaction, (undone = []));
      transaction.addEventListener('abort', () =>
        undo
          .get(transaction)!
          .reverse()
          .forEach(back => back()),
      );
    }
    undone.push(() => set(before));
  };
  return {
    used: () => [...held.values()].reduce((sum, { bytes }) => sum + bytes, 0),
    put(store: IDBObjectStore, key: IDBValidKey, value: unknown) {
      set(store, place(store, key), { key, bytes: value instanceof Uint8Array ? value.length : NAME_BYTES });
    },
    remove(store: IDBObjectStore, which: IDBValidKey | IDBKeyRange) {
      const isMeant = (key: IDBValidKey) =>
        which instanceof IDBKeyRange ? which.includes(key) : indexedDB.cmp(which, key) === 0;
      const prefix = `${store.transaction.db.name} ${store.name} `;
      for (const [at, { key }] of held) if (at.startsWith(prefix) && isMeant(key)) set(store, at, undefined);
    },
    drop(database: string) {
      for (const at of held.keys()) if (at.startsWith(`${database} `)) held.delete(at);
    },
  };
}

function refuseReading(isDue: IsDue): void {
  const methods = IDBObjectStore.prototype;
  for (const name of ['getAll', 'getAllKeys', 'openCursor', 'openKeyCursor'] as const) {
    const ask = methods[name] as (this: IDBObjectStore, ...given: unknown[]) => IDBRequest;
    (methods[name] as unknown) = function (this: IDBObjectStore, ...given: unknown[]) {
      const request = ask.apply(this, given);
      if (isDue('abort', name)) this.transaction.abort();
      return request;
    };
  }
}

function loseDatabases(isDue: IsDue, durabilities: string[]): void {
  const begin = IDBDatabase.prototype.transaction;
  IDBDatabase.prototype.transaction = function (stores, mode, options) {
    if (isDue('lost', `transaction ${mode}`)) {
      this.close();
      throw new DOMException('as a test wants it', 'InvalidStateError');
    }
    const transaction = begin.call(this, stores, mode, options);
    if (mode === 'readwrite') durabilities.push(transaction.durability);
    return transaction;
  };
  const open = IDBFactory.prototype.open;
  IDBFactory.prototype.open = function (name, version) {
    if (isDue('lost', 'open')) throw new DOMException('as a test wants it', 'UnknownError');
    return open.call(this, name, version);
  };
}
