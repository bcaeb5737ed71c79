/**
 * Other people's records, and names of clients and groups, on every screen of the page: shown as text that neither hides nor
 * acts, under the security policy, and without a word to anybody but the page's own host.
 */

import { describe, expect, test } from 'vitest';
import { SCREENS } from '../../src/internal/screen/screens.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { PRELUDE } from './page/prelude.js';

/** Each of these would run, load, hide or reorder something if it reached the page as anything but text. */
const HOSTILE = [
  '<img src=x onerror="window.hit=1">',
  '<script src="https://example.org/x.js"></script><style>*{display:none}</style>',
  '"><svg onload="window.hit=1"><a href="javascript:window.hit=1">',
  '${window.hit=1}{{window.hit=1}}',
  'left\u202eright\u2066\u200b\ufeff',
  '\u0000\u0007\u001b[31m\u0085\u2028',
];
/** As large as a record may be with Kafka's own settings. */
const MEGABYTE = 1_000_000;
const INVISIBLE = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/;

/** What is there of a group with a member, of transactions, and records of a megabyte between the others. */
const FILL = `${PRELUDE}
  const { hostile, megabyte } = of;
  await first.createTopic({ name: 'strange', partitions: 1 });
  const keep = record => first.produce({ topic: 'strange', partition: 0, records: [record] });
  for (const text of hostile) await keep({ key: text, value: text, headers: [[text, text]] });
  await keep({ key: 'large', value: '<b>\\u202e'.repeat(megabyte / 6) });
  await keep({ key: 'long', value: 'a'.repeat(megabyte) });
  // What hides comes first: names are cut short.
  const name = hostile.toReversed().join(' ');
  const kafka = new first.client.Kafka({ clientId: name });
  const consumer = kafka.consumer({ groupId: name });
  await consumer.subscribe({ topics: ['strange'], fromBeginning: true });
  let had = 0;
  await consumer.run({ eachMessage: () => void had++ });
  const producer = kafka.producer({ config: { 'transactional.id': name } });
  await producer.initTransactions();
  await producer.beginTransaction();
  await producer.send({ topic: 'strange', messages: [{ key: name, value: name }] });
  await producer.commitTransaction();
  while (had <= hostile.length + 2) await rest(20);`;

