/** The console while the cluster is being broken: it answers truly, or says that it waits. */

import { afterEach, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { oneTab } from './drive/site.js';
import { spreadTopic } from './drive/spread.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(PAGE, startChromium, async (opened, { origin }) => {
  tab = opened;
  await tab.driver.resize(390, 800);
  await tab.open(`${origin}/#live/console`);
  await spreadTopic(tab, 'lone', 1);
  await tab.look(`
    const offsets = [0, 1, 2].map(partition => ({ topic: 'lone', partition, offset: 0n }));
    for (const groupId of ['g', 'h']) await new ottla.cluster.client.Kafka().admin().setOffsets({ groupId, offsets });`);
  await tab.click('.console input');
});
afterEach(() => expect(tab.errors).toEqual([]));

async function type(line: string): Promise<void> {
  await tab.driver.type(line);
  await tab.driver.press('Enter');
}

async function printed(line: string): Promise<string> {
  await type('clear');
  await tab.until('nothing', `return !root.querySelector('.said li')`);
  await type(line);
  await tab.has('.said li:is([data-kind=out], [data-kind=err])');
  await tab.has('.console button.primary', 'Run');
  return tab.text('.said');
}

test('a broker that does not hear the controller is not asked', async () => {
  const controller = await tab.until<number>(
    'a controller',
    `return (await ottla.cluster.standings()).find(({ quorum }) => quorum?.isController)?.id`,
  );
  const cut = (isCut: boolean) =>
    tab.look(`await ottla.cluster.cutLink(...of)`, [controller, (controller % 3) + 1, isCut]);
  await cut(true);
  expect(await printed('kafka-topics --create --topic newer --replication-factor 2')).toContain('Created topic');
  // A controller answers before the others have heard.
  await tab.until('the topic', `return (await ottla.cluster.topics()).some(({ name }) => name === 'newer')`);
  for (let run = 0; run < 3; run++) expect(await printed('kafka-topics --list')).toContain('newer');
  await cut(false);
});

test('a group is deleted just after its coordinator has died, and a partition without a leader hides no other', async () => {
  await tab.until(
    'all in sync',
    `return (await ottla.cluster.topics()).flatMap(({ partitions }) => partitions).every(({ leader, replicas, inSync }) => leader > 0 && inSync.length === replicas.length)`,
  );
  await tab.look(`
    const groups = await new ottla.cluster.client.Kafka().admin().describeGroups();
    await ottla.cluster.killBroker(groups.find(({ id }) => id === 'h').coordinator);`);
  expect(await printed('kafka-consumer-groups --delete --group h')).toContain('was successful');
  const offsets = await printed('kafka-get-offsets --topic lone');
  expect([offsets.match(/lone:\d:0/g)?.length, offsets.match(/Skip .* lone-\d/g)?.length]).toEqual([2, 1]);
  const rows = (await printed('kafka-consumer-groups --describe --group g')).matchAll(/lone +\d +0 +(\S)/g);
  expect([...rows].map(([, end]) => end).sort()).toEqual(['-', '0', '0']);
});

const pause = () => tab.look(`for (const id of [1, 2, 3]) await ottla.cluster.trouble(id, { isPaused: true })`);

test('who ends a command that waits is told that it may count all the same', async () => {
  await pause();
  await type('clear');
  await type('kafka-topics --create --topic perhaps');
  await tab.has('.said .note', 'No answer yet');
  await tab.driver.press('Control+c');
  await tab.has('.said .note', 'may have been stored');
  await tab.has('.console button.primary', 'Run');
});

test('it says that it waits, and that records were not answered when it was ended', async () => {
  await pause();
  await type('clear');
  await type('kafka-console-producer --topic lone');
  await tab.has('.said .note', 'Every line from here on');
  await type('unanswered');
  await tab.has('.said .note', 'No answer yet');
  await tab.driver.press('Control+c');
  await tab.has('.said .note', 'may have been stored');
  await tab.choose('#language', 'zh-Hans');
  await tab.has('.said .note', '可能已存储');
  expect(await violations(tab)).toEqual([]);
  await tab.screenshot('console-unanswered');
});
