import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { IN_EVERY_TURN, inTurn, LONG, SMOKE, WITH_FIREFOX } from '../browser/drive/turns.js';

const NAMES = ['a', 'budget', 'c', 'd', 'e', 'tour', 'z'];

test('each file has one turn, or all of them', () => {
  expect(['1/3', '2/3', '3/3'].map(turn => inTurn(NAMES, turn).join(' '))).toEqual([
    'a budget e tour',
    'budget c tour z',
    'budget d tour',
  ]);
});

test('long files do not fall to one turn', () => {
  expect(['1/2', '2/2'].map(turn => inTurn(['lessons', 'm', 'rare', 's'], turn).join(' '))).toEqual([
    'm rare',
    'lessons s',
  ]);
});

test('who names no turn gets every file', () => {
  expect(inTurn(NAMES, undefined)).toEqual(NAMES);
});

test.each(['', '2', '0/4', '5/4', 'all'])('"%s" is not taken for a turn that has next to nothing', turn => {
  expect(() => inTurn(NAMES, turn)).toThrow('is no turn');
});

test('the files that are named are there', () => {
  const isThere = (name: string) => existsSync(new URL(`../browser/${name}.test.ts`, import.meta.url));
  expect([...IN_EVERY_TURN, ...LONG, ...SMOKE, ...WITH_FIREFOX].filter(name => !isThere(name))).toEqual([]);
});
