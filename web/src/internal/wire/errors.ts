/** What brokers refuse with: Kafka's name of the error, what the Java client throws for it, and the words of that. */

export class Thrown extends Error {
  constructor(
    readonly exception: string,
    message: string,
    /** Kafka's error, where a broker refused. */
    readonly code = 0,
  ) {
    super(message);
  }

  /** As Java prints it. */
  override toString(): string {
    return `${this.exception}: ${this.message}`;
  }
}

/** Those that the page's own requests can be told. The words are for where the broker sent none. */
const ERRORS: Record<number, [name: string, exception: string, message: string]> = {
  [-1]: [
    'UNKNOWN_SERVER_ERROR',
    'UnknownServerException',
    'The server experienced an unexpected error when processing the request.',
  ],
  1: [
    'OFFSET_OUT_OF_RANGE',
    'OffsetOutOfRangeException',
    'The requested offset is not within the range of offsets maintained by the server.',
  ],
  3: [
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UnknownTopicOrPartitionException',
    'This server does not host this topic-partition.',
  ],
  5: [
    'LEADER_NOT_AVAILABLE',
    'LeaderNotAvailableException',
    'There is no leader for this topic-partition as we are in the middle of a leadership election.',
  ],
  6: [
    'NOT_LEADER_OR_FOLLOWER',
    'NotLeaderOrFollowerException',
    'For requests intended only for the leader, this error indicates that the broker is not the current leader. For requests intended for any replica, this error indicates that the broker is not a replica of the topic partition.',
  ],
  7: ['REQUEST_TIMED_OUT', 'TimeoutException', 'The request timed out.'],
  14: [
    'COORDINATOR_LOAD_IN_PROGRESS',
    'CoordinatorLoadInProgressException',
    "The coordinator is loading and hence can't process requests.",
  ],
  15: ['COORDINATOR_NOT_AVAILABLE', 'CoordinatorNotAvailableException', 'The coordinator is not available.'],
  16: ['NOT_COORDINATOR', 'NotCoordinatorException', 'This is not the correct coordinator.'],
  17: [
    'INVALID_TOPIC_EXCEPTION',
    'InvalidTopicException',
    'The request attempted to perform an operation on an invalid topic.',
  ],
  24: ['INVALID_GROUP_ID', 'InvalidGroupIdException', 'The group id is invalid.'],
  25: ['UNKNOWN_MEMBER_ID', 'UnknownMemberIdException', 'The coordinator is not aware of this member.'],
  28: [
    'INVALID_COMMIT_OFFSET_SIZE',
    'InvalidCommitOffsetSizeException',
    'The committing offset data size is not valid.',
  ],
  35: ['UNSUPPORTED_VERSION', 'UnsupportedVersionException', 'The version of API is not supported.'],
  36: ['TOPIC_ALREADY_EXISTS', 'TopicExistsException', 'Topic with this name already exists.'],
  37: ['INVALID_PARTITIONS', 'InvalidPartitionsException', 'Number of partitions is below 1.'],
  38: [
    'INVALID_REPLICATION_FACTOR',
    'InvalidReplicationFactorException',
    'Replication factor is below 1 or larger than the number of available brokers.',
  ],
  39: ['INVALID_REPLICA_ASSIGNMENT', 'InvalidReplicaAssignmentException', 'Replica assignment is invalid.'],
  40: ['INVALID_CONFIG', 'InvalidConfigurationException', 'Configuration is invalid.'],
  41: ['NOT_CONTROLLER', 'NotControllerException', 'This is not the correct controller for this cluster.'],
  42: [
    'INVALID_REQUEST',
    'InvalidRequestException',
    'This most likely occurs because of a request being malformed by the client library or the message was sent to an incompatible broker. See the broker logs for more details.',
  ],
  44: ['POLICY_VIOLATION', 'PolicyViolationException', 'Request parameters do not satisfy the configured policy.'],
  56: ['KAFKA_STORAGE_ERROR', 'KafkaStorageException', 'Disk error when trying to access log file on the disk.'],
  60: ['REASSIGNMENT_IN_PROGRESS', 'ReassignmentInProgressException', 'A partition reassignment is in progress.'],
  68: ['NON_EMPTY_GROUP', 'GroupNotEmptyException', 'The group is not empty.'],
  69: ['GROUP_ID_NOT_FOUND', 'GroupIdNotFoundException', 'The group id does not exist.'],
  73: ['TOPIC_DELETION_DISABLED', 'TopicDeletionDisabledException', 'Topic deletion is disabled.'],
  78: [
    'OFFSET_NOT_AVAILABLE',
    'OffsetNotAvailableException',
    'The leader high watermark has not caught up from a recent leader election so the offsets cannot be guaranteed to be monotonically increasing.',
  ],
  80: [
    'PREFERRED_LEADER_NOT_AVAILABLE',
    'PreferredLeaderNotAvailableException',
    'The preferred leader was not available.',
  ],
  81: ['GROUP_MAX_SIZE_REACHED', 'GroupMaxSizeReachedException', 'The group has reached its maximum size.'],
  83: [
    'ELIGIBLE_LEADERS_NOT_AVAILABLE',
    'EligibleLeadersNotAvailableException',
    'Eligible topic partition leaders are not available.',
  ],
  84: ['ELECTION_NOT_NEEDED', 'ElectionNotNeededException', 'Leader election not needed for topic partition.'],
  85: ['NO_REASSIGNMENT_IN_PROGRESS', 'NoReassignmentInProgressException', 'No partition reassignment is in progress.'],
  86: [
    'GROUP_SUBSCRIBED_TO_TOPIC',
    'GroupSubscribedToTopicException',
    'Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.',
  ],
};

