/** Three brokers and their metadata quorum, live and in the Lab: the controller is killed, and the page shows the vote. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const CONTROLLER = `return [...root.querySelectorAll('.member')].find(e => e.querySelector('.badge:not(.out)'))?.id;`;
const EPOCH = `return Number(/\\d+/.exec(root.querySelector('#quorum').textContent)[0]);`;

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let site: Site;
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, on) => {
    [tab, site] = [opened, on];
    await tab.driver.resize(1280, 900);
    await tab.open(`${site.origin}/`);
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  const isUp = (state: string) =>
    tab.until(`brokers that are ${state}`, `return root.querySelectorAll('.member[data-state=serving]').length === 3;`);

  async function produce(value: string): Promise<void> {
    await tab.show('messages');
    await tab.fill('#produce-value', value);
    await tab.driver.press('Control+Enter');
    await tab.has('.record-table td', value);
    await tab.show('cluster');
  }

  for (const [language, width, words] of plainOnlyIn('en', [
    ['en', 1280, { led: 'leads', elected: 'leads the quorum', running: 'Cluster running' }],
    ['zh-Hans', 360, { led: '是领导者', elected: '成为仲裁的领导者', running: '集群运行中' }],
  ]))
    test(`the controller is killed and started again by the keyboard: ${language}, ${width} px`, async () => {
      await tab.choose('#language', language);
      await tab.driver.resize(width, 900);
      await tab.has('.cluster-state', words.running);
      await isUp('serving');
      const killed = await tab.until<string>('a controller', CONTROLLER);
      await tab.show('quorum', 'keyboard');
      const epoch = await tab.look<number>(EPOCH);

      await tab.show('cluster', 'keyboard');
      await tab.tabTo(`#${killed} .danger`);
      await tab.driver.press('Enter');
      await tab.until('it to be down', `return root.querySelector('#' + of).dataset.state === 'down';`, killed);
      const elected = await tab.until<string>(
        'another controller',
        `const id = (() => { ${CONTROLLER} })(); return id !== of && id;`,
        killed,
      );
      expect(elected).not.toBe(killed);
      await tab.has(`#${killed} .badge.out`);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`cluster-killed-${language}-${width}`);
      await tab.show('quorum', 'keyboard');
      expect(await tab.look<number>(EPOCH)).toBeGreaterThan(epoch);
      await tab.has('#quorum', words.led);
      await tab.has('.decided li', words.elected);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`quorum-killed-${language}-${width}`);

      // Two of three decide on.
      await tab.show('topics', 'keyboard');
      await tab.fill('.create [name=name]', `meanwhile-${width}`);
      await tab.driver.press('Enter');
      await tab.has('.topic', `meanwhile-${width}`);
      await tab.show('quorum', 'keyboard');
      await tab.has('.decided li', `meanwhile-${width}`);

      await tab.show('cluster', 'keyboard');
      await tab.tabTo(`#${killed} .primary`);
      await tab.driver.press('Enter');
      await isUp('serving again');
      await tab.show('quorum', 'keyboard');
      await tab.until(
        'all to be as far',
        `
        const ends = [...root.querySelectorAll('.positions tbody tr')].map(row => row.cells[3].textContent);
        return new Set(ends).size === 1;`,
      );
      await tab.screenshot(`quorum-whole-${language}-${width}`);
    });

  test('closed and opened again it is the same cluster, in a new epoch', async () => {
    await tab.choose('#language', 'en');
    await tab.has('.cluster-state', 'Cluster running');
    await tab.look(`await ottla.cluster.createTopic({ name: 'kept', partitions: 3 });
      for (const partition of [0, 1, 2])
        await ottla.cluster.produce({ topic: 'kept', partition, records: [{ value: 'v' + partition }] });`);
    const before = await tab.look<string>('return ottla.cluster.clusterId');
    await tab.show('quorum');
    await tab.until('the quorum', `return root.querySelector('#quorum')?.textContent.includes('leads')`);
    const epoch = await tab.look<number>(EPOCH);
    await tab.driver.reload();
    await tab.until('the quorum', `return root.querySelector('#quorum')?.textContent.includes('leads')`);
    expect(await tab.look<string>('return ottla.cluster.clusterId')).toBe(before);
    expect(await tab.look<number>(EPOCH)).toBeGreaterThan(epoch);
    const values = await tab.look<string[]>(`
      const found = [];
      for (const partition of [0, 1, 2]) {
        const { batches } = await ottla.cluster.fetch({ topic: 'kept', partition, offset: 0n });
        found.push(new TextDecoder().decode(batches[0].records[0].value));
      }
      return found;`);
    expect(values).toEqual(['v0', 'v1', 'v2']);
  });

  test('each partition lies on three brokers, and another leads it when its leader is killed', async () => {
    await tab.choose('#language', 'en');
    await tab.has('.cluster-state', 'Cluster running');
    await isUp('serving');
    await tab.show('topics');
    await tab.fill('.create [name=name]', 'replicated');
    await tab.driver.press('Enter');
    await tab.has('.topic[aria-current]', 'replicated');
    await tab.show('cluster');
    const has = (what: string, count: number) =>
      tab.until(
        `${count} replicas that are ${what}`,
        `return root.querySelectorAll('.replicas [data-replica=' + of[0] + ']').length === of[1];`,
        [what, count],
      );
    await has('leader', 3);
    await has('in-sync', 6);
    await produce('before');

    const leader = `return Number(root.querySelector('.replicas [data-partition="0"] [data-replica=leader]')?.dataset.broker);`;
    const killed = await tab.until<number>('the leader of partition 0', leader);
    await tab.tabTo(`#member-${killed} .danger`);
    await tab.driver.press('Enter');
    await has('down', 3);
    await has('leader', 3);
    expect(await tab.look<number>(leader)).not.toBe(killed);
    await produce('meanwhile');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('replicas-killed');

    await tab.tabTo(`#member-${killed} .primary`);
    await tab.driver.press('Enter');
    await has('in-sync', 6);
    await tab.until(
      'every replica to have both records',
      `
      const ends = [...root.querySelectorAll('.replicas [data-partition="0"] [data-replica] .quiet-words')];
      return ends.length === 3 && ends.every(e => e.textContent.includes('end 2, watermark 2'));`,
    );
    await tab.screenshot('replicas-whole');
    const values = await tab.look<string[]>(`
      const { batches } = await ottla.cluster.fetch({ topic: 'replicated', partition: 0, offset: 0n });
      return batches.flatMap(({ records }) => records.map(({ value }) => new TextDecoder().decode(value)));`);
    expect(values).toEqual(['before', 'meanwhile']);
  });

  test('the same in the Lab, where time stands still until it is moved', async () => {
    await tab.choose('#language', 'en');
    await tab.open(`${site.origin}/#lab`);
    await tab.click('#writing summary');
    await tab.fill('#writing textarea', 'ottla 1\nseed 5\nbrokers 3\nvoters 3\nvisitors 1\nfaults none\n');
    await tab.click('#writing button');
    await tab.has('.lab-state', 'Seed 5');
    await tab.fill('[name=goto]', '10');
    await tab.driver.press('Enter');
    await tab.has('#now', '10.000000 s');
    const killed = await tab.until<string>('a controller', CONTROLLER);
    const epoch = await tab.look<number>(EPOCH);
    await tab.tabTo(`#${killed} .danger`);
    await tab.driver.press('Enter');
    await tab.until('it to be down', `return root.querySelector('#' + of).dataset.state === 'down';`, killed);
    await tab.has('#quorum', 'nobody leads');
    await tab.screenshot('quorum-lab-leaderless');
    await tab.fill('[name=goto]', '14');
    await tab.driver.press('Enter');
    await tab.has('#now', '14.000000 s');
    await tab.until('another controller', `const id = (() => { ${CONTROLLER} })(); return id && id !== of;`, killed);
    expect(await tab.look<number>(EPOCH)).toBeGreaterThan(epoch);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('quorum-lab-elected');
  });
});
