/** Wherever an import is killed, the name has the whole old cluster or the whole new one, and soon nothing else. */

import { afterAll, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { serve, type StaticServer } from './drive/server.js';
import { sharedBrowser } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { PRELUDE } from './page/prelude.js';

/** A Worker changes no database from the `nth` time on that it would do `what` to one whose name has that `ending`. */
const HALTING = `{
  let halt;
  addEventListener('message', ({ data }) => (halt ??= data.halt));
  const pass = (what, database) => {
    if (what === halt?.what && database.endsWith(halt.ending)) halt.nth--;
    if (!halt || halt.nth > 0) return;
    postMessage('halted');
    close();
    throw new Error('halted');
  };
  const [{ transaction }, { deleteDatabase }] = [IDBDatabase.prototype, IDBFactory.prototype];
  IDBDatabase.prototype.transaction = function (...given) {
    pass(given[1], this.name);
    return transaction.apply(this, given);
  };
  IDBFactory.prototype.deleteDatabase = function (database) {
    pass('delete', database);
    return deleteDatabase.call(this, database);
  };
}`;

const IN_PAGE = `${PRELUDE}
  const name = 'mine';
  const databases = async () =>
    (await indexedDB.databases()).flatMap(({ name }) => name.split('ottla-mine').slice(1)).sort();
  const held = async starting => {
    const cluster = await starting;
    const found = await values(cluster, 't', 0);
    await cluster.stop();
    return found.join();
  };
  const killed = async (begin, halt) => {
    const [{ Worker }, workers] = [globalThis, []];
    await new Promise((halted, missed) => {
      globalThis.Worker = class extends Worker {
        constructor(...given) {
          super(...given);
          if (workers.push(this) === 1) this.postMessage({ halt });
          this.addEventListener('message', ({ data }) => data === 'halted' && halted());
        }
      };
      begin().then(missed, missed);
    });
    globalThis.Worker = Worker;
    workers.forEach(worker => worker.terminate());
    await navigator.locks.request('ottla-cluster-mine', () => {});
  };
  const killedImport = (file, halt) => killed(() => Cluster.import(file, { name, replace: true, workers: 'each' }), halt);`;

const FIRST = ['.1', '.2', '.3', '.room'];
const SECOND = ['.b.1', '.b.2', '.b.3', '.room', '.shelf'];

/** Before each of these, the spare shelf was emptied, its databases were made anew and marked, and the pointer was written. */
const HALTS = {
  'while it is written': { what: 'readwrite', ending: '.2', nth: 2 },
  'when it serves': { what: 'readwrite', ending: '.shelf', nth: 2 },
  'while the old one is removed': { what: 'delete', ending: '.2', nth: 3 },
};

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let server: StaticServer;
  let tab: Tab;

  afterAll(() => server.close());
  sharedBrowser(startBrowser, async browser => {
    [server, tab] = [await serve(PAGE, { inWorker: HALTING, isCached: true }), await browser.tab()];
    await tab.open(`${server.origin}/`);
    await tab.look(`${IN_PAGE}
      await first.stop();
      globalThis.files = {};
      const kinds = { one: { name }, two: { storage: 'memory' }, alone: { storage: 'memory', brokers: 1 } };
      for (const [value, options] of Object.entries(kinds)) {
        const cluster = await Cluster.start(options);
        await cluster.createTopic({ name: 't', partitions: 1 });
        await cluster.produce({ topic: 't', partition: 0, records: [{ value }] });
        files[value] = await cluster.export();
        await cluster.stop();
      }`);
  });

  // Each goes on with what the one before has left.
  test.each([
    ['two', 'while it is written', 'one', FIRST],
    ['two', 'when it serves', 'one', FIRST],
    ['two', 'while the old one is removed', 'two', SECOND],
    ['one', 'when it serves', 'two', SECOND],
  ] as const)('an import of %s that is killed %s leaves %s', async (file, when, left, databases) => {
    const found = await tab.look(
      `${IN_PAGE}
      await killedImport(files[of.file], of.halt);
      return [await held(Cluster.start({ name })), await databases()];`,
      { file, halt: HALTS[when] },
    );
    expect(found).toEqual([left, databases]);
  });

  test('a browser that has lost the pointer has not lost the cluster', async () => {
    const found = await tab.look(`${IN_PAGE}
      await new Promise(lost => (indexedDB.deleteDatabase('ottla-mine.shelf').onsuccess = lost));
      const found = [await refusal(Cluster.import(files.one, { name }))];
      for (const open of ['read-only', 'exclusive']) found.push(await held(Cluster.start({ name, open })));
      return found;`);
    expect(found).toEqual(['exists', 'two', 'two']);
  });

  test('nor has it when an import is killed that has just made the pointer anew', async () => {
    const found = await tab.look(`${IN_PAGE}
      await killedImport(files.one, { what: 'readwrite', ending: '.shelf', nth: 1 });
      return held(Cluster.start({ name }));`);
    expect(found).toBe('two');
  });

  test('a copy that was killed does not open as an empty cluster', async () => {
    const found = await tab.look(`${IN_PAGE}
      await killed(() => Cluster.start({ name, open: 'copy' }), { what: 'readwrite', ending: 'copy-1.2', nth: 2 });
      await navigator.locks.request('ottla-cluster-mine-copy-1', () => {});
      return refusal(Cluster.start({ name: 'mine-copy-1' })).finally(() => Cluster.delete('mine-copy-1'));`);
    expect(found).toBe('cannot-open');
  });

  test('nor does it keep the next copy from opening again, which is of another size', async () => {
    const found = await tab.look(`${IN_PAGE}
      const copy = () => Cluster.start({ name: 'resized', open: 'copy' });
      await held(Cluster.import(files.two, { name: 'resized' }));
      await killed(copy, { what: 'readwrite', ending: 'copy-1.2', nth: 2 });
      await navigator.locks.request('ottla-cluster-resized-copy-1', () => {});
      await held(Cluster.import(files.alone, { name: 'resized', replace: true }));
      await held(copy());
      await Cluster.delete('resized');
      return held(Cluster.start({ name: 'resized-copy-1' })).finally(() => Cluster.delete('resized-copy-1'));`);
    expect(found).toBe('alone');
  });

  test('a damaged pointer is not taken for a browser without storage, and can be deleted', async () => {
    const found = await tab.look(`${IN_PAGE}
      await new Promise(made => (indexedDB.open('ottla-odd.shelf', 1).onsuccess = ({ target }) => made(target.result.close())));
      const refused = await refusal(Cluster.start({ name: 'odd' }));
      await Cluster.delete('odd');
      return [refused, (await indexedDB.databases()).filter(({ name }) => name.includes('odd'))];`);
    expect(found).toEqual(['cannot-open', []]);
  });

  test('imports follow one another, and whoever reads, copies, lists or deletes finds the last', async () => {
    const found = await tab.look(`${IN_PAGE}
      const imported = [];
      for (const file of [files.one, files.alone])
        imported.push(await held(Cluster.import(file, { name, replace: true })), await databases());
      const unasked = await refusal(Cluster.import(files.two, { name }));
      const read = [];
      for (const open of ['read-only', 'copy']) read.push(await held(Cluster.start({ name, open })));
      const listed = await Cluster.list();
      for (const stored of listed) await Cluster.delete(stored);
      return { imported, unasked, read, listed, left: await databases() };`);
    expect(found).toEqual({
      imported: ['one', FIRST, 'alone', ['.b', '.shelf']],
      unasked: 'exists',
      read: ['alone', 'alone'],
      listed: ['default', 'mine', 'mine-copy-1'],
      left: [],
    });
  });
});
