/**
 * Has coordinators write every kind of record, and keeps the bytes together with what Apache Kafka's tools read in them:
 * `fixtures/records.json`, which the unit tests go by.
 *
 *     OTTLA_HOST=…/ottla-host npx vitest run --config test/console/vitest.config.ts records.test
 */

import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readBatch } from '../../src/internal/batch.js';
import { hex } from '../../src/internal/visible.js';
import { api } from '../../src/internal/wire/apis.js';
import { Asking } from '../../src/internal/wire/asking.js';
import { int32, int64, plainArray, plainString, plainStruct } from '../../src/internal/wire/types.js';
import { noting, real, sleep, stay, withHost } from './tools.js';

const DATA = mkdtempSync(join(tmpdir(), 'records-'));
const CONFIGS = ['offsets.topic.num.partitions=1', 'transaction.state.log.num.partitions=1'];
const LOGS = [
  ['__consumer_offsets', '--offsets-decoder', ['Offsets', 'GroupMetadata']],
  ['__transaction_state', '--transaction-log-decoder', ['TransactionLog']],
] as const;

/** The last version in which a client says how long its offsets are kept, which no tool does. */
const OffsetCommit = api(
  8,
  4,
  plainStruct({
    group: plainString,
    generation: int32,
    member: plainString,
    retentionMs: int64,
    topics: plainArray(
      plainStruct({
        name: plainString,
        partitions: plainArray(plainStruct({ partition: int32, offset: int64, metadata: plainString })),
      }),
    ),
  }),
  plainStruct({}),
  false,
);

withHost('--brokers', '1', '--data', DATA, ...CONFIGS.flatMap(config => ['--config', config]));

async function said(line: string): Promise<string[]> {
  const { code, out, err } = await real(line);
  expect([line, code, code === 0 ? [] : err]).toEqual([line, 0, []]);
  return out;
}

async function work(): Promise<void> {
  await said('kafka-topics --create --topic orders --partitions 2');
  await said(
    'kafka-producer-perf-test --topic orders --num-records 1 --record-size 1 --throughput -1 --transactional-id pay',
  );
  await said('kafka-console-consumer --topic orders --group old --from-beginning --max-messages 1');
  const asking = new Asking(noting([]));
  const topics = [{ name: 'orders', partitions: [{ partition: 1, offset: 2n ** 60n + 1n, metadata: '"墨"' }] }];
  await asking.ask(OffsetCommit, { group: '旧', generation: -1, member: '', retentionMs: 3_600_000n, topics });
  asking.close();
  // A member of either protocol: the first has to give up a partition for the second.
  const mixed = 'kafka-console-consumer --group mixed --command-property enable.auto.commit=false';
  const members = [];
  for (const words of ['--include ord.* --command-property group.protocol=consumer', '--topic orders']) {
    members.push(stay(`${mixed} ${words}`));
    await sleep(20_000);
  }
  for (const member of members.reverse()) {
    member.kill();
    await once(member, 'close');
  }
  await said('kafka-consumer-groups --delete --group old --group mixed');
}

function recordsIn(log: Buffer): { key: string; value: string | null }[] {
  const records: { key: string; value: string | null }[] = [];
  for (let at = 0, end; at < log.length; at = end) {
    end = at + 12 + log.readInt32BE(at + 8);
    for (const { name, content } of readBatch(log.subarray(at, end)).fields) {
      if (name === 'key') records.push({ key: hex(content!), value: null });
      if (name === 'value') records.at(-1)!.value = hex(content!);
    }
  }
  return records;
}

test('Apache Kafka’s tools read what coordinators wrote', async () => {
  await work();
  const logs = [];
  for (const [topic, decoder, formatters] of LOGS) {
    const files = readdirSync(DATA, { recursive: true, encoding: 'utf8' });
    const file = join(
      DATA,
      files.find(path => path.includes(`${topic}-0`) && path.endsWith('.log'))!,
    );
    const records = recordsIn(readFileSync(file));
    const dumped = (await said(`kafka-dump-log --files ${file} ${decoder}`)).flatMap(
      line => /^\| .* headerKeys: \[\] (.*)/.exec(line)?.[1] ?? [],
    );
    expect(dumped).toHaveLength(records.length);
    const printed: Record<string, string> = {};
    for (const name of formatters.map(name => `org.apache.kafka.tools.consumer.${name}MessageFormatter`)) {
      const line = `kafka-console-consumer --topic ${topic} --partition 0 --from-beginning --max-messages ${records.length} --formatter ${name}`;
      printed[line] = (await said(line)).join('\n');
    }
    logs.push({ topic, records: records.map((record, at) => ({ ...record, dumped: dumped[at] })), printed });
  }
  writeFileSync(join(import.meta.dirname, 'fixtures/records.json'), `${JSON.stringify(logs, null, 1)}\n`);
});
