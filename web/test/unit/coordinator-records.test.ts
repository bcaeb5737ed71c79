import { beforeEach, describe, expect, test } from 'vitest';
import { addWords, setLanguage } from '../../src/internal/locale.js';
import { messagesEn } from '../../src/internal/locale/messages/en.js';
import { messagesZhHans } from '../../src/internal/locale/messages/zh-Hans.js';
import { decisionIn, decisionWords } from '../../src/internal/screen/messages/decided.js';
import {
  jsonOf,
  kindOf,
  KINDS,
  OFFSETS,
  readAs,
  type CoordinatorRecord,
} from '../../src/internal/wire/coordinator-records.js';
import { int16, Writer, type Type } from '../../src/internal/wire/types.js';
import { LOGS } from '../console/written.js';

addWords({ en: messagesEn, 'zh-Hans': messagesZhHans });
beforeEach(() => setLanguage('en'));

const PLAIN = { attributes: 0 };
const ALL = LOGS.flatMap(({ topic, records }) =>
  records.map(record => ({ ...record, topic, read: readAs(kindOf(topic, record.key)!, record.key, record.value) })),
);
const COMMIT = ALL.find(({ read }) => read.kind === 'OffsetCommit')!;

describe('the bytes', () => {
  test('are read as by kafka-dump-log, of every kind', () => {
    expect(new Set(ALL.map(({ read }) => read.kind))).toEqual(new Set(Object.keys(KINDS)));
    // It also reads what members pass to each other. Those records are compared with the console consumer's.
    for (const { read, dumped } of ALL.filter(({ dumped }) => !dumped.includes('"subscription"'))) {
      const key = `{"type":"${KINDS[read.kind].type}","data":${jsonOf(read.key)}}`;
      const value = read.value ? `{"version":"${read.value.version}","data":${jsonOf(read.value.fields)}}` : '<DELETE>';
      expect(`key: ${key} payload: ${value}`).toBe(dumped);
    }
  });

  test('are read whole: they are written as they were', () => {
    for (const { read, value } of ALL) {
      if (!read.value) continue;
      const [to, values] = [new Writer(), KINDS[read.kind].values as Record<number, Type<unknown>>];
      int16.write(to, read.value.version);
      values[read.value.version]!.write(to, read.value.fields);
      expect(to.written).toEqual(value);
    }
  });

  test('of an offset without its topic’s id are read, too', () => {
    const value = Uint8Array.of(
      ...[0, 3],
      ...[0, 0, 0, 0, 0, 0, 0, 7],
      ...[0, 0, 0, 2],
      ...[0, 0],
      ...[0, 0, 0, 0, 0, 0, 0, 9],
    );
    expect(readAs('OffsetCommit', COMMIT.key, value).value).toEqual({
      version: 3,
      fields: { offset: 7n, leaderEpoch: 2, metadata: '', commitTimestamp: 9n },
    });
  });

  test('are shown as they are where they are cut, of another version, of a marker or of anybody’s topic', () => {
    const decided = (name: string, key: Uint8Array, value: Uint8Array | null, attributes = 0) =>
      decisionIn({ name, isInternal: name.startsWith('__') }, { batch: { attributes }, record: { key, value } });
    for (const { topic, key, value, read } of ALL) {
      expect(decided(topic, key, value)).toEqual(read);
      for (let end = 0; end < key.length; end++) expect(decided(topic, key.subarray(0, end), value)).toBeUndefined();
      for (let end = 0; value && end < value.length; end++)
        expect(decided(topic, key, value.subarray(0, end))).toBeUndefined();
    }
    expect(decided(OFFSETS, COMMIT.key, Uint8Array.of(0, 5, ...COMMIT.value!.subarray(2)))).toBeUndefined();
    expect(decided(OFFSETS, COMMIT.key, COMMIT.value, 0x30)).toBeUndefined();
    expect(decided('orders', COMMIT.key, COMMIT.value)).toBeUndefined();
  });
});

describe('the words', () => {
  const topics = [{ id: /"topicId":"(.*?)"/.exec(COMMIT.dumped)![1]!, name: 'orders' }];
  const all = () => ALL.map(({ read }) => decisionWords(read, PLAIN, topics).replace(/(?<=[Mm]ember )\S{20,}/, 'M'));

  test('tell how groups and a transaction went', () => {
    expect(all()).toEqual(
      expect.arrayContaining([
        'Group old has 1 member in generation 1. Partitions are assigned by range.',
        'Group old has no member in generation 2.',
        'Group 旧 goes on in orders-1 at offset 1,152,921,504,606,846,977.',
        'The offset of group old in orders-0 is forgotten.',
        'Member M of group mixed subscribes to orders.',
        'Member M of group mixed is to read orders-0, orders-1.',
        'Member M of group mixed has nothing in epoch 4.',
        'Member M of group mixed keeps orders-0 in epoch 3, and is to give up orders-1.',
        'There is no group mixed of the consumer protocol any more.',
        'PrepareCommit: the transaction of pay is to be committed. Markers go to orders-0.',
      ]),
    );
  });

  test.each(['en', 'zh-Hans'] as const)('have all that they name: %s', language => {
    setLanguage(language);
    expect(all().filter(words => /[{}]|undefined/.test(words))).toEqual([]);
  });

  test('say of an offset in a transaction that it does not count yet', () => {
    expect(decisionWords(COMMIT.read, { attributes: 0x10 }, [])).toContain(
      'if the transaction of this record is committed',
    );
  });

  test('are few whatever a client calls itself, and cannot act', () => {
    const partitions = Array.from({ length: 10_000 }, (_, at) => at);
    const long = '\u202e'.repeat(30_000);
    const decision: CoordinatorRecord = {
      kind: 'ConsumerGroupTargetAssignmentMember',
      key: { groupId: long, memberId: long },
      value: { version: 0, fields: { topicPartitions: [{ topicId: 'gone', partitions }] } },
    };
    const words = decisionWords(decision, PLAIN, topics);
    expect(words).toMatch(/gone-11, …\.$/);
    expect([words.length < 2_000, words.includes('\u202e')]).toEqual([true, false]);
  });
});
