/** What the page promises about what is stored: killed, exported, deleted, imported, opened twice. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import type { Chromium } from './drive/chromium.js';
import { oneTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

/** Every batch of the topic, byte for byte. */
const ALL_BYTES = `
  const { cluster } = ottla;
  const topic = (await cluster.topics()).find(({ name }) => name === of);
  const bytes = [];
  for (const { partition, highWatermark } of topic.partitions)
    for (let offset = 0n; offset < highWatermark; ) {
      const { batches } = await cluster.fetch({ topic: of, partition, offset });
      for (const batch of batches) bytes.push([partition, ...batch.bytes].join(' '));
      offset = batches.at(-1).lastOffset + 1n;
    }
  return bytes;`;

const PRODUCE = `
  const { cluster } = ottla;
  await cluster.createTopic({ name: of, partitions: 3 });
  for (let at = 0; at < 30; at++)
    await cluster.produce({ topic: of, partition: at % 3, compression: ['none', 'gzip', 'lz4', 'snappy'][at % 4],
      records: [{ key: 'k' + at, value: 'v'.repeat(at * 50), headers: [['h', 'x']] }, { key: null, value: null }] });`;

/** The bytes that the Storage screen shows behind these words. */
const SHOWN = `
  const shown = words => {
    const fact = [...root.querySelectorAll('.storage dt')].find(e => e.innerText === words).nextElementSibling;
    const [figure, unit] = fact.innerText.split(' ');
    return figure * 1000 ** ['B', 'kB', 'MB', 'GB'].indexOf(unit);
  };
  const now = [shown('Stored'), shown('This site uses')];`;

