import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Notices, type Notice } from '../../src/internal/notices.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('a screen reader hears at most one message in two seconds, and the last one is never lost', () => {
  const notices = new Notices();
  const heard: string[] = [];
  let last: unknown;
  notices.watch(() => {
    if (notices.spoken === last) return;
    last = notices.spoken;
    heard.push(notices.spoken?.kind === 'failed' ? notices.spoken.failure.code : '?');
  });
  for (const code of ['a', 'b', 'c']) notices.failed({ code });
  expect(heard).toEqual(['a']);
  vi.advanceTimersByTime(1_999);
  expect(heard).toEqual(['a']);
  vi.advanceTimersByTime(1);
  expect(heard).toEqual(['a', 'c']);
  vi.advanceTimersByTime(10_000);
  notices.failed({ code: 'd' });
  expect(heard).toEqual(['a', 'c', 'd']);
});

test('failures pile up until they are dismissed, successes do not', () => {
  const notices = new Notices();
  notices.failed({ code: 'x' });
  notices.say('notice.imported');
  notices.say('notice.reopened');
  expect(notices.shown.map(({ kind }) => kind)).toEqual(['done', 'failed']);
  notices.dismiss(notices.shown[1]!.id);
  expect(notices.shown.map(({ kind }) => kind)).toEqual(['done']);
});

test('what was done on one screen is not told on the next; what failed is', () => {
  const notices = new Notices();
  notices.say('notice.imported');
  notices.announce('notice.elected', { leaders: 'a' });
  notices.failed({ code: 'x' });
  notices.forgetPassing();
  expect(notices.shown.map(({ kind }) => kind)).toEqual(['failed']);
});

test('news takes the place of the news before it, and of nothing else', () => {
  const notices = new Notices();
  for (const code of ['x', 'y', 'z']) notices.failed({ code });
  notices.say('notice.reopened');
  for (const leaders of ['a', 'b']) notices.announce('notice.elected', { leaders });
  notices.say('notice.imported');
  expect(notices.shown.map(({ kind }) => kind)).toEqual(['done', 'failed', 'failed', 'failed', 'news']);
  expect(notices.shown.at(-1)).toMatchObject({ of: { leaders: 'b' } });
  notices.dismiss(notices.shown.at(-1)!.id);
  expect(notices.shown).toHaveLength(4);
});

test('news is spoken behind the answer that waits, and once', () => {
  const notices = new Notices();
  const heard = new Set<Notice | undefined>();
  notices.watch(() => heard.add(notices.spoken));
  notices.say('notice.imported');
  notices.failed({ code: 'x' });
  notices.announce('notice.elected', { leaders: 'a' });
  vi.advanceTimersByTime(60_000);
  expect([...heard].map(notice => notice?.kind)).toEqual(['done', 'failed', 'news']);
  expect(vi.getTimerCount()).toBe(0);
});

test('the same failure is told once, with how often it came', () => {
  const notices = new Notices();
  for (const code of ['x', 'y', 'x', 'x']) notices.failed({ code }, { obstacle: undefined });
  notices.failed({ code: 'x' });
  const told = notices.shown.map(
    notice => notice.kind === 'failed' && [notice.failure.code, notice.unconfirmed !== undefined, notice.times],
  );
  expect(told).toEqual([
    ['x', false, 1],
    ['x', true, 3],
    ['y', true, 1],
  ]);
});
