/** `kcat`, in its four modes and as a member of a group. */

import type { Consumer, Place } from '../../../public/client/consumer.js';
import { configsOf, EARLIEST, LATEST, metadata, offsetsAt, type TopicPartition } from '../cluster.js';
import type { Around, Command } from '../command.js';
import { expressionOf, type Expression } from '../expression.js';
import { Absent } from '../flags.js';
import { propertiesOf } from '../properties.js';
import { readAll } from '../reading.js';
import { Misused } from '../thrown.js';
import { formatOf } from './kcat/format.js';
import { delimiter, lettered, LETTERS, type Lettered } from './kcat/letters.js';
import { listMetadata, queryOffsets } from './kcat/metadata.js';
import { Thrown } from '../../wire/errors.js';
import { lookUpIn, outOfTopics } from '../../partitions.js';

const UNKNOWN_TOPIC = 'Broker: Unknown topic or partition';
/** How often it is looked whether everything is read. */
const LOOK_EVERY = 200;
/** librdkafka's defaults. */
const READING = { 'isolation.level': 'read_committed', 'auto.offset.reset': 'latest' };

const nameOf = ({ topic, partition }: TopicPartition) => `${topic} [${partition}]`;

export const kcat: Command = {
  name: 'kcat',
  flags: LETTERS,
  isLettered: true,
  async run(words, around, over) {
    const given = lettered(words);
    if (given.absent) throw new Absent(`-${given.absent}`);
    if (given.has('h') || given.has('V')) {
      around.note(given.has('h') ? 'help' : 'version', 'kcat');
      return 0;
    }
    try {
      if (given.has('L')) return await listMetadata(given.text('t'), around);
      if (given.has('Q')) return await queryOffsets(given.all('t'), around);
      if (given.has('G')) return await join(given, around);
      if (given.text('t') === undefined) throw new Misused('Error: -t <topic> missing');
      return await (isProducing(given, around) ? produce(given, around, over) : consume(given, around));
    } catch (error) {
      if (!(error instanceof Thrown)) throw error;
      around.err(`% ERROR: ${error.message}`);
      return 1;
    }
  },
};

/** Without a mode it writes what is piped to it. */
function isProducing(given: Lettered, { isPiped, err }: Around): boolean {
  if (given.has('P') || given.has('C')) return given.has('P');
  if (!given.has('q')) err(`% Auto-selecting ${isPiped ? 'Producer' : 'Consumer'} mode (use -P or -C to override)`);
  return isPiped;
}

async function consume(given: Lettered, around: Around): Promise<number> {
  const topic = given.text('t')!;
  const { topics } = await metadata(around.asking, [topic]);
  if (topics[0]!.errorCode !== 0) {
    around.err(`% ERROR: Topic ${topic} error: ${UNKNOWN_TOPIC}`);
    return 1;
  }
  const all = topics[0]!.partitions.map(({ partition }) => partition).sort((one, other) => one - other);
  const only = given.text('p');
  if (only !== undefined && !all.includes(Number(only))) {
    around.err(`% ERROR: Topic ${topic} (with partitions 0..${all.length - 1}): partition ${only} does not exist`);
    return 1;
  }
  const partitions = all
    .filter(partition => only === undefined || partition === Number(only))
    .map(partition => ({ topic, partition }));
  const places = await placesOf(given.text('o') ?? 'beginning', partitions, around);
  const reader = kafkaOf(around).consumer({ config: { ...READING, ...configOf(given) } });
  await reader.assign(partitions);
  await reader.seek(places);
  return read(reader, given, around);
}

/** `beginning`, `end`, an offset, so many before the end, or `s@` and a time. */
async function placesOf(from: string, partitions: TopicPartition[], { asking }: Around): Promise<Place[]> {
  const all = (offset: Place['offset']) => partitions.map(of => ({ ...of, offset }));
  if (from === 'beginning') return all('earliest');
  if (from === 'end') return all('latest');
  const at = (at: bigint) =>
    offsetsAt(
      asking,
      partitions.map(of => ({ ...of, at })),
    );
  const time = /^s@(\d{1,15})$/.exec(from)?.[1];
  if (time !== undefined)
    return (await at(BigInt(time))).map(found => ({ ...found, offset: found.offset < 0n ? 'latest' : found.offset }));
  if (!/^-?\d{1,18}$/.test(from)) throw new Misused(`Invalid offset ${from}`);
  const offset = BigInt(from);
  if (offset >= 0n) return all(offset);
  const [first, last] = [lookUpIn(await at(EARLIEST)), await at(LATEST)];
  return last.map(end => {
    const least = first(end)!.offset;
    return { ...end, offset: end.offset + offset < least ? least : end.offset + offset };
  });
}

