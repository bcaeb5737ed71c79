import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Shell } from '../../src/internal/console/shell.js';
import type { Received } from '../../src/public/client/consumer.js';
import type { Message } from '../../src/public/client/producer.js';
import type { RunningCluster } from '../../src/internal/cluster.js';
import { LOGS } from '../console/written.js';
import { FakeCluster } from '../fake.js';

const bytes = (text: string) => new TextEncoder().encode(text);
/** As `kafka-console-producer` of Apache Kafka 4.4 wrote them, with `parse.headers`, `parse.key` and `null.marker=NULL`. */
const RECORDS = (
  [
    ['k1', 'v1', 'h1:a,h2:'],
    [null, null, 'h1:b'],
    [null, 'plain', ''],
  ] as const
).map(([key, value, headers], at): Received => ({
  topic: 'shown',
  partition: 0,
  message: {
    offset: BigInt(at),
    timestamp: new Date(1_000 + at),
    key: key && bytes(key),
    value: value && bytes(value),
    headers: headers
      .split(',')
      .filter(Boolean)
      .map(pair => [pair.split(':')[0]!, pair.split(':')[1] ? bytes(pair.split(':')[1]!) : null]),
  },
}));

/** A shell whose clients read these records, or keep what they are sent. It has no broker to ask. */
function shell(records: Received[] = []) {
  const sent: Message[] = [];
  const cluster = new FakeCluster() as RunningCluster;
  const consumer = {
    assign: async () => {},
    subscribe: async () => {},
    assignment: async () => [],
    seek: async () => {},
    disconnect: async () => {},
    async *messages({ signal }: { signal: AbortSignal }) {
      for (const record of records) {
        if (signal.aborted) return;
        yield record;
      }
      if (!signal.aborted) await new Promise(end => signal.addEventListener('abort', end));
    },
  };
  const producer = {
    connect: async () => {},
    disconnect: async () => {},
    send: async ({ messages }: { messages: Message[] }) => void sent.push(...messages),
  };
  const Kafka = class {
    consumer = () => consumer;
    producer = () => producer;
  };
  Object.defineProperty(cluster, 'client', { value: { Kafka } });
  const opened = new Shell(cluster);
  const said = (kind: string) => opened.said.entries.filter(entry => entry.kind === kind).map(({ text }) => text);
  return { shell: opened, said, sent, producer };
}

describe('records of coordinators', () => {
  const received = ({ topic, records }: (typeof LOGS)[number]) =>
    records.map(({ key, value }, at): Received => ({
      topic,
      partition: 0,
      message: { offset: BigInt(at), timestamp: new Date(), key, value, headers: [] },
    }));
  const read = 'kafka-console-consumer --topic t --partition 0 --max-messages 2 --formatter';
  const OF_OFFSETS = 'org.apache.kafka.tools.consumer.OffsetsMessageFormatter';

  test.each(LOGS.flatMap(log => log.printed.map(([line, printed]) => [line, printed, log] as const)))(
    'are printed as by Apache Kafka 4.4: %s',
    async (line, printed, log) => {
      const { shell: opened, said } = shell(received(log));
      await opened.enter(line);
      expect(said('record').join('')).toBe(printed);
      expect(said('record').length).toBeGreaterThan(3);
    },
  );

  test('that cannot be read end it, unless they are to be skipped', async () => {
    const whole = received(LOGS[0]!).find(({ message }) => message.key![1] === 1)!;
    const records = [{ ...whole, message: { ...whole.message, offset: 0n, value: bytes('v') } }, whole];
    const [ended, skipped] = [shell(records), shell(records)];
    await ended.shell.enter(`${read} ${OF_OFFSETS}`);
    await skipped.shell.enter(`${read} ${OF_OFFSETS} --skip-message-on-error`);
    expect([ended, skipped].map(({ said }) => said('record').length)).toEqual([0, 1]);
    for (const { said } of [ended, skipped]) expect(said('err').join()).toContain('Could not read record at offset 0');
  });

  test('have no formatter by its name of Kafka 3', async () => {
    const { shell: opened, said } = shell();
    const name = 'kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter';
    await opened.enter(`${read} '${name}'`);
    expect(said('err')).toEqual([name]);
  });
});

