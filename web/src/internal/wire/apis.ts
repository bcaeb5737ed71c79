/**
 * The requests that the page makes itself, as Kafka's own message definitions have them, each in the newest version that Apache
 * Kafka 4.4 and our brokers serve and that still names topics by name.
 */

import {
  array,
  bool,
  bytes,
  int16,
  int32,
  int64,
  int8,
  nullable,
  nullableArray,
  nullableString,
  plainArray,
  plainString,
  plainStruct,
  string,
  struct,
  uint16,
  uuid,
  type Type,
} from './types.js';

export interface Api<Question, Answer> {
  key: number;
  version: number;
  isFlexible: boolean;
  question: Type<Question>;
  answer: Type<Answer>;
}

export function api<Q, A>(
  key: number,
  version: number,
  question: Type<Q>,
  answer: Type<A>,
  isFlexible = true,
): Api<Q, A> {
  return { key, version, question, answer, isFlexible };
}

const throttleTimeMs = int32;
const error = { errorCode: int16, errorMessage: nullableString };
const ids = array(int32);
const replicated = { errorCode: int16, partition: int32, leader: int32, leaderEpoch: int32, replicas: ids, isr: ids };
/** Up to its partitions. */
const topic = { errorCode: int16, name: nullableString, topicId: uuid, isInternal: bool };

export const Metadata = api(
  3,
  13,
  struct({
    topics: nullableArray(struct({ topicId: uuid, name: nullableString })),
    allowAutoTopicCreation: bool,
    includeTopicAuthorizedOperations: bool,
  }),
  struct({
    throttleTimeMs,
    brokers: array(struct({ nodeId: int32, host: string, port: int32, rack: nullableString })),
    clusterId: nullableString,
    controllerId: int32,
    topics: array(
      struct({
        ...topic,
        partitions: array(
          struct({
            ...replicated,
            offline: ids,
          }),
        ),
        authorizedOperations: int32,
      }),
    ),
    errorCode: int16,
  }),
);

const cursor = nullable(struct({ topic: string, partition: int32 }));

export const DescribeTopicPartitions = api(
  75,
  0,
  struct({ topics: array(struct({ name: string })), responsePartitionLimit: int32, cursor }),
  struct({
    throttleTimeMs,
    topics: array(
      struct({
        ...topic,
        partitions: array(
          struct({
            ...replicated,
            elr: nullableArray(int32),
            lastKnownElr: nullableArray(int32),
            offline: ids,
          }),
        ),
        authorizedOperations: int32,
      }),
    ),
    nextCursor: cursor,
  }),
);

export const DescribeConfigs = api(
  32,
  4,
  struct({
    resources: array(struct({ type: int8, name: string, keys: nullableArray(string) })),
    includeSynonyms: bool,
    includeDocumentation: bool,
  }),
  struct({
    throttleTimeMs,
    results: array(
      struct({
        ...error,
        type: int8,
        name: string,
        configs: array(
          struct({
            name: string,
            value: nullableString,
            readOnly: bool,
            source: int8,
            isSensitive: bool,
            synonyms: array(struct({ name: string, value: nullableString, source: int8 })),
            type: int8,
            documentation: nullableString,
          }),
        ),
      }),
    ),
  }),
);

export const IncrementalAlterConfigs = api(
  44,
  1,
  struct({
    resources: array(
      struct({
        type: int8,
        name: string,
        configs: array(struct({ name: string, operation: int8, value: nullableString })),
      }),
    ),
    validateOnly: bool,
  }),
  struct({ throttleTimeMs, responses: array(struct({ ...error, type: int8, name: string })) }),
);

export const CreateTopics = api(
  19,
  7,
  struct({
    topics: array(
      struct({
        name: string,
        partitions: int32,
        replicationFactor: int16,
        assignments: array(struct({ partition: int32, brokers: ids })),
        configs: array(struct({ name: string, value: nullableString })),
      }),
    ),
    timeoutMs: int32,
    validateOnly: bool,
  }),
  struct({
    throttleTimeMs,
    topics: array(
      struct({
        name: string,
        topicId: uuid,
        ...error,
        partitions: int32,
        replicationFactor: int16,
        configs: nullableArray(
          struct({ name: string, value: nullableString, readOnly: bool, source: int8, isSensitive: bool }),
        ),
      }),
    ),
  }),
);

export const DeleteTopics = api(
  20,
  6,
  struct({ topics: array(struct({ name: nullableString, topicId: uuid })), timeoutMs: int32 }),
  struct({ throttleTimeMs, responses: array(struct({ name: nullableString, topicId: uuid, ...error })) }),
);

export const CreatePartitions = api(
  37,
  3,
  struct({
    topics: array(struct({ name: string, count: int32, assignments: nullableArray(struct({ brokers: ids })) })),
    timeoutMs: int32,
    validateOnly: bool,
  }),
  struct({ throttleTimeMs, results: array(struct({ name: string, ...error })) }),
);

export const ListPartitionReassignments = api(
  46,
  0,
  struct({ timeoutMs: int32, topics: nullableArray(struct({ name: string, partitions: ids })) }),
  struct({
    throttleTimeMs,
    ...error,
    topics: array(
      struct({
        name: string,
        partitions: array(struct({ partition: int32, replicas: ids, adding: ids, removing: ids })),
      }),
    ),
  }),
);

const replicaStates = array(
  struct({
    id: int32,
    directoryId: uuid,
    logEndOffset: int64,
    lastFetchTimestamp: int64,
    lastCaughtUpTimestamp: int64,
  }),
);