/** As `core/src/error.rs` marks them: Kafka's `RetriableException`. */
export const RETRIABLE: readonly string[] = [
  'CORRUPT_MESSAGE',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'REPLICA_NOT_AVAILABLE',
  'NETWORK_EXCEPTION',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'NOT_CONTROLLER',
  'CONCURRENT_TRANSACTIONS',
  'KAFKA_STORAGE_ERROR',
  'FETCH_SESSION_ID_NOT_FOUND',
  'INVALID_FETCH_SESSION_EPOCH',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'OFFSET_NOT_AVAILABLE',
  'PREFERRED_LEADER_NOT_AVAILABLE',
  'ELIGIBLE_LEADERS_NOT_AVAILABLE',
  'ELECTION_NOT_NEEDED',
  'UNSTABLE_OFFSET_COMMIT',
  'THROTTLING_QUOTA_EXCEEDED',
  'UNKNOWN_TOPIC_ID',
  'INCONSISTENT_TOPIC_ID',
  'FETCH_SESSION_TOPIC_ID_ERROR',
];

export const UNKNOWN_TOPIC = 3;
export const LEADER_NOT_AVAILABLE = 5;
export const REQUEST_TIMED_OUT = 7;
export const GROUP_ID_NOT_FOUND = 69;
export const ELECTION_NOT_NEEDED = 84;
/** A leader, coordinator or controller that is being found, or has only just been: asking again helps. */
const PASSING = [5, 6, 7, 14, 15, 16, 41, 78];

export function thrownOf(code: number, words?: string | null): Thrown {
  const [, exception, message] = ERRORS[code] ?? ['', 'KafkaException', `error code ${code}`];
  return new Thrown(`org.apache.kafka.common.errors.${exception}`, words || message, code);
}

/** Throws what a broker answered, unless that is 0. */
export function check({ errorCode, errorMessage }: { errorCode: number; errorMessage?: string | null }): void {
  if (errorCode !== 0) throw thrownOf(errorCode, errorMessage);
}

/** Throws only where asking again helps: any other code is an answer. */
export function checkNotPassing(answer: { errorCode: number; errorMessage?: string | null }): void {
  if (PASSING.includes(answer.errorCode)) check(answer);
}

export function isPassing(error: unknown): boolean {
  return error instanceof Thrown && PASSING.includes(error.code);
}

/** As Kafka spells it. */
export function nameOf(code: number): string {
  return ERRORS[code]?.[0] ?? 'UNKNOWN_SERVER_ERROR';
}
