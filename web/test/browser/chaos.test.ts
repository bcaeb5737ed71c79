/** Everything that the page can put a cluster through, by keyboard and by dragging, on the real engine: live and in the Lab. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const WORDS = {
  en: { running: 'Cluster running', late: 'hears', full: 'full disk', ahead: 'clock 2 h ahead', paused: 'is paused' },
  'zh-Hans': { running: '集群运行中', late: '延迟收到', full: '磁盘已满', ahead: '时钟快 2 小时', paused: '停顿中' },
};

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let site: Site;
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, on) => {
    [tab, site] = [opened, on];
    await tab.driver.resize(1280, 900);
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  /** The cluster's screen with a topic of one partition, and a broker that neither leads that nor decides. */
  async function openCluster(language: keyof typeof WORDS): Promise<{ lone: number; others: number[] }> {
    await tab.open(`${site.origin}/`);
    await tab.choose('#language', language);
    await tab.has('.cluster-state', WORDS[language].running);
    await tab.look(`if (!(await ottla.cluster.topics()).some(({ name }) => name === 'broken'))
      await ottla.cluster.createTopic({ name: 'broken' });`);
    await tab.show('cluster', 'keyboard');
    await tab.has('#topic option', 'broken');
    await tab.choose('#topic', 'broken');
    await inSync(3);
    return tab.until(
      'a broker that may be broken',
      `const standings = await ottla.cluster.standings('broken');
       const { leader } = standings[0].partitions[0];
       const lone = standings.find(({ id, quorum }) => id !== leader && quorum && !quorum.isController)?.id;
       return leader > 0 && lone && { lone, others: [1, 2, 3].filter(id => id !== lone) };`,
    );
  }

  const inSync = (count: number) =>
    tab.until(
      `${count} replicas in sync`,
      `return root.querySelectorAll('.replicas [data-replica=leader], .replicas [data-replica=in-sync]').length === of;`,
      count,
    );
  const isWhole = () =>
    tab.until(
      'nothing to be broken',
      `return root.querySelectorAll('.member[data-state=serving]').length === 3 && !root.querySelector('.member .out');`,
    );

  async function press(selector: string, key: string, way?: 'back'): Promise<void> {
    await tab.tabTo(selector, way);
    await tab.driver.press(key);
  }

  for (const [language, width] of plainOnlyIn('zh-Hans', [
    ['en', 1280],
    ['zh-Hans', 360],
  ]))
    test(`a broker is paused, its links, disk and clock are broken, and all is mended by keyboard: ${language}, ${width} px`, async () => {
      const words = WORDS[language];
      await tab.driver.resize(width, 900);
      const { lone, others } = await openCluster(language);
      const member = `#member-${lone}`;

      await press(`${member} .menu summary`, 'Enter');
      await press(`#link-${lone}-${others[0]}`, 'ArrowDown');
      await tab.has(`${member} .badge.out`, words.late);
      await tab.has(`#member-${others[0]} .badge.out`, words.late);
      await press(`#clock-${lone}`, 'ArrowDown');
      await tab.has(`${member} .badge.out`, words.ahead);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`chaos-menu-${language}-${width}`);

      await press(`#isPaused-${lone}`, 'Space', 'back');
      await tab.has(`${member}[data-state=paused]`);
      await tab.driver.press('Escape');
      await inSync(2);
      await press('.replicas tbody button', 'Enter');
      await tab.has('#why [data-cause=out] [data-cause=paused]', words.paused);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`chaos-paused-${language}-${width}`);
      await press(`${member} .primary`, 'Enter', 'back');
      await inSync(3);

      await press(`${member} .menu summary`, 'Enter');
      await press(`#isDiskFull-${lone}`, 'Space');
      await tab.has(`${member} .badge.out`, words.full);
      await tab.driver.press('Escape');
      await press('#write', 'Enter', 'back');
      await tab.has('#why [data-cause=full]');
      // The browser's room is not short for all that.
      expect(await tab.look(`return root.querySelector('.banner')?.textContent ?? null`)).toBe(null);
      await tab.screenshot(`chaos-full-${language}-${width}`);
      await press('.cluster header button:last-child', 'Enter');
      await isWhole();
      await inSync(3);
    });

  test('with one full disk of three, every partition of a new topic takes records', async () => {
    const { lone } = await openCluster('en');
    const offsets = await tab.look(
      `const { cluster } = ottla;
       const write = (topic, partition) => cluster.produce({ topic, partition, records: [{ value: 'v' }] });
       await cluster.trouble(of, { isDiskFull: true });
       await write('broken', 0);
       const isActive = ({ id, logDir, quorum }) => id === of && logDir === 'read-only' && quorum?.life === 'running';
       while (!(await cluster.standings()).some(isActive)) await new Promise(go => setTimeout(go, 50));
       await cluster.createTopic({ name: 'new', partitions: 3 });
       return (await Promise.all([0, 1, 2].map(partition => write('new', partition)))).map(told => Number(told.baseOffset));`,
      lone,
    );
    expect(offsets).toEqual([0, 0, 0]);
    await inSync(2);
    await tab.look(`await ottla.cluster.trouble(of, { isDiskFull: false })`, lone);
    await inSync(3);
  });

  test('a link is cut, and mended, by dragging one broker to another', async () => {
    await openCluster('en');
    const drag = (meanwhile?: () => Promise<unknown>) => tab.drag('#member-1 .grip', '#member-3', meanwhile);
    await drag(async () => {
      await tab.until(
        'the cue',
        `return root.querySelector('#member-3').dataset.link === of`,
        'Cut the link between 1 and 3',
      );
      await tab.screenshot('chaos-drag');
    });
    await tab.has('.notice', 'Nothing gets through between broker 1 and broker 3.');
    await tab.has('#member-1 .badge.out', 'hears nothing of 3');
    await tab.has('#member-3 .badge.out', 'hears nothing of 1');
    expect(await tab.look(`return root.querySelector('#link-3-1').value`)).toBe('cut');
    await drag();
    await tab.has('.notice', 'is open again');
    await isWhole();
    // Who lets go elsewhere has done nothing.
    await tab.drag('#member-1 .grip', '.cluster header');
    expect(await tab.look(`return root.querySelector('[data-link]')`)).toBe(null);
    await isWhole();
  });

  test('the same in the Lab, for a while', async () => {
    await tab.open(`${site.origin}/#lab`);
    await tab.choose('#language', 'en');
    await tab.click('#writing summary');
    await tab.fill('#writing textarea', 'ottla 1\nseed 5\nbrokers 3\nvoters 3\nvisitors 1\nfaults none\n');
    await tab.click('#writing button');
    await tab.has('.lab-state', 'Seed 5');
    await tab.drag('#member-1 .grip', '#member-3');
    await tab.has('.happened li', 'cut broker-1<>broker-3 for 5s');
    // Its equal by keyboard.
    await tab.choose('.targets [name=peer]', 'broker-2');
    await press('#break-cut-one-way', 'Enter');
    await tab.has('.break .done', 'cut broker-2>broker-1 for 2s');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('chaos-lab');
  });
});
