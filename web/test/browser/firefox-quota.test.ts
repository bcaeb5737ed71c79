/** W01 under Firefox's own quota, which it answers in ways that no test's stand-in had thought of. */

import { expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { startFirefox } from './drive/firefox.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { PRELUDE } from './page/prelude.js';

/** Kilobytes for all sites, of which one gets ten megabytes. */
const startSmall = () => startFirefox({ 'dom.quotaManager.temporaryStorage.fixedLimit': 40 * 1024 });

let tab: Tab;

eachTab(PAGE, startSmall, async (opened, { origin }) => {
  tab = opened;
  await tab.open(`${origin}/`);
});

test('a full cluster takes records again once retention was lowered, and has lost none', async () => {
  const found = await tab.look<object>(`${PRELUDE}
    for (const name of ['t', 'large']) await first.createTopic({ name, partitions: 1 });
    await send(first, 0, 5);
    const noise = () => ({ value: crypto.getRandomValues(new Uint8Array(60_000)) });
    const large = () => first.produce({ topic: 'large', partition: 0, records: [noise(), noise(), noise()] });
    let refused;
    while ((refused = await refusal(large())) === 'nothing');
    await first.alterConfigs('large', { 'retention.ms': '1' });
    // Firefox hands room back bit by bit: the cluster may be full once more before it has all.
    while ((await refusal(send(first, 0, 5))) !== 'nothing') await rest(200);
    return { refused, missing: await missing(first) };`);
  expect(found).toEqual({ refused: 'KAFKA_STORAGE_ERROR', missing: [] });
});

test('an import that has no room beside the cluster is refused, and the cluster goes on', async () => {
  const found = await tab.look<object>(`${PRELUDE}
    await first.stop();
    await Cluster.delete();
    const before = await Cluster.start();
    const large = await Cluster.start({ storage: 'memory', brokers: 1 });
    for (const cluster of [before, large]) await cluster.createTopic({ name: 't', partitions: 3 });
    await send(before, 0, 5);
    await before.stop();
    const noise = () => ({ value: crypto.getRandomValues(new Uint8Array(60_000)) });
    for (let batch = 0; batch < 20; batch++)
      await large.produce({ topic: 't', partition: 0, records: Array.from({ length: 10 }, noise) });
    const refused = await Cluster.import(await large.export(), { replace: true }).catch(error => error.message);
    const databases = (await indexedDB.databases()).length;
    const after = await Cluster.start();
    await send(after, 0, 5);
    return { refused, databases, missing: await missing(after) };`);
  expect(found).toEqual({ refused: expect.stringMatching(/^no-room: .*export/), databases: 4, missing: [] });
});
