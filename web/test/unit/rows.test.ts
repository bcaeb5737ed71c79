import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { BEAT_MS, Rows } from '../../src/internal/screen/messages/rows.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** How many rows are drawn each time, of a full table into which so many records come at one beat after the other. */
function drawn(arrivals: number[], isInUse = false): number[] {
  const counts: number[] = [];
  const rows: Rows<number> = new Rows({
    draw: () => counts.push(rows.drawn.length),
    isInUse: () => isInUse,
    foremost: all => all.slice(0, 100),
  });
  rows.replace([...Array(100).keys()]);
  rows.reach(99);
  for (const more of arrivals) {
    for (let record = 0; record < more; record++) rows.prepend([record]);
    vi.advanceTimersByTime(BEAT_MS);
  }
  vi.runAllTimers();
  return counts;
}

test('records that trickle in leave every row where it is', () => {
  expect(drawn([1, 15, 2])).toEqual([100, 100, 100]);
});

test('of records that pour in those in sight are drawn, and the rest when they stop', () => {
  expect(drawn([16, 100])).toEqual([15, 15, 30, 45, 60, 75, 90, 100]);
});

test('no row is taken from under a reader', () => {
  expect(drawn([100, 100], true)).toEqual([100, 100]);
});
