/** A cluster's databases as plain data, by IndexedDB alone. These functions are sent to the page as text: they import nothing. */

export interface Database {
  name: string;
  version: number;
  /** Keys and values by the store's name. Bytes are an array. */
  stores: Record<string, [IDBValidKey, number | number[]][]>;
}

export async function readDatabases(cluster: string): Promise<Database[]> {
  const got = <T>(request: IDBRequest<T>) => new Promise<T>(done => (request.onsuccess = () => done(request.result)));
  const all: Database[] = [];
  for (const { name = '' } of await indexedDB.databases()) {
    // What holds room free is large, and says nothing.
    if (name.split('.')[0] !== `ottla-${cluster}` || name.endsWith('.room')) continue;
    const database = await got(indexedDB.open(name));
    const stores: Database['stores'] = {};
    for (const called of Array.from(database.objectStoreNames)) {
      const store = database.transaction(called).objectStore(called);
      const [keys, values] = await Promise.all([got(store.getAllKeys()), got<(number | Uint8Array)[]>(store.getAll())]);
      stores[called] = values.map((value, at) => [keys[at]!, typeof value === 'number' ? value : [...value]]);
    }
    all.push({ name, version: database.version, stores });
    database.close();
  }
  return all;
}

/** None of them is there yet. */
export async function writeDatabases(all: Database[]): Promise<void> {
  for (const { name, version, stores } of all) {
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = () => {
      for (const [called, entries] of Object.entries(stores)) {
        const store = request.result.createObjectStore(called);
        for (const [key, value] of entries) store.put(typeof value === 'number' ? value : Uint8Array.from(value), key);
      }
    };
    await new Promise((done, failed) => Object.assign(request, { onsuccess: done, onerror: failed }));
    request.result.close();
  }
}
