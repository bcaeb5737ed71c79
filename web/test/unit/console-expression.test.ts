import { expect, test } from 'vitest';
import { pairsOf } from '../../src/internal/console/commands/configs.js';
import { Expression, wholly } from '../../src/internal/console/expression.js';
import { tell } from '../console/tell.js';

/** As long as a topic's name can be. */
const LONGEST = 'a'.repeat(249);

const TOKENS = String.raw`a b - . \. \d \w \b ^ $ [ab] [^a] [\]|(] \x61 \u0062 \p{L} | | * + ? *? {2} {1,2} {2,} {0}
  ( ( ( ) ) ) ) (?: (?= (?! (?<= (?<! (?<n>`.split(/\s+/);
const NAMES = ['a', 'b', 'aa', 'ab', 'ba', 'aab', 'abab', 'a-b', 'a.1', 'aaaaa'];

test('an expression matches what the browser’s would', () => {
  let seed = 1;
  const draw = (below: number) => (seed = (seed * 48_271) % 2_147_483_647) % below;
  for (let compared = 0; compared < 10_000;) {
    const source = Array.from({ length: 1 + draw(9) }, () => TOKENS[draw(TOKENS.length)]).join('');
    if (!isValid(source)) continue;
    compared++;
    const matched = (...all: { test(name: string): boolean }[]) =>
      `${source} ${all.map(each => NAMES.filter(name => each.test(name))).join(';')}`;
    expect(matched(new Expression(source, 'whole'), new Expression(source, 'any part'))).toBe(
      matched(new RegExp(`^(?:${source})$`, 'u'), new RegExp(source, 'u')),
    );
  }
}, 60_000);

test.each(['(a+)+b', '(.*)*x', '(a|a)*b', '(a|aa)+b', `${'.*'.repeat(20)}x`, '(?=(a*)*b).*'])(
  '%s, which the browser never ends, is answered',
  source => expect(wholly(source).test(LONGEST)).toBe(false),
);

test('one that is too much work is given up, and one that refers back is refused', () => {
  expect(() => wholly('(((a?){999}){999}){999}').test(LONGEST)).toThrow('takes too long');
  expect(() => wholly('(a)\\1')).toThrow('Back references');
  const nested = (depth: number) => wholly(`${'('.repeat(depth)}a${')'.repeat(depth)}`).test('a');
  expect(nested(999)).toBe(true);
  expect(() => nested(2_000)).toThrow('characters at most');
}, 60_000);

test('a common one is not too much work for five thousand topics', () => {
  const expression = wholly('(?!__).*orders.*');
  const names = Array.from({ length: 5_000 }, (_, at) => `shop.europe.orders.by-day.${at}`);
  expect(names.every(name => expression.test(name))).toBe(true);
}, 60_000);

test('a long line is read in one pass', async () => {
  const many = (character: string) => character.repeat(300_000);
  const begun = performance.now();
  expect(() => wholly(`(${many('"')}a`)).toThrow('invalid regex');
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

function isValid(source: string): boolean {
  try {
    return Boolean(new RegExp(source, 'u'));
  } catch {
    return false;
  }
}
