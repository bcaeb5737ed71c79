/** A cluster whose databases were damaged while it was closed: it starts, or says why not. */

import { afterEach, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { PRELUDE } from './page/prelude.js';

/** Gives a broker a damaged snapshot of the metadata log, which it reads only after it has opened its logs. */
async function damageSnapshot(cluster: string, broker: number): Promise<void> {
  const request = indexedDB.open(`ottla-${cluster}.${broker}`);
  await new Promise(done => (request.onsuccess = done));
  const transaction = request.result.transaction(['names', 'chunks'], 'readwrite');
  const files = {
    'log-start-offset-checkpoint': '0\n1\n__cluster_metadata 0 1\n',
    '__cluster_metadata-0/00000000000000000001-0000000001.checkpoint': 'x'.repeat(200),
  };
  Object.entries(files).forEach(([name, text], index) => {
    transaction.objectStore('names').put(10_000 + index, name);
    transaction.objectStore('chunks').put(new TextEncoder().encode(text), [10_000 + index, 0]);
  });
  await new Promise(done => (transaction.oncomplete = done));
  request.result.close();
}

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  test.each(['each', 'one'])('a broker that ends by itself is down, and says why, with workers: %s', async workers => {
    const found = await tab.look(
      `${PRELUDE}
      await first.stop();
      const start = () => Cluster.start({ name: of, workers: of, signal: AbortSignal.timeout(30_000) });
      await (await start()).stop();
      await (${damageSnapshot})(of, 1);
      const cluster = await start();
      await cluster.createTopic({ name: 't' });
      const standings = (await cluster.standings()).map(({ state, trouble }) => state + (trouble ? ': ' + trouble : ''));
      const again = await cluster.startBroker(1).catch(({ message }) => message);
      await cluster.stop();
      await (${damageSnapshot})(of, 2);
      return [...standings, again, await start().catch(({ message }) => message)];`,
      workers,
    );
    const why = '__cluster_metadata: the metadata log or its snapshot is damaged';
    expect(found).toEqual([`down: ${why}`, 'serving', 'serving', `cannot-open: ${why}`, `cannot-open: ${why}`]);
  });
});
