/** What administrators ask of brokers and the package has no call for: Kafka's own requests, over a connection of its own. */

import { OttlaError } from '../public/error.js';
import type { RunningCluster } from './cluster.js';
import { api, CreatePartitions, DeleteGroups, DescribeConfigs, type Api } from './wire/apis.js';
import { array, int16, int32, nullableArray, nullableString, string, struct, Unfit } from './wire/types.js';
import { Asking, Disconnected } from './wire/asking.js';
import { nameOf } from './wire/errors.js';

const TIMEOUT_MS = 30_000;
/** Kafka's ConfigResource.Type. */
const TOPIC = 2;

const refusal = { errorCode: int16, errorMessage: nullableString };

const AlterPartitionReassignments = api(
  45,
  0,
  struct({
    timeoutMs: int32,
    topics: array(
      struct({ name: string, partitions: array(struct({ partition: int32, replicas: nullableArray(int32) })) }),
    ),
  }),
  struct({
    throttleTimeMs: int32,
    ...refusal,
    topics: array(struct({ name: string, partitions: array(struct({ partition: int32, ...refusal })) })),
  }),
);

/** What these configs are for each of the topics, whoever set them; in one request. Topics that are gone are left out. */
export async function topicConfigs(
  cluster: RunningCluster,
  topics: readonly string[],
  keys: readonly string[],
): Promise<Map<string, Map<string, string | null>>> {
  const resources = topics.map(name => ({ type: TOPIC, name, keys: [...keys] }));
  const question = { resources, includeSynonyms: false, includeDocumentation: false };
  const { results } = await ask(cluster, DescribeConfigs, question);
  const found = results.filter(({ errorCode }) => errorCode === 0);
  return new Map(found.map(({ name, configs }) => [name, new Map(configs.map(({ name, value }) => [name, value]))]));
}

/** `count`: how many there are to be in all. */
export async function addPartitions(cluster: RunningCluster, name: string, count: number): Promise<void> {
  const topics = [{ name, count, assignments: null }];
  const { results } = await ask(cluster, CreatePartitions, { topics, timeoutMs: TIMEOUT_MS, validateOnly: false });
  results.forEach(check);
}

/** Has a partition moved to these brokers; the first one is its preferred leader. Kept once the move has begun. */
export async function moveReplicas(
  cluster: RunningCluster,
  name: string,
  partition: number,
  replicas: number[],
): Promise<void> {
  const topics = [{ name, partitions: [{ partition, replicas }] }];
  const move = () => ask(cluster, AlterPartitionReassignments, { topics, timeoutMs: TIMEOUT_MS });
  let answer = await move();
  // A controller that has resigned does not know whether it counts. The next one does, and to it the same move is no news.
  if (nameOf(answer.errorCode) === 'NOT_CONTROLLER') answer = await move();
  [answer, ...answer.topics.flatMap(({ partitions }) => partitions)].forEach(check);
}

/** It must have no members. */
export async function deleteGroup(cluster: RunningCluster, id: string, coordinator: number): Promise<void> {
  const { results } = await ask(cluster, DeleteGroups, { groups: [id] }, coordinator);
  results.forEach(check);
}

async function ask<Q, A>(cluster: RunningCluster, api: Api<Q, A>, question: Q, broker?: number): Promise<A> {
  const asking = new Asking(cluster);
  try {
    return await asking.ask(api, question, broker);
  } catch (error) {
    if (error instanceof Disconnected) throw new OttlaError('NETWORK_EXCEPTION');
    throw error instanceof Unfit ? new OttlaError('out-of-range', error.message) : error;
  } finally {
    asking.close();
  }
}

function check({ errorCode, errorMessage }: { errorCode: number; errorMessage: string | null }): void {
  if (errorCode !== 0) throw new OttlaError(nameOf(errorCode), errorMessage ?? '');
}
