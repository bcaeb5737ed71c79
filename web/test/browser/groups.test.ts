/** What a group has read last of each partition, and the way to that record. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { cutOff, smallTargets } from './drive/legible.js';
import { eachTab, oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const WORDS = {
  en: { nothing: 'nothing', deleted: 'a record that is deleted' },
  'zh-Hans': { nothing: '无', deleted: '已删除的消息' },
};

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await tab.has('.cluster-state .dot');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  for (const [language, width, theme] of plainOnlyIn('en', [
    ['en', 1280, 'light'],
    ['zh-Hans', 360, 'dark'],
  ]))
    test(`it is shown, opened, and said to be gone: ${language}, ${width} px`, async () => {
      const topic = `read-${width}`;
      await tab.driver.resize(width, 844);
      await tab.choose('#language', language);
      await tab.choose('#theme', theme);
      await tab.look(
        `const cluster = await ottla.ready;
         await cluster.createTopic({ name: of, partitions: 3 });
         await cluster.produce({ topic: of, partition: 0, records: [{ value: 'tea' }, { value: '<b>ink</b>\\u202e' + 'x'.repeat(99) }] });
         await cluster.produce({ topic: of, partition: 1, records: [{ value: 'paper' }, { value: null }] });`,
        topic,
      );
      await tab.choose('#topic', topic);
      await tab.show('groups', 'keyboard');
      await tab.tabTo('.groups .primary');
      await tab.driver.press('Enter');
      const rows = `const rows = [...root.querySelectorAll('.group-offsets tbody tr')]
        .filter(row => row.querySelector('th').textContent.startsWith(of[0])).map(row => row.cells[1].innerText.trim().replace(/\\s+/g, ' '));`;
      const read = await tab.until<string[]>(
        'what was read',
        `${rows} return /^1 .*ink/.test(rows[0]?.replace(/^\\D+/, '')) && /null$/.test(rows[1]) && rows`,
        [topic],
      );
      expect(read[2]).toBe(WORDS[language].nothing);
      // Attacker's text, and shortened.
      expect(read[0]).toContain('<b>ink</b>');
      expect(read[0]!.length).toBeLessThan(70);
      expect(await violations(tab)).toEqual([]);
      expect(await cutOff(tab, 'pre')).toEqual([]);
      expect(await smallTargets(tab)).toEqual([]);
      await tab.screenshot(`group-${language}`);

      await tab.tabTo(`.last-read[href="#live/messages/${topic}/0/1"]`);
      await tab.driver.press('Enter');
      await tab.until(
        'the record',
        `return root.activeElement?.matches('.record-table [aria-selected=true]') && root.activeElement.textContent.includes('ink')`,
      );
      await tab.look(`await ottla.cluster.deleteRecords(of, 0, 2n)`, topic);
      await tab.show('groups', 'keyboard');
      await tab.until('that it is gone', `${rows} return rows[0] === of[1]`, [topic, WORDS[language].deleted]);
    });

  test('what a reset would do is forgotten with the topic that it is of', async () => {
    await tab.look(`
      await (await ottla.ready).createTopic({ name: 'anew', partitions: 1 });
      const offsets = [{ topic: 'anew', partition: 0, offset: 0n }];
      await new ottla.cluster.client.Kafka().admin().setOffsets({ groupId: 'early', offsets });`);
    await tab.choose('#topic', 'anew');
    await tab.show('groups', 'keyboard');
    await tab.click('.reset summary', 'early');
    await tab.click('.reset[open] button');
    await tab.has('.reset td', '→ 0');
    await tab.look(`await ottla.cluster.deleteTopic('anew'); await ottla.cluster.createTopic({ name: 'anew' })`);
    await tab.until('no preview', `return root.querySelector('.reset[open]') && !root.querySelector('.reset td')`);
  });
});

// Each on a site of its own: its groups would hide those of other tests.
for (const [language, width] of plainOnlyIn('zh-Hans', [
  ['en', 1280],
  ['zh-Hans', 360],
]))
  describe.each(BROWSERS)(`many groups and partitions in %s: ${language}, ${width} px`, (_, startBrowser) => {
    let tab: Tab;

    oneTab(PAGE, startBrowser, async (opened, { origin }) => {
      tab = opened;
      await tab.open(`${origin}/`);
      await tab.has('.cluster-state .dot');
    });

    test('more are shown on request, and the lag is of all', async () => {
      const topic = 'wide';
      await tab.driver.resize(width, 844);
      await tab.choose('#language', language);
      await tab.look(
        `const cluster = await ottla.ready;
         await cluster.createTopic({ name: of, partitions: 101, replicationFactor: 1 });
         await cluster.produce({ topic: of, partition: 100, records: Array.from({ length: 7 }, () => ({ value: 'x' })) });
         await new cluster.client.Kafka().admin().setOffsets({ groupId: of, offsets: [{ topic: of, partition: 0, offset: 0n }] });`,
        topic,
      );
      await tab.show('groups', 'keyboard');
      const card = `const card = [...root.querySelectorAll('.group')].find(card => card.querySelector('h3 code').textContent === of);`;
      const rows = `card?.querySelectorAll('.group-offsets tbody tr').length`;
      await tab.until('a hundred rows', `${card} return ${rows} === 100`, topic);
      expect(await tab.look(`${card} return card.querySelector('.quiet-words').textContent`, topic)).toMatch(/\b7 /);
      await tab.tabTo('.more-offsets');
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`group-more-${language}`);
      await tab.driver.press('Enter');
      await tab.until('all rows', `${card} return ${rows} === 101 && card.contains(root.activeElement)`, topic);

      const count = await tab.look<number>(
        `const admin = new ottla.cluster.client.Kafka().admin();
         await ottla.cluster.createTopic({ name: of + '-narrow', partitions: 1 });
         await ottla.cluster.deleteTopic(of);
         for (let at = 0; at < 21; at++)
           await admin.setOffsets({ groupId: 'many-' + at, offsets: [{ topic: of + '-narrow', partition: 0, offset: 0n }] });
         return (await admin.describeGroups()).length;`,
        topic,
      );
      await tab.has('.more-groups', String(count));
      const cards = `root.querySelectorAll('.group').length`;
      expect(await tab.look(`return ${cards}`)).toBe(20);
      await tab.tabTo('.more-groups');
      await tab.driver.press('Enter');
      await tab.until('all groups', `return ${cards} === of && root.activeElement?.matches('.group h3')`, count);
      expect(tab.errors).toEqual([]);
    });
  });
