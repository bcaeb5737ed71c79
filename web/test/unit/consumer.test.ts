import { expect, onTestFinished, test, vi } from 'vitest';
import type { Clients } from '../../src/internal/clients.js';
import { Consumer, type Received } from '../../src/public/client/consumer.js';

/** A consumer whose engine gives these messages, poll by poll, then nothing, and what it was asked. Each 100 are a partition. */
function consumerOf(...polls: bigint[][]) {
  const asked: object[] = [];
  const held = { topic: 't', partition: 0, position: 99n, lag: 0n, leaderEpoch: 4 };
  const received = (offset: bigint) => ({
    topic: 't',
    partition: Number(offset / 100n),
    message: { offset, leaderEpoch: 3 },
  });
  const answer = async (what: object) => {
    asked.push(what);
    if ('poll' in what) return { records: polls.shift()?.map(received) ?? [] };
    return 'assignment' in what ? [held] : undefined;
  };
  const clients = {
    open: async () => ({ ask: answer, end: async () => {} }),
    call: async () => ['ink', 'tea', 'toast'].map(name => ({ name })),
  } as unknown as Clients;
  return { asked, held, consumer: new Consumer(clients, 'c', { groupId: 'g' }) };
}

const seeks = (asked: object[]) => asked.flatMap(what => ('seek' in what ? [what.seek] : []));
const seekTo = (offset: bigint) => ({ places: [{ of: { topic: 't', partition: 0 }, to: { offset }, leaderEpoch: 3 }] });

test('an expression stands for the topics that match it, whoever does the matching', async () => {
  const { asked, consumer } = consumerOf([]);
  await consumer.subscribe({ topics: ['paper', /^te/, { test: name => name.endsWith('k') }] });
  expect(asked).toEqual([{ subscribe: { topics: ['paper', 'tea', 'ink'] } }]);
});

test('what a run was not done with when it stopped is read again', async () => {
  const { asked, consumer } = consumerOf([5n, 6n, 7n]);
  const had: bigint[] = [];
  await consumer.run({
    eachMessage: ({ message }: Received) => {
      had.push(message.offset);
      if (had.length === 2) void consumer.stop();
    },
  });
  await consumer.stopped;
  expect(had).toEqual([5n, 6n]);
  expect(seeks(asked)).toEqual([seekTo(7n)]);
});

test('a run can begin as soon as the last one has stopped', async () => {
  const { consumer } = consumerOf([5n], [6n]);
  const eachMessage = vi.fn(() => void consumer.stop());
  for (const times of [1, 2]) {
    await consumer.run({ eachMessage });
    await consumer.stopped;
    expect(eachMessage).toHaveBeenCalledTimes(times);
  }
});

test('a commit in the middle of a poll says which leader was read there', async () => {
  const { asked, consumer } = consumerOf([5n, 6n]);
  await consumer.messages().next();
  await consumer.commitOffsets();
  expect(asked.at(-1)).toEqual({ commit: { offsets: [{ topic: 't', partition: 0, offset: 6n, leaderEpoch: 3 }] } });
});

test('what a message was refused with ends the run, and the message comes again', async () => {
  const { asked, consumer } = consumerOf([5n, 6n]);
  await consumer.run({
    eachMessage: () => {
      throw new Error('no');
    },
  });
  await expect(consumer.stopped).rejects.toThrow('no');
  expect(seeks(asked)).toEqual([seekTo(5n)]);
});

test('what is given back does not move it forward in a topic that was made anew', async () => {
  const { asked, held, consumer } = consumerOf([5n, 6n]);
  held.position = 0n;
  for await (const _ of consumer) break;
  expect(seeks(asked)).toEqual([]);
});

test('who reads slowly polls long before the group gives up on it', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { asked, consumer } = consumerOf([5n, 6n, 7n], [7n]);
  for await (const { message } of consumer) {
    vi.advanceTimersByTime(20_000);
    if (message.offset < 7n) continue;
    expect([asked.flatMap(Object.keys), seeks(asked)]).toEqual([['poll', 'assignment', 'seek', 'poll'], [seekTo(7n)]]);
    break;
  }
});

test('the partition that was given back unread is the first of the next poll', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const had: bigint[] = [];
  for await (const { message } of consumerOf([5n, 105n], [6n, 105n], [6n, 106n]).consumer) {
    vi.advanceTimersByTime(40_000);
    if (had.push(message.offset) === 3) break;
  }
  expect(had).toEqual([5n, 105n, 6n]);
});

test('who disconnects hears once what it gives up, in time to commit', async () => {
  const { asked, consumer } = consumerOf([]);
  const revoked = vi.fn(() => consumer.commitOffsets());
  await consumer.subscribe({ topics: ['t'], revoked });
  await Promise.all([consumer.disconnect(), consumer.disconnect()]);
  await consumer.disconnect();
  expect(revoked.mock.calls).toEqual([[[{ topic: 't', partition: 0 }]]]);
  expect(asked.flatMap(Object.keys)).toEqual(['subscribe', 'assignment', 'commit', 'close']);
});
