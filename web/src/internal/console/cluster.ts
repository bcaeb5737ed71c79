/** What several commands ask of the cluster. */

import { wholly } from './expression.js';
import type { Asking } from '../wire/asking.js';
import { DescribeConfigs, FindCoordinator, ListOffsets, Metadata } from '../wire/apis.js';
import { NO_ID, type Of } from '../wire/types.js';
import { check, LEADER_NOT_AVAILABLE, thrownOf, UNKNOWN_TOPIC } from '../wire/errors.js';
import { inTopics, lookUpIn, outOfTopics } from '../partitions.js';
import { persistently } from './persistently.js';

export type TopicMetadata = Of<(typeof Metadata)['answer']>['topics'][number];
export type Config = Of<(typeof DescribeConfigs)['answer']>['results'][number]['configs'][number];

export interface TopicPartition {
  topic: string;
  partition: number;
}

export const TIMEOUT_MS = 30_000;

/** Kafka's numbers of what has configs. */
export const RESOURCES = { topic: 2, broker: 4, group: 32 } as const;

export function metadata(asking: Asking, names: readonly string[] | null = null) {
  return persistently(() => metadataOnce(asking, names));
}

export async function metadataOnce(asking: Asking, names: readonly string[] | null) {
  const topics = names && names.map(name => ({ topicId: NO_ID, name }));
  const answer = await asking.ask(Metadata, {
    topics,
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: false,
  });
  check(answer);
  return answer;
}

/** Those whose whole name the expression matches, by name. Blanks, quotes and commas as the tools take them. */
export async function topicsLike(
  asking: Asking,
  like: string | undefined,
  hasInternal = true,
): Promise<TopicMetadata[]> {
  const { topics } = await metadata(asking);
  const pattern = like === undefined ? /^/ : await wholly(like);
  return topics
    .filter(({ name, isInternal }) => name !== null && (hasInternal || !isInternal) && pattern.test(name))
    .sort((one, other) => (one.name! < other.name! ? -1 : 1));
}

export async function configsOf(
  asking: Asking,
  type: keyof typeof RESOURCES,
  names: readonly string[],
): Promise<Map<string, Config[]>> {
  // A broker tells its own configs only.
  const to = type === 'broker' && names[0] ? Number(names[0]) : undefined;
  const { results } = await persistently(() =>
    asking.ask(
      DescribeConfigs,
      {
        resources: names.map(name => ({ type: RESOURCES[type], name, keys: null })),
        includeSynonyms: true,
        includeDocumentation: false,
      },
      to,
    ),
  );
  results.forEach(check);
  return new Map(results.map(({ name, configs }) => [name, configs]));
}

export const EARLIEST = -2n;
export const LATEST = -1n;

export interface FoundOffset extends TopicPartition {
  /** -1: no record is so late. */
  offset: bigint;
  timestamp: bigint;
}

/** Each partition's leader is asked for the offset at a time, or at one of Kafka's negative numbers that stand for a place. */
export async function offsetsAt(
  asking: Asking,
  partitions: readonly (TopicPartition & { at: bigint })[],
  leaderless: 'awaited' | 'left out' = 'awaited',
): Promise<FoundOffset[]> {
  if (partitions.length === 0) return [];
  return persistently(async () => {
    const { topics } = await metadata(asking, [...new Set(partitions.map(({ topic }) => topic))]);
    const known = lookUpIn(outOfTopics(topics));
    const byLeader = Map.groupBy(partitions, asked => {
      const leader = known(asked)?.leader;
      if (leader === undefined)
        throw thrownOf(topics.find(({ name }) => name === asked.topic)?.errorCode || UNKNOWN_TOPIC);
      if (leader < 0 && leaderless === 'awaited') throw thrownOf(LEADER_NOT_AVAILABLE);
      return leader;
    });
    const led = [...byLeader].filter(([leader]) => leader >= 0);
    const found = await Promise.all(led.map(([leader, asked]) => offsetsOf(asking, leader, asked)));
    return found.flat();
  });
}

async function offsetsOf(
  asking: Asking,
  leader: number,
  asked: (TopicPartition & { at: bigint })[],
): Promise<FoundOffset[]> {
  const topics = inTopics(asked, ({ partition, at }) => ({ partition, currentLeaderEpoch: -1, timestamp: at }));
  const answer = await asking.ask(
    ListOffsets,
    { replicaId: -1, isolationLevel: 0, topics, timeoutMs: TIMEOUT_MS },
    leader,
  );
  return answer.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, errorCode, offset, timestamp }) => {
      check({ errorCode });
      return { topic, partition, offset, timestamp };
    }),
  );
}

type Coordinator = Of<(typeof FindCoordinator)['answer']>['coordinators'][number];

/** It is looked for anew with each try: the one before may have gone. */
export async function atCoordinator<T>(
  asking: Asking,
  group: string,
  ask: (of: Coordinator) => Promise<T>,
): Promise<T> {
  return persistently(async () => {
    const { coordinators } = await asking.ask(FindCoordinator, { keyType: 0, keys: [group] });
    coordinators.forEach(check);
    return ask(coordinators[0]!);
  });
}
