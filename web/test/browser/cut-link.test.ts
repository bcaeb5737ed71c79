/** One link is cut, so that a broker hears no controller: the page's own changes go by another. */

import { expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(PAGE, startChromium, async (opened, { origin }) => {
  tab = opened;
  await tab.open(`${origin}/#live/storage`);
  await tab.look('await ottla.ready');
});

test('a topic is made, written and read, though the broker that was asked last reaches no controller', async () => {
  const found = await tab.look(`
    const { cluster } = ottla;
    const controller = async () => (await cluster.standings()).find(({ quorum }) => quorum?.isController)?.id ?? controller();
    let follower, first;
    // Anew where the pause was long enough for an election.
    do {
      follower = ((await controller()) % 3) + 1;
      // For a moment the page has nobody else to ask.
      const pause = isPaused => Promise.all([1, 2, 3].filter(id => id !== follower).map(id => cluster.trouble(id, { isPaused })));
      await pause(true);
      await cluster.topics();
      await pause(false);
      await cluster.createTopic({ name: crypto.randomUUID(), partitions: 1, replicationFactor: 1 });
      first = await controller();
    } while (first === follower);
    await cluster.cutLink(follower, first, true);
    await cluster.createTopic({ name: 'meanwhile', partitions: 3, replicationFactor: 1 });
    const { partitions } = (await cluster.topics()).find(({ name }) => name === 'meanwhile');
    const place = { topic: 'meanwhile', partition: partitions.findIndex(({ replicas }) => replicas[0] !== follower) };
    await cluster.produce({ ...place, records: [{ value: 'tea' }] });
    const { batches } = await cluster.fetch({ ...place, offset: 0n });
    return batches.flatMap(({ records }) => records).map(({ value }) => new TextDecoder().decode(value));`);
  expect(found).toEqual(['tea']);
});
