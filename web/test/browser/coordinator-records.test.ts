/** What coordinators write is read in words, on the real engine. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { cutOff } from './drive/legible.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const WORDS = {
  en: {
    offset: 'Group shop goes on in orders-0 at offset 1, if the transaction',
    prepared: 'Markers go to',
    kind: 'transaction state',
    tombstone: 'gone: subscription',
  },
  'zh-Hans': {
    offset: '事务提交，组 shop 将从位移 1 继续读取 orders-0',
    prepared: '标记将写入',
    kind: '事务状态',
    tombstone: '删除：订阅',
  },
};

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/#live/messages`);
    await tab.has('.cluster-state .dot');
    await tab.look(`
      const cluster = await ottla.ready;
      await cluster.createTopic({ name: 'orders', partitions: 1 });
      await cluster.produce({ topic: 'orders', partition: 0, records: [{ value: 'tea' }] });
      const kafka = new cluster.client.Kafka({ clientId: 'web' });
      const writer = kafka.producer({ config: { 'transactional.id': 'pay' } });
      const reader = kafka.consumer({ groupId: 'shop', config: { 'group.protocol': 'consumer', 'enable.auto.commit': 'false' } });
      await reader.subscribe({ topics: ['orders'], fromBeginning: true });
      await writer.initTransactions();
      for await (const { topic, partition, message } of reader) {
        await writer.beginTransaction();
        await writer.sendOffsetsToTransaction([{ topic, partition, offset: message.offset + 1n }], await reader.groupMetadata());
        await writer.commitTransaction();
        break;
      }
      await Promise.all([reader.disconnect(), writer.disconnect()]);`);
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  /** Leaves the rows that have the text. */
  async function search(words: string): Promise<void> {
    await tab.look(`root.querySelector('[name=text]').select()`);
    await (words ? tab.driver.type(words) : tab.driver.press('Backspace'));
    await tab.driver.press('Enter');
  }

  for (const [language, width, theme] of plainOnlyIn('zh-Hans', [
    ['en', 1280, 'light'],
    ['zh-Hans', 360, 'dark'],
  ]))
    test(`offsets and transactions are sentences, found by their words and opened by the keys: ${language}, ${width} px`, async () => {
      await tab.driver.resize(width, 844);
      await tab.choose('#language', language);
      await tab.choose('#theme', theme);
      await tab.choose('#topic', '__consumer_offsets');
      await tab.has('.record-table .decision', WORDS[language].offset);
      expect(await tab.look(`return root.querySelectorAll('.record-table .value').length`)).toBe(0);
      await tab.screenshot(`coordinator-offsets-${language}`);

      await tab.choose('#topic', '__transaction_state');
      await tab.has('.record-table .decision', 'CompleteCommit');
      await search(WORDS[language].prepared);
      await tab.until('one row', `return root.querySelectorAll('.record-table tbody tr').length === 1`);
      await tab.tabTo('.record-table tbody tr');
      await tab.driver.press('Enter');
      await tab.has('.record .decision', 'PrepareCommit');
      await tab.has('.record dd', '[{"topic":"__consumer_offsets","partitionIds":[');
      expect(await violations(tab)).toEqual([]);
      expect(await cutOff(tab, 'pre')).toEqual([]);
      await tab.screenshot(`coordinator-transaction-${language}`);
      await search('');

      await tab.show('cluster');
      await tab.has('.last .value', WORDS[language].kind);
      await tab.choose('#topic', '__consumer_offsets');
      await tab.has('.last .value', WORDS[language].tombstone);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`coordinator-cells-${language}`);
      await tab.show('messages');
    });

  test('a row names its topics as the page knows them now, not as when it was drawn', async () => {
    await tab.driver.resize(1280, 844);
    await tab.choose('#language', 'en');
    await tab.choose('#topic', '__consumer_offsets');
    const id = await tab.look<string>(`const { cluster } = ottla;
      await cluster.createTopic({ name: 'brief', partitions: 1 });
      const reader = new cluster.client.Kafka({ clientId: 'web' }).consumer({ groupId: 'g', config: { 'group.protocol': 'consumer' } });
      await reader.subscribe({ topics: ['brief'] });
      void reader.run({ eachMessage: async () => {} });
      return (await cluster.topics()).find(({ name }) => name === 'brief').id;`);
    await tab.has('.record-table .decision', 'is to read brief-0');
    await tab.look(`await ottla.cluster.deleteTopic('brief')`);
    await tab.has('.record-table .decision', `is to read ${id}-0`);
  });

  test('the console prints them with Kafka’s formatter', async () => {
    await tab.driver.resize(1280, 844);
    await tab.show('console');
    await tab.click('.console input');
    const formatter = 'org.apache.kafka.tools.consumer.OffsetsMessageFormatter';
    await tab.driver.type(
      `kafka-console-consumer --topic __consumer_offsets --from-beginning --formatter ${formatter}`,
    );
    await tab.driver.press('Enter');
    await tab.has(
      '.console',
      '{"key":{"type":1,"data":{"group":"shop","topic":"orders","partition":0}},"value":{"version":4,"data":{"offset":1,',
    );
  });
});
