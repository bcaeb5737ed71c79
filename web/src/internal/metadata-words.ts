/** A record of the metadata log as a sentence in the visitor's language. */

import { flagWords } from './event-words.js';
import { text, textIfKnown, type Value } from './locale.js';
import type { MetadataRecord } from '../public/types.js';

/** Of a change, each thing that is changed has a sentence of its own. */
const CHANGES: Record<string, (fields: Record<string, unknown>) => (string | false)[]> = {
  PartitionChangeRecord: ({ leader, isr, replicas, eligibleLeaderReplicas: eligible }) => [
    typeof leader === 'number' && leader >= 0 && 'leader',
    leader === -1 && 'no-leader',
    Array.isArray(isr) && 'isr',
    Array.isArray(replicas) && 'replicas',
    // That there are none goes without saying where they are back in sync.
    Array.isArray(eligible) && (eligible.length > 0 || !Array.isArray(isr)) && 'eligible',
  ],
  BrokerRegistrationChangeRecord: ({ fenced, inControlledShutdown }) => [
    fenced === 1 && 'fenced',
    fenced === -1 && 'unfenced',
    inControlledShutdown === 1 && 'leaving',
  ],
  ConfigRecord: ({ value, resourceName }) => [
    value === null && 'deleted',
    value !== null && resourceName === '' && 'everywhere',
  ],
};

export function metadataWords({ name, fields }: MetadataRecord, topicNames: ReadonlyMap<string, string>): string {
  const of: Record<string, Value> = {};
  for (const [field, value] of Object.entries(fields)) of[field] = valueWords(value);
  const topic = fields['topicId'];
  if (typeof topic === 'string') of['topic'] = topicNames.get(topic) ?? topic;
  const changes = (CHANGES[name]?.(fields) ?? []).filter(change => change !== false);
  const sentences = changes.map(change => textIfKnown(`metadata.${name}.${change}`, of) ?? change);
  if (sentences.length > 0) return sentences.join(text('list.comma'));
  return textIfKnown(`metadata.${name}`, of) ?? name;
}

/** Names of topics as the records say them: those of deleted ones too. */
export function namesIn(records: readonly MetadataRecord[]): [id: string, name: string][] {
  return records
    .filter(({ name }) => name === 'TopicRecord')
    .map(({ fields }) => [String(fields['topicId']), String(fields['name'])]);
}

function valueWords(value: unknown): Value {
  if (typeof value === 'number' || typeof value === 'string') return value;
  if (typeof value === 'boolean') return flagWords(value);
  if (value === null || value === undefined) return '–';
  if (!Array.isArray(value)) return JSON.stringify(value);
  if (value.length === 0) return text('metadata.nobody');
  const of = (entry: unknown) => (typeof entry === 'object' && entry ? Object.values(entry)[0] : entry);
  return value.map(entry => String(of(entry))).join(', ');
}
