/** What happened, as a sentence in the visitor's language. */

import { apiName } from './apis.js';
import { text, textIfKnown, type Value } from './locale.js';

/** As in Kafka's `Uuid`. No list of topics has it. */
const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
export interface Happening {
  name: string;
  [field: string]: number | string | boolean | bigint;
}

export function whyWords(why: string): string {
  return textIfKnown(`why.${why}`) ?? why;
}

/** Fields that are true or false in the core, and numbers on the way here. */
export const FLAGS: readonly string[] = ['expired', 'granted', 'peer', 'pre', 'recovered', 'sync'];

/** Numbers that name something: they are no amounts, and have no commas. */
const IDS = ['connection', 'io', 'producer', 'request', 'session'];

export function flagWords(value: Happening[string]): string {
  return text(Number(value) === 0 ? 'word.no' : 'word.yes');
}

/** An event's sentence. Topics are named where the name is still known. */
export function eventWords(event: Happening, topicNames: ReadonlyMap<string, string>): string {
  const of: Record<string, Value> = {};
  for (const [field, value] of Object.entries(event))
    of[field] = typeof value === 'boolean' || FLAGS.includes(field) ? flagWords(value) : value;
  for (const field of IDS) if (field in of) of[field] = String(of[field]);
  const topic = event['topic'];
  if (typeof topic === 'string')
    of['topic'] = topicNames.get(topic) ?? (topic === METADATA_TOPIC_ID ? '__cluster_metadata' : topic);
  if (typeof event['why'] === 'string') of['why'] = whyWords(event['why']);
  if (event['api_key'] !== undefined) of['api'] = apiName(Number(event['api_key']));
  const isLedByNobody = event.name === 'LeaderChanged' && Number(event['leader']) < 0;
  if (isLedByNobody) return text('replicas.unled', of);
  return textIfKnown(`event.${event.name}`, of) ?? text('event.other', { name: event.name });
}
