/** What brokers tell of topics only when they are asked for it: two of their configs, and the groups that read them. */

import { topicConfigs } from '../../administration.js';
import type { RunningCluster } from '../../cluster.js';
import type { Group } from '../../../public/types.js';

export const CONFIGS = ['cleanup.policy', 'min.insync.replicas'] as const;

/** How often it is asked for again while somebody looks. Groups come and go without a word in the trace. */
const LOOK_EVERY = 5_000;

export class TopicFacts {
  /** By topic and name. */
  configs: ReadonlyMap<string, ReadonlyMap<string, string | null>> = new Map();
  /** Groups that are assigned a partition of the topic or have read one. */
  readers: ReadonlyMap<string, readonly string[]> = new Map();
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Raised with each look: an older one's answers are not taken any more. */
  #turn = 0;

  constructor(private readonly changed: () => void) {}

  /** Asks now, and again from time to time until `stop`. What is not answered stays as it was. */
  async look(cluster: RunningCluster, topics: readonly string[]): Promise<void> {
    this.stop();
    const turn = this.#turn;
    const admin = new cluster.client.Kafka({ clientId: 'page' }).admin();
    const keep = <T>(asked: Promise<T>, take: (answer: T) => void) =>
      asked.then(
        answer => {
          if (turn !== this.#turn) return;
          take(answer);
          this.changed();
        },
        () => {},
      );
    await Promise.all([
      keep(topicConfigs(cluster, topics, CONFIGS), configs => (this.configs = configs)),
      keep(admin.describeGroups(), groups => (this.readers = readersOf(groups))),
    ]);
    if (turn === this.#turn) this.#lookLater(cluster, topics);
  }

  #lookLater(cluster: RunningCluster, topics: readonly string[]): void {
    this.#timer = setTimeout(() => {
      // A hidden page asks for nothing.
      if (document.hidden) this.#lookLater(cluster, topics);
      else void this.look(cluster, topics);
    }, LOOK_EVERY);
  }

  stop(): void {
    this.#turn++;
    clearTimeout(this.#timer);
  }
}

function readersOf(groups: readonly Group[]): Map<string, string[]> {
  const read = groups.flatMap(({ id, members, offsets }) => {
    const topics = new Set([...members.flatMap(({ assigned }) => assigned), ...offsets].map(({ topic }) => topic));
    return [...topics].map(topic => ({ topic, id }));
  });
  const byTopic = [...Map.groupBy(read, ({ topic }) => topic)];
  return new Map(byTopic.map(([topic, readers]) => [topic, readers.map(({ id }) => id).sort()]));
}
