/**
 * How `kafka-console-consumer` prints a record: `--formatter`.
 *
 * Differs from Apache Kafka's: its formatters of coordinators' records end no line, so that all of them run into one.
 */

import type { Received } from '../../../public/client/consumer.js';
import { jsonOf, kindOf, KINDS, readAs, type Kind } from '../../wire/coordinator-records.js';
import { Thrown } from '../../wire/errors.js';
import { configsOf } from '../cluster.js';
import type { Around } from '../command.js';
import { Absent } from '../flags.js';
import { textOf } from '../reading.js';
import { Misused } from '../thrown.js';

/** Undefined: nothing is printed of it. */
export type Formatter = (received: Received) => string | undefined;

export interface Formatting {
  name: string | undefined;
  properties: Record<string, string>;
  topic: string | undefined;
}

const PACKAGE = 'org.apache.kafka.tools.consumer';
const DEFAULT = `${PACKAGE}.DefaultMessageFormatter`;
const OF_KINDS = new Map<string, Kind>([
  [`${PACKAGE}.OffsetsMessageFormatter`, 'OffsetCommit'],
  [`${PACKAGE}.GroupMetadataMessageFormatter`, 'GroupMetadata'],
  [`${PACKAGE}.TransactionLogMessageFormatter`, 'TransactionLog'],
]);
const ABSENT = ['NoOp', 'Logging', 'ShareGroup', 'group.share.ShareGroupState'].map(
  name => `${PACKAGE}.${name}MessageFormatter`,
);

export const FORMATTERS = [...OF_KINDS.keys()];

export async function formatterOf(
  { name = DEFAULT, properties, topic }: Formatting,
  around: Around,
): Promise<Formatter> {
  if (name === DEFAULT) return ofColumns(properties, topic, around);
  const kind = OF_KINDS.get(name);
  if (kind) return received => ofKind(kind, received);
  // Of a class that there is not, Kafka's says the name.
  throw ABSENT.includes(name) ? new Absent(name) : new Misused(name);
}

/** It goes by the key alone, whichever topic that is from. */
function ofKind(kind: Kind, { message: { key, value, offset } }: Received): string | undefined {
  const { topic, type } = KINDS[kind];
  try {
    if (key === null || kindOf(topic, key) !== kind) return undefined;
    const read = readAs(kind, key, value);
    const said = read.value && `{"version":${read.value.version},"data":${jsonOf(read.value.fields)}}`;
    return `{"key":{"type":${type},"data":${jsonOf(read.key)}},"value":${said}}`;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new Thrown(
      'java.lang.RuntimeException',
      `Could not read record at offset ${offset} due to: ${error.message}`,
    );
  }
}

/** The DefaultMessageFormatter. */
async function ofColumns(
  given: Record<string, string>,
  topic: string | undefined,
  { asking }: Around,
): Promise<Formatter> {
  const isShown = (name: string) => (given[name] ?? String(name === 'print.value')).trim().toLowerCase() === 'true';
  for (const name of Object.keys(given))
    if (/deserializer|^print\.(epoch|delivery)$/.test(name)) throw new Absent(name);
  const separator = given['key.separator'] ?? '\t';
  const ofNull = given['null.literal'] ?? 'null';
  const clock = isShown('print.timestamp') && topic ? await timestampsOf(topic, asking) : 'CreateTime';
  const headers = (all: Received['message']['headers']) =>
    all.map(([name, value]) => `${name}:${textOf(value, ofNull)}`).join(given['headers.separator'] ?? ',');
  const columns: [string, (received: Received) => string][] = [
    ['print.timestamp', ({ message }) => `${clock}:${message.timestamp.getTime()}`],
    ['print.partition', ({ partition }) => `Partition:${partition}`],
    ['print.offset', ({ message }) => `Offset:${message.offset}`],
    ['print.headers', ({ message }) => (message.headers.length > 0 ? headers(message.headers) : 'NO_HEADERS')],
    ['print.key', ({ message }) => textOf(message.key, ofNull)],
    ['print.value', ({ message }) => textOf(message.value, ofNull)],
  ];
  const shown = columns.filter(([name]) => isShown(name));
  const end = given['line.separator'] ?? '';
  return received => shown.map(([, cell]) => cell(received)).join(separator) + end;
}

async function timestampsOf(topic: string, asking: Around['asking']): Promise<string> {
  const configs = await configsOf(asking, 'topic', [topic]).catch(() => undefined);
  return configs?.get(topic)?.find(({ name }) => name === 'message.timestamp.type')?.value ?? 'CreateTime';
}