export const DescribeQuorum = api(
  55,
  2,
  struct({ topics: array(struct({ name: string, partitions: array(struct({ partition: int32 })) })) }),
  struct({
    ...error,
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partition: int32,
            ...error,
            leader: int32,
            leaderEpoch: int32,
            highWatermark: int64,
            voters: replicaStates,
            observers: replicaStates,
          }),
        ),
      }),
    ),
    nodes: array(struct({ id: int32, listeners: array(struct({ name: string, host: string, port: uint16 })) })),
  }),
);

export const ElectLeaders = api(
  43,
  2,
  struct({
    electionType: int8,
    topics: nullableArray(struct({ topic: string, partitions: ids })),
    timeoutMs: int32,
  }),
  struct({
    throttleTimeMs,
    errorCode: int16,
    topics: array(struct({ topic: string, partitions: array(struct({ partition: int32, ...error })) })),
  }),
);

export const ListOffsets = api(
  2,
  11,
  struct({
    replicaId: int32,
    isolationLevel: int8,
    topics: array(
      struct({
        name: string,
        partitions: array(struct({ partition: int32, currentLeaderEpoch: int32, timestamp: int64 })),
      }),
    ),
    timeoutMs: int32,
  }),
  struct({
    throttleTimeMs,
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({ partition: int32, errorCode: int16, timestamp: int64, offset: int64, leaderEpoch: int32 }),
        ),
      }),
    ),
  }),
);

export const FindCoordinator = api(
  10,
  6,
  struct({ keyType: int8, keys: array(string) }),
  struct({
    throttleTimeMs,
    coordinators: array(struct({ key: string, nodeId: int32, host: string, port: int32, ...error })),
  }),
);

export const ListConfigResources = api(
  74,
  1,
  struct({ types: array(int8) }),
  struct({ throttleTimeMs, errorCode: int16, resources: array(struct({ name: string, type: int8 })) }),
);

export const ListGroups = api(
  16,
  5,
  struct({ states: array(string), types: array(string) }),
  struct({
    throttleTimeMs,
    errorCode: int16,
    groups: array(struct({ id: string, protocolType: string, state: string, type: string })),
  }),
);

export const DescribeGroups = api(
  15,
  6,
  struct({ groups: array(string), includeAuthorizedOperations: bool }),
  struct({
    throttleTimeMs,
    groups: array(
      struct({
        ...error,
        id: string,
        state: string,
        protocolType: string,
        protocol: string,
        members: array(
          struct({
            id: string,
            instanceId: nullableString,
            clientId: string,
            host: string,
            metadata: bytes,
            assignment: bytes,
          }),
        ),
        authorizedOperations: int32,
      }),
    ),
  }),
);

const assignment = struct({
  topicPartitions: array(struct({ topicId: uuid, topic: string, partitions: ids })),
});

export const ConsumerGroupDescribe = api(
  69,
  1,
  struct({ groups: array(string), includeAuthorizedOperations: bool }),
  struct({
    throttleTimeMs,
    groups: array(
      struct({
        ...error,
        id: string,
        state: string,
        epoch: int32,
        assignmentEpoch: int32,
        assignor: string,
        members: array(
          struct({
            id: string,
            instanceId: nullableString,
            rackId: nullableString,
            epoch: int32,
            clientId: string,
            host: string,
            subscribedTopics: array(string),
            subscribedRegex: nullableString,
            assignment,
            targetAssignment: assignment,
            type: int8,
          }),
        ),
        authorizedOperations: int32,
      }),
    ),
  }),
);

export const OffsetFetch = api(
  9,
  9,
  struct({
    groups: array(
      struct({
        id: string,
        memberId: nullableString,
        memberEpoch: int32,
        topics: nullableArray(struct({ name: string, partitions: ids })),
      }),
    ),
    requireStable: bool,
  }),
  struct({
    throttleTimeMs,
    groups: array(
      struct({
        id: string,
        topics: array(
          struct({
            name: string,
            partitions: array(
              struct({
                partition: int32,
                offset: int64,
                leaderEpoch: int32,
                metadata: nullableString,
                errorCode: int16,
              }),
            ),
          }),
        ),
        errorCode: int16,
      }),
    ),
  }),
);

export const OffsetCommit = api(
  8,
  9,
  struct({
    group: string,
    memberEpoch: int32,
    memberId: string,
    instanceId: nullableString,
    topics: array(
      struct({
        name: string,
        partitions: array(struct({ partition: int32, offset: int64, leaderEpoch: int32, metadata: nullableString })),
      }),
    ),
  }),
  struct({
    throttleTimeMs,
    topics: array(struct({ name: string, partitions: array(struct({ partition: int32, errorCode: int16 })) })),
  }),
);

export const DeleteGroups = api(
  42,
  3,
  struct({ groups: array(string) }),
  struct({ throttleTimeMs, results: array(struct({ id: string, ...error })) }),
);

export const OffsetDelete = api(
  47,
  0,
  plainStruct({
    group: plainString,
    topics: plainArray(plainStruct({ name: plainString, partitions: plainArray(plainStruct({ partition: int32 })) })),
  }),
  plainStruct({
    errorCode: int16,
    throttleTimeMs,
    topics: plainArray(
      plainStruct({
        name: plainString,
        partitions: plainArray(plainStruct({ partition: int32, errorCode: int16 })),
      }),
    ),
  }),
  false,
);
