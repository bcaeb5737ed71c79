/** What an administrator asks of topics and groups. */

import type { Clients } from '../../internal/clients.js';
import { checkNames, checkTopic, invalid } from '../../internal/given.js';
import type { Group, NewTopic, Topic, TopicPartition } from '../types.js';
import type { PartitionOffset } from './consumer.js';

export class Admin {
  constructor(
    private readonly clients: Clients,
    private readonly clientId: string,
  ) {}

  async createTopics(options: { topics: NewTopic[] }): Promise<void> {
    checkNames('options', options, { topics: 1 });
    const { topics } = options;
    topics.forEach(checkTopic);
    for (const topic of topics) await this.clients.call('createTopic', [topic]);
  }

  async deleteTopics(options: { topics: string[] }): Promise<void> {
    checkNames('options', options, { topics: 1 });
    const { topics } = options;
    // A text would be taken letter by letter.
    if (!Array.isArray(topics)) throw invalid('topics come in an array');
    for (const topic of topics) await this.clients.call('deleteTopic', [topic]);
  }

  async listTopics(): Promise<string[]> {
    return ((await this.clients.call('topics', [])) as Topic[]).map(({ name }) => name);
  }

  /** Those of every broker by their ids, with their members. Rejects where a coordinator is missing for some seconds. */
  async describeGroups(): Promise<Group[]> {
    return (await this.clients.call('groups', [])) as Group[];
  }

  /** How far the group has come in these partitions. Those that nobody has read are left out. */
  fetchOffsets({ groupId, partitions }: { groupId: string; partitions: TopicPartition[] }): Promise<PartitionOffset[]> {
    return this.#asGroup(groupId, { committed: { partitions } }) as Promise<PartitionOffset[]>;
  }

  /** Where the group goes on. It must have no members. A `leaderEpoch` is left out: `fetchOffsets` gave it with another offset. */
  async setOffsets({ groupId, offsets }: { groupId: string; offsets: PartitionOffset[] }): Promise<void> {
    if (!Array.isArray(offsets)) throw invalid('offsets come in an array');
    await this.#asGroup(groupId, {
      commit: { offsets: offsets.map(offset => ({ ...offset, leaderEpoch: undefined })) },
    });
  }

  /** By a consumer that is no member. */
  async #asGroup(groupId: string, what: object): Promise<unknown> {
    const config = { 'group.id': groupId, 'enable.auto.commit': 'false' };
    const client = await this.clients.open('consumer', this.clientId, config);
    try {
      return await client.ask(what);
    } finally {
      await client.end();
    }
  }
}
