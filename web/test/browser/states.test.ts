/** States that a real cluster is only in when something breaks: the page must say what happened and what to do. */

import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { FAKE_PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let site: Site;
let tab: Tab;

eachTab(FAKE_PAGE, startChromium, async (opened, on) => void ([tab, site] = [opened, on]));
afterEach(() => expect(tab.errors).toEqual([]));

async function openPage(query = ''): Promise<void> {
  await tab.open(`${site.origin}/${query}`);
  if (!query) await tab.has('.cluster-state', 'Cluster running');
}

describe('a second tab', () => {
  test('is asked what it wants, from the keyboard', async () => {
    await openPage('?refuse=in-use');
    await tab.has('#life-title', 'open in another tab');
    expect(await tab.look('return root.activeElement.textContent')).toContain('Open a copy');
    expect(await violations(tab)).toEqual([]);
    await tab.driver.press('Enter');
    await tab.has('.cluster-state', 'default-copy-1');
  });

  test('that only looks cannot write', async () => {
    await openPage('?refuse=in-use');
    await tab.click('button', 'Read only');
    await tab.has('.banner', 'Nothing can be written');
    await tab.show('topics');
    expect(await tab.look('return root.querySelector("[name=name]") === null')).toBe(true);
    await tab.show('messages');
    expect(await tab.look('return root.querySelector(".produce form") === null')).toBe(true);
    expect(await tab.look('return root.querySelector(".switch").disabled')).toBe(true);
    await tab.show('storage');
    await tab.has('button:disabled', 'Import');
  });
});

test('a start that fails says why, and can be tried again', async () => {
  await openPage('?refuse=no-storage');
  await tab.has('.alarm', 'gives the page no storage');
  await tab.click('button', 'Start again');
  await tab.has('.cluster-state', 'Cluster running');
});

test('a worker that dies is started again once, and the page says so', async () => {
  await openPage();
  await tab.look(
    `door.started[0].cluster.end({ reason: 'panicked', message: 'assertion failed: the watermark fell' })`,
  );
  await tab.has('.notice', 'the watermark fell');
  await tab.has('.cluster-state', 'Cluster running');
  await tab.has('#live-region', 'started again');
  await tab.look(`door.started[1].cluster.end({ reason: 'panicked', message: 'once more' })`);
  await tab.has('.alarm', 'once more');
});

test('a log dir without room says what to do, and takes records again once it is open', async () => {
  await openPage();
  await tab.look(`door.started[0].cluster.change({ state: 'read-only', why: 'no-space' })`);
  await tab.has('.banner.alarm', 'no room is left');
  await tab.has('.banner.alarm', 'lower a topic’s retention');
  expect(await violations(tab)).toEqual([]);
  await tab.click('.banner button');
  await tab.until('the banner to go', `return !root.querySelector('.banner.alarm')`);
});

test('configs that could not be read come when they can, and until then there is nothing to save', async () => {
  await openPage();
  await tab.look(`await page.cluster.createTopic({ name: 't' });
    page.cluster.failing.set('configs', { code: 'REQUEST_TIMED_OUT' });`);
  await tab.show('configs');
  await tab.has('.settings .failure', 'REQUEST_TIMED_OUT');
  expect(await tab.text('.settings')).not.toContain('Save');
  await tab.look(`page.cluster.failing.clear()`);
  await tab.has('.settings [name="retention.ms"]');
  expect(await tab.text('.settings')).not.toContain('REQUEST_TIMED_OUT');
});

test('a read that has failed is not called empty, and is made again when brokers change', async () => {
  await openPage();
  await tab.look(`await page.cluster.createTopic({ name: 't' });
    await page.cluster.produce({ topic: 't', partition: 0, records: [{ value: 'kept' }] });
    await page.cluster.killBroker(3);
    page.cluster.failing.set('fetch', { code: 'REQUEST_TIMED_OUT' });`);
  await tab.show('messages');
  await tab.has('.records .failure', 'REQUEST_TIMED_OUT');
  expect(await tab.text('.records')).not.toContain('No records here');
  await tab.look(`page.cluster.failing.clear(); await page.cluster.startBroker(3);`);
  await tab.has('.record-table .value', 'kept');
});

describe('under the next topic nothing is left', () => {
  const count = (selector: string) => tab.look('return root.querySelectorAll(of).length', selector);

  beforeEach(async () => {
    await openPage();
    await tab.look(`for (const name of ['first', 'next']) {
      await page.cluster.createTopic({ name });
      await page.cluster.produce({ topic: name, partition: 0, records: [{ value: name }] });
    }`);
    await tab.show('messages');
    await tab.has('.record-table .value', 'first');
  });

  test('of where a record was stored', async () => {
    await tab.click('.produce button.primary');
    await tab.has('.produce .done');
    await tab.choose('#topic', 'next');
    await tab.has('.record-table .value', 'next');
    expect(await count('.produce .done')).toBe(0);
  });

  test('of the offset that was read from', async () => {
    await tab.choose('.records [name=from]', 'offset');
    await tab.choose('#topic', 'next');
    await tab.has('.record-table .value', 'next');
    expect(await tab.look(`return root.querySelector('.records [name=from]').value`)).toBe('newest');
  });

  test('of a deletion that takes long, which is shown until it ends', async () => {
    await tab.look(`page.cluster.deleteTopic = () => new Promise((_, refuse) => (globalThis.refuse = refuse))`);
    await tab.show('topics');
    await tab.click('#delete-topic');
    await tab.click('dialog button.danger');
    await tab.has('.topic-head label progress');
    await tab.click('button.topic', 'next');
    await tab.has('#topic-title', 'next');
    expect(await count('.topic-head progress')).toBe(0);
    await tab.click('button.topic', 'first');
    await tab.has('.topic-head label progress');
    await tab.look(`refuse({ code: 'REQUEST_TIMED_OUT' })`);
    await tab.has('.topic-head .failure');
    expect(await count('.topic-head progress')).toBe(0);
  });

  test('of what was refused', async () => {
    await tab.look(`page.cluster.failing.set('deleteTopic', { code: 'REQUEST_TIMED_OUT' })`);
    await tab.show('topics');
    await tab.click('#delete-topic');
    await tab.click('dialog button.danger');
    await tab.has('.topic-head .failure');
    await tab.click('button.topic', 'next');
    await tab.has('#topic-title', 'next');
    expect(await count('.topic-head .failure')).toBe(0);
  });
});

test('Kafka’s refusal of a name is told in words, beside the field', async () => {
  await openPage();
  await tab.show('topics');
  await tab.fill('[name=name]', 'no spaces');
  await tab.driver.press('Enter');
  await tab.has('#create-failure', 'INVALID_TOPIC_EXCEPTION');
  await tab.has('#create-failure', '1 to 249 letters');
  expect(await tab.look('return root.querySelector("[name=name]").getAttribute("aria-invalid")')).toBe('true');
});

test('an Enter that ends a composition sends nothing', async () => {
  await openPage();
  await tab.show('topics');
  await tab.fill('[name=name]', 'zhuti');
  const isPrevented = await tab.look(
    `const event = new KeyboardEvent('keydown', { key: 'Enter', isComposing: true, bubbles: true, cancelable: true, composed: true });
     return !root.querySelector('[name=name]').dispatchEvent(event);`,
  );
  expect(isPrevented).toBe(true);
});

/** Each of these would run, hide or reorder something if it reached the page as anything but text. */
const HOSTILE = [
  '<img src=x onerror="window.hit=1">',
  '<script>window.hit=1</script>',
  '"><svg onload="window.hit=1">',
  'javascript:window.hit=1',
  '${window.hit=1}{{window.hit=1}}',
  'left\u202eright\u2066\u200b',
  '\u0000\u001b[31m\u0085',
];

test('hostile text is shown and does nothing, wherever it comes from', async () => {
  await openPage();
  await tab.look(
    `const cluster = page.cluster;
     await cluster.createTopic({ name: 't', partitions: 1 });
     for (const text of of) await cluster.produce({ topic: 't', partition: 0, records: [{ key: text, value: text, headers: [[text, text]] }] });`,
    HOSTILE,
  );
  await tab.show('messages');
  await tab.has('.record-table td', 'onerror');
  for (let row = 1; row <= HOSTILE.length; row++) await tab.click(`.record-table tbody tr:nth-child(${row})`);
  await tab.look(`door.started[0].cluster.end({ reason: 'panicked', message: of.join(' ') })`, HOSTILE);
  await tab.has('.notice', 'onerror');
  expect(
    await tab.look('return [window.hit ?? 0, root.querySelectorAll("img, script, [onerror], [onload]").length]'),
  ).toEqual([0, 0]);
  expect(await tab.text('.notice')).not.toMatch(/[\u202e\u2066\u200b\u0000\u001b\u0085]/);
});
