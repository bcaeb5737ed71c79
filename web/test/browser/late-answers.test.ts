/** Visitors do not wait: what they do before an answer has come loses nothing, and no failure goes unseen. */

import { describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  /** The cluster's next such call is not answered until `refuse`. */
  const hold = (call: string) =>
    tab.look(
      `ottla.cluster[of] = () => new Promise((_, refuse) => {
         delete ottla.cluster[of];
         globalThis.refuse = refuse;
       });`,
      call,
    );
  const refuse = (code: string) => tab.look(`refuse(Object.assign(new Error(), { code: of }))`, code);

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.driver.resize(390, 800);
    await tab.open(`${origin}/`);
    await tab.look(`for (const name of ['t', 'u']) await (await ottla.ready).createTopic({ name, partitions: 1 })`);
  });

  test('a creation shows that it waits, and its failure on the screen that the visitor went to', async () => {
    await tab.show('topics');
    await hold('createTopic');
    await tab.fill('.create [name=name]', 'late');
    await tab.driver.press('Enter');
    await tab.until('progress', `return root.querySelector('.create .awaited').offsetHeight`);
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('awaited', false);
    await tab.show('cluster');
    await refuse('NOT_CONTROLLER');
    await tab.click('.notices li:has(code) button');
  });

  test('a double click adds partitions once', async () => {
    await tab.show('topics');
    await tab.click('#add-partitions button');
    await tab.has('.topic-head tbody tr:nth-child(2)');
    const second = `new MouseEvent('click', { detail: 2, cancelable: true })`;
    expect(await tab.look(`return root.querySelector('#add-partitions button').dispatchEvent(${second})`)).toBe(false);
  });

  test('a config that another client sets is shown, beside one that is being typed', async () => {
    const value = (name: string) => `root.querySelector('[name="${name}"]').value`;
    await tab.show('configs');
    await tab.fill('[name="retention.bytes"]', '123');
    await tab.look(`await ottla.cluster.alterConfigs('t', { 'retention.ms': '777777' })`);
    await tab.until('the new value', `return ${value('retention.ms')} === '777777'`);
    expect(await tab.look(`return ${value('retention.bytes')}`)).toBe('123');
  });

  test('a record that is tapped opens on the screen', async () => {
    await tab.look(
      `await ottla.cluster.produce({ topic: 't', partition: 0, records: Array(40).fill({ value: 'v' }) })`,
    );
    await tab.show('messages');
    await tab.has('.record-table tbody tr:nth-child(20)');
    await tab.look(`scrollTo(0, 0); root.querySelector('.record-table tbody tr').click()`);
    await tab.until(
      'it',
      `return root.querySelector('#record-title').getBoundingClientRect().bottom < innerHeight - 200`,
    );
  });

  test('who writes to a topic that goes is told so', async () => {
    await tab.fill('#produce-value', 'for t');
    await tab.look(`await ottla.cluster.deleteTopic('t')`);
    await tab.has('.notices', 'There is no topic t');
    expect(await tab.text('.produce header code')).toBe('u');
  });

  test('a producer that did not get its transactional id can try again', async () => {
    await tab.look(`
      const producers = Object.getPrototypeOf(new ottla.cluster.client.Kafka().producer());
      const { initTransactions } = producers;
      producers.initTransactions = async () => {
        producers.initTransactions = initTransactions;
        throw { code: 'REQUEST_TIMED_OUT', exception: 'TimeoutException' };
      };`);
    await tab.show('transactions');
    await tab.click('#start-producer');
    await tab.has('.writer .failure', 'TimeoutException');
    await tab.tabTo('[data-step=init]', 'back');
    await tab.driver.press('Enter');
    await tab.has('.writer[data-stage=ready]');
  });

  test('nothing is reset or deleted while it is exported', async () => {
    await tab.show('storage');
    await hold('export');
    await tab.click('.storage button', 'Export');
    await tab.has('#job');
    expect(await tab.look(`return root.querySelectorAll('.storage .danger:enabled').length`)).toBe(0);
    await refuse('aborted');
    await tab.has('.storage .danger:enabled');
  });

  test('a page that WebKit keeps for the way back holds no lock, and goes on where it was', async () => {
    const tell = (what: string) => tab.look(`dispatchEvent(new PageTransitionEvent(of, { persisted: true }))`, what);
    await tab.show('messages');
    await tell('pagehide');
    expect(await tab.look('return ottla.cluster === (await ottla.ready)')).toBe(true);
    await tab.look(`Object.defineProperty(navigator, 'vendor', { value: 'Apple Computer, Inc.' })`);
    // The second time it has only begun to start.
    for (const what of ['pagehide', 'pageshow', 'pagehide']) await tell(what);
    await tab.until('no lock', `return (await navigator.locks.query()).held.length === 0`);
    await tell('pageshow');
    await tab.has('.produce header code', 'u');
  });

  test('a group is not left out because its coordinator has died', async () => {
    const found = await tab.look(`
      const admin = new ottla.cluster.client.Kafka().admin();
      await admin.setOffsets({ groupId: 'g', offsets: [{ topic: 'u', partition: 0, offset: 0n }] });
      await ottla.cluster.killBroker((await admin.describeGroups())[0].coordinator);
      const ask = () => admin.describeGroups().catch(error => (error.retriable ? ask() : Promise.reject(error)));
      return (await ask()).map(({ id }) => id);`);
    expect([found, tab.errors]).toEqual([['g'], []]);
  });
});
