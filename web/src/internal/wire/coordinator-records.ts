/**
 * Records of `__consumer_offsets` and `__transaction_state`, for who fetches them as any client may. Kinds and fields have Kafka's
 * names; versions are those that `core/src/record/internal` writes.
 *
 * A key begins with its type as 16 bits, a value with its version. No value means: forget what was said under this key.
 */

import {
  array,
  bytes,
  int16,
  int32,
  int64,
  int8,
  nullableArray,
  nullableString,
  plainArray,
  plainBytes,
  plainNullableString,
  plainString,
  plainStruct,
  Reader,
  string,
  struct,
  tagged,
  uuid,
  type Of,
  type Type,
} from './types.js';

export const OFFSETS = '__consumer_offsets';
const TRANSACTIONS = '__transaction_state';

/** By their numbers. */
const STATUSES = ['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort', 'CompleteCommit', 'CompleteAbort'] as const;

const status: Type<(typeof STATUSES)[number]> = {
  read: from => STATUSES[int8.read(from)] ?? refuse('a status that is not known'),
  write: (to, name) => int8.write(to, STATUSES.indexOf(name)),
};

const ofGroup = plainStruct({ groupId: plainString });
const ofMember = plainStruct({ groupId: plainString, memberId: plainString });
const assigned = { topicId: uuid, partitions: array(int32) };
const owned = array(struct({ ...assigned, assignmentEpochs: tagged(0, nullableArray(int32)) }));

export const KINDS = {
  OffsetCommit: {
    topic: OFFSETS,
    type: 1,
    key: plainStruct({ group: plainString, topic: plainString, partition: int32 }),
    values: {
      1: plainStruct({ offset: int64, metadata: plainString, commitTimestamp: int64, expireTimestamp: int64 }),
      3: plainStruct({ offset: int64, leaderEpoch: int32, metadata: plainString, commitTimestamp: int64 }),
      4: struct({
        offset: int64,
        leaderEpoch: int32,
        metadata: string,
        commitTimestamp: int64,
        topicId: tagged(0, uuid),
      }),
    },
  },
  GroupMetadata: {
    topic: OFFSETS,
    type: 2,
    key: plainStruct({ group: plainString }),
    values: {
      3: plainStruct({
        protocolType: plainString,
        generation: int32,
        protocol: plainNullableString,
        leader: plainNullableString,
        currentStateTimestamp: int64,
        members: plainArray(
          plainStruct({
            memberId: plainString,
            groupInstanceId: plainNullableString,
            clientId: plainString,
            clientHost: plainString,
            rebalanceTimeout: int32,
            sessionTimeout: int32,
            subscription: plainBytes,
            assignment: plainBytes,
          }),
        ),
      }),
    },
  },
  ConsumerGroupMetadata: {
    topic: OFFSETS,
    type: 3,
    key: ofGroup,
    values: { 0: struct({ epoch: int32, metadataHash: tagged(0, int64) }) },
  },
  ConsumerGroupMemberMetadata: {
    topic: OFFSETS,
    type: 5,
    key: ofMember,
    values: {
      0: struct({
        instanceId: nullableString,
        rackId: nullableString,
        clientId: string,
        clientHost: string,
        subscribedTopicNames: array(string),
        subscribedTopicRegex: nullableString,
        rebalanceTimeoutMs: int32,
        serverAssignor: nullableString,
        classicMemberMetadata: tagged(
          0,
          taggedNullable(
            struct({ sessionTimeoutMs: int32, supportedProtocols: array(struct({ name: string, metadata: bytes })) }),
          ),
        ),
      }),
    },
  },
  ConsumerGroupTargetAssignmentMetadata: {
    topic: OFFSETS,
    type: 6,
    key: ofGroup,
    values: { 0: struct({ assignmentEpoch: int32 }) },
  },
  ConsumerGroupTargetAssignmentMember: {
    topic: OFFSETS,
    type: 7,
    key: ofMember,
    values: { 0: struct({ topicPartitions: array(struct(assigned)) }) },
  },
  ConsumerGroupCurrentMemberAssignment: {
    topic: OFFSETS,
    type: 8,
    key: ofMember,
    values: {
      0: struct({
        memberEpoch: int32,
        previousMemberEpoch: int32,
        state: int8,
        assignedPartitions: owned,
        partitionsPendingRevocation: owned,
      }),
    },
  },
  TransactionLog: {
    topic: TRANSACTIONS,
    type: 0,
    key: plainStruct({ transactionalId: plainString }),
    values: {
      1: struct({
        producerId: int64,
        previousProducerId: tagged(0, int64),
        nextProducerId: tagged(1, int64),
        producerEpoch: int16,
        transactionTimeoutMs: int32,
        transactionStatus: status,
        transactionPartitions: nullableArray(struct({ topic: string, partitionIds: array(int32) })),
        transactionLastUpdateTimestampMs: int64,
        transactionStartTimestampMs: int64,
        clientTransactionVersion: tagged(2, int16),
      }),
    },
  },
} as const;

export type Kind = keyof typeof KINDS;
type KeyOf<K extends Kind> = Of<(typeof KINDS)[K]['key']>;
export type ValueOf<K extends Kind> = Of<(typeof KINDS)[K]['values'][keyof (typeof KINDS)[K]['values']]>;

export type CoordinatorRecord = {
  [K in Kind]: { kind: K; key: KeyOf<K>; value: { version: number; fields: ValueOf<K> } | null };
}[Kind];

/** Of those that the coordinators of this topic write. Throws a `RangeError` where the key is too short to say. */
export function kindOf(topic: string, key: Uint8Array): Kind | undefined {
  const type = int16.read(new Reader(key));
  return (Object.keys(KINDS) as Kind[]).find(kind => KINDS[kind].topic === topic && KINDS[kind].type === type);
}

/** Throws a `RangeError` where the bytes are not of this kind. */
export function readAs(kind: Kind, key: Uint8Array, value: Uint8Array | null): CoordinatorRecord {
  const known: { key: Type<unknown>; values: Record<number, Type<unknown>> } = KINDS[kind];
  const versioned = (from: Reader) => {
    const version = int16.read(from);
    return { version, fields: known.values[version]?.read(from) ?? refuse('a version that is not known') };
  };
  const read = { kind, key: known.key.read(new Reader(key.subarray(2))), value: value && versioned(new Reader(value)) };
  return read as CoordinatorRecord;
}

/** As Kafka's tools print fields: numbers with all their digits, bytes in base64, and nothing of tags that are not there. */
export function jsonOf(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Uint8Array) return `"${btoa(Array.from(value, byte => String.fromCharCode(byte)).join(''))}"`;
  if (Array.isArray(value)) return `[${value.map(jsonOf).join()}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  return `{${fieldsOf(value)
    .map(([name, json]) => `"${name}":${json}`)
    .join()}}`;
}

export function fieldsOf(value: object): [name: string, json: string][] {
  return Object.entries(value).flatMap(([name, field]) => (field === undefined ? [] : [[name, jsonOf(field)]]));
}

/** Among tags, 0 says that there is no structure. */
function taggedNullable<T>(of: Type<T>): Type<T | null> {
  return {
    read: from => (from.varint() === 0 ? null : of.read(from)),
    write(to, value) {
      to.varint(value === null ? 0 : 1);
      if (value !== null) of.write(to, value);
    },
  };
}

function refuse(what: string): never {
  throw new RangeError(what);
}
