import { expect, test } from 'vitest';
import type { Clients } from '../../src/internal/clients.js';
import { Consumer, type Received } from '../../src/public/client/consumer.js';

/** A consumer whose engine gives these messages, then nothing, and what it was asked. */
function consumerOf(offsets: bigint[]) {
  const asked: object[] = [];
  const records = offsets.map(offset => ({ topic: 't', partition: 0, message: { offset } }));
  const answer = async (what: object) => {
    asked.push(what);
    if ('poll' in what) return { records: records.splice(0) };
    return undefined;
  };
  const clients = {
    open: async () => ({ ask: answer, end: async () => {} }),
    call: async () => ['ink', 'tea', 'toast'].map(name => ({ name })),
  } as unknown as Clients;
  return { asked, consumer: new Consumer(clients, 'c', { groupId: 'g' }) };
}

const seeks = (asked: object[]) => asked.flatMap(what => ('seek' in what ? [what.seek] : []));
const seekTo = (offset: bigint) => ({ partitions: [{ topic: 't', partition: 0 }], to: { offset } });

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
