/** What the page says of requests is so, whatever happened before somebody looked. */

import { afterEach, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab } from './drive/site.js';
import { spreadTopic } from './drive/spread.js';
import type { Tab } from './drive/tab.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.driver.resize(1280, 900);
    await tab.open(`${origin}/#live/request-path`);
    await spreadTopic(tab, 't', 3);
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  const ask = (request: number[], broker?: number) =>
    tab.look(`const connection = await ottla.cluster.connect(${broker});
      connection.send(Uint8Array.of(0, 0, 0, ${request.length}, ${request.join()}));
      await connection[Symbol.asyncIterator]().next();
      connection.close();
      // More than the clocks of two Workers differ by.
      await new Promise(later => setTimeout(later, 50));`);
  /** An ApiVersions of version 0, which no client of the page sends. */
  const greet = (broker?: number) => ask([0, 18, 0, 0, 0, 0, 0, 1, 0, 0], broker);

  test('one with acks=0 is done though it is never answered', async () => {
    await tab.look(`await ottla.cluster.produce({ topic: 't', partition: 0, acks: 0, records: [{ value: 'a' }] })`);
    await tab.has('.requests td', 'no answer');
  });

  // P6.
  test('one that the controller refuses is refused at the broker that was asked, too', async () => {
    const header = [0, 19, 0, 2, 0, 0, 0, 1, 0, 0];
    const topic = [0, 1, 't'.charCodeAt(0), 0, 0, 0, 1, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0];
    const createTopics = [...header, 0, 0, 0, 1, ...topic, 0, 0, 0x75, 0x30, 0];
    const outcomes = `[...root.querySelectorAll('.requests tbody tr')]
      .filter(row => row.textContent.includes('CreateTopics v2')).map(row => row.cells[1].textContent.trim())`;
    for (const broker of [1, 2, 3]) await ask(createTopics, broker);
    await tab.until('three answers', `return ${outcomes}.filter(outcome => /[✓✕]/.test(outcome)).length === 3`);
    expect(await tab.look(`return ${outcomes}`)).toEqual(Array(3).fill('✕ TOPIC_ALREADY_EXISTS'));
    await tab.screenshot('requests-refused');
  });

  test('one of a transaction has its name, and an error that passes is said to', async () => {
    // An EndTxn of version 0 for the id "w", which has no coordinator yet.
    await ask([0, 26, 0, 0, 0, 0, 0, 1, 0, 0, 0, 1, 'w'.charCodeAt(0), ...Array<number>(10).fill(0), 1]);
    const row = `[...root.querySelectorAll('.requests tbody tr')].find(row => row.textContent.includes('EndTxn v0'))`;
    const outcome = await tab.until<string>(
      'its answer',
      `return ${row}.querySelector('.outcome:has(code)').innerText`,
    );
    expect(outcome.trim()).toBe('✕ NOT_COORDINATOR\nmay be asked again');
    const hidden = `const { scrollWidth, clientWidth } = root.querySelector('.requests .scroll'); return scrollWidth - clientWidth`;
    expect(await tab.look(hidden)).toBe(0);
    await tab.screenshot('requests-retriable');
  });

  test('who comes late to the metrics does not have followers counted as consumers', async () => {
    const now = (metric: string) =>
      `[...root.querySelectorAll('[aria-labelledby="metric-${metric}"] .metric-now strong')].map(e => Number(e.textContent))`;
    await tab.show('metrics');
    await tab.until('followers that fetch', `return ${now('followerFetches')}.filter(rate => rate > 0).length === 3`);
    expect(await tab.look(`return ${now('consumerFetches')}`)).toEqual([0, 0, 0]);
  });

  test('those of a broker that has started again stand in the order in which they came', async () => {
    await tab.show('request-path');
    await tab.look('await ottla.cluster.killBroker(2); await ottla.cluster.startBroker(2);');
    for (const broker of [1, 2, 3]) await greet(broker);
    const brokers = `[...root.querySelectorAll('.requests tbody th')].flatMap(e => /ApiVersions v0\\D+(\\d)/.exec(e.textContent)?.[1] ?? [])`;
    await tab.until('the newest first', `return ${brokers}.join() === '3,2,1'`);
    await tab.screenshot('requests-after-restart');
  });

  test('the list of topics does not ask for their configs with each record that comes', async () => {
    await tab.show('topics');
    await tab.has('.topics td', 'delete');
    const { asked, seconds } = await tab.look<{ asked: number; seconds: number }>(`const { cluster } = ottla;
      const DESCRIBE_CONFIGS = 32;
      const next = {};
      const count = async () => {
        let asked = 0;
        for (const broker of [1, 2, 3])
          for (let trace; (trace = await cluster.trace(broker, next[broker])).events.length > 0; next[broker] = trace.next)
            asked += trace.events.filter(event => Number(event.api_key) === DESCRIBE_CONFIGS).length;
        return asked;
      };
      const began = performance.now();
      await count();
      for (let sent = 0; sent < 10; sent++) {
        await cluster.produce({ topic: 't', partition: 0, records: [{ value: 'a' }] });
        await new Promise(later => setTimeout(later, 200));
      }
      return { asked: await count(), seconds: (performance.now() - began) / 1000 };`);
    expect(asked).toBeLessThan(2 + seconds / 5);
  });

  test('one for any broker does not go to a paused one', async () => {
    await tab.look('await ottla.cluster.trouble(1, { isPaused: true })');
    for (let asked = 0; asked < 3; asked++) await greet();
  });
});