async function join(given: Lettered, around: Around): Promise<number> {
  const { err } = around;
  const from = given.text('o') ?? 'stored';
  if (/^[se]@/.test(from)) {
    err("% ERROR: -o ..@ timestamps can't be used with -G mode");
    return 1;
  }
  // A slip of the pen is told before the group's members have rebalanced for it.
  if (from !== 'stored') await placesOf(from, [], around);
  const reader = kafkaOf(around).consumer({
    groupId: given.text('G')!,
    config: { ...READING, 'group.protocol': 'classic', ...configOf(given) },
  });
  const names = (partitions: TopicPartition[]) => partitions.map(nameOf).join(', ');
  const told = (what: string) => (partitions: TopicPartition[]) =>
    given.has('q') ? undefined : err(`% Group ${given.text('G')} rebalanced: ${what}: ${names(partitions)}`);
  if (!given.has('q')) err('% Waiting for group rebalance');
  await reader.subscribe({
    topics: await topicsOf(given.rest),
    // With every rebalance, whatever the group has committed.
    async assigned(partitions) {
      told('assigned')(partitions);
      if (from !== 'stored') await reader.seek(await placesOf(from, partitions, around));
    },
    revoked: told('revoked'),
  });
  return read(reader, given, around);
}

/** A name that begins with ^ is an expression. */
function topicsOf(names: readonly string[]): Promise<(string | Expression)[]> {
  const effort = { millis: 0 };
  return Promise.all(names.map(name => (name.startsWith('^') ? expressionOf(name, 'any part', effort) : name)));
}

async function read(reader: Consumer, given: Lettered, around: Around): Promise<number> {
  const line = formatOf(given, await leadersOf(given, around));
  // To kcat, unlike Kafka's consumer, 0 and less are no limit.
  const most = Number(given.text('c'));
  const done = new AbortController();
  const looking = tellEnds(reader, given, around, done);
  try {
    const until = { signal: AbortSignal.any([around.signal, done.signal]), most: most > 0 ? most : undefined };
    await readAll(reader, until, received => around.record(line(received)));
  } finally {
    clearInterval(looking);
    await reader.disconnect();
  }
  return 0;
}

/** Who leads what, where it is to be told. */
async function leadersOf(given: Lettered, { asking }: Around): Promise<(of: TopicPartition) => number> {
  const known = lookUpIn(given.has('J') ? outOfTopics((await metadata(asking)).topics) : []);
  return of => known(of)?.leader ?? -1;
}

/** Says where a partition is read to its end, each time; with `-e` that ends it. */
function tellEnds(reader: Consumer, given: Lettered, { err }: Around, done: AbortController) {
  const told = new Map<string, bigint>();
  // What a consumer has given out may still be on its way here: an end counts when it is seen twice.
  const seen = new Map<string, bigint>();
  let isLooking = false;
  const look = async () => {
    if (isLooking || done.signal.aborted) return;
    isLooking = true;
    const assigned = await reader.assignment().catch(() => []);
    isLooking = false;
    const unended = new Set(assigned.filter(of => of.lag !== 0n || !told.has(nameOf(of))).map(nameOf));
    for (const { position, lag, ...of } of assigned) {
      const name = nameOf(of);
      if (lag !== 0n || position === null || told.get(name) === position) continue;
      if (seen.get(name) !== position) {
        seen.set(name, position);
        continue;
      }
      told.set(name, position);
      unended.delete(name);
      const isLast = given.has('e') && unended.size === 0;
      if (!given.has('q')) err(`% Reached end of topic ${name} at offset ${position}${isLast ? ': exiting' : ''}`);
      if (isLast) done.abort();
    }
  };
  return setInterval(() => void look(), LOOK_EVERY);
}

async function produce(given: Lettered, around: Around, over: AbortSignal): Promise<number> {
  const { asking, waits, err, note, typed, record } = around;
  const topic = given.text('t')!;
  // Brokers may make it.
  await configsOf(asking, 'topic', [topic]).catch(() => {});
  const codec = given.text('z');
  const config: Record<string, string> = { ...configOf(given), ...(codec ? { 'compression.type': codec } : {}) };
  const sender = kafkaOf(around).producer({ config });
  waits.lingerMs = Number(config['linger.ms'] ?? 0);
  const [mark, fixed, most] = [given.text('K'), given.text('k'), Number(given.text('c'))];
  const partition = given.text('p');
  const headers = Object.entries(propertiesOf(given.all('H')));
  const ofNothing = given.has('Z') ? null : '';
  let number = 0;
  let failed = 0;
  try {
    await sender.connect();
    note('reading', topic);
    for await (const line of typed()) {
      if (line === '') continue;
      const at = mark === undefined ? -1 : line.indexOf(delimiter(mark));
      const value = at < 0 ? line : line.slice(at + delimiter(mark!).length);
      const message = {
        key: at < 0 ? (fixed ?? null) : line.slice(0, at) || ofNothing,
        value: value || ofNothing,
        headers,
        ...(partition === undefined || partition === '-1' ? {} : { partition: Number(partition) }),
      };
      if (given.has('T')) record(line);
      // A signal for each: thousands of listeners to one cost a second.
      const sent = sender
        .send({ topic, messages: [message], signal: AbortSignal.any([over]) })
        .catch((error: { message?: string }) => {
          failed++;
          err(`% Delivery failed for message: ${error.message}`);
        });
      void waits.for(sent);
      if (++number === most) break;
    }
  } finally {
    await sender.disconnect();
  }
  return failed > 0 ? 1 : 0;
}

function kafkaOf({ clients }: Around) {
  return new clients.Kafka({ clientId: 'rdkafka' });
}

/** librdkafka's names that differ from the Java client's are left to whoever gives them. */
function configOf(given: Lettered): Record<string, string> {
  return propertiesOf(given.all('X').map(pair => pair.replace(/^topic\./, '')));
}
