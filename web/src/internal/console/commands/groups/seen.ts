/** Groups as their coordinators tell them, whichever protocol their members speak. */

import { atCoordinator, metadataOnce, type TopicPartition } from '../../cluster.js';
import type { Asking } from '../../../wire/asking.js';
import { ConsumerGroupDescribe, DescribeGroups, ListGroups, OffsetFetch } from '../../../wire/apis.js';
import { int16, int32, plainArray, plainString, plainStruct, Reader, type Of } from '../../../wire/types.js';
import { check, GROUP_ID_NOT_FOUND } from '../../../wire/errors.js';
import { outOfTopics } from '../../../partitions.js';
import { persistently } from '../../persistently.js';

export interface SeenMember {
  id: string;
  instanceId: string | null;
  clientId: string;
  host: string;
  assigned: TopicPartition[];
  /** Of a classic group brokers do not tell them. */
  epoch?: number;
  target?: TopicPartition[];
}

export interface SeenGroup {
  id: string;
  state: string;
  assignor: string;
  coordinator: { nodeId: number; host: string; port: number };
  members: SeenMember[];
  epoch?: number;
  assignmentEpoch?: number;
}

/** What the members of a classic group agree on among themselves (ConsumerProtocolAssignment); what follows is left alone. */
const ASSIGNMENT = plainStruct({
  version: int16,
  topics: plainArray(plainStruct({ topic: plainString, partitions: plainArray(int32) })),
});

/** Of any kind. */
export function allGroups(asking: Asking) {
  // The groups of a broker that has gone are others' once it is no longer named.
  return persistently(async () => {
    const { brokers } = await metadataOnce(asking, []);
    const answers = await Promise.all(
      brokers.map(({ nodeId }) => asking.ask(ListGroups, { states: [], types: [] }, nodeId)),
    );
    answers.forEach(check);
    return answers.flatMap(({ groups }) => groups);
  });
}

/** Those of consumers. */
export async function listed(asking: Asking) {
  return (await allGroups(asking)).filter(({ protocolType }) => protocolType === 'consumer' || protocolType === '');
}

export async function described(asking: Asking, id: string): Promise<SeenGroup> {
  const question = { groups: [id], includeAuthorizedOperations: false };
  return atCoordinator(asking, id, async coordinator => {
    const group = (await asking.ask(ConsumerGroupDescribe, question, coordinator.nodeId)).groups[0]!;
    if (group.errorCode !== GROUP_ID_NOT_FOUND) {
      check(group);
      return { ...group, coordinator, members: group.members.map(member) };
    }
    const classic = (await asking.ask(DescribeGroups, question, coordinator.nodeId)).groups[0]!;
    check(classic);
    const members = classic.members.map(member => ({ ...member, assigned: assignedOf(member.assignment) }));
    return { id, state: classic.state, assignor: classic.protocol, coordinator, members };
  });
}

type Told = Of<(typeof ConsumerGroupDescribe)['answer']>['groups'][number]['members'][number];

function member({ assignment, targetAssignment, ...member }: Told): SeenMember {
  const all = ({ topicPartitions }: Told['assignment']) => flat(topicPartitions);
  return { ...member, assigned: all(assignment), target: all(targetAssignment) };
}

function assignedOf(assignment: Uint8Array): TopicPartition[] {
  return assignment.length === 0 ? [] : flat(ASSIGNMENT.read(new Reader(assignment)).topics);
}

function flat(topics: { topic: string; partitions: number[] }[]): TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition })));
}

export interface Committed extends TopicPartition {
  offset: bigint;
  leaderEpoch: number;
}

export async function committedOf(asking: Asking, id: string): Promise<Committed[]> {
  const question = { groups: [{ id, memberId: null, memberEpoch: -1, topics: null }], requireStable: false };
  return atCoordinator(asking, id, async ({ nodeId }) => {
    const group = (await asking.ask(OffsetFetch, question, nodeId)).groups[0]!;
    check(group);
    return outOfTopics(group.topics).filter(({ offset }) => offset >= 0n);
  });
}

export function byTopic(one: TopicPartition, other: TopicPartition): number {
  if (one.topic !== other.topic) return one.topic < other.topic ? -1 : 1;
  return one.partition - other.partition;
}

/** Of a table's column. Groups times partitions are more rows than a call can have arguments. */
export function widest(least: number, rows: readonly string[][], column: number): number {
  return rows.reduce((most, row) => Math.max(most, row[column]!.length), least);
}

/** Those that `--group` names, or all. */
export async function chosen(asking: Asking, named: readonly string[], isAll: boolean): Promise<string[]> {
  return (isAll ? (await listed(asking)).map(({ id }) => id) : [...new Set(named)]).sort();
}
