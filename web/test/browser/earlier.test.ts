/**
 * What earlier builds have left in a browser, and what they have exported, opens with all that it held (decision 39).
 *
 * The files of `earlier` are never written again. `OTTLA_EARLIER=2027-06` adds that of this build, under that name.
 */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { packTar, unpackTar } from 'modern-tar';
import { afterEach, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { readDatabases, writeDatabases } from './page/databases.js';
import { PRELUDE } from './page/prelude.js';

/** One cluster. Its bytes are arrays in JSON, which goes to the page and back as text. */
interface Kept {
  name: string;
  exported: string;
  databases: string;
}

const FOLDER = new URL('./earlier/', import.meta.url);
const KEPT = readdirSync(FOLDER)
  .filter(file => file.endsWith('.json.br'))
  .flatMap(file => JSON.parse(brotliDecompressSync(readFileSync(new URL(file, FOLDER))).toString()) as Kept[]);

/** Records and offsets stay, in whatever year it is opened. */
const BEGIN = `${PRELUDE}
  const config = { 'log.retention.ms': '-1', 'offsets.retention.minutes': '2147483647' };
  const place = { topic: 'kept', partition: 0 };
  const transact = async (kafka, ...ends) => {
    const writer = kafka.producer({ config: { 'transactional.id': 'writer' } });
    await writer.initTransactions();
    for (const [value, end] of ends) {
      await writer.beginTransaction();
      await writer.send({ topic: 'kept', messages: [{ value, partition: 0 }] });
      await writer[end]();
    }
    await writer.disconnect();
  };`;

/** Several segments, a start that has moved, a record of two chunks, transactions, a group, and a topic that is no more. */
const FILL = `${BEGIN}
  const options = { name: of.name, config };
  const cluster = await Cluster.start({ ...options, brokers: of.brokers });
  const kafka = new cluster.client.Kafka();
  for (const name of ['kept', 'deleted']) await cluster.createTopic({ name, partitions: 2 });
  await cluster.alterConfigs('kept', { 'segment.bytes': '70200' });
  await cluster.deleteTopic('deleted');
  for (const value of ['deleted', 'long '.repeat(14_000), '茶']) await cluster.produce({ ...place, records: [{ value }] });
  await cluster.deleteRecords('kept', 0, 1n);
  await transact(kafka, ['aborted', 'abortTransaction'], ['committed', 'commitTransaction']);
  await kafka.admin().setOffsets({ groupId: 'readers', offsets: [{ ...place, offset: 3n }] });
  const file = await cluster.export();
  await cluster.stop();
  // An import leaves it on the second shelf.
  if (of.brokers > 1) await (await Cluster.import(file, { ...options, replace: true })).stop();
  const exported = JSON.stringify([...new Uint8Array(await file.arrayBuffer())]);
  return { name: of.name, exported, databases: JSON.stringify(await (${readDatabases})(of.name)) };`;

/** Writes one more record to `cluster`, and tells all that it has. */
const TELL = `
  const kafka = new cluster.client.Kafka();
  const topics = (await kafka.admin().listTopics()).filter(name => !name.startsWith('__'));
  const configs = (await cluster.configs('kept')).filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG');
  const [{ offset }] = await kafka.admin().fetchOffsets({ groupId: 'readers', partitions: [place] });
  await transact(kafka, ['today', 'commitTransaction']);
  const consumer = kafka.consumer({ config: { 'isolation.level': 'read_committed', 'auto.offset.reset': 'earliest' } });
  await consumer.assign([place]);
  const records = {};
  for await (const { message } of consumer) if ((records[message.offset] = text(message.value)) === 'today') break;
  await consumer.disconnect();
  const troubles = (await cluster.standings()).flatMap(({ trouble }) => trouble ?? []);
  await cluster.stop();
  return { topics, configs: configs.map(({ name, value }) => name + '=' + value), offset: Number(offset), records, troubles };`;

const TOLD = {
  topics: ['kept'],
  configs: ['segment.bytes=70200'],
  offset: 3,
  records: { 1: 'long '.repeat(14_000), 2: '茶', 5: 'committed', 7: 'today' },
  troubles: [],
};

describe.each(BROWSERS)('in %s', (browser, startBrowser) => {
  let tab: Tab;

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await tab.look('await (await ottla.ready).stop()');
    const build = process.env['OTTLA_EARLIER'];
    if (build && browser === 'chromium') await keep(build);
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  /** In one file: every log dir has the same 128 KiB of noise, which holds its room. */
  async function keep(build: string): Promise<void> {
    const all: Kept[] = [];
    for (const brokers of [1, 3]) all.push(await tab.look(FILL, { name: `${build}-of-${brokers}`, brokers }));
    const bytes = brotliCompressSync(JSON.stringify(all), { params: { [constants.BROTLI_PARAM_LGWIN]: 24 } });
    writeFileSync(new URL(`${build}.json.br`, FOLDER), bytes, { flag: 'wx' });
  }

  const imported = (exported: string) =>
    tab.look(
      `${BEGIN}
      const file = new Blob([Uint8Array.from(JSON.parse(of))]);
      const cluster = await Cluster.import(file, { name: 'imported', config, replace: true });${TELL}`,
      exported,
    );

  test.each(KEPT)('the databases of $name', async ({ name, databases }) => {
    await tab.look(`await (${writeDatabases})(JSON.parse(of))`, databases);
    const told = await tab.look(`${BEGIN} const cluster = await Cluster.start({ name: of, config });${TELL}`, name);
    expect(told).toEqual(TOLD);
  });

  test.each(KEPT)('the export of $name', async ({ exported }) => expect(await imported(exported)).toEqual(TOLD));

  test('an export without folders, as of format 1', async () => {
    const bytes = JSON.parse(KEPT.find(({ name }) => name === '2027-01-of-1')!.exported) as number[];
    const entries = (await unpackTar(Uint8Array.from(bytes))).map(({ header, data = new Uint8Array() }) => {
      const body = header.name === 'ottla.json' ? new TextEncoder().encode('{"format":1}') : data;
      return { header: { ...header, name: header.name.replace('broker-1/', ''), size: body.length }, body };
    });
    expect(await imported(JSON.stringify([...(await packTar(entries))]))).toEqual(TOLD);
  });
});
