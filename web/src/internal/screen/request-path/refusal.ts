/** The error of an answer, and whether that is the end of the matter: most that a healthy cluster tells are not. */

import { html, nothing, type TemplateResult } from 'lit';
import { join } from 'lit/directives/join.js';
import { text } from '../../locale.js';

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

/** How a group of the classic protocol gets its members together. */
const OF_JOINING = ['MEMBER_ID_REQUIRED', 'REBALANCE_IN_PROGRESS'];

export function refusal(error: string): TemplateResult {
  const sequel = RETRIABLE.includes(error) ? 'retriable' : OF_JOINING.includes(error) && 'joining';
  // A name may be as wide as three columns.
  const name = join(error.split(/(?<=_)/), html`<wbr />`);
  return html`<span class="bad">✕ <code>${name}</code></span>
    ${sequel ? html`<span class="sequel quiet-words">${text(`requests.${sequel}`)}</span>` : nothing}`;
}
