import { expect, test, vi } from 'vitest';
import { timeOrigin } from '../../src/internal/time-origin.js';

test('a sleep moves the origin, and a little drift does not', () => {
  const began = performance.timeOrigin;
  vi.spyOn(performance, 'now').mockReturnValue(0);
  const moved = [20, 60_000, 60_020].map(ahead => {
    vi.spyOn(Date, 'now').mockReturnValue(began + ahead);
    return Math.round(timeOrigin() - began);
  });
  vi.restoreAllMocks();
  expect(moved).toEqual([0, 60_000, 60_000]);
});
