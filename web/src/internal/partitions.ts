/** Partitions by name. There may be ten thousand: what is asked of each is looked up, never searched for. */

import type { TopicPartition } from '../public/types.js';

/** `orders-0`, as Kafka writes it. No two have the same. */
export const partitionName = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** Finds what `all` has of a partition. */
export function lookUpIn<Item extends TopicPartition>(all: readonly Item[]): (of: TopicPartition) => Item | undefined {
  const named = new Map(all.map(item => [partitionName(item), item]));
  return of => named.get(partitionName(of));
}

/** As answers have them: each partition with the name of its topic. */
export function outOfTopics<Told extends { partition: number }>(
  topics: readonly { name: string | null; partitions: readonly Told[] }[],
): (Told & TopicPartition)[] {
  return topics.flatMap(({ name, partitions }) => partitions.map(told => ({ ...told, topic: name ?? '' })));
}

/** As requests have them: each topic once, with what is said of its partitions. */
export function inTopics<Item extends TopicPartition, Said>(
  all: readonly Item[],
  said: (item: Item) => Said,
): { name: string; partitions: Said[] }[] {
  return [...Map.groupBy(all, ({ topic }) => topic)].map(([name, items]) => ({ name, partitions: items.map(said) }));
}
