/** `kafka-topics --describe`: a line for each topic, and one for each of its partitions. */

import { configsOf, metadata, TIMEOUT_MS, type Config } from '../../cluster.js';
import type { Around } from '../../command.js';
import { illegalArgument } from '../../thrown.js';
import { DescribeTopicPartitions, ListPartitionReassignments } from '../../../wire/apis.js';
import type { Of } from '../../../wire/types.js';
import { existing, type TopicOptions } from '../topics.js';
import { check } from '../../../wire/errors.js';
import { persistently } from '../../persistently.js';

type Topic = Of<(typeof DescribeTopicPartitions)['answer']>['topics'][number];
type Partition = Topic['partitions'][number];
type Reassignment = Of<(typeof ListPartitionReassignments)['answer']>['topics'][number]['partitions'][number];

/** Kafka's number of where a config comes from when nobody has set it. */
const DEFAULT_CONFIG = 5;
const PARTITIONS_MAX = 2_000;

interface Seen {
  partition: Partition;
  reassignment: Reassignment | undefined;
  minIsr: number;
  live: Set<number>;
}

/** Flags that show some partitions only. */
const ONLY: [Parameters<TopicOptions['has']>[0], (seen: Seen) => boolean][] = [
  [
    'under-replicated-partitions',
    ({ partition, reassignment }) =>
      partition.replicas.length - (reassignment?.adding.length ?? 0) > partition.isr.length,
  ],
  ['unavailable-partitions', ({ partition, live }) => !live.has(partition.leader)],
  ['under-min-isr-partitions', ({ partition, minIsr }) => partition.leader < 0 || partition.isr.length < minIsr],
  ['at-min-isr-partitions', ({ partition, minIsr }) => partition.isr.length === minIsr],
];

export async function describe(options: TopicOptions, { asking, out }: Around): Promise<void> {
  const topics = await described(options, asking);
  if (topics.length === 0) return;
  const names = topics.map(({ name }) => name!);
  const configs = await configsOf(asking, 'topic', names);
  const reassignments = await reassignmentsOf(asking);
  const live = new Set((await metadata(asking, [])).brokers.map(({ nodeId }) => nodeId));
  const filters = ONLY.filter(([flag]) => options.has(flag));
  const isOverridesOnly = options.has('topics-with-overrides');
  for (const topic of topics) {
    const given = configs.get(topic.name!) ?? [];
    const overrides = given.filter(({ source }) => source !== DEFAULT_CONFIG);
    if (filters.length === 0 && (!isOverridesOnly || overrides.length > 0))
      out(head(topic, overrides, reassignments.get(`${topic.name} ${topic.partitions[0]?.partition}`)));
    if (isOverridesOnly) continue;
    const minIsr = Number(given.find(({ name }) => name === 'min.insync.replicas')?.value ?? 1);
    for (const partition of topic.partitions) {
      const reassignment = reassignments.get(`${topic.name} ${partition.partition}`);
      const seen = { partition, reassignment, minIsr, live };
      if (filters.length === 0 || filters.some(([, isShown]) => isShown(seen)))
        out(line(topic.name!, partition, reassignment));
    }
  }
}

function head({ name, topicId, partitions }: Topic, overrides: Config[], reassignment?: Reassignment): string {
  const configs = overrides
    .map(config => `${config.name}=${config.value}`)
    .sort()
    .join(',');
  const factor = (partitions[0]?.replicas.length ?? 0) - (reassignment?.adding.length ?? 0);
  return `Topic: ${name}\tTopicId: ${topicId}\tPartitionCount: ${partitions.length}\tReplicationFactor: ${factor}\tConfigs: ${configs}`;
}

function line(topic: string, partition: Partition, reassignment: Reassignment | undefined): string {
  const { leader, replicas, isr, elr, lastKnownElr } = partition;
  const moving = reassignment
    ? `\tAdding Replicas: ${reassignment.adding}\tRemoving Replicas: ${reassignment.removing}`
    : '';
  return (
    `\tTopic: ${topic}\tPartition: ${partition.partition}\tLeader: ${leader < 0 ? 'none' : leader}` +
    `\tReplicas: ${replicas}\tIsr: ${isr}${moving}\tElr: ${elr ?? 'N/A'}\tLastKnownElr: ${lastKnownElr ?? 'N/A'}`
  );
}

/** By name. The tool goes by a hash of the names. */
async function described(options: TopicOptions, asking: Around['asking']): Promise<Topic[]> {
  const id = options.text('topic-id');
  const found = await existing(options, asking);
  const names = id === undefined ? found : found.filter(({ topicId }) => topicId === id);
  if (id !== undefined && names.length === 0 && !options.has('if-exists'))
    throw illegalArgument(`TopicId '${id}' does not exist as expected`);
  const topics: Topic[] = [];
  // Brokers who are asked for none tell them all.
  if (names.length === 0) return topics;
  let cursor: { topic: string; partition: number } | null = null;
  do {
    const answer: Of<(typeof DescribeTopicPartitions)['answer']> = await persistently(async () =>
      asking.ask(DescribeTopicPartitions, {
        topics: names.map(({ name }) => ({ name: name! })),
        responsePartitionLimit: options.number('partition-size-limit-per-response') ?? PARTITIONS_MAX,
        cursor,
      }),
    );
    for (const topic of answer.topics) {
      check(topic);
      // One that an answer breaks off in goes on in the next.
      const before = topics.find(({ name }) => name === topic.name);
      if (before) before.partitions.push(...topic.partitions);
      else topics.push(topic);
    }
    cursor = answer.nextCursor;
  } while (cursor);
  return topics;
}

async function reassignmentsOf(asking: Around['asking']): Promise<Map<string, Reassignment>> {
  const answer = await persistently(async () => {
    const answer = await asking.ask(ListPartitionReassignments, { timeoutMs: TIMEOUT_MS, topics: null });
    check(answer);
    return answer;
  });
  return new Map(
    answer.topics.flatMap(({ name, partitions }) =>
      partitions.map(each => [`${name} ${each.partition}`, each] as const),
    ),
  );
}
