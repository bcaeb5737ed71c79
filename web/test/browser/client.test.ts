/** The package's own clients, in kafkajs's shape. */

import { afterEach, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { PRELUDE } from './page/prelude.js';

/** A cluster in memory with topic `t` of four partitions, and clients of it. */
const opening = (brokers: number) => `${PRELUDE}
  const cluster = await Cluster.start({ storage: 'memory', brokers: ${brokers} });
  const kafka = new cluster.client.Kafka({ clientId: 'web' });
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ name: 't', partitions: 4 }] });
  const producer = kafka.producer({ config: { 'linger.ms': '0' } });
  const until = async is => {
    while (!is()) await rest(20);
  };
`;
const OPEN = opening(3);
/** One answer has all partitions, in their order, and one coordinator all groups. */
const OPEN_ALONE = opening(1);

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    // Each test starts a cluster of its own.
    await tab.look('await (await ottla.ready).stop()');
  });
  afterEach(() => expect(tab.errors.splice(0)).toEqual([]));

  test('two members share a topic, and the next one goes on where they were', async () => {
    const found = await tab.look(`${OPEN}
      const messages = Array.from({ length: 40 }, (_, number) => ({ key: 'k' + number, value: 'v' + number }));
      const sent = await producer.send({ topic: 't', messages, compression: 'gzip' });
      const had = [];
      const join = async () => {
        const consumer = kafka.consumer({ groupId: 'g' });
        await consumer.subscribe({ topics: [/^t$/], fromBeginning: true });
        await consumer.run({ eachMessage: ({ message }) => void had.push(text(message.value)) });
        return consumer;
      };
      const one = await join();
      await until(() => had.length >= 40);
      const two = await join();
      const shares = async () => (await Promise.all([one, two].map(consumer => consumer.assignment()))).map(all => all.length);
      while ((await shares()).join() !== '2,2') await rest(20);
      await Promise.all([one.disconnect(), two.disconnect()]);
      const partitions = [0, 1, 2, 3].map(partition => ({ topic: 't', partition }));
      const committed = await admin.fetchOffsets({ groupId: 'g', partitions });
      const three = await join();
      await producer.send({ topic: 't', messages: [{ value: 'last', partition: 2 }] });
      await until(() => had.includes('last'));
      await Promise.all([three.disconnect(), producer.disconnect()]);
      await cluster.stop();
      return {
        kinds: typeof sent[0].offset, missing: messages.filter(({ value }) => !had.includes(value)).length, had: had.length,
        committed: committed.reduce((sum, { offset }) => sum + Number(offset), 0),
      };`);
    expect(found).toEqual({ kinds: 'bigint', missing: 0, had: 41, committed: 40 });
  });

  test('who seeks while its first Fetch waits learns all the same that an empty partition is read to its end', async () => {
    const lag = await tab.look(`${OPEN}
      const consumer = kafka.consumer();
      const place = { topic: 't', partition: 0 };
      const read = async () => (await consumer.assignment())[0];
      await consumer.assign([place]);
      while ((await read()).position === null) await rest(1);
      await consumer.seek({ ...place, offset: 'earliest' });
      for (let looks = 0; looks < 200 && (await read()).lag === null; looks++) await rest(100);
      const { lag } = await read();
      await consumer.disconnect();
      await cluster.stop();
      return String(lag);`);
    expect(lag).toBe('0');
  });

  test('what a loop breaks off at comes again, and whoever waits can be called off', async () => {
    const found = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: ['a', 'b', 'c'].map(value => ({ value, partition: 0 })) });
      const consumer = kafka.consumer({ groupId: 'g' });
      await consumer.subscribe({ topics: ['t'], fromBeginning: true });
      const had = [];
      for await (const { message } of consumer) {
        had.push(text(message.value));
        if (had.length === 2) break;
      }
      const controller = new AbortController();
      for await (const { message } of consumer.messages({ signal: controller.signal })) {
        had.push(text(message.value));
        if (had.length === 4) setTimeout(() => controller.abort(), 100);
      }
      await consumer.disconnect();
      const wrong = await refusal(kafka.producer({ config: { 'no.such': '1' } }).connect());
      await cluster.stop();
      return { had, wrong, after: await refusal(consumer.connect()) };`);
    expect(found).toEqual({ had: ['a', 'b', 'b', 'c'], wrong: 'INVALID_CONFIG', after: 'closed' });
  });

  test('who disconnects in the middle of a loop commits what it has read, and no more; commits and deletes by hand', async () => {
    const found = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: ['a', 'b', 'c', 'd'].map(value => ({ value, partition: 0 })) });
      const consumer = kafka.consumer({ groupId: 'g' });
      await consumer.subscribe({ topics: ['t'], fromBeginning: true });
      const had = [];
      for await (const { message } of consumer) {
        had.push(text(message.value));
        if (had.length === 2) await consumer.disconnect();
      }
      const [{ offset }] = await admin.fetchOffsets({ groupId: 'g', partitions: [{ topic: 't', partition: 0 }] });
      const place = { topic: 't', partition: 0 };
      const next = kafka.consumer({ groupId: 'g', config: { 'enable.auto.commit': 'false' } });
      await next.assign([place]);
      for await (const { message } of next) if (text(message.value) === 'd') break;
      const byHand = [];
      for (const offsets of [[{ ...place, offset: 2n, metadata: 'so far' }], undefined]) {
        await next.commitOffsets(offsets);
        const [kept] = await admin.fetchOffsets({ groupId: 'g', partitions: [place] });
        byHand.push([Number(kept.offset), kept.metadata ?? '']);
      }
      await next.disconnect();
      await admin.createTopics({ topics: [{ name: 'stays' }, { name: 'u' }] });
      await admin.deleteTopics({ topics: ['t', 'u'] });
      const left = (await admin.listTopics()).filter(name => !name.startsWith('__'));
      const again = await refusal(admin.deleteTopics({ topics: ['t'] }));
      await cluster.stop();
      return { had, committed: Number(offset), byHand, left, again };`);
    expect(found).toEqual({
      had: ['a', 'b'],
      committed: 1,
      byHand: [
        [2, 'so far'],
        [3, ''],
      ],
      left: ['stays'],
      again: 'UNKNOWN_TOPIC_OR_PARTITION',
    });
  });

  test.each([
    ['commitOffsets()', 'abcd', 2],
    ['seek({ ...place, offset: 3n })', 'abd', undefined],
    ["seek({ ...place, offset: 'earliest' })", 'ababcd', undefined],
    ['seek([{ ...place, offset: 3n }])', 'abd', undefined],
    ['seek([{ ...place, offset: 3n }, { ...place, partition: 7, offset: 0n }]).catch(() => {})', 'abcd', undefined],
    ['seek({ ...place, offset: -1n }).catch(() => {})', 'abcd', undefined],
    ["pause([place]).then(() => rest(200)).then(() => (had += '-', consumer.resume([place])))", 'ab-cd', undefined],
    ["assign([]).then(() => rest(200)).then(() => (had += '-', consumer.assign([place])))", 'ab-abcd', undefined],
  ])('in the middle of what one poll gave, %s counts from the next message on', async (call, had, committed) => {
    const found = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: ['a', 'b', 'c', 'd'].map(value => ({ value, partition: 0 })) });
      const config = { 'enable.auto.commit': 'false', 'auto.offset.reset': 'earliest' };
      const consumer = kafka.consumer({ groupId: 'g', config });
      const place = { topic: 't', partition: 0 };
      await consumer.assign([place]);
      let had = '', called;
      for await (const { message } of consumer) {
        had += text(message.value);
        if (had === 'ab') called = consumer.${call};
        if (had.endsWith('d')) break;
      }
      await called;
      const kept = await admin.fetchOffsets({ groupId: 'g', partitions: [place] });
      await cluster.stop();
      return { had, committed: kept.map(({ offset }) => Number(offset)) };`);
    expect(found).toEqual({ had, committed: committed === undefined ? [] : [committed] });
  });

  test('what one poll gave of several partitions is given back for those that are paused, and comes once', async () => {
    const found = await tab.look(`${OPEN_ALONE}
      const places = [0, 1, 2, 3].map(partition => ({ topic: 't', partition }));
      await producer.send({ topic: 't', messages: [...'abcdefgh'].map((value, at) => ({ value, partition: at >> 1 })) });
      const consumer = kafka.consumer({ config: { 'auto.offset.reset': 'earliest' } });
      await consumer.assign(places);
      const paused = [places[0], places[1], places[3]];
      let had = '';
      for await (const { message } of consumer) {
        had += text(message.value);
        if (had === 'a') await consumer.pause(paused);
        if (had === 'aef') await consumer.resume(paused);
        if (had.length === 8) break;
      }
      await cluster.stop();
      return [had.slice(0, 3), [...had.slice(3)].sort().join('')];`);
    expect(found).toEqual(['aef', 'bcdgh']);
  });

  test('groups of both protocols are described by their ids, also where they are too large for one answer', async () => {
    const found = await tab.look(`${OPEN_ALONE}
      await admin.createTopics({ topics: [{ name: 'wide', partitions: 100 }] });
      const metadata = 'm'.repeat(4_000);
      for (let number = 69; number >= 10; number--) {
        const offset = BigInt(number);
        const offsets = Array.from({ length: 100 }, (_, partition) => ({ topic: 'wide', partition, offset, metadata }));
        await admin.setOffsets({ groupId: 'g' + number, offsets });
      }
      const member = kafka.consumer({ groupId: 'a' });
      let isIn = false;
      await member.subscribe({ topics: ['t'], assigned: () => void (isIn = true) });
      await member.run({ eachMessage() {} });
      await until(() => isIn);
      const groups = await admin.describeGroups();
      await cluster.stop();
      return groups.map(({ id, protocol, members, offsets }) =>
        protocol === 'consumer' ? [id, members.length] : [id, offsets.length, Number(offsets[0].offset)]);`);
    const classic = Array.from({ length: 60 }, (_, at) => [`g${10 + at}`, 100, 10 + at]);
    expect(found).toEqual([['a', 1], ...classic]);
  });

  test('a message says which leader wrote it, and a commit keeps that, but not an offset that is set', async () => {
    const found = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: ['a', 'b'].map(value => ({ value, partition: 0 })) });
      const config = { 'enable.auto.commit': 'false', 'auto.offset.reset': 'earliest' };
      const consumer = kafka.consumer({ groupId: 'g', config });
      const partitions = [{ topic: 't', partition: 0 }];
      await consumer.assign(partitions);
      const messages = consumer.messages();
      const epochs = [(await messages.next()).value.message.leaderEpoch];
      // In the middle of a poll, and once the rest of it is given back.
      for (const _ of [1, 2]) {
        await consumer.commitOffsets();
        epochs.push((await admin.fetchOffsets({ groupId: 'g', partitions }))[0].leaderEpoch);
        await messages.return();
      }
      const [fetched] = await admin.fetchOffsets({ groupId: 'g', partitions });
      await admin.setOffsets({ groupId: 'g', offsets: [{ ...fetched, offset: 2n }] });
      epochs.push((await admin.fetchOffsets({ groupId: 'g', partitions }))[0].leaderEpoch ?? 'none');
      epochs.push(await admin.setOffsets({ groupId: 'g', offsets: fetched }).catch(error => error.code));
      await cluster.stop();
      return epochs;`);
    expect(found).toEqual([0, 0, 0, 'none', 'INVALID_REQUEST']);
  });

  test('a loop that seeks and breaks off goes on where it has sought', async () => {
    const found = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: ['a', 'b', 'c'].map(value => ({ value, partition: 0 })) });
      const consumer = kafka.consumer({ config: { 'auto.offset.reset': 'earliest' } });
      await consumer.assign([{ topic: 't', partition: 0 }]);
      for await (const { topic, partition } of consumer) {
        await consumer.seek({ topic, partition, offset: 2n });
        break;
      }
      const [{ position }] = await consumer.assignment();
      await cluster.stop();
      return Number(position);`);
    expect(found).toBe(2);
  });

  test('who connects and then subscribes from the beginning reads from there, and can send on what it has read', async () => {
    const found = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: [{ value: 'early', partition: 0 }] });
      const consumer = kafka.consumer({ groupId: 'g' });
      await consumer.connect();
      await consumer.subscribe({ topics: ['t'], fromBeginning: true });
      for await (const { message } of consumer.messages({ signal: AbortSignal.timeout(30_000) })) {
        await producer.send({ topic: 't', messages: [{ ...message, partition: 1 }] });
        break;
      }
      const copied = await values(cluster, 't', 1);
      await cluster.stop();
      return copied;`);
    expect(found).toEqual(['early']);
  });

  test('a topic that is made anew gets no offset of the one before', async () => {
    const committed = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: ['a', 'b'].map(value => ({ value, partition: 0 })) });
      const consumer = kafka.consumer({ groupId: 'g' });
      await consumer.subscribe({ topics: ['t'], fromBeginning: true });
      for await (const { message } of consumer) if (message.offset === 1n) break;
      await admin.deleteTopics({ topics: ['t'] });
      await admin.createTopics({ topics: [{ name: 't', partitions: 4 }] });
      await cluster.produce({ topic: 't', partition: 0, records: [{ value: 'A' }] });
      await consumer.disconnect();
      const committed = await admin.fetchOffsets({ groupId: 'g', partitions: [{ topic: 't', partition: 0 }] });
      await cluster.stop();
      return committed.length;`);
    expect(committed).toBe(0);
  });

  test('bytes are sent as they were at the call, and a transaction ends with its producer', async () => {
    const found = await tab.look(`${OPEN}
      const writer = kafka.producer({ config: { 'transactional.id': 'w', 'transaction.timeout.ms': '900000' } });
      await writer.initTransactions();
      await writer.beginTransaction();
      await writer.send({ topic: 't', messages: [{ value: 'open', partition: 0 }] });
      await writer.disconnect();
      const [value, timestamp] = [new Uint8Array(1), new Date()];
      const sendByte = byte => {
        timestamp.setMilliseconds(byte);
        return producer.send({ topic: 't', messages: [{ value: value.fill(byte), timestamp, partition: 0 }] });
      };
      await Promise.all([65, 66].map(sendByte));
      const config = { 'isolation.level': 'read_committed', 'auto.offset.reset': 'earliest' };
      const [consumer, had] = [kafka.consumer({ config }), []];
      await consumer.assign([{ topic: 't', partition: 0 }]);
      for await (const { message } of consumer) if (had.push(text(message.value) + message.timestamp.getMilliseconds()) === 2) break;
      await cluster.stop();
      return had;`);
    expect(found).toEqual(['A65', 'B66']);
  });

  test.each(['consumer', 'classic'])(
    'offsets count with their transaction, and not of who has left: %s',
    async protocol => {
      const found = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: ['a', 'b'].map(value => ({ value, partition: 0 })) });
      const writer = kafka.producer({ config: { 'transactional.id': 'w' } });
      const config = { 'group.protocol': '${protocol}', 'enable.auto.commit': 'false' };
      const consumer = kafka.consumer({ groupId: 'g', config });
      await consumer.subscribe({ topics: ['t'], fromBeginning: true });
      await writer.initTransactions();
      const [place, told] = [{ topic: 't', partition: 0 }, []];
      let group;
      for await (const { message } of consumer) {
        await writer.beginTransaction();
        group = await consumer.groupMetadata();
        await writer.sendOffsetsToTransaction([{ ...place, offset: message.offset + 1n }], group);
        if (message.offset === 1n) break;
        await writer.commitTransaction();
      }
      await writer.abortTransaction();
      await consumer.disconnect();
      told.push(await refusal(consumer.groupMetadata()));
      await writer.beginTransaction();
      told.push(await refusal(writer.sendOffsetsToTransaction([{ ...place, offset: 2n }], group)));
      told.push(await refusal(writer.commitTransaction()), await refusal(kafka.consumer().groupMetadata()));
      await writer.disconnect();
      const [{ offset }] = await admin.fetchOffsets({ groupId: 'g', partitions: [place] });
      await cluster.stop();
      return [Number(offset), group.groupInstanceId === null, ...told];`);
      expect(found).toEqual([1, true, ...Array(3).fill('UNKNOWN_MEMBER_ID'), 'INVALID_GROUP_ID']);
    },
  );

  test('the times that all clients have can be set, and an option that we lack is not passed over', async () => {
    const found = await tab.look(`${OPEN}
      const within = time => kafka.producer({ config: { 'delivery.timeout.ms': '5000', 'request.timeout.ms': time } });
      const hasty = within('4000');
      const found = [
        await refusal(hasty.send({ topic: 't', messages: [{ value: new Uint8Array(2 << 20) }] })),
        Number((await hasty.look()).refused),
        await refusal(within('6000').connect()),
        await refusal(within('soon').connect()),
        await refusal(admin.createTopics({ topics: [{ name: 'u' }], validateOnly: true })),
      ];
      await cluster.stop();
      return found;`);
    expect(found).toEqual(['MESSAGE_TOO_LARGE', 1, 'INVALID_CONFIG', 'INVALID_CONFIG', 'INVALID_REQUEST']);
  });

  test('flush and disconnect wait for what was sent just before them', async () => {
    const found = await tab.look(`${OPEN}
      const slow = kafka.producer({ config: { 'linger.ms': '60000' } });
      await slow.connect();
      const kept = [];
      for (const end of ['flush', 'disconnect']) {
        void slow.send({ topic: 't', messages: [{ value: end, partition: 0 }] });
        await slow[end]();
        kept.push(await values(cluster, 't', 0));
      }
      await cluster.stop();
      return kept;`);
    expect(found).toEqual([['flush'], ['flush', 'disconnect']]);
  });

  test('clients can be disconnected whatever has become of them and of their cluster', async () => {
    const found = await tab.look(`${OPEN}
      const consumer = kafka.consumer({ groupId: 'g' });
      const refused = kafka.producer({ config: { 'max.in.flight.requests.per.connection': '6' } });
      const told = [await refusal(consumer.subscribe({ topics: ['a b'] })), await refusal(refused.connect())];
      await producer.connect();
      await cluster.stop();
      for (const client of [consumer, refused, producer]) await client.disconnect();
      return told;`);
    expect(found).toEqual(['INVALID_TOPIC_EXCEPTION', 'INVALID_CONFIG']);
  });

  test('a number that is none is refused, and not taken for another', async () => {
    const found = await tab.look(`${OPEN}
      await producer.send({ topic: 't', messages: [{ value: 'a', partition: 0 }] });
      const told = [];
      for (const [partition, before] of [[undefined, 1n], [0.9, 1n], [2 ** 32, 1n], [0, 2n ** 64n - 1n]]) {
        told.push(await refusal(cluster.deleteRecords('t', partition, before)));
      }
      const kept = await values(cluster, 't', 0);
      await cluster.stop();
      return { told: [...new Set(told)], kept };`);
    expect(found).toEqual({ told: ['INVALID_REQUEST'], kept: ['a'] });
  });

  test('an import whose options are refused replaces nothing', async () => {
    const found = await tab.look(`${PRELUDE}
      const before = await Cluster.start({ name: 'kept' });
      const file = await before.export();
      await before.createTopic({ name: 'later' });
      await before.stop();
      const told = [];
      for (const options of [{ config: { 'no.such': '1' } }, { brokers: 1 }]) {
        told.push(await refusal(Cluster.import(file, { name: 'kept', replace: true, ...options })));
      }
      const after = await Cluster.start({ name: 'kept' });
      const topics = (await after.topics()).map(({ name }) => name);
      await after.stop();
      return { told, topics };`);
    expect(found).toEqual({ told: ['INVALID_CONFIG', 'INVALID_REQUEST'], topics: ['later'] });
  });
});
