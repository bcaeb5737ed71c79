/**
 * What callers give may be any value. The engine checks the types of what it looks for, but sees no name that it does not look
 * for: a record with a `vaule` would be a tombstone to it. So objects of which something may be left out are checked here.
 */

import { OttlaError } from '../public/error.js';
import type { NewRecord, NewTopic } from '../public/types.js';

/** Each name of a type: one that is added there and not here does not compile. */
export type Names<T> = Record<keyof T, 1>;

export const RECORD: Names<NewRecord> = { key: 1, value: 1, headers: 1, timestamp: 1 };

export function invalid(why: string): OttlaError {
  return new OttlaError('INVALID_REQUEST', why, { kafkaCode: 42 });
}

/** `what`: as a sentence would call it. `idle`: names that may be there and mean nothing. */
export function checkNames<T extends object>(
  what: string,
  given: T,
  names: NoInfer<Names<T>>,
  idle: string[] = [],
): void {
  const wrong = (why: string) => invalid(`${what}: ${why} { ${Object.keys(names).join(', ')} }`);
  if (Object.prototype.toString.call(given) !== '[object Object]') throw wrong('expected an object,');
  for (const name of Object.keys(given))
    if (!Object.hasOwn(names, name) && !idle.includes(name)) throw wrong(`'${name}' is none of`);
}

/** One that was read can be sent on as it is. */
export function checkRecords<T extends NewRecord>(records: T[], names: NoInfer<Names<T>>): void {
  if (!Array.isArray(records)) throw invalid('records come in an array');
  for (const record of records) checkNames('a record', record, names, ['offset', 'leaderEpoch']);
}

/** Whether a count that a request has room for is a good one is the broker's to say. */
export function checkTopic(topic: NewTopic): void {
  checkNames('a topic', topic, { name: 1, partitions: 1, replicationFactor: 1, configs: 1 });
  checkCount(topic.partitions, 32, 'partitions');
  checkCount(topic.replicationFactor, 16, 'replicas');
}

/** The engine would refuse it in the words of its parser. */
function checkCount(count: unknown, bits: number, of: string): void {
  const bound = 2 ** (bits - 1);
  if (typeof count !== 'number' || (Number.isInteger(count) && count >= -bound && count < bound)) return;
  throw new OttlaError('out-of-range', `A topic cannot have ${count} ${of}.`);
}
