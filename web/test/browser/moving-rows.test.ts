/** Rows come and go while somebody is on one of them by the keyboard: their Enter must not act on another. */

import { afterEach, beforeEach, expect, test } from 'vitest';
import { FAKE_PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let tab: Tab;

oneTab(FAKE_PAGE, startChromium, async (opened, site) => {
  tab = opened;
  await tab.open(`${site.origin}/#live/topics`);
  await tab.look('await page.ready');
});
// A new cluster takes a fraction of the time of a new tab.
beforeEach(async () => {
  await go('#live/topics');
  await tab.has('.topics');
  await tab.look(`
    const { session } = root.querySelector('ottla-life');
    await session.reset();
    for (const name of ['first', 'second', 'orders']) await page.cluster.createTopic({ name, partitions: 3 });
    await session.live.lookAtTopics();`);
});
afterEach(() => expect(tab.errors).toEqual([]));

const go = (hash: string) => tab.look('location.hash = of', hash);
const isGone = (selector: string) => tab.until(`${selector} to go`, 'return !root.querySelector(of)', selector);
const focus = (selector: string) =>
  tab.until(selector, 'const e = root.querySelector(of); e.focus(); return root.activeElement === e', selector);

async function expectFocus(selector: string): Promise<void> {
  const body = `const e = root.activeElement; return e?.matches(of) ? of : (e?.outerHTML ?? 'nowhere')`;
  expect(await tab.look(body, selector)).toBe(selector);
}

test('a topic keeps the focus when one above it goes, and hands it to no other', async () => {
  await focus('.topics tr:nth-child(2) .topic');
  await tab.look(`await page.cluster.deleteTopic('first')`);
  await isGone('.topics tr:nth-child(3)');
  await expectFocus('.topics tr:nth-child(1) .topic');
  await tab.look(`await page.cluster.deleteTopic('second')`);
  await isGone('.topics tr:nth-child(2)');
  await expectFocus('.topics .scroll');
});

test('what was about to be done to a topic that goes is not done to the next', async () => {
  await tab.has('#topic-title', 'first');
  await focus('#move [name=replicas]');
  await tab.driver.type('2');
  await focus('#delete-topic');
  await tab.look(`await page.cluster.deleteTopic('first')`);
  await tab.has('#topic-title', 'second');
  await expectFocus('#topic-title');
  expect(await tab.look(`return root.querySelector('#move [name=replicas]').value`)).toBe('');
});

/** Of the request list's. Lit marks where each row begins and ends; those of rows that went go with the next update. */
const strayMarks = () =>
  tab.look<number>(`
    const list = root.querySelector('ottla-request-list');
    list.requestUpdate();
    await list.updateComplete;
    const { childNodes, rows } = list.querySelector('tbody');
    return [...childNodes].filter(node => node instanceof Comment).length - 2 * rows.length;`);

test('a request that waits keeps the focus down to the last row, and rows that went leave nothing', async () => {
  const wait = (count: number) =>
    tab.look(
      `for (let at = 0; at < of; at++) void page.cluster.fetch({ topic: 'first', partition: 0, offset: 9n, maxWaitMs: 600_000 });`,
      count,
    );
  const row = (at: number) => `.requests tbody tr:nth-child(${at}) button`;
  // The page's own look at the topics would be a row in between.
  await tab.look(`const topics = await page.cluster.topics(); page.cluster.topics = async () => topics;`);
  await go('#live/request-path');
  await wait(1);
  await focus(row(1));
  const before = await strayMarks();
  await wait(1);
  await tab.has(row(2));
  await expectFocus(row(2));
  await focus(row(1));
  // Of all that were there it alone stays, which Lit does by moving it.
  await wait(11);
  await tab.has(row(12));
  await expectFocus(row(12));
  await tab.look(`await page.cluster.produce({ topic: 'first', partition: 0, records: [{ value: 'tea' }] })`);
  await isGone('.requests tbody button');
  await expectFocus('#requests-title');
  expect(await strayMarks()).toBe(before);
});

test('a partition keeps the focus while nobody tells of the one above it', async () => {
  await go('#live/cluster');
  await focus('[data-partition="1"] th button');
  await tab.look(`
    const { quorum } = page.cluster;
    const standings = quorum.standings.bind(quorum);
    quorum.standings = replicas => standings(replicas.slice(1));`);
  await isGone('[data-partition="0"]');
  await expectFocus('[data-partition="1"] th button');
});

test('a group’s last record keeps the focus when the group takes up another topic', async () => {
  const link = '.last-read[href^="#live/messages/orders/0/"]';
  await tab.look(`await page.cluster.produce({ topic: 'orders', partition: 0, records: [{ value: 'tea' }] })`);
  await go('#live/groups');
  await focus(link);
  await tab.look(`
    page.cluster.client.groups[0].offsets.push({ topic: 'first', partition: 0, offset: 1n });
    await root.querySelector('ottla-group-card').grouping.look();`);
  await tab.has('.group-offsets', 'first-0');
  await expectFocus(link);
});

test('the focus stays by a group whose controls go, and goes to no other group with it', async () => {
  const become = (groups: string) =>
    tab.look(`
      const { client } = page.cluster;
      const busy = (globalThis.busy ??= client.groups[0]);
      const idle = { ...busy, members: [] };
      client.groups = [${groups}, { ...idle, id: 'next' }];
      await root.querySelector('ottla-group-card').grouping.look();`);
  await go('#live/groups');
  await tab.has('.group');
  // Both are only there while it has no members.
  for (const control of ['.danger', '.reset select']) {
    await become('idle');
    await tab.look(`root.querySelector('.reset').open = true`);
    await focus(`.group:first-of-type ${control}`);
    await tab.driver.press('Shift');
    await become('busy');
    await isGone(`.group:first-of-type ${control}`);
    await expectFocus('.group:first-of-type h3');
  }
  await become('...[]');
  await isGone('.group:nth-of-type(2)');
  await expectFocus('#screen-title');
});

test('a config that goes with its value hands neither its button nor what was typed to the next', async () => {
  await tab.look(`
    const set = new Set(['preallocate', 'index.interval.bytes']);
    page.cluster.configs = async () => [...set].map(name => ({ name, value: '1', source: 'DYNAMIC_TOPIC_CONFIG' }));
    page.cluster.alterConfigs = async (_, edits) => Object.keys(edits).forEach(name => set.delete(name));`);
  await go('#live/configs');
  await tab.until('the configs', `return (root.querySelector('.settings .more').open = true)`);
  await focus('[name=preallocate]');
  await tab.driver.type('7');
  await focus('[name=preallocate] + button');
  await tab.driver.press('Enter');
  await isGone('[name=preallocate]');
  const next = `const e = root.querySelector('.entry'); return [e.matches(':focus-within'), e.querySelector('input').value]`;
  expect(await tab.look(next)).toEqual([false, '1']);
  await expectFocus('#screen-title');
});

test('the focus stays by a config that is saved, and by one that is back at its default', async () => {
  await tab.look(`
    let entry = { name: 'retention.ms', value: '1', source: 'DYNAMIC_TOPIC_CONFIG' };
    page.cluster.configs = async () => [entry];
    page.cluster.alterConfigs = async (_, { [entry.name]: value }) => {
      entry = value === null ? { ...entry, value: '9', source: 'DEFAULT_CONFIG' } : { ...entry, value };
    };`);
  await go('#live/configs');
  await focus('.entry input');
  await tab.driver.type('7');
  await focus('.settings .primary');
  await tab.driver.press('Enter');
  await tab.has('.notice', 'saved');
  await expectFocus('.settings .primary');
  await focus('.entry button');
  await tab.driver.press('Enter');
  await isGone('.entry button');
  await expectFocus('.entry label');
});

test('a failure that has just come is not dismissed in the place of the one that was read', async () => {
  const fail = (code: string) => tab.look(`root.querySelector('ottla-notice-list').notices.failed({ code: of })`, code);
  await fail('INVALID_CONFIG');
  await focus('.notice button');
  await fail('REQUEST_TIMED_OUT');
  await tab.has('.notice', 'REQUEST_TIMED_OUT');
  await tab.driver.press('Enter');
  await isGone('.notice:nth-child(2)');
  expect(await tab.text('.notice')).toContain('REQUEST_TIMED_OUT');
  await expectFocus('.notices');
});

test('news leaves the answer where it is, and the next news the focus', async () => {
  const notices = `root.querySelector('ottla-notice-list').notices`;
  const announce = async (leaders: string) => {
    await tab.look(`${notices}.announce('notice.elected', { leaders: of })`, leaders);
    await tab.has('.notice[data-kind=news]', leaders);
  };
  await tab.look(`${notices}.say('notice.imported')`);
  await focus('.notice[data-kind=done] button');
  await announce('orders-0');
  await expectFocus('.notice[data-kind=done] button');
  await focus('.notice[data-kind=news] button');
  await announce('orders-1');
  await expectFocus('.notice[data-kind=news] button');
  await tab.driver.press('Enter');
  await isGone('.notice[data-kind=news]');
  await tab.has('.notice[data-kind=done]');
});

test('one Enter too many closes no second branch', async () => {
  await go('#lab');
  await tab.until('the Lab', `await root.querySelector('ottla-open-form').lab.openSeed('42'); return true`);
  await tab.look(`for (const _ of [1, 2]) await root.querySelector('ottla-open-form').lab.fork()`);
  await focus('[data-branch="1"] button:last-child');
  await tab.driver.press('Enter');
  await isGone('[data-branch="1"]');
  await expectFocus('#branches-title');
});
