/** What a coordinator wrote into its topic, as a sentence in the visitor's language. */

import { text } from '../../locale.js';
import { isTransactional, markerOf } from '../../marker.js';
import { plainText } from '../../visible.js';
import { kindOf, readAs, type CoordinatorRecord, type ValueOf } from '../../wire/coordinator-records.js';
import type { Batch, StoredRecord, Topic } from '../../../public/types.js';
import { listed } from './listed.js';

/** Clients choose the names. */
const NAME_MAX = 80;

type Written = { batch: Pick<Batch, 'attributes'>; record: Pick<StoredRecord, 'key' | 'value'> };
type Topics = readonly Pick<Topic, 'id' | 'name'>[];

/** Undefined of any other record, and of one that cannot be read: those are shown as the bytes they are. */
export function decisionIn(
  topic: Pick<Topic, 'name' | 'isInternal'>,
  { batch, record }: Written,
): CoordinatorRecord | undefined {
  if (!topic.isInternal || record.key === null || markerOf(batch, record)) return undefined;
  try {
    const kind = kindOf(topic.name, record.key);
    return kind && readAs(kind, record.key, record.value);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Topics are named where their ids are still known. */
export function decisionWords(decision: CoordinatorRecord, batch: Written['batch'], topics: Topics): string {
  switch (decision.kind) {
    case 'OffsetCommit': {
      const { key, value } = decision;
      const of = { group: named(key.group), partition: `${key.topic}-${key.partition}` };
      if (!value) return text('decided.offset.gone', of);
      return text(isTransactional(batch) ? 'decided.offset.pending' : 'decided.offset', {
        ...of,
        offset: value.fields.offset,
      });
    }
    case 'GroupMetadata':
      return classicWords(named(decision.key.group), decision.value?.fields);
    case 'TransactionLog':
      return transactionWords(named(decision.key.transactionalId), decision.value?.fields);
    case 'ConsumerGroupMetadata': {
      const group = named(decision.key.groupId);
      if (!decision.value) return text('decided.group.gone', { group });
      return text('decided.group', { group, epoch: decision.value.fields.epoch });
    }
    case 'ConsumerGroupTargetAssignmentMetadata': {
      const group = named(decision.key.groupId);
      if (!decision.value) return text('decided.dealt.gone', { group });
      return text('decided.dealt', { group, epoch: decision.value.fields.assignmentEpoch });
    }
    default:
      return memberWords(decision, topics);
  }
}

function classicWords(group: string, value: ValueOf<'GroupMetadata'> | undefined): string {
  if (!value) return text('decided.classic.gone', { group });
  const { generation, members, protocol } = value;
  if (members.length === 0) return text('decided.classic.empty', { group, generation });
  return text('decided.classic', { group, generation, count: members.length, protocol: named(protocol ?? '') });
}

function transactionWords(id: string, value: ValueOf<'TransactionLog'> | undefined): string {
  if (!value) return text('decided.transaction.gone', { id });
  const partitions = namesOf(
    (value.transactionPartitions ?? []).flatMap(({ topic, partitionIds }) => partitionIds.map(at => `${topic}-${at}`)),
  );
  // An id is no amount, and has no commas.
  const of = { id, partitions, producer: String(value.producerId), epoch: value.producerEpoch };
  return text(`decided.transaction.${value.transactionStatus}`, of);
}

function memberWords(decision: Extract<CoordinatorRecord, { key: { memberId: string } }>, topics: Topics): string {
  const of = { group: named(decision.key.groupId), member: named(decision.key.memberId) };
  const partitionsIn = (all: readonly { topicId: string; partitions: number[] }[]) =>
    namesOf(
      all.flatMap(({ topicId, partitions }) => {
        const topic = topics.find(({ id }) => id === topicId)?.name ?? topicId;
        return partitions.map(at => `${topic}-${at}`);
      }),
    );
  switch (decision.kind) {
    case 'ConsumerGroupMemberMetadata': {
      if (!decision.value) return text('decided.member.gone', of);
      const { subscribedTopicNames: names, subscribedTopicRegex: regex } = decision.value.fields;
      return text('decided.member', { ...of, topics: namesOf([...(regex ? [`/${regex}/`] : []), ...names]) });
    }
    case 'ConsumerGroupTargetAssignmentMember':
      if (!decision.value) return text('decided.target.gone', of);
      return text('decided.target', { ...of, partitions: partitionsIn(decision.value.fields.topicPartitions) });
    case 'ConsumerGroupCurrentMemberAssignment': {
      if (!decision.value) return text('decided.current.gone', of);
      const { memberEpoch: epoch, assignedPartitions, partitionsPendingRevocation: revoked } = decision.value.fields;
      const has = { ...of, epoch, partitions: partitionsIn(assignedPartitions) };
      if (revoked.length === 0) return text('decided.current', has);
      return text('decided.current.revoking', { ...has, revoked: partitionsIn(revoked) });
    }
  }
}

const named = (name: string) => plainText(name, NAME_MAX);

const namesOf = (names: readonly string[]) => (names.length === 0 ? text('decided.nothing') : listed(names, named));
