import { expect, test, vi } from 'vitest';
import { Transacting } from '../../src/internal/screen/transactions/transacting.js';
import { FakeCluster, FakeError } from '../fake.js';

test.each([1, 2, 3, 4, 5, 6])('a screen that is left during call %i of its consumers leaves none behind', async at => {
  const cluster = new FakeCluster();
  await cluster.createTopic({ name: 't' });
  const transacting = new Transacting(cluster);
  const connected = new Set<object>();
  let calls = 0;
  // As the package's own: whatever is asked of one connects it.
  async function call(this: object) {
    connected.add(this);
    if (++calls === at) transacting.rest();
  }
  async function disconnect(this: object) {
    connected.delete(this);
  }
  class Kafka {
    consumer = () => ({ assign: call, seek: call, run: call, disconnect, stopped: Promise.resolve() });
  }
  vi.spyOn(cluster.client, 'Kafka', 'get').mockReturnValue(Kafka as never);
  await transacting.follow((await cluster.topics())[0]);
  expect([calls >= at, connected.size]).toEqual([true, 0]);
});

test.each([
  ['TimeoutException', 'committing', 'ready'],
  ['KafkaException', 'broken', 'broken'],
])('a commit that ends in a %s leaves it %s, and one more %s', async (exception, ...expected) => {
  const transacting = new Transacting(new FakeCluster());
  await transacting.start();
  const writer = transacting.writers[0]!;
  writer.stage = 'open';
  const error = Object.assign(new FakeError('REQUEST_TIMED_OUT'), { exception });
  writer.producer.commitTransaction = vi.fn().mockRejectedValueOnce(error);
  for (const stage of expected) {
    await transacting.act(writer, 'commit');
    expect(writer.stage).toBe(stage);
  }
});

test('a record that waits its turn is sent though the screen is left', async () => {
  const cluster = new FakeCluster();
  await cluster.createTopic({ name: 't' });
  const transacting = new Transacting(cluster);
  await transacting.start();
  await transacting.follow((await cluster.topics())[0]);
  const writer = transacting.writers[0]!;
  writer.stage = 'open';
  const send = (writer.producer.send = vi.fn());
  const sent = transacting.act(writer, 'send');
  transacting.rest();
  await sent;
  expect(send.mock.calls).toMatchObject([[{ topic: 't' }]]);
});
