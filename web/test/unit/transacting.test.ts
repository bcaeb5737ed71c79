import { expect, test, vi } from 'vitest';
import { Transacting } from '../../src/internal/screen/transactions/transacting.js';
import { FakeCluster } from '../fake.js';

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
