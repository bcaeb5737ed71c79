import { describe, expect, test } from 'vitest';
import { complete, type Names } from '../../src/internal/console/complete.js';
import { wholly } from '../../src/internal/console/expression.js';
import { formatOf } from '../../src/internal/console/commands/kcat/format.js';
import { lettered } from '../../src/internal/console/commands/kcat/letters.js';
import { escaped, wordsOf } from '../../src/internal/console/line.js';
import { lineReader } from '../../src/internal/console/lines.js';
import { pipeOf } from '../../src/internal/console/pipe.js';
import { COMMANDS } from '../../src/internal/console/run.js';
import { consoleEn } from '../../src/internal/locale/console/en.js';
import type { Received } from '../../src/public/client/consumer.js';
import { tell } from '../console/tell.js';

const words = (line: string) => wordsOf(line).map(({ text }) => text);

describe('a line', () => {
  test.each([
    [`kafka-topics --topic 'a b' --config "x=\\"1\\""`, ['kafka-topics', '--topic', 'a b', '--config', 'x="1"']],
    ['a\\ b  c', ['a b', 'c']],
    ['--x=""', ['--x=']],
    [`"it's" 'say "x"'`, [`it's`, 'say "x"']],
    ['an open "quote here', ['an', 'open', 'quote here']],
    // As input methods and phones write them.
    ['kafka-topics\u3000—list', ['kafka-topics', '--list']],
    ['--topics “a，b” --config retention.ms＝1，x：2', ['--topics', 'a，b', '--config', 'retention.ms=1,x:2']],
    ['echo "——你好" \'–\' —topic="a"', ['echo', '——你好', '–', '--topic=a']],
    ['', []],
  ])('%s', (line, expected) => expect(words(line)).toEqual(expected));

  test('may say what a producer reads', () => {
    const piped = (line: string) => pipeOf(wordsOf(line));
    expect(piped('echo a  b | kcat -P -t x')).toEqual({ words: ['kcat', '-P', '-t', 'x'], input: ['a b'] });
    expect(piped('echo -e "a\\nb" | kcat')?.input).toEqual(['a', 'b']);
    expect(piped('seq 2 4 | kcat')?.input).toEqual(['2', '3', '4']);
    expect(piped('seq 999999999 | kcat')?.input).toHaveLength(10_000);
    expect(piped('kcat -t "a|b"')).toEqual({ words: ['kcat', '-t', 'a|b'] });
    for (const line of ['ls | kcat', 'seq x | kcat', 'echo a | kcat | kcat']) expect(piped(line)).toBeUndefined();
  });
});

test.each([
  ['kafka-consumer-groups --delete --group g --topic t', 'does not support topic-specific offset deletion'],
  ['kafka-consumer-groups --delete --group g --all-groups', `"[group]" can't be used with option "[all-groups]"`],
  ['kafka-consumer-groups --reset-offsets --group g --all-groups --all-topics --to-latest --execute', '"[all-groups]"'],
  ['kafka-topics --delete --topic t --partitions 2', `"[partitions]" can't be used with option "[delete]"`],
  ['kafka-topics --delete --topic t --config retention.ms=1', `"[config]" can't be used with option "[delete]"`],
  ['kafka-topics --alter --topic t --partitions 2 --config retention.ms=1', 'kafka-configs'],
  ['kafka-topics --alter --topic t --partitions 2 --replication-factor 3', '"[replication-factor]"'],
  ['kafka-topics --create --topic t --partitions 2 --replica-assignment 1', '"[replica-assignment]"'],
  // Words of Apache Kafka 4.4.
  ['kafka-configs --alter --topic t --broker 1 --add-config x=1', "Only 'users' and 'clients' entity types may be"],
  [
    'kafka-configs --alter --broker 1 --broker-defaults --add-config x=1',
    'Duplicate entity type(s) specified: brokers',
  ],
  [
    'kafka-configs --alter --entity-type brokers --entity-name 1 --entity-default --add-config x=1',
    'every entity type',
  ],
])('%s asks no broker', async (line, refusal) => {
  const connect = () => {
    throw new Error('a broker was asked');
  };
  const { err, code } = await tell(line, { connect });
  expect([err, code]).toEqual([[expect.stringContaining(refusal)], 1]);
});

test('an expression is of whole names, and cannot close a bracket that it has not opened', async () => {
  expect(['a', 'b', 'ab'].filter((await wholly('(a)|(b)')).test)).toEqual(['a', 'b']);
  await expect(wholly('a)|(b')).rejects.toThrow('a)|(b is an invalid regex.');
});