describe('records are printed as by Apache Kafka 4.4', () => {
  const read = 'kafka-console-consumer --topic shown --partition 0 --from-beginning --max-messages 3';
  test.each([
    ['', ['v1', 'null', 'plain']],
    ['--formatter-property print.key=true', ['k1\tv1', 'null\tnull', 'null\tplain']],
    [
      '--formatter-property print.key=true --formatter-property print.partition=true --formatter-property print.offset=true --formatter-property print.headers=true',
      [
        'Partition:0\tOffset:0\th1:a,h2:null\tk1\tv1',
        'Partition:0\tOffset:1\th1:b\tnull\tnull',
        'Partition:0\tOffset:2\tNO_HEADERS\tnull\tplain',
      ],
    ],
    [
      `--formatter-property print.key=true --formatter-property print.value=false --formatter-property print.headers=true --formatter-property key.separator='|' --formatter-property null.literal=NIL --formatter-property headers.separator=';'`,
      ['h1:a;h2:NIL|k1', 'h1:b|NIL', 'NO_HEADERS|NIL'],
    ],
  ])('%s', async (flags, lines) => {
    const { shell: opened, said } = shell(RECORDS);
    await opened.enter(`${read} ${flags}`);
    expect(said('record')).toEqual(lines);
    expect(said('err')).toEqual(['Processed a total of 3 messages']);
  });

  test.each([
    ['0', 0],
    ['-2', 0],
    ['1', 1],
  ])('and --max-messages %s reads %i', async (most, count) => {
    const { shell: opened, said } = shell(RECORDS);
    await opened.enter(`kafka-console-consumer --topic shown --partition 0 --max-messages ${most}`);
    expect(said('record')).toHaveLength(count);
    expect(said('err')).toEqual([`Processed a total of ${count} messages`]);
  });

  test('and what comes too late ends it', async () => {
    const { shell: opened, said } = shell();
    await opened.enter('kafka-console-consumer --topic shown --partition 0 --timeout-ms 1');
    expect(said('err').slice(1)).toEqual([
      'org.apache.kafka.common.errors.TimeoutException',
      'Processed a total of 0 messages',
    ]);
  });
});

test('a count of 0 is no limit to kcat, as to 1.7.1', async () => {
  const { shell: opened, said } = shell(RECORDS);
  const reading = opened.enter('kcat -G readers -c 0 shown');
  await expect.poll(() => said('record')).toHaveLength(3);
  opened.interrupt();
  await reading;
});

test.each([
  ['seq 2 | kcat -t t', ['1', '2']],
  ['seq 2 | kcat -P -t t -c 0', ['1', '2']],
  ['seq 2 | kcat -P -t t -c 1', ['1']],
  ["echo '' | kcat -P -t t -Z -k key", []],
])('`%s` writes what kcat 1.7.1 does', async (line, values) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { shell: opened, sent } = shell();
  await Promise.all([opened.enter(line), vi.advanceTimersByTimeAsync(20_000)]);
  expect(sent.map(({ value }) => value)).toEqual(values);
});

test('lines are records until the input ends, and what is typed ahead comes next', async () => {
  const { shell: opened, said, sent } = shell();
  const running = opened.enter('kafka-console-producer --topic x');
  await expect.poll(() => opened.isReading).toBe(true);
  for (const line of ['one', '  two, “as typed”  ', '.exit']) await opened.enter(line);
  await running;
  expect(sent.map(({ value }) => value)).toEqual(['one', '  two, “as typed”  ']);
  const reading = opened.enter('kafka-console-consumer --topic x --partition 0');
  await opened.enter('nope');
  expect(said('typed')).toHaveLength(2);
  opened.interrupt();
  await reading;
  expect(said('typed').at(-1)).toBe('nope');
  expect(opened.said.entries.at(-1)).toMatchObject({ note: 'unknown', text: 'nope' });
  expect(opened.history).toEqual([
    'kafka-console-producer --topic x',
    'kafka-console-consumer --topic x --partition 0',
    'nope',
  ]);
});

test('a line that finds no room to wait is said to be left out', async () => {
  const { shell: opened, said } = shell();
  const reading = opened.enter('kafka-console-consumer --topic x --partition 0');
  for (let line = 1; line <= 11; line++) await opened.enter(`line${line}`);
  expect(opened.said.entries.slice(-2)).toMatchObject([
    { note: 'next', text: 'line10' },
    { note: 'left-out', text: 'line11' },
  ]);
  opened.interrupt();
  await reading;
  await expect.poll(() => said('typed').at(-1)).toBe('line10');
});

