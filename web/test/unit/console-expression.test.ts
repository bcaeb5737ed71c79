import { expect, test } from 'vitest';
import { pairsOf } from '../../src/internal/console/commands/configs.js';
import { expressionOf, wholly } from '../../src/internal/console/expression.js';
import { tell } from '../console/tell.js';

/** As long as a topic's name can be. */
const LONGEST = 'a'.repeat(249);

const NAMES = ['a-b', 'A-B', 'a.b', 'a-b-dlq'];

test.each([
  ['a.b', ['a-b', 'a.b']],
  ['.*(?<!-dlq)', ['a-b', 'A-B', 'a.b']],
  // Java has these, and the browser has not.
  ['a\\-b', ['a-b']],
  ['(?i)a-b', ['a-b', 'A-B']],
  ['\\Qa.b\\E', ['a.b']],
])('%s is of the whole names %j', async (source, names) => {
  expect(NAMES.filter((await wholly(source)).test)).toEqual(names);
});

test('one of kcat is of any part of a name', async () => {
  expect(NAMES.filter((await expressionOf('^a-[a-z]{1,249}', 'any part')).test)).toEqual(['a-b', 'a-b-dlq']);
});

test.each(['(a+)+b', '(.*)*x', '(a|a)*b', '(a|aa)+b', `${'.*'.repeat(20)}x`, '.*(?<=b(?:a*)*)'])(
  '%s, which the browser never ends, is answered',
  async source => expect((await wholly(source)).test(LONGEST)).toBe(false),
);

test.each(['(?!__).*', '(?=(a*)*b).*', '(a)\\1', '(((a?){999}){999}){999}', '((a?){99}){99}'])(
  '%s is refused, and not called invalid',
  source => expect(wholly(source)).rejects.toMatchObject({ why: 'expression-unsupported', message: source }),
);

const COSTLY = { why: 'expression-costly' };

test('one that is too large is refused, and before its program is made where that takes seconds', async () => {
  const nested = (depth: number) => wholly(`${'('.repeat(depth)}a${')'.repeat(depth)}`);
  expect((await nested(250)).test('a')).toBe(true);
  await expect(nested(251)).rejects.toMatchObject(COSTLY);
  await expect(nested(2_000)).rejects.toMatchObject(COSTLY);
  await expect(wholly('(.?){999}'.repeat(5))).rejects.toMatchObject(COSTLY);
  const effort = { millis: 0 };
  await expect(wholly('(.?){999}'.repeat(200), effort)).rejects.toMatchObject(COSTLY);
  expect(effort.millis).toBe(0);
});

test('one that is too much work for all names is given up, with the others of its command', async () => {
  const effort = { millis: 0 };
  const [slow, quick] = [await wholly('(?:.?){999}(?<!a)', effort), await wholly('a', effort)];
  expect(() => Array<string>(5_000).fill(LONGEST).filter(slow.test)).toThrow(expect.objectContaining(COSTLY));
  expect(() => quick.test('a')).toThrow(expect.objectContaining(COSTLY));
}, 60_000);

test('a common one is not too much work for five thousand topics', async () => {
  const names = Array.from({ length: 5_000 }, (_, at) => `shop.europe.orders.by-day.${at}`);
  expect(names.every((await wholly('[^_].*orders.*')).test)).toBe(true);
}, 60_000);

test('a long line is read in one pass', async () => {
  const many = (character: string) => character.repeat(300_000);
  const begun = performance.now();
  await expect(wholly(`(${many('"')}a`)).rejects.toMatchObject(COSTLY);
  expect(pairsOf(many(','))).toHaveLength(300_001);
  const connect = () => Promise.reject(new Error('a broker was asked'));
  const line = `kafka-topics --bootstrap-server b:1 --create --topic t --config 'a${many(' ')}b'`;
  expect((await tell(line, { connect })).err[0]).toContain('Invalid topic config');
  // Each of the three takes many times as long where it begins anew at every character.
  expect(performance.now() - begun).toBeLessThan(4_000);
});

test('commas within brackets belong to a value', () => {
  expect(pairsOf('a=1,b=[x,y],c=[z]')).toEqual(['a=1', 'b=[x,y]', 'c=[z]']);
});
