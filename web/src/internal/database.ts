/** Listing and removing clusters, which needs no engine. To be removed nobody may have it open, and then its databases go. */

import { OttlaError } from '../public/error.js';
import { invalid } from './given.js';
import { patience } from './sleep.js';

/** How long a page that was just reloaded may need to let go of what it had open. */
const PATIENCE_MS = 1_000;
/** How long a Worker that was ended may still hold its locks: a busy one goes on for seconds. */
const ENDING_MS = 10_000;
const BLOCKED_MS = 3_000;
/** A request behind one that is blocked hears nothing, not even that. */
const DELETED_MS = 10_000;

/** By a cluster's name: kept once the engine that this page has ended holds its lock no more. */
const releases = new Map<string, Promise<unknown>>();

/**
 * For the moment in which an engine ends that has the cluster's lock. Locks are given in turn, so this request is through as
 * soon as that engine is gone, whoever asks after it: a tab that has the cluster by then is not waited for.
 */
export function expectRelease(name: string): void {
  const granted = navigator.locks.request(lockOf(name), { signal: AbortSignal.timeout(ENDING_MS) }, () => {});
  releases.set(
    name,
    granted.catch(() => {}),
  );
}

/** From here on, whoever has the lock is not on the way out. */
export async function released(name: string): Promise<void> {
  await releases.get(name);
}

export async function removeCluster(name: string): Promise<void> {
  if (!/^[a-z0-9-]{1,64}$/.test(name)) throw invalid("a cluster's name is 1 to 64 of a-z, 0-9 and '-'");
  const locks = (globalThis.navigator as Partial<Navigator> | undefined)?.locks;
  if (!locks || typeof indexedDB === 'undefined') throw new OttlaError('no-storage');
  await released(name);
  const remove = async (lock: Lock | null) => {
    if (!lock) return false;
    await Promise.all(databases(name).map(removeDatabase));
    // Last: without it, what an import has left on the first shelf would be taken for the cluster.
    await removeDatabase(`ottla-${name}.shelf`);
    return true;
  };
  const removeIf = (options: LockOptions) =>
    locks.request(lockOf(name), options, remove).catch((error: unknown) => {
      if (error instanceof OttlaError) throw error;
      if (!options.signal?.aborted) throw new OttlaError('no-storage', String(error));
      return false;
    });
  // Only the browser can say that somebody has it, no clock can: a busy one takes seconds to grant a free lock.
  const ifFree = () => removeIf({ ifAvailable: true });
  const isRemoved =
    (await ifFree()) || (await removeIf({ signal: AbortSignal.timeout(PATIENCE_MS) })) || (await ifFree());
  if (!isRemoved) throw new OttlaError('in-use', `'${name}' is open in another tab`);
}

export async function listClusters(): Promise<string[]> {
  if (typeof indexedDB === 'undefined') throw new OttlaError('no-storage');
  const all = await indexedDB.databases().catch((error: unknown) => {
    throw new OttlaError('no-storage', String(error));
  });
  const names = all.flatMap(({ name = '' }) => /^ottla-([a-z0-9-]+)(\.b)?(\.\d)?$/.exec(name)?.[1] ?? []);
  return [...new Set(names)].sort();
}

function lockOf(name: string): string {
  return `ottla-cluster-${name}`;
}

/** On each shelf (`wasm/src/cluster/shelf.rs`) one of a broker on its own or one for each of three, and the room kept back. */
function databases(name: string): string[] {
  const ofBrokers = ['', '.b'].flatMap(shelf => ['', '.1', '.2', '.3'].map(broker => shelf + broker));
  return [...ofBrokers, '.room'].map(part => `ottla-${name}${part}`);
}

function removeDatabase(name: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.deleteDatabase(name);
    request.onsuccess = () => resolve();
    request.onerror = () => reject(new OttlaError('no-storage', request.error?.message));
    const giveUp = () => reject(new OttlaError('in-use', 'the database is open in another tab'));
    request.onblocked = () => void patience(BLOCKED_MS).then(giveUp);
    void patience(DELETED_MS).then(giveUp);
  });
}
