/** A live cluster under calls at random (decision 30). */

import { describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { seeds } from './drive/effort.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { dice } from './page/dice.js';
import { OPERATE, type Shift } from './page/operator.js';
import { PRELUDE } from './page/prelude.js';

const KINDS = [
  { kind: 'a Worker each', options: { workers: 'each' } },
  { kind: 'one Worker', options: {} },
  { kind: 'no Worker', options: {} },
  { kind: 'memory', options: { storage: 'memory' } },
  { kind: 'one broker', options: { brokers: 1 } },
];

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
  });

  test.each(['each', 'one'])('the last order to a broker counts, with workers: %s', async workers => {
    const found = await tab.look(
      `${PRELUDE}
      await first.stop();
      const cluster = await Cluster.start({ name: of, workers: of });
      const found = [];
      for (const orders of ['kill stop', 'start kill', 'start stop', 'start kill start']) {
        const told = await Promise.all(orders.split(' ').map(order => refusal(cluster[order + 'Broker'](1))));
        await cluster.reopen();
        found.push([...told, (await cluster.standings())[0].state].join(' '));
      }
      const [, paused] = await Promise.all([cluster.stop(), refusal(cluster.trouble(2, { isPaused: true }))]);
      return [...found, paused];`,
      workers,
    );
    expect(found).toEqual([
      'nothing nothing down',
      'aborted nothing down',
      'aborted nothing down',
      'nothing nothing nothing serving',
      'closed',
    ]);
  });

  test("a paused broker holds up none of the cluster's own calls once it is replaced, and is asked again afterwards", async () => {
    const offsets = await tab.look(`${PRELUDE}
      await first.stop();
      const cluster = await Cluster.start({ name: 'paused', brokers: 3, workers: 'each' });
      await cluster.createTopic({ name: 't', partitions: 1 });
      const partition = async () => (await cluster.topics())[0].partitions[0];
      const until = async is => { while (!is(await partition())) await new Promise(later => setTimeout(later, 200)); };
      const write = async () => (await cluster.produce({ topic: 't', partition: 0, records: [{ value: 'a' }] })).baseOffset;
      const offsets = [await write()];
      for (const paused of [1, 2, 3]) {
        await cluster.trouble(paused, { isPaused: true });
        await until(({ inSync }) => !inSync.includes(paused));
        offsets.push(await write());
        await cluster.trouble(paused, { isPaused: false });
        await until(({ inSync }) => inSync.length === 3);
      }
      cluster.kill();
      return offsets.map(Number);`);
    expect(offsets).toEqual([0, 1, 2, 3]);
  });

  test('a broker that ends while it is told of a trouble is not taken for its cluster', async () => {
    const found = await tab.look(`${PRELUDE}
      const cluster = await Cluster.start({ name: 'troubled', brokers: 3, workers: 'each' });
      const orders = [1, 2, 3].flatMap(id => [cluster.trouble(id, { clockAheadMs: 5 }), cluster.killBroker(id)]);
      const told = await Promise.allSettled(orders);
      cluster.kill();
      return told.flatMap(({ reason }) => reason?.code ?? []);`);
    expect(found).toEqual([]);
  });

  test.each(seeds(20).map(seed => ({ seed, ...KINDS[seed % KINDS.length]! })))('seed $seed, $kind', async given => {
    const { problems, diary } = await tab.look<Shift>(
      `${PRELUDE}
      await first.stop();
      const options = { ...of.options, name: 'seed-' + of.seed };
      const operate = () => ${OPERATE}({ door: Cluster, options, openBook, pick: (${dice})(of.seed) });
      return of.kind === 'no Worker' ? withoutWorker(operate) : operate();`,
      given,
    );
    expect([...problems, ...tab.errors], diary.join('\n')).toEqual([]);
  });
});