test('what is kept of the output is bounded', async () => {
  const value = bytes('x'.repeat(20_000));
  const many = Array.from({ length: 1_500 }, () => ({ ...RECORDS[0]!, message: { ...RECORDS[0]!.message, value } }));
  const { shell: opened } = shell(many);
  await opened.enter('kafka-console-consumer --topic x --partition 0 --max-messages 1500');
  expect(opened.said.entries).toHaveLength(500);
  expect(Math.max(...opened.said.entries.map(({ text }) => text.length))).toBe(10_001);
});

test('the Tab key does not wait for names while no broker serves', async () => {
  const cluster = new FakeCluster() as RunningCluster;
  await cluster.createTopic({ name: 'tea' });
  const names = new Shell(cluster).names();
  expect(await names.topic()).toEqual(['tea']);
  for (const id of [1, 2, 3]) await cluster.killBroker(id);
  cluster.topics = cluster.connect = () => new Promise<never>(() => {});
  expect(await Promise.all([names.topic(), names.config(), names.group()])).toEqual([[], [], []]);
});

test('a pipe says where it is cut short, and Ctrl+C sends no more of it', async () => {
  const { shell: opened, sent } = shell();
  const ran = opened.enter('seq 10001 | kafka-console-producer --topic t --sync');
  while (sent.length < 3) await Promise.resolve();
  opened.interrupt();
  await ran;
  expect(sent).toHaveLength(3);
  expect(opened.said.entries.find(({ note }) => note === 'cut')?.text).toBe('10,000');
});

test('a pipe that there is not is not taken for a command that there is not', async () => {
  const { shell: opened } = shell();
  await opened.enter('kafka-topics --list | grep orders');
  expect(opened.said.entries.map(({ kind, note }) => note ?? kind)).toEqual(['typed', 'pipe']);
});

test.each(['clear', 'ls | wc'])('what waits behind `%s` has its turn', async line => {
  const { shell: opened } = shell();
  const reading = opened.enter('kafka-console-consumer --topic x --partition 0');
  for (const ahead of [line, 'help']) await opened.enter(ahead);
  opened.interrupt();
  await reading;
  await expect.poll(() => opened.history.slice(1)).toEqual([line, 'help']);
});

test.each(['kafka-console-producer --topic x', 'kcat -P -t x'])(
  'a stopped `%s` gives up, and says no more',
  async line => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { shell: opened, producer } = shell();
    let given: AbortSignal | undefined;
    let refuse!: (error: Error) => void;
    const waiting = new Promise<undefined>((_, reject) => (refuse = reject));
    producer.disconnect = () => waiting.catch(() => {});
    producer.send = ({ signal }: { messages: Message[]; signal?: AbortSignal }) => {
      given = signal;
      return waiting;
    };
    void opened.enter(`seq 1 | ${line}`);
    await vi.runAllTimersAsync();
    opened.interrupt();
    expect(given?.aborted).toBe(false);
    await vi.runAllTimersAsync();
    expect([opened.isRunning, given?.aborted]).toEqual([false, true]);
    opened.said.clear();
    refuse(new Error('aborted'));
    await vi.runAllTimersAsync();
    expect(opened.said.entries).toEqual([]);
  },
);

test.each(['kafka-console-producer --topic t', 'kcat -P -t t'])(
  '%s says once that it waits, if it stalls midway',
  async line => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { shell: opened, sent, producer } = shell();
    const told = () => opened.said.entries.filter(({ note }) => note === 'waiting').length;
    const type = async (line: string) => {
      void opened.enter(line);
      await vi.advanceTimersByTimeAsync(20_000);
    };
    await type(line);
    await type('answered');
    expect([sent.length, told()]).toEqual([1, 0]);
    producer.send = () => new Promise(() => {});
    await type('unanswered');
    await type('nor this');
    expect(told()).toBe(1);
  },
);

test.each(['kafka-console-producer --topic t --timeout 60000', 'kcat -P -t t -X linger.ms=60000'])(
  '%s: a record that lingers is not late, and one that is refused is answered',
  async line => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { shell: opened, said, producer } = shell();
    producer.send = () => new Promise((_, refuse) => (producer.disconnect = async () => refuse(new Error('no key'))));
    for (const typed of [line, 'keyless']) {
      void opened.enter(typed);
      await vi.advanceTimersByTimeAsync(20_000);
    }
    opened.interrupt();
    await vi.advanceTimersByTimeAsync(20_000);
    expect(said('err').join()).toContain('no key');
    expect(opened.said.entries.filter(({ note }) => note === 'waiting' || note === 'broken-off')).toEqual([]);
  },
);
