/** A cluster whose databases were damaged while it was closed: it starts, or says why not. */

import { afterEach, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { PRELUDE } from './page/prelude.js';

/** A damaged snapshot of the metadata log, which a broker reads only after it has opened its logs. */
const SNAPSHOT = JSON.stringify({
  'log-start-offset-checkpoint': '0\n1\n__cluster_metadata 0 1\n',
  '__cluster_metadata-0/00000000000000000001-0000000001.checkpoint': 'x'.repeat(200),
});

/** Gives a broker files that end with these texts, from byte `at` on. */
async function plant(cluster: string, broker: number, files: Record<string, string>, at = 0): Promise<void> {
  const request = indexedDB.open(`ottla-${cluster}.${broker}`);
  await new Promise(done => (request.onsuccess = done));
  const transaction = request.result.transaction(['names', 'chunks'], 'readwrite');
  Object.entries(files).forEach(([name, text], index) => {
    transaction.objectStore('names').put(10_000 + index, name);
    transaction.objectStore('chunks').put(new TextEncoder().encode(text), [10_000 + index, at]);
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
      await (${plant})(of, 1, ${SNAPSHOT});
      const cluster = await start();
      await cluster.createTopic({ name: 't' });
      const standings = (await cluster.standings()).map(({ state, trouble }) => state + (trouble ? ': ' + trouble : ''));
      const again = await cluster.startBroker(1).catch(({ message }) => message);
      await cluster.stop();
      await (${plant})(of, 2, ${SNAPSHOT});
      return [...standings, again, await start().catch(({ message }) => message)];`,
      workers,
    );
    const why = '__cluster_metadata: the metadata log or its snapshot is damaged';
    expect(found).toEqual([`down: ${why}`, 'serving', 'serving', `cannot-open: ${why}`, `cannot-open: ${why}`]);
  });

  test('a copy that does not start is not kept', async () => {
    const found = await tab.look(
      `${PRELUDE}
      await first.stop();
      await (await Cluster.start({ name: of })).stop();
      for (const broker of [1, 2]) await (${plant})(of, broker, ${SNAPSHOT});
      const code = await Cluster.start({ name: of, open: 'copy' }).catch(({ code }) => code);
      return [code, (await Cluster.list()).filter(name => name.startsWith(of))];`,
      'copied',
    );
    expect(found).toEqual(['cannot-open', ['copied']]);
  });

  test('what does not fit in memory is refused in words', async () => {
    const found = await tab.look(
      `${PRELUDE}
      await first.stop();
      await (await Cluster.start({ name: of })).stop();
      for (const broker of [1, 2]) await (${plant})(of, broker, { '__cluster_metadata-0/quorum-state': 'x' }, 2 ** 31);
      const start = open => Cluster.start({ name: of, open }).catch(({ message }) => message);
      return [await start('copy'), await start('read-only'), await start('exclusive')];`,
      'vast',
    );
    const whole = 'too-large: `vast` has 4096 MiB';
    expect(found).toEqual([whole, whole, expect.stringMatching(/^cannot-open: .*too many to read at once/)]);
  });
});