describe.each(BROWSERS)('in %s', (_, start) => {
  let site: Site;
  let tab: Tab;

  oneTab(PAGE, start, async (opened, on) => {
    [tab, site] = [opened, on];
    await tab.driver.resize(1280, 900);
    await tab.open(`${site.origin}/`);
    await tab.has('.cluster-state', 'Cluster running');
    await tab.look(FILL, { hostile: HOSTILE, megabyte: MEGABYTE });
  });

  async function isHarmless(where: string): Promise<void> {
    const { words, acted } = await tab.look<{ words: string; acted: unknown[] }>(
      `return {
         words: root.querySelector('main').innerText,
         acted: [window.hit ?? 0, root.querySelectorAll('img, script, iframe, a[href^=java], [onerror], [onload], style').length],
       };`,
    );
    const hidden = words.search(INVISIBLE);
    expect([where, hidden < 0 ? '' : encodeURI(words.slice(Math.max(0, hidden - 40), hidden + 9))]).toEqual([
      where,
      '',
    ]);
    expect([where, ...acted]).toEqual([where, 0, 0]);
  }

  test('records are shown as they are, a megabyte cut short, and each opens', async () => {
    await tab.show('messages');
    await tab.choose('#topic', 'strange');
    await tab.has('.record-table td', 'large');
    await tab.has('.record-table td', 'onerror');
    const rows = await tab.look<number>(`return root.querySelectorAll('.record-table tbody tr').length`);
    expect(rows).toBeGreaterThanOrEqual(HOSTILE.length + 3);
    for (let row = 1; row <= rows; row++) {
      await tab.click(`.record-table tbody tr:nth-child(${row})`);
      await tab.has(`.record-table tbody tr:nth-child(${row})[aria-selected=true]`);
      if (row === 1) await tab.click('.record summary');
      await tab.has('.fields li', 'baseOffset');
      await isHarmless(`record ${row}`);
    }
    expect((await tab.text('main')).length).toBeLessThan(100_000);
    await tab.screenshot('strangers-messages');
  });

  test('of 50,000 headers the first are drawn, and the others counted', async () => {
    await tab.look(`await ottla.cluster.createTopic({ name: 'heads' });
      const headers = Array(50_000).fill(['a', 'b']);
      await ottla.cluster.produce({ topic: 'heads', partition: 0, records: [{ headers }] });`);
    await tab.show('messages');
    await tab.choose('#topic', 'heads');
    await tab.click('.record-table td', 'and 49,992 more');
    await tab.has('.record', 'and 49,900 more');
    if (!(await tab.look('return root.querySelector(".record details").open'))) await tab.click('.record summary');
    await tab.has('.fields li', 'headerKey');
    expect(await tab.look('return root.querySelectorAll("*").length')).toBeLessThan(5_000);
    await tab.screenshot('strangers-headers');
    await tab.look(`await ottla.cluster.deleteTopic('heads')`);
  });

  test('a fetch of a few kilobytes does not unpack all that they hold', async () => {
    const given = await tab.look(`${PRELUDE}
      const cluster = await Cluster.start({ storage: 'memory', brokers: 1 });
      const place = { topic: 'zeros', partition: 0 };
      await cluster.createTopic({ name: place.topic });
      const records = [{ value: new Uint8Array(1_000_000) }];
      for (let sent = 0; sent < 20; sent++) await cluster.produce({ ...place, records, compression: 'zstd' });
      const fetched = [await cluster.fetch({ ...place, offset: 0n }), await cluster.fetch({ ...place, offset: 17n })];
      cluster.kill();
      return fetched.map(({ batches }) => batches.length);`);
    expect(given).toEqual([17, 3]);
  });

  test('the longest name of a topic makes no screen wider than a phone', async () => {
    const name = 'w'.repeat(249);
    await tab.look('await ottla.cluster.createTopic({ name: of })', name);
    await tab.driver.resize(360, 780);
    await tab.choose('#topic', name);
    const wide = [];
    for (const { id } of SCREENS) {
      await tab.show(id);
      if (id === 'producer') await tab.click('.naming').then(() => tab.has('.answers li', name));
      if (id === 'transactions') await tab.has('#transactions-log', name);
      if (await tab.look('return document.documentElement.scrollWidth > innerWidth')) wide.push(id);
      await tab.screenshot(`longest-name-${id}`);
    }
    await tab.look('await ottla.cluster.deleteTopic(of)', name);
    await tab.driver.resize(1280, 900);
    expect(wide).toEqual([]);
  });

  test('no screen lets them act, break the policy, or call anybody else', async () => {
    for (const { id } of SCREENS) {
      await tab.show(id);
      if (id === 'groups') await tab.has('.group h3', '<svg onload');
      await isHarmless(id);
      await tab.screenshot(`strangers-${id}`);
    }
    await tab.show('console');
    await tab.fill('.console input', 'kafka-console-consumer --topic strange --from-beginning --max-messages 8');
    await tab.driver.press('Enter');
    await tab.has('.said li', 'Processed a total of 8 messages');
    await isHarmless('what the console printed');
    await tab.show('code');
    await tab.click('.code .primary');
    await tab.has('.said li:last-child .note', 'Finished');
    for (const home of ['#lab', '#lessons']) {
      await tab.look('location.hash = of', home);
      await tab.until(
        home,
        `return root.querySelector('[data-home=' + of + '] main')?.childElementCount > 0`,
        home.slice(1),
      );
    }
    expect(tab.requests.filter(url => !/^(data|blob):/.test(url) && !url.startsWith(`${site.origin}/`))).toEqual([]);
    expect(tab.errors).toEqual([]);

    // Reports come in their order: whoever hears of this one has heard of all before it.
    await tab.look(`await fetch('https://example.org/').catch(() => undefined)`);
    const told = expect.poll(() => site.reports, { timeout: 20_000 });
    await told.toEqual([expect.stringContaining('https://example.org')]);
  });
});
