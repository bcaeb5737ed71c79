/** `kafka-console-producer`: what is typed from here on are records, a line each. */

import type { Message } from '../../../public/client/producer.js';
import { failureOf } from '../../failure.js';
import { numberFormat } from '../../locale.js';
import { logged, type Command } from '../command.js';
import { COMMON, need, parse, type Flags, type Options } from '../flags.js';
import { lineReader } from '../lines.js';
import { propertiesOf } from '../properties.js';
import { Metadata } from '../../wire/apis.js';
import type { Asking } from '../../wire/asking.js';
import { UNKNOWN_TOPIC } from '../../wire/errors.js';
import { NO_ID } from '../../wire/types.js';

const READER = [
  'parse.key=true',
  'key.separator=:',
  'parse.headers=true',
  'null.marker=NULL',
  'ignore.error=true',
] as const;

const FLAGS = {
  topic: { takes: 'NAME', proposes: 'topic' },
  'reader-property': { takes: 'NAME=VALUE', proposes: READER },
  property: { takes: 'NAME=VALUE', proposes: READER },
  'request-required-acks': { takes: 'ACKS', proposes: ['all', '1', '0'] },
  'compression-codec': { takes: 'CODEC', isLoose: true, proposes: ['none', 'gzip', 'snappy', 'lz4', 'zstd'] },
  sync: {},
  timeout: { takes: 'MS' },
  'batch-size': { takes: 'BYTES' },
  'message-send-max-retries': { takes: 'N' },
  'max-block-ms': { takes: 'MS' },
  'max-memory-bytes': { takes: 'BYTES' },
  'metadata-expiry-ms': { takes: 'MS' },
  'request-timeout-ms': { takes: 'MS' },
  'retry-backoff-ms': { takes: 'MS' },
  'command-property': { takes: 'NAME=VALUE' },
  'producer-property': { takes: 'NAME=VALUE' },
  'max-partition-memory-bytes': { takes: 'BYTES', isAbsent: true },
  'socket-buffer-size': { takes: 'BYTES', isAbsent: true },
  'line-reader': { takes: 'CLASS', isAbsent: true },
  'reader-config': { takes: 'FILE', isAbsent: true },
  'producer.config': { takes: 'FILE', isAbsent: true },
  ...COMMON,
} as const satisfies Flags;

export const producer: Command = {
  name: 'kafka-console-producer',
  flags: FLAGS,
  async run(words, { asking, waits, clients, out, err, note, typed }, over) {
    const options = parse(FLAGS, words);
    need(options, 'topic');
    const topic = options.text('topic')!;
    if (options.has('property'))
      out('Warning: --property is deprecated and will be removed in a future version. Use --reader-property instead.');
    const read = lineReader(propertiesOf([...options.all('property'), ...options.all('reader-property')]));
    const { 'client.id': clientId, ...config } = configOf(options);
    const sender = new clients.Kafka({ clientId: clientId! }).producer({ config });
    await sender.connect();
    waits.lingerMs = Number(config['linger.ms']);
    let written = 0;
    const sending = new Set<Promise<void>>();
    const send = async (message: Message) => {
      try {
        // A signal for each: thousands of listeners to one cost a second.
        await sender.send({ topic, messages: [message], signal: AbortSignal.any([over]) });
        written++;
      } catch (error) {
        err(refusal(topic, message, error));
      }
    };
    // The producer waits for its topic, and says nothing meanwhile.
    void isMissing(asking, topic).then(
      isMissing => {
        if (!isMissing) return;
        note('missing', topic);
        waits.hush();
      },
      () => {},
    );
    try {
      note('reading', topic);
      let number = 0;
      for await (const line of typed()) {
        const sent = waits.for(send(read(line, ++number)));
        sending.add(sent);
        void sent.then(() => sending.delete(sent));
        if (options.has('sync')) await sent;
      }
    } finally {
      // Sends what is left.
      await sender.disconnect();
      await Promise.all(sending);
      note('written', numberFormat().format(written));
    }
    return 0;
  },
};

async function isMissing(asking: Asking, name: string): Promise<boolean> {
  const question = { allowAutoTopicCreation: false, includeTopicAuthorizedOperations: false };
  const { topics } = await asking.ask(Metadata, { topics: [{ topicId: NO_ID, name }], ...question });
  return topics[0]?.errorCode === UNKNOWN_TOPIC;
}

function configOf(options: Options<keyof typeof FLAGS>): Record<string, string> {
  const codec = options.has('compression-codec') ? (options.text('compression-codec') ?? 'gzip') : 'none';
  return {
    'client.id': 'console-producer',
    acks: options.text('request-required-acks') ?? '-1',
    'batch.size': options.text('batch-size') ?? '16384',
    'buffer.memory': options.text('max-memory-bytes') ?? '33554432',
    'compression.type': codec,
    'linger.ms': options.text('timeout') ?? '1000',
    'max.block.ms': options.text('max-block-ms') ?? '60000',
    'metadata.max.age.ms': options.text('metadata-expiry-ms') ?? '300000',
    // Differs from Kafka's 1500, which replicas on slowed disks and links need not meet.
    'request.timeout.ms': options.text('request-timeout-ms') ?? '30000',
    'retry.backoff.ms': options.text('retry-backoff-ms') ?? '100',
    retries: options.text('message-send-max-retries') ?? '3',
    ...propertiesOf([...options.all('producer-property'), ...options.all('command-property')]),
  };
}

function refusal(topic: string, { key, value }: Message, error: unknown): string {
  const bytes = (content: Message['key']) =>
    content === null || content === undefined ? 'null' : `${new Blob([content as string]).size} bytes`;
  const { exception } = error as { exception?: string };
  const { code, detail } = failureOf(error);
  const words = `Error when sending message to topic ${topic} with key: ${bytes(key)}, value: ${bytes(value)} with error:`;
  const logger = 'org.apache.kafka.clients.producer.internals.ErrorLoggingCallback';
  return `${logged('ERROR', words, logger)}\norg.apache.kafka.common.errors.${exception ?? code}${detail ? `: ${detail}` : ''}`;
}
