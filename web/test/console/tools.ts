/** Brokers on this machine, and Apache Kafka's tools to ask them with. */

import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import type { Connection } from '../../src/public/types.js';
import { asked, type Exchange } from './replay.js';

const TARGET = join(import.meta.dirname, '../../../target');
const HOST = process.env['OTTLA_HOST'] ?? join(TARGET, 'debug/ottla-host');
const KAFKA_HOME = process.env['OTTLA_KAFKA_HOME'];
const JARS = KAFKA_HOME === undefined ? join(TARGET, 'tools/kafka') : join(KAFKA_HOME, 'libs');
const JAVA = [
  '-Xmx256m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  '-cp',
  `${JARS}/*`,
];
const MAINS: Record<string, string> = {
  'kafka-topics': 'org.apache.kafka.tools.TopicCommand',
  'kafka-configs': 'org.apache.kafka.tools.ConfigCommand',
  'kafka-get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'kafka-metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'kafka-leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'kafka-consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'kafka-console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'kafka-console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'kafka-producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'kafka-dump-log': 'org.apache.kafka.tools.DumpLogSegments',
};

let host: ChildProcessWithoutNullStreams;
let ports: number[];
const staying: ChildProcessWithoutNullStreams[] = [];

/** For the tests of the file that calls this. */
export function withHost(...words: string[]): void {
  beforeAll(async () => {
    host = spawn(HOST, ['--port', '0', ...words]);
    const ready = await new Promise<string>(told => host.stdout.once('data', data => told(String(data))));
    ports = [...ready.matchAll(/:(\d+)/g)].map(([, port]) => Number(port));
  });
  afterAll(() => {
    for (const each of [...staying, host]) each.kill('SIGKILL');
  });
}

export function tellHost(line: string): void {
  host.stdin.write(`${line}\n`);
}

export const sleep = (millis: number) => new Promise(later => setTimeout(later, millis));

function start(line: string): ChildProcessWithoutNullStreams {
  const [tool, ...words] = line.split(' ');
  const server = tool === 'kafka-dump-log' ? [] : ['--bootstrap-server', `127.0.0.1:${ports[0]}`];
  return spawn('java', [...JAVA, MAINS[tool!] ?? tool!, ...server, ...words]);
}

/** A tool that runs until it is killed, or the tests are over. */
export function stay(line: string): ChildProcessWithoutNullStreams {
  const tool = start(line);
  tool.stdout.resume();
  tool.stderr.resume();
  staying.push(tool);
  return tool;
}

export async function real(line: string, input = '') {
  const tool = start(line);
  const said = { out: '', err: '' };
  tool.stdout.on('data', data => (said.out += data));
  tool.stderr.on('data', data => (said.err += data));
  tool.stdin.end(input);
  const code = await new Promise<number>(end => tool.on('close', end));
  const lines = (text: string) => text.replace(/\n$/, '').split('\n');
  return { code, out: said.out ? lines(said.out) : [], err: said.err ? lines(said.err) : [] };
}

/** Notes what is said on the way. */
export function noting(exchanges: Exchange[]) {
  return {
    async connect(broker?: number): Promise<Connection> {
      const socket = connect(ports[(broker ?? 1) - 1]!, '127.0.0.1');
      await new Promise((open, fail) => socket.once('connect', open).once('error', fail));
      let question = '';
      return {
        send(bytes) {
          question = asked(bytes, broker);
          socket.write(bytes);
        },
        close: () => socket.destroy(),
        async *[Symbol.asyncIterator]() {
          for await (const data of socket as AsyncIterable<Buffer>) {
            const last = exchanges.at(-1);
            // An answer may come in pieces.
            if (last?.question === question && last.isOpen) last.answer += data.toString('hex');
            else exchanges.push({ question, answer: data.toString('hex'), isOpen: true });
            yield data;
          }
        },
      };
    },
  };
}
