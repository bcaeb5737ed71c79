/** Visitors' own code against the page's cluster, by kafkajs: under the page's headers, and from a host that sends none. */

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { cutOff, smallTargets } from './drive/legible.js';
import { serve, type StaticServer } from './drive/server.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const SOURCE = '#code-source';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;
  let bare: StaticServer;

  beforeAll(async () => {
    bare = await serve(PAGE, { isBare: true, isCached: true });
  });
  afterAll(() => bare.close());
  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/#live/code`);
    await tab.has(SOURCE);
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  /** In place of what is there, then started from the field. */
  async function run(source: string): Promise<void> {
    await tab.fill(SOURCE, source);
    await tab.driver.press('Control+Enter');
  }

  const note = (words: string) => tab.has('.said li:last-child .note', words);

  test('the examples write, read, make a topic and transfer', async () => {
    expect(await tab.text('.said')).not.toContain('Started');
    await tab.click('.code .primary');
    await tab.has('.said li', "topicName: 'greetings'");
    await note('Finished');
    expect(await tab.text('.said')).not.toContain('ERROR');
    await tab.screenshot('code-first');
    await tab.click('.examples button', 'Read as a group');
    await tab.click('.code .primary');
    for (const words of ['en Hello', 'fr Bonjour', 'zh 你好']) await tab.has('.said li', words);
    expect(await tab.text('.said')).not.toContain('Topic creation errors');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('code');
    await tab.click('.code .buttons button', 'Stop');
    await note('Stopped');
    await tab.click('.examples button', 'Make a topic');
    await tab.click('.code .primary');
    await tab.has('.said li', 'partitionId: 2');
    await note('Finished');
    await tab.click('.examples button', 'Transactions');
    await tab.click('.code .primary');
    await tab.has('.said li', '100 committed');
    await tab.has('.said li', '-1 aborted');
    await note('Finished');
  });

  test('an error names its line, and what was written before an example comes back', async () => {
    await run('const one = 1;\n\nthrow new TypeError("<b>no</b>\\u202e");');
    await tab.has('.said [data-kind="fault"]', 'TypeError: <b>no</b>\\u{202e}');
    await note('Ended by an error');
    await tab.click('.said button', 'Line 3');
    const selected = `const { value, selectionStart, selectionEnd } = root.querySelector('${SOURCE}'); return value.slice(selectionStart, selectionEnd)`;
    expect(await tab.look(selected)).toMatch(/^throw new TypeError/);
    await run('const two = 2;\nconst = 3;');
    await tab.has('.said [data-kind="fault"]', 'SyntaxError');
    await tab.has('.said button', 'Line 2');
    await tab.click('.examples button', 'Transactions');
    await tab.driver.press('Control+z');
    await tab.until('what was written', `return root.querySelector('${SOURCE}').value.startsWith('const two')`);
  });

  test('a value that is the library’s name stays as it is', async () => {
    await run(`console.log(String(Buffer.from('kafkajs')), typeof (await import('kafkajs')).Kafka);`);
    await note('Finished');
    expect(await tab.text('.said')).toContain('kafkajs function');
  });

  test('code that waits for signals and exits, as the examples of kafkajs do', async () => {
    await run(`process.on('SIGTERM', () => {}).once('SIGINT', () => {}); setInterval(() => {}, 99); process.exit(0);`);
    await tab.has('.said li:not(:first-child) .note');
    expect(await tab.text('.said')).toMatch(/^Started\s+Finished$/);
    await run('process.exit(1);');
    await note('Ended by an error');
  });

  test('what an example took the place of is there after a look at another screen', async () => {
    await tab.fill(SOURCE, '// mine');
    const belowLabel = `const field = root.querySelector(of);
      const { outlineWidth, outlineOffset } = getComputedStyle(field);
      const ring = field.getBoundingClientRect().top - parseFloat(outlineWidth) - parseFloat(outlineOffset);
      return ring - field.labels[0].getBoundingClientRect().bottom;`;
    expect(await tab.look(belowLabel, SOURCE), 'room above the ring of the focus').toBeGreaterThanOrEqual(2);
    await tab.click('.examples button', 'Make a topic');
    await tab.click('.examples button', 'Transactions');
    await tab.show('messages');
    await tab.show('code');
    expect(await tab.text('.examples')).toContain('Your earlier code');
    await tab.click('.examples button', 'Your earlier code');
    expect(await tab.look('return root.querySelector(of).value', SOURCE)).toBe('// mine');
  });

  test('an example that was edited does not take the place of what was set aside', async () => {
    for (const source of ['// mine', '// edited']) {
      await tab.fill(SOURCE, source);
      await tab.click('.examples button', 'Transactions');
    }
    await tab.click('.examples button', 'Your earlier code 2');
    expect(await tab.look('return root.querySelector(of).value', SOURCE)).toBe('// mine');
  });

  test('kafkajs finds what is set in its environment, and gives no advice about partitioners', async () => {
    await run(`new (require('kafkajs').Kafka)({ brokers: ['broker-1:9092'] }).producer();`);
    await note('Finished');
    expect(await tab.text('.said')).not.toContain('partitioner');
  });

  test('an endless loop is shown in part, and stopped by the keyboard', async () => {
    await run('for (let at = 0; ; at++) console.log(at);');
    await tab.has('.said li', '499');
    await tab.driver.press('Escape');
    await tab.tabTo('.code .buttons button:not(.primary)');
    await tab.driver.press('Enter');
    await note('Stopped');
    expect(await tab.look('return root.activeElement.matches(".code .primary")')).toBe(true);
  });

  test('the keyboard stays near Stop when a program ends by itself', async () => {
    await run(`const admin = new (require('kafkajs').Kafka)({ brokers: ['broker-1:9092'] }).admin();
      while (!(await admin.listTopics()).includes('end')) await new Promise(done => setTimeout(done, 100));
      await admin.disconnect();`);
    await tab.driver.press('Escape');
    await tab.tabTo('.code .buttons button:not(.primary)');
    await tab.look(`await (await ottla.ready).createTopic({ name: 'end' })`);
    await note('Finished');
    expect(await tab.look('return root.activeElement?.id')).toBe('code-keys');
  });

  test.each(['with', 'without'])(
    'code has neither the page, its storage nor the network, %s headers',
    async headers => {
      if (headers === 'without') await tab.open(`${bare.origin}/#live/code`);
      await tab.has(SOURCE);
      const names = ['document', 'fetch', 'indexedDB', 'caches', 'navigator', 'Worker', 'BroadcastChannel'];
      await run(`console.log(${names.map(name => `typeof ${name}`)});`);
      await tab.has('.said li', names.map(() => 'undefined').join(' '));
      await note('Finished');
    },
  );

  test('from a host without headers, in Chinese, on a phone', async () => {
    await tab.open(`${bare.origin}/#live/code`);
    await tab.has(SOURCE);
    await tab.driver.resize(360, 800);
    await tab.choose('#language', 'zh-Hans');
    await tab.click('.examples button', '写入消息');
    await tab.click('.code .primary', '运行');
    await note('已结束');
    await tab.click('.examples button', '以消费者组读取');
    await tab.click('.code .primary', '运行');
    await tab.has('.said li', 'zh 你好');
    expect(await violations(tab)).toEqual([]);
    expect(await cutOff(tab, '.said')).toEqual([]);
    expect(await smallTargets(tab)).toEqual([]);
    await tab.screenshot('code-zh-Hans-360');
  });
});
