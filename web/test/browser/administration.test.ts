/** What an administrator does on the page, on the real engine: topics, replicas, groups and single records. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.driver.resize(1280, 900);
    await tab.open(`${origin}/`);
    await tab.has('.cluster-state', 'Cluster running');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  const topic = (name: string) =>
    tab.look<{ replicas: number[][]; policy: string }>(
      `const { partitions } = (await ottla.cluster.topics()).find(({ name }) => name === of);
       const configs = await ottla.cluster.configs(of);
       return { replicas: partitions.map(({ replicas }) => replicas), policy: configs.find(({ name }) => name === 'cleanup.policy').value };`,
      name,
    );

  test('a topic with one replica and a config gets more partitions, and is moved to other brokers', async () => {
    await tab.show('topics', 'keyboard');
    await tab.tabTo('.create [name=name]');
    await tab.driver.type('moved');
    await tab.choose('.create [name=replicas]', '1');
    await tab.click('.create summary');
    await tab.fill('.create [name=configs]', 'cleanup.policy=compact');
    await tab.click('.create button', 'Create');
    await tab.has('.topic[aria-current]', 'moved');
    const made = await topic('moved');
    expect([made.policy, made.replicas.map(({ length }) => length)]).toEqual(['compact', [1, 1, 1]]);

    await tab.click('#add-partitions button');
    await tab.has('.notice', 'Topic moved has 4 partitions');
    await tab.fill('#move [name=replicas]', '9');
    await tab.driver.press('Enter');
    await tab.has('.topic-head .failure', 'INVALID_REPLICA_ASSIGNMENT');
    await tab.fill('#move [name=replicas]', '3, 1');
    await tab.driver.press('Enter');
    await tab.has('.notice', 'is being moved to the brokers 3, 1');
    await tab.has('.topic-head tbody tr:first-child td', '3, 1');
    await tab.until(
      'both to be in sync',
      `return root.querySelector('.topic-head tbody tr').cells[3].textContent.split(',').length === 2`,
    );
    // Another broker may not have heard yet that the third one let go.
    await expect.poll(async () => (await topic('moved')).replicas[0]).toEqual([3, 1]);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('topics-moved');
  });

  for (const [language, width] of plainOnlyIn('en', [
    ['en', 1280],
    ['zh-Hans', 360],
  ]))
    test(`a topic's partitions are shown a hundred at a time, and any is moved: ${language}, ${width} px`, async () => {
      const name = `wide-${language}`;
      await tab.driver.resize(width, 900);
      await tab.choose('#language', language);
      await tab.look(`await ottla.cluster.createTopic({ name: of, partitions: 101, replicationFactor: 1 })`, name);
      await tab.look(`location.hash = '#live/topics/' + of`, name);
      await tab.has('.more-partitions', '101');
      const rows = `root.querySelectorAll('.topic-head tbody tr').length`;
      expect(await tab.look(`return ${rows}`)).toBe(100);
      await tab.tabTo('.more-partitions');
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`topics-more-${language}`);
      await tab.driver.press('Enter');
      await tab.until('all rows', `return ${rows} === 101 && root.activeElement?.closest('.topic-head') != null`);
      await tab.fill('#move [name=partition]', '100');
      await tab.fill('#move [name=replicas]', '3, 1');
      await tab.driver.press('Enter');
      await tab.has('.topic-head tbody tr:last-child td', '3, 1');
      await tab.look(`await ottla.cluster.deleteTopic(of)`, name);
      await tab.choose('#language', 'en');
    });

  for (const [language, width] of plainOnlyIn('en', [
    ['en', 1280],
    ['zh-Hans', 360],
  ]))
    test(`of many topics a hundred and the selected one are shown, and more by keyboard: ${language}, ${width} px`, async () => {
      const names = Array.from({ length: 105 }, (_, at) => `many-${language}-${100 + at}`);
      await tab.driver.resize(width, 900);
      await tab.choose('#language', language);
      const count = await tab.look<number>(
        `await Promise.all(of.map(name => ottla.cluster.createTopic({ name, partitions: 1, replicationFactor: 1 })));
         location.hash = '#live/topics/' + of.at(-1);
         return (await ottla.cluster.topics()).length;`,
        names,
      );
      await tab.has('.more-topics', String(count));
      await tab.has('.topics tbody tr:nth-child(101):last-child [aria-current]', names.at(-1)!);
      await tab.tabTo('.more-topics');
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`topics-many-${language}`);
      await tab.driver.press('Enter');
      const rows = `[...root.querySelectorAll('.topics tbody tr')]`;
      await tab.until(
        'all rows',
        `return ${rows}.length === of && root.activeElement?.matches('.topics .scroll')`,
        count,
      );
      await tab.until('their configs', `return ${rows}.every(row => row.cells[6].textContent !== '–')`);
      await tab.look(`await Promise.all(of.map(name => ottla.cluster.deleteTopic(name)))`, names);
      await tab.choose('#language', 'en');
    });

  test('more partitions than a request can hold are refused in plain words', async () => {
    await tab.show('topics');
    await tab.fill('.create [name=name]', 'huge');
    await tab.fill('.create [name=partitions]', '99999999999');
    await tab.driver.press('Enter');
    await tab.has('#create-failure');
    expect(await tab.text('#create-failure')).toContain(
      'A topic cannot have 99999999999 partitions. No request can hold',
    );
    const refusals = await tab.look(
      `const admin = new ottla.cluster.client.Kafka().admin();
       const refusal = counts => admin.createTopics({ topics: [{ name: 'huge', ...counts }] }).catch(({ message }) => message);
       return Promise.all(of.map(refusal));`,
      [{ partitions: 2 ** 31 }, { partitions: 1.5 }, { replicationFactor: 2 ** 15 }, { partitions: 2 ** 31 - 1 }],
    );
    expect(refusals).toEqual([
      'out-of-range: A topic cannot have 2147483648 partitions.',
      'out-of-range: A topic cannot have 1.5 partitions.',
      'out-of-range: A topic cannot have 32768 replicas.',
      expect.stringMatching(/^POLICY_VIOLATION/),
    ]);
  });

  test('a record is found by its text, written again as it is, and written again in other words', async () => {
    await tab.look(`await ottla.cluster.createTopic({ name: 'found', partitions: 2 });
      for (let at = 0; at < 150; at++) await ottla.cluster.produce({ topic: 'found', partition: 0,
        records: [{ key: 'k' + at, value: at === 7 ? 'needle 针' : 'hay', headers: [['n', String(at)]] }] });`);
    await tab.show('messages');
    await tab.has('#topic option', 'found');
    await tab.choose('#topic', 'found');
    await tab.fill('.records [name=text]', 'NEEDLE');
    await tab.driver.press('Enter');
    await tab.has('.records .quiet-words', '1 with this text, of 150 read');
    await tab.click('.record-table tbody tr', 'needle');
    await tab.click('.again button', 'Write it again');
    await tab.has('.produce .done', 'partition 0 at offset 150');
    await tab.until('both', `return root.querySelectorAll('.record-table tbody tr').length === 2`);
    await tab.look(`await ottla.cluster.produce({ topic: 'found', partition: 1, records: [{ value: 'hay' }] })`);
    await tab.has('.records .quiet-words', '2 with this text, of 152 read');
    await tab.click('.again button', 'Edit it first');
    await tab.until('the value to be there', `return root.activeElement?.value === 'needle 针'`);
    await tab.driver.press('End');
    await tab.driver.type('!');
    await tab.driver.press('Control+Enter');
    await tab.has('.produce .done', 'partition 0 at offset 151');
    const last = await tab.look(`
      const { batches } = await ottla.cluster.fetch({ topic: 'found', partition: 0, offset: 150n });
      const text = bytes => new TextDecoder().decode(bytes);
      return batches.flatMap(({ records }) => records.map(({ key, value, headers }) => [text(key), text(value), headers[0][0], text(headers[0][1])]));`);
    expect(last).toEqual([
      ['k7', 'needle 针', 'n', '7'],
      ['k7', 'needle 针!', 'n', '7'],
    ]);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('messages-found');

    // A field would drop the carriage return, and the record go under another key.
    await tab.look(
      `await ottla.cluster.produce({ topic: 'found', partition: 1, records: [{ key: 'k\\r', value: 'needle too' }] })`,
    );
    await tab.click('.record-table tbody tr', 'needle too');
    await tab.has('.again button:disabled', 'Edit it first');
  });

  test('a group is moved to earlier records after a preview, and deleted', async () => {
    await tab.look(`await ottla.cluster.createTopic({ name: 'read', partitions: 1 });
      for (let at = 0; at < 20; at++) await ottla.cluster.produce({ topic: 'read', partition: 0, records: [{ value: 'v' + at }] });`);
    await tab.show('groups');
    await tab.has('#topic option', 'read');
    await tab.choose('#topic', 'read');
    await tab.click('.groups button', 'Add a consumer of read');
    await tab.has('.group-offsets td:last-child', '20 of 20');
    await tab.click('.reset summary');
    await tab.has('.reset', 'Remove them first');
    await tab.click('.groups button', 'Remove one');
    await tab.has('.group .badge', 'Empty');
    await tab.choose('.reset [name=to]', 'shift');
    await tab.fill('.reset [name=by]', '-3');
    await tab.driver.press('Enter');
    await tab.has('.reset td', '→ 17');
    await tab.fill('.reset [name=by]', '-5');
    expect(await tab.look(`return root.querySelectorAll('.reset button.primary').length`)).toBe(0);
    await tab.driver.press('Enter');
    await tab.has('.reset td', '→ 15');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('groups-preview');
    await tab.click('.reset button.primary');
    await tab.has('.notice', 'Offsets of readers reset');
    await tab.has('.group .quiet-words', '5 records behind');
    await tab.click('.group button.danger');
    await tab.click('dialog button.danger');
    await tab.has('.notice', 'is deleted');
    await tab.has('.groups .empty');
  });

  test('the preview of a group that is deleted goes with it', async () => {
    await tab.look(`await ottla.cluster.createTopic({ name: 'twice', partitions: 1 });
      const admin = new ottla.cluster.client.Kafka().admin();
      for (const groupId of ['one', 'other'])
        await admin.setOffsets({ groupId, offsets: [{ topic: 'twice', partition: 0, offset: 0n }] });`);
    await tab.show('groups');
    await tab.has('.group + .group');
    await tab.click('.reset summary');
    await tab.click('.reset button', 'Preview');
    await tab.has('.reset td', '→ 0');
    await tab.click('.group button.danger');
    await tab.click('dialog button.danger');
    await tab.until('one to be left', `return root.querySelectorAll('.group').length === 1`);
    expect(await tab.look(`return root.querySelectorAll('.reset td').length`)).toBe(0);
  });

  test('a record that is written is on three brokers, and the page says why', async () => {
    await tab.look(`await ottla.cluster.createTopic({ name: 'seen', partitions: 1 })`);
    await tab.has('#topic option', 'seen');
    await tab.choose('#topic', 'seen');
    await tab.tabTo('#write');
    await tab.driver.press('Enter');
    await tab.until(
      'three replicas with a record',
      `const ends = [...root.querySelectorAll('.replicas [data-replica] .quiet-words')];
       return ends.length === 3 && ends.every(e => e.textContent.includes('end 1, watermark 1'));`,
    );
    await tab.tabTo('.replicas tbody button');
    await tab.driver.press('Enter');
    await tab.has('#why [data-cause=committed]', '1, 2, 3');
    await tab.screenshot('cluster-why');
  });
});
