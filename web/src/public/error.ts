/**
 * What every promise of the package is rejected with.
 *
 * `code` is one of 'in-use', 'no-engine', 'no-storage', 'no-room', 'read-only', 'cannot-open', 'aborted', 'closed', 'gone', 'exists',
 * 'too-large', 'bad-file', 'full', 'bad-scenario', 'no-memory', 'no-offset', 'truncated', 'not-assigned', 'out-of-range', or
 * Kafka's name of its error, in which case `kafkaCode` is its number.
 */
export class OttlaError extends Error {
  override readonly name = 'OttlaError';
  readonly code: string;
  readonly kafkaCode?: number;
  /** Whether asking again may help. */
  readonly retriable: boolean;
  /** The words of whoever refused: the broker's, the platform's. In English. */
  readonly detail?: string;
  /** What the Java client would throw, to be looked up in Kafka's documentation: 'CommitFailedException'. */
  readonly exception?: string;

  constructor(
    code: string,
    detail?: string,
    more: { kafkaCode?: number; retriable?: boolean; exception?: string } = {},
  ) {
    super(detail ? `${code}: ${detail}` : code);
    this.code = code;
    this.retriable = more.retriable ?? false;
    if (detail !== undefined) this.detail = detail;
    if (more.kafkaCode !== undefined) this.kafkaCode = more.kafkaCode;
    if (more.exception !== undefined) this.exception = more.exception;
  }
}
