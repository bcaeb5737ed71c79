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

test('a topic is made, though the broker that made the last one reaches no controller', async () => {
  const names = await tab.look(`
    const { cluster } = ottla;
    const controller = async () => (await cluster.standings()).find(({ quorum }) => quorum?.isController)?.id ?? controller();
    const first = await controller();
    const follower = (first % 3) + 1;
    // For a moment the page has nobody else to ask.
    const pause = isPaused => Promise.all([first, 6 - first - follower].map(id => cluster.trouble(id, { isPaused })));
    await pause(true);
    await cluster.topics();
    await pause(false);
    await cluster.createTopic({ name: 'before', partitions: 1, replicationFactor: 1 });
    await cluster.cutLink(follower, first, true);
    await cluster.createTopic({ name: 'meanwhile', partitions: 1, replicationFactor: 1 });
    return (await cluster.topics()).map(({ name }) => name).sort();`);
  expect(names).toEqual(['before', 'meanwhile']);
});
