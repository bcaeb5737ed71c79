/**
 * `kafka-console-consumer`.
 *
 * Differs from Apache Kafka's: it does not begin with an advertisement for `group.protocol=consumer`.
 */

import type { Received } from '../../../public/client/consumer.js';
import { metadata } from '../cluster.js';
import { logged, type Around, type Command } from '../command.js';
import { wholly } from '../expression.js';
import { COMMON, parse, type Flags, type Options } from '../flags.js';
import { propertiesOf } from '../properties.js';
import { readAll } from '../reading.js';
import { Misused } from '../thrown.js';
import { formatterOf, FORMATTERS, type Formatter } from './formatters.js';

const TOOL = 'org.apache.kafka.tools.consumer.ConsoleConsumer';

const PRINTED = [
  'print.key=true',
  'print.partition=true',
  'print.offset=true',
  'print.timestamp=true',
  'print.headers=true',
  'print.value=false',
  'key.separator=:',
] as const;

const FLAGS = {
  topic: { takes: 'NAME', proposes: 'topic' },
  'from-beginning': {},
  group: { takes: 'ID', proposes: 'group' },
  'max-messages': { takes: 'N' },
  'formatter-property': { takes: 'NAME=VALUE', proposes: PRINTED },
  property: { takes: 'NAME=VALUE', proposes: PRINTED },
  formatter: { takes: 'CLASS', proposes: FORMATTERS },
  partition: { takes: 'N' },
  offset: { takes: 'OFFSET', proposes: ['earliest', 'latest'] },
  include: { takes: 'REGEX' },
  'isolation-level': { takes: 'LEVEL', proposes: ['read_committed', 'read_uncommitted'] },
  'timeout-ms': { takes: 'MS' },
  'command-property': { takes: 'NAME=VALUE', proposes: ['group.protocol=consumer', 'client.id='] },
  'consumer-property': { takes: 'NAME=VALUE' },
  'skip-message-on-error': {},
  'consumer.config': { takes: 'FILE', isAbsent: true },
  'formatter-config': { takes: 'FILE', isAbsent: true },
  'key-deserializer': { takes: 'CLASS', isAbsent: true },
  'value-deserializer': { takes: 'CLASS', isAbsent: true },
  'enable-systest-events': { isAbsent: true },
  ...COMMON,
} as const satisfies Flags;

type Given = Options<keyof typeof FLAGS>;

export const consumer: Command = {
  name: 'kafka-console-consumer',
  flags: FLAGS,
  async run(words, around) {
    const { err } = around;
    const options = parse(FLAGS, words);
    checkUse(options);
    if (options.has('property'))
      err('Option --property is deprecated and will be removed in a future version. Use --formatter-property instead.');
    const properties = propertiesOf([...options.all('property'), ...options.all('formatter-property')]);
    const formatting = { name: options.text('formatter'), properties, topic: options.text('topic') };
    const print = printer(await formatterOf(formatting, around), options.has('skip-message-on-error'), around);
    const config = configOf(options);
    const { 'client.id': clientId, 'group.id': groupId, ...rest } = config;
    const kafka = new around.clients.Kafka({ clientId: clientId! });
    const isAssigned = options.has('partition');
    const reader = kafka.consumer({ ...(isAssigned ? {} : { groupId: groupId! }), config: rest });
    try {
      if (isAssigned) {
        const of = { topic: options.text('topic')!, partition: options.number('partition')! };
        await reader.assign([of]);
        await reader.seek({ ...of, offset: offsetOf(options) });
      } else {
        await tellMissing(options, `[Consumer clientId=${clientId}, groupId=${groupId}]`, around);
        const include = options.text('include');
        await reader.subscribe({ topics: [include === undefined ? options.text('topic')! : await wholly(include)] });
      }
      const most = options.number('max-messages');
      const until = {
        signal: around.signal,
        most: most === -1 ? undefined : most,
        idleMs: options.number('timeout-ms'),
      };
      const read = await readAll(reader, until, print);
      if (read.isIdle)
        err(
          `${logged('ERROR', 'Error processing message, terminating consumer process: ', TOOL)}\norg.apache.kafka.common.errors.TimeoutException`,
        );
      err(`Processed a total of ${read.records} messages`);
    } finally {
      await reader.disconnect();
    }
    return 0;
  },
};

function printer(formatter: Formatter, isSkipping: boolean, { record, err }: Around): (received: Received) => void {
  return received => {
    try {
      const line = formatter(received);
      if (line !== undefined) record(line);
    } catch (error) {
      if (!isSkipping) throw error;
      err(`${logged('ERROR', 'Error processing message, skipping this message: ', TOOL)}\n${String(error)}`);
    }
  };
}

function checkUse(options: Given): void {
  if (options.has('topic') === options.has('include'))
    throw new Misused('Exactly one of the following arguments is required: [topic], [include]');
  if (options.has('partition') && !options.has('topic'))
    throw new Misused('The topic is required when partition is specified.');
  if (options.has('from-beginning') && options.has('offset'))
    throw new Misused('Options from-beginning and offset cannot be specified together.');
  if (options.has('offset') && !options.has('partition'))
    throw new Misused('The partition is required when offset is specified.');
  if (options.has('group') && options.has('partition'))
    throw new Misused('Options group and partition cannot be specified together.');
  offsetOf(options);
}

function configOf(options: Given): Record<string, string> {
  const given = propertiesOf([...options.all('consumer-property'), ...options.all('command-property')]);
  const group = options.text('group') ?? given['group.id'];
  const isOwn = group === undefined;
  const reset = given['auto.offset.reset'];
  if (options.has('from-beginning') && reset !== undefined && reset !== 'earliest')
    throw new Misused(
      `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`,
    );
  return {
    'client.id': 'console-consumer',
    'isolation.level': options.text('isolation-level') ?? 'read_uncommitted',
    'auto.offset.reset': offsetOf(options) === 'earliest' ? 'earliest' : 'latest',
    'group.protocol': 'classic',
    ...given,
    'group.id': group ?? `console-consumer-${Math.floor(Math.random() * 100_000)}`,
    // Nobody comes back to a group that was made up.
    ...(isOwn && !options.has('partition') ? { 'enable.auto.commit': 'false' } : {}),
  };
}

function offsetOf(options: Given): bigint | 'earliest' | 'latest' {
  const offset = options.text('offset') ?? (options.has('from-beginning') ? 'earliest' : 'latest');
  if (offset === 'earliest' || offset === 'latest') return offset;
  if (/^\d{1,18}$/.test(offset)) return BigInt(offset);
  throw new Misused(
    `The provided offset value '${offset}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
  );
}

/** It waits for a topic that is not there yet, and says so as Kafka's clients do. */
async function tellMissing(options: Given, who: string, { asking, err }: Around): Promise<void> {
  const topic = options.text('topic');
  if (topic === undefined) return;
  const { topics } = await metadata(asking, [topic]);
  const code = topics[0]?.errorCode;
  if (code !== 3 && code !== 17) return;
  const name = code === 3 ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION';
  const words = `${who} The metadata response from the cluster reported a recoverable issue with correlation id 2 : {${topic}=${name}}`;
  err(logged('WARN', words, 'org.apache.kafka.clients.NetworkClient'));
}