describe.each(BROWSERS)('in %s', (browserName, start) => {
  let site: Site;
  let tab: Tab;

  oneTab(PAGE, start, async (opened, on) => {
    [tab, site] = [opened, on];
    await tab.driver.resize(1280, 900);
    await open(tab);
  });

  async function open(opened: Tab): Promise<void> {
    await opened.open(`${site.origin}/`);
    await opened.has('.cluster-state', 'Cluster running');
  }

  // The first: what others have deleted would make room meanwhile.
  test('the page says how much is stored, and whether the browser keeps it', async () => {
    await tab.show('storage');
    await tab.has('#persisted', 'No, may be evicted');
    const before = await tab.until<number[]>('what is used', `${SHOWN} return now;`);
    // Chance, which no browser can compress.
    await tab.look(`
      await ottla.cluster.createTopic({ name: 'large', partitions: 1 });
      const records = Array.from({ length: 10 }, () => ({ value: crypto.getRandomValues(new Uint8Array(50_000)) }));
      await ottla.cluster.produce({ topic: 'large', partition: 0, records });`);
    const hasGrown = `${SHOWN} return now.every((bytes, at) => bytes > of[at] + 400_000);`;
    // Firefox asks its user, in a bar that no driver reaches.
    if (browserName === 'chromium') await askToKeep();
    await tab.until('more to be used', hasGrown, before);
  });

  async function askToKeep(): Promise<void> {
    const tools = await (site.browser as Chromium).tools();
    const permission = { name: 'persistent-storage' };
    const answer = (setting: 'denied' | 'granted') =>
      tools.send('Browser.setPermission', { permission, setting, origin: site.origin });
    // Left to itself it goes by how much was clicked on this host before.
    await answer('denied');
    await tab.click('.storage button', 'Ask to keep it');
    await tab.has('.notice', 'did not agree');
    expect(await tab.text('#persisted')).toBe('No, may be evicted');
    await answer('granted');
    await tab.has('#persisted', 'Yes, until you delete it');
    expect(await tab.text('.storage')).not.toContain('Ask to keep it');
  }

  test('a killed worker loses nothing that was acknowledged', async () => {
    await tab.look(PRODUCE, 'killed');
    const before = await tab.look<string[]>(ALL_BYTES, 'killed');
    expect(before).toHaveLength(30);
    await tab.look('ottla.cluster.kill()');
    await tab.has('.alarm', 'Its worker was killed');
    await tab.click('button', 'Start again');
    await tab.show('topics');
    await tab.has('.topic', 'killed');
    expect(await tab.look(ALL_BYTES, 'killed')).toEqual(before);
  });

  test('a second tab is told, cannot write, and may have a copy', async () => {
    await tab.look(PRODUCE, 'shared');
    const before = await tab.look<string[]>(ALL_BYTES, 'shared');
    const second = await site.browser.tab();
    // Left open it would hide the first one, which then looks at nothing.
    onTestFinished(() => second.driver.close());
    await second.open(`${site.origin}/`);
    await second.has('#life-title', 'open in another tab');

    await second.click('button', 'Read only');
    await second.has('.banner', 'Nothing can be written');
    const refusal = `return ottla.cluster.produce({ topic: 'shared', partition: 0, records: [{ value: 'x' }] }).then(() => '', error => error.code)`;
    expect(await second.look(refusal)).toBe('read-only');
    const connecting = `return new ottla.cluster.client.Kafka().producer().connect().then(() => '', error => error.code)`;
    expect(await second.look(connecting)).toBe('read-only');
    expect(await second.look(ALL_BYTES, 'shared')).toEqual(before);

    // Firefox calls it an error when a page is left while its screen is on the way.
    await second.has('.cluster');
    await second.driver.reload();
    await second.click('button', 'Open a copy');
    await second.has('.cluster-state', 'default-copy-');
    expect(await second.look(ALL_BYTES, 'shared')).toEqual(before);
    await second.look(`await ottla.cluster.produce({ topic: 'shared', partition: 0, records: [{ value: 'x' }] })`);
    expect(await tab.look(ALL_BYTES, 'shared')).toEqual(before);

    await second.has('.cluster');
    await second.driver.reload();
    await second.has('.copy', 'Go on with default-copy-1');
    expect(await violations(second)).toEqual([]);
    await second.screenshot('earlier-copy');
    await second.tabTo('.copy');
    await second.driver.press('Enter');
    await second.has('.cluster-state', 'default-copy-1');
    expect(await second.look(ALL_BYTES, 'shared')).toHaveLength(before.length + 1);
    expect(second.errors).toEqual([]);
  });

  test.each([
    ['zh-Hans', 360],
    ['en', 1280],
  ])('a copy is gone on with where no other tab is open, in %s at %i px', async (language, width) => {
    const before = await tab.look<string[]>(ALL_BYTES, 'shared');
    await tab.driver.resize(width, 800);
    await tab.choose('#language', language);
    await tab.show('storage');
    await tab.has('#copies .copy', 'default-copy-1');
    expect(await violations(tab)).toEqual([]);
    await tab.tabTo('#copies .copy');
    await tab.driver.press('Enter');
    await tab.until('the copy', `return ottla.cluster?.name === 'default-copy-1'`);
    expect(await tab.look(ALL_BYTES, 'shared')).toHaveLength(before.length + 1);
    await tab.has('.notice', 'default-copy-1');
    await tab.until('the title to have the focus', `return root.activeElement?.id === 'screen-title'`);
    await tab.has('.storage');
    await tab.driver.reload();
    await tab.has('#copies');
    expect(await tab.look(ALL_BYTES, 'shared')).toEqual(before);
  });

  test('the keyboard keeps its place where a copy is open elsewhere', async () => {
    await tab.look(`globalThis.elsewhere = await ottla.cluster.constructor.start({ name: 'default-copy-1' })`);
    await tab.show('storage');
    await tab.has('#copies .copy', 'default-copy-1');
    await tab.tabTo('#copies .copy');
    await tab.driver.press('Enter');
    await tab.has('.notice', 'Another tab has that copy open');
    const isKept = await tab.look(`return root.activeElement?.matches('#copies .copy')`);
    await tab.look('await elsewhere.stop()');
    expect(isKept).toBe(true);
  });

  test('a copy that a closed tab has left is shown, and deleted', async () => {
    await tab.show('storage');
    await tab.has('#copies');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('copies');
    await tab.click('#copies button', 'Delete default-copy-1');
    await tab.click('dialog button.danger');
    await tab.has('.notice', 'Copy default-copy-1 deleted');
    expect(await tab.look('return ottla.cluster.constructor.list()')).toEqual(['default']);
  });

  test('exported, deleted and imported, it is the same byte for byte', async () => {
    await tab.look(PRODUCE, 'moved');
    const before = await tab.look<string[]>(ALL_BYTES, 'moved');
    await tab.show('storage');
    await tab.click('.storage button', 'Export');
    await tab.has('.notice', 'Cluster exported');
    const file = await downloaded(site.browser.downloads);

    await tab.click('.storage button', 'Delete cluster');
    await tab.click('dialog button.danger');
    await tab.has('#life-title', 'The cluster is deleted');
    await tab.click('button', 'Start again');
    await tab.has('.storage');
    expect(await tab.look('return (await ottla.cluster.topics()).length')).toBe(0);

    await tab.driver.upload('#import-file', file);
    await tab.has('.notice', 'Cluster imported');
    await tab.show('topics');
    await tab.has('.topic', 'moved');
    expect(await tab.look(ALL_BYTES, 'moved')).toEqual(before);
    await tab.driver.reload();
    await tab.has('.topic', 'moved');
    expect(await tab.look(ALL_BYTES, 'moved')).toEqual(before);
  });

  test('a file that is no cluster changes nothing', async () => {
    const before = await tab.look<string[]>(ALL_BYTES, 'moved');
    await tab.show('storage');
    await tab.driver.upload('#import-file', join(PAGE, 'index.html'));
    await tab.click('dialog button.danger');
    await tab.has('.notice[data-kind=failed]', 'bad-file');
    await tab.show('topics');
    await tab.has('.topic', 'moved');
    expect(await tab.look(ALL_BYTES, 'moved')).toEqual(before);
  });

  test('a topic is deleted after a question, and a reset leaves none', async () => {
    await tab.click('.topic', 'moved');
    await tab.click('.topic-head button.danger');
    await tab.driver.press('Escape');
    await tab.has('.topic', 'moved');
    await tab.click('.topic-head button.danger');
    await tab.click('dialog button.danger');
    await tab.until(
      'the topic to go',
      `return ![...root.querySelectorAll('.topic')].some(e => e.textContent.includes('moved'))`,
    );
    const before = await tab.look<string>('return ottla.cluster.clusterId');
    await tab.show('storage');
    await tab.click('.storage button', 'Reset');
    await tab.click('dialog button.danger');
    await tab.until('another cluster', 'return ottla.cluster && ottla.cluster.clusterId !== of', before);
    await tab.show('topics');
    await tab.has('.topics .empty', 'No topics yet');
  });

  test('a retention that is lowered is still so after a reload', async () => {
    await tab.look(`await ottla.cluster.createTopic({ name: 'short' })`);
    await tab.click('.topic', 'short');
    await tab.show('configs');
    await tab.fill('[id="config-retention.ms"]', 'soon');
    await tab.driver.press('Enter');
    await tab.has('.settings .failure', 'INVALID_CONFIG');
    await tab.fill('[id="config-retention.ms"]', '60000');
    await tab.driver.press('Enter');
    await tab.has('.notice', 'Settings of short saved');
    await tab.driver.reload();
    await tab.has('#topic option', 'short');
    await tab.choose('#topic', 'short');
    await tab.until('the setting', `return root.querySelector('[id="config-retention.ms"]')?.value === '60000'`);
  });

  test('movements are records, while the switch is on', async () => {
    await tab.show('messages');
    await tab.click('.switch');
    await tab.has('#topic option', 'pointer');
    for (let step = 0; step < 40; step++) await tab.driver.move(200 + step * 5, 300 + step);
    await tab.has('.record-table td', '"type":"mouse"');
    await tab.show('cluster');
    await tab.click('#recording');
    await tab.show('messages');
    expect(await tab.look('return root.querySelector(".switch").getAttribute("aria-checked")')).toBe('false');
    const shapes = await tab.look<string[]>(
      `const { batches } = await ottla.cluster.fetch({ topic: 'pointer', partition: 0, offset: 0n });
       return batches.flatMap(({ records }) => records.map(({ value }) => Object.keys(JSON.parse(new TextDecoder().decode(value))).join()));`,
    );
    expect(new Set(shapes)).toEqual(new Set(['x,y,t,type']));
  });

  test('all that asked the network for nothing but this site, and broke no rule of it', () => {
    const others = tab.requests.filter(url => !url.startsWith(site.origin) && !/^(data|blob):/.test(url));
    expect(others).toEqual([]);
    expect(tab.errors).toEqual([]);
  });
});

/** The newest finished download. */
async function downloaded(folder: string): Promise<string> {
  for (let tries = 0; tries < 200; tries++) {
    const name = readdirSync(folder).find(found => found.endsWith('.tar'));
    if (name && statSync(join(folder, name)).size > 0) return join(folder, name);
    await new Promise(later => setTimeout(later, 50));
  }
  throw new Error(`nothing was saved to ${folder}`);
}
