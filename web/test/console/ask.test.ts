/**
 * Asks Apache Kafka's tools and the console the same, of brokers on this machine, and keeps the tools' words together with
 * what the console asked and was answered: `fixtures/answers.json`, which the unit tests go by.
 *
 *     OTTLA_HOST=…/ottla-host npx vitest run --config test/console/vitest.config.ts
 */

import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Connection } from '../../src/public/types.js';
import { STEPS } from './steps.js';
import { essence, tell } from './tell.js';
import { asked, type Answers, type Exchange } from './replay.js';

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
};

let host: ChildProcessWithoutNullStreams;
let ports: number[];
const staying: ChildProcessWithoutNullStreams[] = [];

beforeAll(async () => {
  host = spawn(HOST, ['--brokers', '3', '--port', '0']);
  const ready = await new Promise<string>(told => host.stdout.once('data', data => told(String(data))));
  ports = [...ready.matchAll(/:(\d+)/g)].map(([, port]) => Number(port));
});
afterAll(() => {
  for (const each of [...staying, host]) each.kill('SIGKILL');
});

const sleep = (millis: number) => new Promise(later => setTimeout(later, millis));

function start(line: string): ChildProcessWithoutNullStreams {
  const [tool, ...words] = line.split(' ');
  const server = ['--bootstrap-server', `127.0.0.1:${ports[0]}`];
  return spawn('java', [...JAVA, MAINS[tool!] ?? tool!, ...server, ...words]);
}

async function real(line: string, input = '') {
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
function noting(exchanges: Exchange[]) {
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

test('the console and Apache Kafka’s tools are asked the same', async () => {
  const answers: Answers = [];
  for (const step of STEPS) {
    if (typeof step === 'string') {
      const tool = await real(step.replaceAll('@', 'real'));
      const exchanges: Exchange[] = [];
      const ours = await tell(step.replaceAll('@', 'ours'), noting(exchanges));
      tool.err = essence(tool.err);
      answers.push({ line: step, tool, exchanges: exchanges.map(({ question, answer }) => ({ question, answer })) });
      console.log(`$ ${step}\n${ours.out.join('\n')}`);
    } else if ('host' in step) {
      host.stdin.write(`${step.host}\n`);
      await sleep(step.millis);
    } else if ('consumers' in step) {
      for (const words of step.consumers) {
        const consumer = start(`kafka-console-consumer ${words}`);
        consumer.stdout.resume();
        consumer.stderr.resume();
        staying.push(consumer);
      }
      await sleep(step.millis);
    } else {
      const file = join(mkdtempSync(join(tmpdir(), 'console-')), 'file.json');
      if (step.file) writeFileSync(file, step.file);
      const told = await real(step.file ? `${step.real} ${file}` : step.real, step.input);
      expect([step.real, told.code, told.code === 0 ? [] : [...told.out, ...told.err]]).toEqual([step.real, 0, []]);
    }
  }
  writeFileSync(join(import.meta.dirname, 'fixtures/answers.json'), `${JSON.stringify(answers, null, 1)}\n`);
});
