/** A partition whose only replica is on a broker that has died: the page says what it does not know, and goes on. */

import { describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab } from './drive/site.js';
import { spreadTopic } from './drive/spread.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;
  let broker: number;

  const write = (partition: number, value: string) =>
    tab.look(`await ottla.cluster.produce({ topic: 'lone', partition: of[0], records: [{ value: of[1] }] })`, [
      partition,
      value,
    ]);

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await spreadTopic(tab, 'lone', 1);
    for (const partition of [0, 1, 2]) await write(partition, `in ${partition}`);
    await tab.look(
      `await new ottla.cluster.client.Kafka().admin().setOffsets({ groupId: 'g', offsets: [{ topic: 'lone', partition: 1, offset: 1n }] })`,
    );
    await tab.show('messages');
    await tab.has('.records .quiet-words', '3 records');
    broker = await tab.look(
      `return (await ottla.cluster.topics()).find(({ name }) => name === 'lone').partitions[1].leader`,
    );
    await tab.look(`await ottla.cluster.killBroker(of)`, broker);
  });

  test('the other partitions are read and followed, and it is named', async () => {
    await tab.has('.records .absent', 'Partition 1 has no leader');
    await tab.has('.records .quiet-words', '2 records, following');
    await write(0, 'meanwhile');
    await tab.has('.record-table .value', 'meanwhile');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('leaderless');
  });

  test('its figures are not known, and its topic has at least what the others have', async () => {
    await tab.show('topics');
    await tab.has('.topic-head tbody tr:nth-child(2)', 'not known');
    // The page asks for topics at intervals, and may not have heard of the third record yet.
    await tab.has('.topics tr:has([aria-current]) td', '≥\u00a03');
    expect(await tab.text('.topics tr:has([aria-current]) td')).toMatch(/^≥\s3$/);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('leaderless-topics');
    await tab.show('log');
    await tab.has('.log-segments [data-partition="0"] .pieces');
    expect(await tab.text('.log-segments [data-partition="1"]')).toContain('Not known');
    expect(await tab.look(`return root.querySelectorAll('.log-segments .pieces').length`)).toBe(2);
  });

  test('nor is it known how far a group is behind', async () => {
    await tab.show('groups');
    await tab.has('.group-offsets tbody tr:nth-child(2)', 'not known');
    await tab.has('.group .quiet-words', 'at least 3 records behind');
  });

  test('a record of it is not said to be missing, and is read when its broker is back', async () => {
    await tab.look('location.hash = of', '#live/messages/lone/1/0');
    await tab.has('.records [name=offset]');
    await tab.has('.records .quiet-words', '0 records');
    expect(await tab.text('.records')).not.toMatch(/No records here|no committed record/);
    await tab.look(`await ottla.cluster.startBroker(of)`, broker);
    await tab.has('.record-table .value', 'in 1');
    expect(await tab.text('.records')).not.toContain('no leader');
    expect(tab.errors).toEqual([]);
  });
});
