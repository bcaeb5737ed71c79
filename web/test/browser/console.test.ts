/** The console, on the real engine, by the keyboard. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { cutOff, smallTargets } from './drive/legible.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const LINE = '.console input';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/#live/console`);
    await tab.has(LINE);
    await tab.click(LINE);
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  async function type(line: string): Promise<void> {
    await tab.driver.type(line);
    await tab.driver.press('Enter');
  }

  /** By the keys: Firefox lets a script write to the clipboard only for a few seconds after one was pressed. */
  async function copy(lines: string): Promise<void> {
    await tab.look(
      `const field = document.body.appendChild(document.createElement('textarea'));
       field.value = of;
       // The field's own value has lost its carriage returns.
       field.addEventListener('copy', event => {
         event.clipboardData.setData('text/plain', of);
         event.preventDefault();
       });
       field.focus();
       field.select();`,
      lines,
    );
    await tab.driver.press('Control+c');
    await tab.look(`document.querySelector('body > textarea').remove(); root.querySelector(of).focus();`, LINE);
  }

  const ended = () => tab.has('.console button.primary', 'Run');

  test('consumers find their topics by an expression that the browser would never be done with', async () => {
    await tab.look(`
      for (const topic of ['a'.repeat(60), 'tea']) {
        await (await ottla.ready).createTopic({ name: topic, partitions: 1 });
        await ottla.cluster.produce({ topic, partition: 0, records: [{ value: 'of ' + topic }] });
      }`);
    await type(`kafka-console-consumer --include '(.*)*x|tea' --from-beginning --max-messages 1`);
    await tab.has('.said li', 'Processed a total of 1 messages');
    await tab.has('.said li[data-kind="record"]', 'of tea');
    await ended();
    await type(`kcat -G readers -X auto.offset.reset=earliest -c 1 -f 'read %s' '^(.*)*x|te'`);
    await tab.has('.said li', 'read of tea');
    await ended();
    await type(`kafka-topics --list --topic '(?!__).*'`);
    await tab.has('.said .note', 'no looking ahead');
    await tab.choose('#language', 'zh-Hans');
    await tab.has('.said .note', '请换一种写法：(?!__).*');
    await tab.choose('#language', 'en');
  });

  test('a topic is made, written to, read and described', async () => {
    await type('kafka-topics.sh --create --topic typed --partitions 2 --replication-factor 3');
    await tab.has('.said li', 'Created topic typed.');
    await type(
      'kafka-console-producer --topic typed --reader-property parse.key=true --reader-property key.separator=:',
    );
    await tab.has('.said .note', 'Every line from here on');
    await type('k1:first');
    await type('k1:<b>second\u202e</b>');
    await tab.driver.press('Control+d');
    await ended();
    await type('kafka-console-consumer --topic typed --from-beginning --formatter-property print.key=true');
    await tab.has('.said li[data-kind="record"]', 'k1\tfirst');
    await tab.has('.said li[data-kind="record"]', 'k1\t<b>second\\u{202e}</b>');
    await tab.driver.press('Control+c');
    await tab.has('.said li', 'Processed a total of 2 messages');
    await ended();
    await type('kcat -C -t typed -e -f "%t %o %k %s"');
    await tab.has('.said li', 'typed 0 k1 first');
    await tab.has('.said li', ': exiting');
    await type('kafka-topics --describe --topic typed');
    await tab.has('.said li', 'Topic: typed\tPartition: 1\tLeader: ');
    await type('kafka-metadata-quorum describe --status');
    await tab.has('.said li', 'CurrentVoters:          [{"id": 1');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('console');
  });

  test('kcat reads what is committed, from where it is told to, as 1.7.1 does', async () => {
    await tab.look(`
      await (await ottla.ready).createTopic({ name: 'kept', partitions: 1 });
      const producer = new ottla.cluster.client.Kafka().producer({ config: { 'transactional.id': 'kept' } });
      await producer.initTransactions();
      for (const [value, end] of [['a', 'commit'], ['b', 'abort'], ['c', 'commit']]) {
        await producer.beginTransaction();
        await producer.send({ topic: 'kept', messages: [{ value }] });
        await producer[end + 'Transaction']();
      }
      await producer.disconnect();`);
    const reads = ['-C -t kept', '-C -t kept -o 100', '-G kept -o beginning kept', '-G kept -o -2 kept'];
    for (const [at, words] of reads.entries()) {
      await type(`kcat -e -f '${at}%s' ${words}`);
      await tab.until(
        `the end of ${words}`,
        `return [...root.querySelectorAll('.said li')].filter(li => li.textContent.includes(': exiting')).length === of`,
        at + 1,
      );
      await ended();
    }
    const read = `return [...root.querySelectorAll('[data-kind=record] bdi')].map(e => e.textContent)`;
    expect(await tab.look(read)).toEqual(['0a', '0c', '2a', '2c', '3c']);
  });

  test('what is typed is completed and remembered, and the Tab key still leaves', async () => {
    await type('kafka-topics --create --topic completed-one');
    await tab.has('.said li', 'Created topic completed-one.');
    await tab.driver.type('kafka-to');
    await tab.driver.press('Tab');
    await tab.until('the command', `return root.querySelector('${LINE}').value === 'kafka-topics '`);
    await tab.driver.type('--de');
    await tab.driver.press('Tab');
    await tab.has('.console [role="option"]', '--describe');
    expect(await violations(tab)).toEqual([]);
    await tab.screenshot('console-options');
    await tab.driver.press('Tab');
    await tab.driver.press('Enter');
    await tab.driver.type('--topic comp');
    await tab.driver.press('Tab');
    const whole = 'kafka-topics --describe --topic completed-one ';
    await tab.until('the topic', `return root.querySelector('${LINE}').value === of`, whole);
    await tab.driver.press('Enter');
    await tab.has('.said li', 'PartitionCount: 1');
    await tab.driver.press('ArrowUp');
    await tab.until('the line before', `return root.querySelector('${LINE}').value === of`, whole);
    await tab.driver.press('Escape');
    await tab.driver.press('Tab');
    await tab.until('the next control', `return root.activeElement.matches('.console button')`);
  });

  test('a name with a blank is completed as one word', async () => {
    await type('kafka-topics --create --topic blank --partitions 1');
    await tab.has('.said li', 'Created topic blank.');
    await type('kafka-consumer-groups --reset-offsets --group "my group" --topic blank --to-earliest --execute');
    await tab.has('.said li', 'NEW-OFFSET');
    await tab.driver.type('kafka-consumer-groups --delete --group my');
    await tab.driver.press('Tab');
    await tab.until('the group', `return root.querySelector('${LINE}').value.endsWith(of)`, 'my\\ group ');
    await tab.driver.press('Enter');
    await tab.has('.said li', "('my group') was successful");
  });

  test('a command is pasted over several lines, and records a line each', async () => {
    async function paste(lines: string): Promise<void> {
      await copy(lines);
      await tab.driver.press('Control+v');
      await tab.driver.press('Enter');
    }
    await paste('kafka-topics --create \\\n--topic pasted\n');
    await tab.has('.said li', 'Created topic pasted.');
    await type('kcat -P -t pasted');
    await tab.has('.console button.primary', 'Send');
    await tab.driver.type('o');
    await paste('ne\\\r\ntwo\nthree\n');
    await tab.has('[data-kind=input]', 'three');
    const read = await tab.look(`return [...root.querySelectorAll('[data-kind=input] bdi')].map(e => e.textContent)`);
    expect(read).toEqual(['one\\', 'two', 'three']);
  });

  test('of many records of random bytes only those in sight are laid out, and the end is in sight', async () => {
    await tab.look(`
      await (await ottla.ready).createTopic({ name: 'noise', partitions: 1 });
      const records = Array.from({ length: 200 }, () => ({ value: crypto.getRandomValues(new Uint8Array(100)) }));
      await ottla.cluster.produce({ topic: 'noise', partition: 0, records });`);
    await type('kcat -C -t noise -e');
    await tab.has('.said li', ': exiting');
    const log = `const log = root.querySelector('.said');
      const isFirstLaidOut = log.querySelector('[data-kind=record] bdi').checkVisibility({ contentVisibilityAuto: true });`;
    await tab.until(
      'the end alone',
      `${log} return !isFirstLaidOut && log.scrollHeight - log.scrollTop - log.clientHeight < 2`,
    );
    await tab.until('the first record', `${log} log.scrollTop = 0; return isFirstLaidOut`);
  });

  test('the examples tell their story in Chinese on a phone', async () => {
    await tab.driver.resize(360, 800);
    await tab.choose('#language', 'zh-Hans');
    for (const words of ['创建一个主题', '写入十条消息', '读取消息']) await tab.click('.examples button', words);
    await tab.until('ten records', `return root.querySelectorAll('.said li[data-kind="record"]').length === 10`);
    await tab.click('.console form button', '停止');
    await tab.has('.said li', 'Processed a total of 10 messages');
    await tab.has('.console button.primary', '运行');
    await tab.click('.examples button', '消费者组');
    await tab.click(LINE);
    await type('kafka-topics —list');
    await tab.has('.said li[data-kind="out"]', 'greetings');
    await type('kafka-console-consumer --help');
    await tab.has('.said dd', '从第一条消息开始');
    expect(await violations(tab)).toEqual([]);
    expect(await cutOff(tab, '.said')).toEqual([]);
    expect(await smallTargets(tab)).toEqual([]);
    await tab.screenshot('console-zh-Hans-360');
  });
});
