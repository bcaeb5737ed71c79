/** A file that is whole, and fails only once it is stored: nothing of the cluster is lost. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packTar, unpackTar } from 'modern-tar';
import { afterAll, describe, expect, test } from 'vitest';
import { crc32c } from '../../src/internal/crc.js';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const LOOKS = plainOnlyIn('zh-Hans', [
  ['en', 1280],
  ['zh-Hans', 360],
] as const);

const END = `return Number((await ottla.cluster.topics()).find(({ name }) => name === 'mine').partitions[0].highWatermark)`;
const DATABASES = 'return (await indexedDB.databases()).map(({ name }) => name).sort()';
const OF_THE_CLUSTER = ['1', '2', '3', 'room'].map(part => `ottla-default.${part}`);

/** The last epoch that there is: nobody is elected after it. */
function lastEpoch(): string {
  const state =
    '{"leaderId":-1,"leaderEpoch":1073741823,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1';
  return `${state},"crc":${crc32c(new TextEncoder().encode(state))}}`;
}

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-import-'));
  let tab: Tab;
  let exported: Uint8Array;

  oneTab(PAGE, startBrowser, async (opened, site) => {
    tab = opened;
    await tab.open(`${site.origin}/#live/storage`);
    const bytes = await tab.look<number[]>(`
      const cluster = await ottla.ready;
      const other = await cluster.constructor.start({ storage: 'memory' });
      const file = await other.export();
      await other.stop();
      await cluster.createTopic({ name: 'mine', partitions: 1 });
      await cluster.produce({ topic: 'mine', partition: 0, records: [{ value: 'first' }] });
      return [...new Uint8Array(await file.arrayBuffer())];`);
    exported = Uint8Array.from(bytes);
    await tab.show('topics');
    await tab.has('.topic', 'mine');
    await tab.show('storage');
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  /** Imports another cluster, with `content` in each file whose name ends so, and without the checksum that would tell. */
  async function importWith(ending: string, content: string): Promise<void> {
    const entries = (await unpackTar(exported)).map(({ header, data = new Uint8Array() }) => {
      const about = () => JSON.stringify({ ...JSON.parse(new TextDecoder().decode(data)), checksum: undefined });
      const text = header.name === 'ottla.json' ? about() : header.name.endsWith(ending) ? content : undefined;
      const body = text === undefined ? data : new TextEncoder().encode(text);
      return { header: { ...header, size: body.length }, body };
    });
    const file = join(folder, 'changed.tar');
    writeFileSync(file, await packTar(entries));
    await tab.until('the last import to end', `return root.querySelector('.storage') && !root.querySelector('#job')`);
    await tab.look('globalThis.before = ottla.cluster');
    await tab.driver.upload('#import-file', file);
    await tab.click('dialog button.danger');
  }

  const isBack = () =>
    tab.until('the cluster', 'return ottla.cluster !== before && ottla.cluster?.clusterId === before.clusterId');

  async function lookLike(language: string, width: number): Promise<void> {
    await tab.driver.resize(width, 800);
    await tab.choose('#language', language);
    await tab.until('the language', 'return document.documentElement.lang === of', language);
  }

  test('what a producer was told up to the last moment is there', async () => {
    await tab.look(`
      const { cluster } = ottla;
      const write = () => cluster.produce({ topic: 'mine', partition: 0, records: [{ value: 'x' }] });
      globalThis.told = 0;
      void (async () => { for (;;) told = Number((await write()).baseOffset) + 1; })().catch(() => {});`);
    await importWith('meta.properties', 'nothing of the kind');
    await isBack();
    await tab.has('.notice[data-kind=failed]', 'bad-file');
    const told = await tab.look<number>('return told');
    expect(told).toBeGreaterThan(1);
    expect(await tab.look<number>(END)).toBeGreaterThanOrEqual(told);
  });

  test.each(LOOKS)('one that never elects a controller is given up: %s, %i px', async (language, width) => {
    await lookLike(language, width);
    const [end, id] = [await tab.look(END), await tab.look('return ottla.cluster.clusterId')];
    await importWith('quorum-state', lastEpoch());
    await tab.has('#give-up');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot(`import-hangs-${language}`);
    await tab.tabTo('#give-up');
    await tab.driver.press('Enter');
    await isBack();
    expect([await tab.look(END), await tab.look('return ottla.cluster.clusterId')]).toEqual([end, id]);
    expect(await tab.look(DATABASES)).toEqual(OF_THE_CLUSTER);
  });

  test('a reload while it hangs finds the cluster as it was', async () => {
    const [end, id] = [await tab.look(END), await tab.look('return ottla.cluster.clusterId')];
    await importWith('quorum-state', lastEpoch());
    await tab.has('#give-up');
    await tab.driver.reload();
    await tab.until('the cluster', 'return ottla.cluster?.clusterId === of', id);
    expect([await tab.look(END), await tab.look(DATABASES)]).toEqual([end, OF_THE_CLUSTER]);
  });
});
