/** Clients of a fake cluster: what they send is kept at once, and their groups are what the test says. */

import type { Kafka } from '../src/public/client/kafka.js';
import type { Message } from '../src/public/client/producer.js';
import type { Group, Pipeline } from '../src/public/types.js';
import type { FakeCluster } from './fake.js';

/** One batch in every state, and one of each end. */
const BUSY: Pipeline = {
  arriving: 3,
  batches: [
    {
      number: 7,
      topic: 'orders',
      partition: 0,
      records: 40,
      bytes: 16_000,
      state: 'in-flight',
      behind: 1,
      attempts: 1,
    },
    { number: 9, topic: 'orders', partition: 0, records: 1, bytes: 90, state: 'open', behind: 0, attempts: 0 },
    {
      number: 8,
      topic: 'orders',
      partition: 1,
      records: 2,
      bytes: 120,
      state: 'waiting',
      behind: 0,
      attempts: 2,
      problem: 'NotLeaderOrFollowerException',
    },
  ],
  ended: [
    { number: 5, topic: 'orders', partition: 2, records: 12, offset: 0n },
    { number: 6, topic: 'orders', partition: 1, records: 1, exception: 'TimeoutException' },
  ],
  kept: 12,
  refused: 1,
  retried: 1,
};

const ORDERS = [0, 1, 2].map(partition => ({ topic: 'orders', partition }));

/** One partition is on its way from the first member to the second. */
const MOVING: Group = {
  id: 'page',
  protocol: 'consumer',
  state: 'Reconciling',
  epoch: 2,
  assignor: 'uniform',
  coordinator: 1,
  members: [
    { id: 'a', clientId: 'page-1', epoch: 1, assigned: ORDERS, target: ORDERS.slice(0, 2) },
    { id: 'b', clientId: 'page-2', epoch: 2, assigned: [], target: ORDERS.slice(2) },
  ],
  offsets: ORDERS.map(of => ({ ...of, offset: 1n })),
};

export class FakeClients {
  pipeline = BUSY;
  groups = [MOVING];

  constructor(private readonly cluster: FakeCluster) {}

  get Kafka(): new () => Kafka {
    const clients = this;
    return class {
      producer = () => clients.#producer();
      consumer = () => {
        const done = async () => {};
        return { subscribe: done, assign: done, seek: done, run: done, disconnect: done, stopped: done() };
      };
      admin = () => ({ describeGroups: async () => clients.groups });
    } as unknown as new () => Kafka;
  }

  #producer() {
    return {
      connect: async () => {},
      disconnect: async () => {},
      flush: async () => {},
      initTransactions: async () => {},
      look: async () => this.pipeline,
      send: async ({ topic, messages }: { topic: string; messages: Message[] }) => {
        const { baseOffset } = await this.cluster.produce({ topic, partition: 0, records: messages });
        const ended = { number: 1, topic, partition: 0, records: messages.length, offset: baseOffset };
        this.pipeline = {
          ...this.pipeline,
          ended: [...this.pipeline.ended, ended],
          kept: this.pipeline.kept + messages.length,
        };
      },
    };
  }
}
