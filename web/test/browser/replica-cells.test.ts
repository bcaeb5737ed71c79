/** The cells of the Cluster screen on the real engine: each says what that replica has at its offset, whatever that is. */

import { expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { hurryCleaner } from './drive/cleaner.js';
import { oneTab } from './drive/site.js';
import { spreadTopic } from './drive/spread.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await tab.open(`${site.origin}/#live/cluster`);
  await tab.look('await ottla.ready');
});

async function show(name: string, partitions = 1, configs = {}): Promise<void> {
  await tab.look('await ottla.cluster.createTopic(of)', { name, partitions, configs });
  await tab.choose('#topic', name);
}

/** On all three brokers. */
const holds = (partition: number, beginnings: string[]) =>
  tab.until(
    beginnings.join(),
    `const cells = [...root.querySelectorAll('[data-partition="' + of.partition + '"] .last .value')];
     const all = [...of.beginnings, ...of.beginnings, ...of.beginnings];
     return cells.length === all.length && cells.every((cell, at) => cell.textContent.startsWith(all[at]));`,
    { partition, beginnings },
    40_000,
  );

test('the ends of transactions, and what is compressed', async () => {
  await show('marked', 2);
  await tab.look(`
    const producer = new ottla.cluster.client.Kafka().producer({ config: { 'transactional.id': 'marks' } });
    await producer.initTransactions();
    for (const end of ['commit', 'abort']) {
      await producer.beginTransaction();
      await producer.send({ topic: 'marked', messages: [{ partition: 0, value: 'to ' + end }] });
      await producer[end + 'Transaction']();
    }
    await producer.disconnect();
    const place = { topic: 'marked', partition: 1 };
    await ottla.cluster.produce({ ...place, compression: 'gzip', records: [{ value: 'a' }, { value: 'b' }] });
    await ottla.cluster.produce({ ...place, records: [{ key: 'k', value: null }, { value: '' }] });`);
  await holds(0, ['to commit', 'COMMIT marker', 'to abort', 'ABORT marker']);
  await holds(1, ['compressed', 'compressed', 'null', 'empty']);
  expect([await violations(tab), tab.errors].flat()).toEqual([]);
});

test('large records, in more partitions than the first', async () => {
  await tab.look(`
    await ottla.cluster.createTopic({ name: 'large', partitions: 3 });
    for (const partition of [0, 1, 2, 0, 1, 2])
      await ottla.cluster.produce({ topic: 'large', partition, records: [{ value: partition + '墨'.repeat(100_000) }] });`);
  await tab.choose('#topic', 'large');
  for (const partition of [0, 1, 2]) await holds(partition, [`${partition}墨墨`, `${partition}墨墨`]);
});

test('what compaction removes while it is shown', async () => {
  await hurryCleaner(tab);
  await tab.show('cluster');
  await show('compacted', 1, { 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0.01' });
  await tab.look(`
    for (const value of ['a', 'b', 'c', 'd']) {
      await ottla.cluster.produce({ topic: 'compacted', partition: 0, records: [{ key: 'k', value }] });
      await new Promise(later => setTimeout(later, 200));
    }`);
  await holds(0, ['a', 'b', 'c', 'd']);
  await tab.look(`await ottla.cluster.alterConfigs('compacted', { 'cleanup.policy': 'compact' })`);
  await holds(0, ['compacted away', 'compacted away', 'c', 'd']);
  expect(tab.errors).toEqual([]);
});

test('a broker that is down takes no partition out of the drawing, and brings in none of a deleted topic', async () => {
  const rows = (count: number) =>
    tab.until(`${count} rows`, `return root.querySelectorAll('.replicas tbody').length === of`, count, 20_000);
  await spreadTopic(tab, 'single', 1);
  await show('twice', 2);
  const write = (values: string[]) =>
    tab.look(
      `await ottla.cluster.produce({ topic: 'twice', partition: 0, records: of.map(value => ({ value })) })`,
      values,
    );
  await write(['old', 'older']);
  await holds(0, ['old', 'older']);
  await tab.look('await ottla.cluster.killBroker(2)');
  await tab.has('#member-2 .badge', 'fenced');
  // What was read of it is forgotten with the screen.
  await tab.show('quorum');
  await tab.show('cluster');
  await tab.has('[data-broker="2"] .last .value', 'unknown');
  await tab.has('[data-broker="1"] .last .value', 'older');
  await tab.choose('#topic', 'single');
  await tab.has('.replicas tbody', 'Copies on brokers 2;');
  await rows(3);
  await tab.click('.replicas tbody:has([data-replica=down]) button');
  await tab.has('#why [data-cause=leaderless]');
  await tab.look(`
    await ottla.cluster.deleteTopic('twice');
    await ottla.cluster.createTopic({ name: 'twice', partitions: 1, replicationFactor: 2 });`);
  await write(['new']);
  await tab.choose('#topic', 'twice');
  await tab.has('.last .value', 'new');
  await rows(1);
  expect(await tab.look(`return root.querySelectorAll('.last li').length`)).toBe(2);
  expect(tab.errors).toEqual([]);
});
