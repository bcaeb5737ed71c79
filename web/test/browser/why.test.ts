/** "Why?" of a request that waits, on the real engine: by keyboard, and in both languages. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;
  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await tab.has('.cluster-state', 'Cluster running');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  test('a Fetch that finds nothing says what it waits for and since when, until there is a record', async () => {
    await tab.look(`
      await ottla.cluster.createTopic({ name: 'asked', partitions: 1 });
      globalThis.fetched = ottla.cluster.fetch({ topic: 'asked', partition: 0, offset: 0n, maxWaitMs: 600_000, minBytes: 1 });`);
    await tab.show('request-path');
    const button = '.requests .scroll :is(tr, li) button';
    await tab.has(button, 'Why?');
    await tab.tabTo(button);
    await tab.driver.press('Enter');
    await tab.has('#why strong', 'Why does Fetch of broker');
    await tab.has('#why [data-cause=request-more-bytes] [data-event=RequestReceived]');
    await tab.has('#why [data-cause=request-more-bytes] [data-event=RequestParked]', 'for more bytes');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('why-request');
    await tab.driver.resize(360, 780);
    await tab.choose('#language', 'zh-Hans');
    await tab.has('#why strong', '为什么在等');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('why-request-phone');
    await tab.choose('#language', 'en');
    await tab.look(`
      await ottla.cluster.produce({ topic: 'asked', partition: 0, records: [{ value: 'here' }] });
      await fetched;`);
    await tab.has('#why [data-cause=request-answered] [data-event=ResponseSent]');
    await tab.tabTo('#why button');
    await tab.driver.press('Enter');
    await tab.until('that it is closed', `return root.querySelector('#why') === null`);
  });

  test('the topic of a request is chosen, though the page hears of it only after the question', async () => {
    await tab.look(`await ottla.cluster.createTopic({ name: 'early', partitions: 1 })`);
    await tab.has('#topic option', 'early');
    await tab.show('request-path');
    await tab.look(`const { cluster } = ottla;
      const topics = cluster.topics.bind(cluster);
      const heard = new Promise(hear => (globalThis.hear = hear));
      cluster.topics = () => heard.then(topics);
      await cluster.createTopic({ name: 'late', partitions: 1 });
      const produce = () => cluster.produce({ topic: 'late', partition: 0, records: [{ value: 'tea' }] });
      await produce();
      const [{ leader }] = (await topics()).find(({ name }) => name === 'late').partitions;
      await cluster.trouble(leader, { diskDelayMs: 10_000 });
      void produce().catch(() => {});`);
    await tab.click('.requests [aria-label*=Produce]');
    await tab.has('#why');
    expect(await tab.look(`hear(); return root.querySelector('#screens a').hash`)).not.toContain('late');
    await tab.has('#screens a[href="#live/cluster/late"]');
  });

  test('a commit of offsets waits for its coordinator’s log, and says which replica holds that up', async () => {
    await tab.driver.resize(1280, 900);
    await tab.look(`const { cluster } = ottla;
      await cluster.createTopic({ name: 'read', partitions: 1 });
      const reader = new cluster.client.Kafka({ clientId: 'web' }).consumer({ groupId: 'g', config: { 'enable.auto.commit': 'false' } });
      await reader.assign([{ topic: 'read', partition: 0 }]);
      globalThis.commit = offset => reader.commitOffsets([{ topic: 'read', partition: 0, offset }]);
      await commit(0n);`);
    await tab.show('topics');
    await tab.has('.topics', '__consumer_offsets');
    await tab.show('request-path');
    // Without a controller nobody leaves the replicas in sync: every commit waits its 5 seconds, and the next one comes.
    await tab.look(`const { cluster } = ottla;
      const [{ coordinator }] = await new cluster.client.Kafka({ clientId: 'web' }).admin().describeGroups();
      for (const broker of [1, 2, 3]) if (broker !== coordinator) await cluster.trouble(broker, { isPaused: true });
      void commit(1n).catch(() => {});`);
    const found = await tab.until(
      'a commit that waits, and why',
      `const button = root.querySelector('.requests tr [aria-label*=OffsetCommit]');
       if (!root.querySelector('#why [data-cause=request-decision] [data-cause=paused]')) return void button.click();
       const here = button.closest('tr').querySelector('[data-here]');
       return [root.querySelectorAll('.requests thead th')[here.cellIndex].textContent, here.textContent];`,
    );
    expect(found).toEqual(['Purgatory', 'here']);
    await tab.screenshot('why-commit');
    await tab.driver.resize(360, 780);
    await tab.choose('#language', 'zh-Hans');
    await tab.has('#why strong', 'OffsetCommit');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('why-commit-phone');
  });
});
