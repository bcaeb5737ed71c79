import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { removeCluster } from '../../src/internal/database.js';

interface Request {
  onsuccess(): void;
  onblocked(): void;
}

/** Those to delete a database that are not answered yet. */
const requests: Request[] = [];

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal('navigator', {
    locks: { request: (_name: string, _options: object, withLock: (lock: object) => unknown) => withLock({}) },
  });
  vi.stubGlobal('indexedDB', { deleteDatabase: () => requests[requests.push({} as Request) - 1] });
});

afterEach(() => {
  requests.length = 0;
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function blockedRemoval(): Promise<{ outcome: Promise<string> }> {
  const outcome = removeCluster('some').then(
    () => 'removed',
    (error: { code: string }) => error.code,
  );
  await vi.advanceTimersByTimeAsync(0);
  requests.forEach(request => request.onblocked());
  return { outcome };
}

test('a database that stays blocked is open in another tab', async () => {
  const { outcome } = await blockedRemoval();
  await vi.advanceTimersByTimeAsync(3_000);
  expect(await outcome).toBe('in-use');
});

test('a browser that stood still is not taken for another tab', async () => {
  const { outcome } = await blockedRemoval();
  // Nothing runs between these timers.
  vi.advanceTimersByTime(60_000);
  do {
    await vi.advanceTimersByTimeAsync(0);
    requests.splice(0).forEach(request => request.onsuccess());
    await vi.advanceTimersByTimeAsync(0);
  } while (requests.length > 0);
  expect(await outcome).toBe('removed');
});
