/** Somebody who has never seen Kafka: a topic, a record, the same record on three brokers, a leader that is killed. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const WORDS = {
  en: { lesson: 'Start with lesson 1', waits: '1 record is not confirmed yet', failed: 'Not confirmed: Nobody leads' },
  'zh-Hans': { lesson: '从第 1 课开始', waits: '有 1 条消息尚未确认', failed: '未确认： 分区没有领导者' },
};

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await tab.has('.cluster-state .dot');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  /** On how many brokers that run the record can be read. */
  const copies = (value: string, count: number) =>
    tab.until(
      `${value} on ${count} brokers`,
      `const holds = lane => [...lane.querySelectorAll('.last .value')].some(e => e.textContent.trim() === of[0]);
       return [...root.querySelectorAll('.lane:not([data-replica=down])')].filter(holds).length === of[1];`,
      [value, count],
    );

  for (const [language, width] of plainOnlyIn('en', [
    ['en', 1280],
    ['zh-Hans', 390],
  ]))
    test(`a first record is found on each broker, and outlives its leader: ${language}, ${width} px`, async () => {
      await tab.driver.resize(width, 844);
      await tab.choose('#language', language);
      await tab.has('.members');
      await tab.look(`for (const { name } of await ottla.cluster.topics()) await ottla.cluster.deleteTopic(name)`);
      await tab.has('.first a[href="#lesson/1"]', WORDS[language].lesson);
      expect(await violations(tab)).toEqual([]);
      await tab.click('#first-topic');
      await tab.until('the button that writes', `return root.activeElement?.id === 'write'`);
      await tab.driver.press('Enter');
      await copies('hello 1', 3);
      await tab.screenshot(`first-steps-${language}`);

      const leader = await tab.look<number>(`return (await ottla.cluster.topics())[0].partitions[0].leader`);
      await tab.click(`#member-${leader} .danger`);
      await tab.has(`#member-${leader} .primary`);
      await copies('hello 1', 2);
      await tab.has('.notice', `greetings-0: Broker ${leader} →`);
      await tab.has('.replicas [data-partition="0"] [data-replica=leader]');

      // With nobody left to lead, what is in the way is said at once, and once more when time is up.
      for (const other of [1, 2, 3].filter(id => id !== leader)) await tab.click(`#member-${other} .danger`);
      await tab.until('all to be down', `return root.querySelectorAll('.member[data-state=down]').length === 3`);
      await tab.has('.cluster-state[data-tone=down]');
      await tab.click('#write');
      await tab.has('.unanswered p', WORDS[language].waits);
      expect(await violations(tab)).toEqual([]);
      await tab.has('.notice[data-kind=failed]', WORDS[language].failed);
      await tab.screenshot(`first-steps-down-${language}`);
      for (const id of [1, 2, 3]) await tab.click(`#member-${id} .primary`);
      await copies('hello 1', 3);
    });

  test('the way to a first topic, opened in another tab, changes nothing in this one', async () => {
    await tab.has('.members');
    await tab.look(`for (const { name } of await ottla.cluster.topics()) await ottla.cluster.deleteTopic(name)`);
    await tab.has('.topic-choice a');
    await tab.look(`
      const link = root.querySelector('.topic-choice a');
      link.addEventListener('click', event => event.preventDefault());
      link.dispatchEvent(new MouseEvent('click', { ctrlKey: true, cancelable: true }));`);
    await tab.show('topics');
    await tab.has('[name=name]');
    expect(await tab.look(`return root.activeElement.id`)).toBe('screen-title');
  });

  test('what the brokers keep for themselves is shown, and nobody is asked to write to it', async () => {
    await tab.has('.members');
    await tab.look(`
      await ottla.cluster.createTopic({ name: 'orders' }).catch(() => {});
      const consumer = new ottla.cluster.client.Kafka({ clientId: 'c' }).consumer({ groupId: 'g' });
      await consumer.connect();
      await consumer.subscribe({ topics: ['orders'] });
      void consumer.run({ eachMessage: async () => {} });`);
    await tab.has('#topic option', '__consumer_offsets');
    expect(await tab.look(`return root.querySelector('#topic').value.startsWith('__')`)).toBe(false);
    await tab.choose('#topic', '__consumer_offsets');
    await tab.has('.cluster .quiet-words', '__consumer_offsets');
    expect(await tab.look(`return root.querySelector('#write')`)).toBe(null);
    await tab.show('messages');
    await tab.has('.produce', '__consumer_offsets');
    expect(await tab.look(`return root.querySelector('.produce form')`)).toBe(null);
    await tab.show('topics');
    await tab.has('#move');
    expect(await tab.look(`return root.querySelector('#add-partitions')`)).toBe(null);
  });
});
