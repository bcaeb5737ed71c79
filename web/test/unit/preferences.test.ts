import { afterEach, expect, test, vi } from 'vitest';
import { keep, load } from '../../src/internal/preferences.js';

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
