/** The tour of the README, as its reader takes it: what is bold there is clicked here, in its order and in both languages. */

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { serve, type StaticServer } from './drive/server.js';
import type { Tab } from './drive/tab.js';

/** What is bold in it. */
type Step = string[];

function bold(readme: string): Step[] {
  const text = readFileSync(new URL(`../../../${readme}`, import.meta.url), 'utf8');
  const [, tour] = /\n## [^\n]*(?:tour|导览)\n(.*?)\n!\[/s.exec(text)!;
  return tour!
    .split(/\n\d\. /)
    .slice(1)
    .map(step => [...step.matchAll(/\*\*(.+?)\*\*/g)].map(found => found[1]!));
}

/** Records are written, their leader is killed, and it comes back. */
async function outliveLeader(tab: Tab, language: string, steps: [Step, Step, Step]): Promise<void> {
  const [[cluster, write], [kill], [why, again]] = steps;
  await tab.click('.screens a', cluster);
  for (let record = 0; record < 6; record++) await tab.click('main button', write);
  const replicas = (what: string, body: string, of?: unknown) =>
    tab.until<string>(
      what,
      `const on = [...root.querySelectorAll('[data-partition="0"] [data-replica]')]; ${body}`,
      of,
    );
  const hasBoth = `.every(one => /2\\D+2/.test(one.querySelector('.quiet-words').textContent))`;
  const first = await replicas(
    'two records of orders-0 on three brokers',
    `return on.length === 3 && on${hasBoth} && on.find(one => one.dataset.replica === 'leader').dataset.broker;`,
  );
  await tab.screenshot(`tour-written-${language}`);

  await tab.click(`#member-${first} button`, kill);
  await replicas(
    'another leader with both records',
    `const leads = on.filter(one => one.dataset.replica === 'leader' && one.dataset.broker !== of);
       return leads.length === 1 && leads${hasBoth};`,
    first,
  );
  await tab.click('[data-partition="0"] button', why);
  await tab.has('#why [data-cause=out] [data-cause=down]', `Broker ${first}`);
  await tab.screenshot(`tour-killed-${language}`);
  await tab.click(`#member-${first} button`, again);
  await replicas(
    'all of them in sync',
    `return on.every(one => /leader|in-sync/.test(one.dataset.replica)) && on${hasBoth}`,
  );
}

describe.each(BROWSERS)('in %s', (_, start) => {
  let server: StaticServer;

  beforeAll(async () => void (server = await serve(PAGE, { isCached: true })));
  afterAll(() => server.close());

  test.each(
    plainOnlyIn('en', [
      ['README.md', 'en'],
      ['README.zh-CN.md', 'zh-Hans'],
    ]),
  )('%s', async (readme, language) => {
    const [[make, create], second, third, fourth, [messages, bytes], [lab, open, run, copy], [lessons]] = bold(
      readme,
    ) as [Step, Step, Step, Step, Step, Step, Step];
    // Of its own: a first visitor finds no topic.
    const browser = await start();
    const tab = await browser.tab();
    await tab.driver.resize(1280, 900);
    await tab.open(`${server.origin}/`);
    await tab.choose('#language', language);

    await tab.click('main a', make);
    await tab.until('the name to be asked for', `return root.activeElement?.matches('[name=name]')`);
    await tab.driver.type('orders');
    await tab.click('main button', create);
    await tab.has('#topic-title', 'orders');

    await outliveLeader(tab, language, [second, third, fourth]);

    await tab.click('.screens a', messages);
    await tab.click('.record-table tbody tr');
    await tab.click('.record summary', bytes);
    await tab.has('.fields li', 'baseOffset');
    await tab.screenshot(`tour-bytes-${language}`);

    await tab.click('.homes a', lab);
    await tab.fill('[name=seed]', '42');
    await tab.click('main button', open);
    await tab.has('.lab-state', '42');
    await tab.click('.until button', run);
    await tab.has('.happened li[aria-selected=true]');
    await tab.click('main button', copy);
    await tab.until('the link', `return /[0-9]/.test(root.querySelector('#live-region').textContent)`);
    await tab.screenshot(`tour-lab-${language}`);

    await tab.click('.homes a', lessons);
    await tab.until('sixteen lessons', `return root.querySelectorAll('main a[href^="#lesson/"]').length === 16`);
    await tab.screenshot(`tour-lessons-${language}`);
    expect(tab.errors).toEqual([]);
    await browser.close();
  });
});