describe('completion', () => {
  const names: Names = {
    topic: () => ['orders', 'orders-late', 'payments'],
    group: async () => ['readers'],
    broker: () => ['1', '2'],
    config: () => ['retention.ms=', 'segment.bytes='],
  };
  const options = async (line: string) => (await complete(line, line.length, names)).options;

  test('knows commands, flags and what they take', async () => {
    expect(await options('kafka-con')).toEqual([
      'kafka-console-producer',
      'kafka-console-consumer',
      'kafka-consumer-groups',
      'kafka-configs',
    ]);
    expect(await options('seq 3 | kafka-console-p')).toEqual(['kafka-console-producer']);
    expect(await options('kafka-topics --describe --de')).toEqual(['--delete']);
    expect(await options('kafka-topics.sh --topic or')).toEqual(['orders', 'orders-late']);
    expect(await options('kafka-topics --create --config ret')).toEqual(['retention.ms=']);
    expect(await options('kafka-consumer-groups --group ')).toEqual(['readers']);
    expect(await options('kafka-metadata-quorum d')).toEqual(['describe']);
    expect(await options('kcat -t p')).toEqual(['payments']);
    expect(await options('ls -')).toEqual([]);
  });

  test('replaces the word before the cursor alone', async () => {
    expect(await complete('kafka-to --list', 8, names)).toEqual({
      start: 0,
      end: 8,
      options: ['kafka-topics'],
      begun: 'kafka-topics',
    });
  });

  test('goes on as far as all that fits is the same, what is not shown too', async () => {
    const group = () => Array.from({ length: 120 }, (_, at) => `g-${String(at).padStart(3, '0')}`);
    const begun = async (line: string) => (await complete(line, line.length, { ...names, group })).begun;
    const of = (typed: string) => begun(`kafka-consumer-groups --group ${typed}`);
    expect(await Promise.all(['g', 'g-', 'x'].map(of))).toEqual(['g-', undefined, undefined]);
  });

  test.each(['my group', 'a|b', `"it's"`, 'a\\b', 'x --all-groups', '订单，\u3000甲', '—x'])(
    'writes %s as one word',
    name => {
      expect(wordsOf(escaped(name)).map(({ text }) => text)).toEqual([name]);
    },
  );
});

test('every flag that is there has words, and there are no others', () => {
  const flags = COMMANDS.flatMap(({ flags, isLettered }) =>
    Object.entries(flags)
      .filter(([, { isAbsent }]: [string, { isAbsent?: boolean }]) => !isAbsent)
      .map(([name]) => `flag.${isLettered ? '-' : ''}${name}`),
  );
  const worded = Object.keys(consoleEn).filter(key => key.startsWith('flag.'));
  expect([...new Set(flags)].sort()).toEqual(worded.sort());
});

describe('a typed record', () => {
  test('is parted as the LineMessageReader does', () => {
    expect(lineReader({})('a:b', 1)).toEqual({ key: null, value: 'a:b', headers: [] });
    const read = lineReader({
      'parse.key': 'true',
      'key.separator': ':',
      'null.marker': 'NULL',
      'parse.headers': 'true',
    });
    expect(read('h:1,i:NULL\tk:v:w', 1)).toEqual({
      key: 'k',
      value: 'v:w',
      headers: [
        ['h', '1'],
        ['i', null],
      ],
    });
    expect(read('NULL\tNULL:NULL', 1)).toEqual({ key: null, value: null, headers: [] });
    // Words of Apache Kafka 4.4.
    const keyed = lineReader({ 'parse.key': 'true' });
    expect(() => keyed('nokey', 3)).toThrow("No key separator found on line number 3: 'nokey'");
    expect(lineReader({ 'parse.key': 'true', 'ignore.error': 'true' })('nokey', 3).value).toBe('nokey');
  });
});

describe('kcat', () => {
  const bytes = (text: string) => new TextEncoder().encode(text);
  const received: Received = {
    topic: 'orders',
    partition: 1,
    message: { offset: 7n, timestamp: new Date(5), key: bytes('k'), value: null, headers: [['h', bytes('1')]] },
  };

  test('takes its letters as getopt does', () => {
    const given = lettered(['-Cet', 'orders', '-K:', 'more', '-o', '-5']);
    expect([given.has('C'), given.has('e'), given.text('t'), given.text('K'), given.text('o')]).toEqual([
      true,
      true,
      'orders',
      ':',
      '-5',
    ]);
    expect(given.rest).toEqual(['more']);
    expect(() => lettered(['-t'])).toThrow("option requires an argument -- 't'");
    expect(() => lettered(['-y'])).toThrow("invalid option -- 'y'");
  });

  // What kcat 1.7.1 printed of such a record.
  test.each([
    [['-K', ':'], 'k:'],
    [['-K', ':', '-Z', '-O'], 'k:NULL'],
    [['-f', '%t [%p] at %o: %k=%s (%S, %T) %h%%\\n'], 'orders [1] at 7: k= (-1, 5) h=1%'],
    [
      ['-J'],
      '{"topic":"orders","partition":1,"offset":7,"tstype":"create","ts":5,"broker":1,"headers":["h","1"],"key":"k","payload":null}',
    ],
  ])('prints by %j', (flags, line) => expect(formatOf(lettered(flags), () => 1)(received)).toBe(line));
});
