import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Clients } from '../../src/internal/clients.js';
import { Consumer } from '../../src/public/client/consumer.js';
import { Producer } from '../../src/public/client/producer.js';

test('whoever disconnects or flushes a client that is leaving waits until it has left', async () => {
  let answer = Promise.resolve();
  const clients = { open: async () => ({ ask: () => answer, end: async () => {} }) } as unknown as Clients;
  const [producer, consumer] = [new Producer(clients, 'p', {}), new Consumer(clients, 'c', {})];
  await Promise.all([producer.connect(), consumer.assign([])]);
  let refuse!: () => void;
  answer = new Promise((_, reject) => (refuse = reject));
  const first = [producer.disconnect(), consumer.disconnect()];
  const later = [producer.disconnect(), producer.flush(), consumer.disconnect()];
  expect(await Promise.race([...first, ...later, setImmediate('waiting')])).toBe('waiting');
  refuse();
  const [told] = await Promise.all([Promise.allSettled(first), ...later]);
  expect(told.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
});
