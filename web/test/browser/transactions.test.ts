/** Transactions on the page's own cluster: committed, aborted, and taken away from a zombie. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { cutOff } from './drive/legible.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

/** What a consumer of that level has of the record. */
const READ = `
  const row = [...root.querySelectorAll('.transaction-log tbody tr')].find(e => e.cells[1].textContent.trim().startsWith(of.value));
  return row?.querySelector('[data-level=' + of.level + ']').textContent.trim() === (of.isSeen ? of.value : of.not);`;

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await tab.has('.cluster-state', 'Cluster running');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  // The broker says the same as after a time-out, which would take a minute.
  test('no producer is blamed where the screen has started no later one', async () => {
    await tab.look(`await (await ottla.ready).createTopic({ name: 'late', partitions: 1 })`);
    await tab.show('transactions');
    await tab.choose('#topic', 'late');
    await tab.click('#start-producer');
    await tab.click('[data-stage=ready] [data-step=begin]');
    await tab.click('[data-stage=open] [data-step=send]');
    await tab.has('.transaction-log', 'A1');
    await tab.look(`
      const other = new ottla.cluster.client.Kafka().producer({ config: { 'transactional.id': 'page' } });
      await other.initTransactions();
      await other.disconnect();`);
    await tab.click('[data-step=commit]');
    await tab.has('[data-stage=fenced]', 'transaction.timeout.ms');
    await tab.screenshot('transactions-late');
  });

  // The flows below take a phone in Chinese, whose words are shorter.
  test('the button for a second producer fits a phone in English', async () => {
    await tab.look(`await (await ottla.ready).createTopic({ name: 'narrow', partitions: 1 })`);
    await tab.driver.resize(320, 900);
    await tab.show('transactions');
    await tab.choose('#topic', 'narrow');
    await tab.click('#start-producer');
    await tab.has('#start-producer', 'with the same id');
    expect(await cutOff(tab, '.none')).toEqual([]);
    await tab.screenshot('transactions-en-320');
  });

  for (const [language, width, words] of plainOnlyIn('zh-Hans', [
    ['en', 1280, { topic: 'payments', ready: 'ready', open: 'in a transaction', fenced: 'zombie', not: 'not seen' }],
    ['zh-Hans', 360, { topic: 'refunds', ready: '就绪', open: '事务进行中', fenced: '僵尸', not: '看不到' }],
  ]))
    test(`one commits, one aborts, and a zombie is fenced: ${language}, ${width} px`, async () => {
      await tab.look('await (await ottla.ready).createTopic({ name: of, partitions: 1 })', words.topic);
      await tab.choose('#language', language);
      await tab.driver.resize(width, 900);
      await tab.show('transactions', 'keyboard');
      await tab.choose('#topic', words.topic);
      const isSeen = (value: string, level: string, isSeen: boolean) =>
        tab.until(`${value} at ${level}: ${isSeen}`, READ, { value, level, isSeen, not: words.not });
      const press = async (producer: string, step: string) => {
        const button = `[data-producer=${producer}] [data-step=${step}]`;
        const hasFocus = await tab.look<boolean>('return root.activeElement?.matches(of) ?? false', button);
        // From the screen's title on: Firefox does not come back into a page whose end was passed.
        if (!hasFocus) await tab.look("root.querySelector('#screen-title').focus()");
        if (!hasFocus) await tab.tabTo(button);
        await tab.driver.press('Enter');
      };
      const isAt = (producer: string, stage: string) => tab.has(`[data-producer=${producer}] .badge`, stage);

      await tab.tabTo('#start-producer');
      await tab.driver.press('Enter');
      await isAt('A', words.ready);
      await press('A', 'begin');
      await isAt('A', words.open);
      await press('A', 'send');
      await isSeen('A1', 'read_uncommitted', true);
      await isSeen('A1', 'read_committed', false);
      await press('A', 'commit');
      await isSeen('A1', 'read_committed', true);
      await tab.has('.transaction-log strong', 'COMMIT');

      await isAt('A', words.ready);
      await press('A', 'begin');
      await isAt('A', words.open);
      await press('A', 'send');
      await isSeen('A2', 'read_uncommitted', true);
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`transactions-open-${language}-${width}`);

      await tab.click('#start-producer');
      await isAt('B', words.ready);
      await tab.has('.transaction-log strong', 'ABORT');
      await press('A', 'commit');
      await tab.has('[data-producer=A] .failure', 'ProducerFencedException');
      await tab.has('[data-producer=A]', words.fenced);
      expect(await tab.look(`return root.activeElement?.matches('[data-producer=A] h4')`)).toBe(true);
      await isSeen('A2', 'read_committed', false);
      await press('B', 'begin');
      await isAt('B', words.open);
      await press('B', 'send');
      await isSeen('B1', 'read_uncommitted', true);
      await press('B', 'abort');
      await tab.until(
        'two aborted records',
        `return root.querySelectorAll('tr[data-fate=abort]:not([data-marker])').length === 2`,
      );
      await isSeen('B1', 'read_committed', false);
      expect(await violations(tab)).toEqual([]);
      expect(await cutOff(tab, '.none')).toEqual([]);
      await tab.screenshot(`transactions-${language}-${width}`);

      // Who browses the messages is told what a marker is.
      await tab.show('messages');
      await tab.has('.record-table', 'COMMIT');
      await tab.has('.record-table', 'ABORT');
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`markers-${language}-${width}`);
    });
});
