import { afterEach, expect, test, vi } from 'vitest';
import { finishedLessons, finishLesson, keep, load } from '../../src/internal/preferences.js';

afterEach(() => void vi.unstubAllGlobals());

test('what storage does not take lasts for the page', () => {
  const stored = new Map([['code', 'old']]);
  const storage = { getItem: (key: string) => stored.get(key), setItem: vi.fn(stored.set.bind(stored)) };
  vi.stubGlobal('localStorage', storage);
  storage.setItem.mockImplementationOnce(() => {
    throw new DOMException('full', 'QuotaExceededError');
  });
  keep('code', 'new');
  expect(load('code')).toBe('new');
  keep('code', 'newer');
  expect(load('code')).toBe('newer');
});

test('a lesson that was finished in another tab stays finished', () => {
  const stored = new Map<string, string>();
  vi.stubGlobal('localStorage', { getItem: stored.get.bind(stored), setItem: stored.set.bind(stored) });
  finishLesson(1);
  stored.set('ottla.lessons', '1 2');
  finishLesson(3);
  expect([...finishedLessons()]).toEqual([1, 2, 3]);
});
