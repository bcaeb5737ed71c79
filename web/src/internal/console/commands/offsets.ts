/** `kafka-get-offsets`. */

import { metadata, offsetsAt, type TopicPartition } from '../cluster.js';
import type { Command } from '../command.js';
import { wholly, type Effort } from '../expression.js';
import { COMMON, parse, type Flags, type Options } from '../flags.js';
import { illegalArgument } from '../thrown.js';
import { LEADER_NOT_AVAILABLE, Thrown, thrownOf } from '../../wire/errors.js';

const FLAGS = {
  topic: { takes: 'NAME', proposes: 'topic' },
  partitions: { takes: '0,1,…' },
  'topic-partitions': { takes: 'TOPIC:0-3,…', proposes: 'topic' },
  time: { takes: 'TIME', proposes: ['earliest', 'latest', 'max-timestamp'] },
  'exclude-internal-topics': {},
  ...COMMON,
} as const satisfies Flags;

/** Kafka's numbers of places in a log. */
const PLACES: Record<string, bigint> = {
  latest: -1n,
  earliest: -2n,
  'max-timestamp': -3n,
  'earliest-local': -4n,
  'latest-tiered': -5n,
  'earliest-pending-upload': -6n,
};

type Filter = (each: TopicPartition) => boolean;

export const offsets: Command = {
  name: 'kafka-get-offsets',
  flags: FLAGS,
  async run(words, { asking, out, err }) {
    const options = parse(FLAGS, words);
    try {
      const at = timeOf(options.text('time') ?? 'latest');
      const isMeant = await filterOf(options);
      const { topics } = await metadata(asking);
      const asked = topics
        .filter(({ isInternal }) => !isInternal || !options.has('exclude-internal-topics'))
        .flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name ?? '', partition, at })))
        .filter(isMeant);
      if (asked.length === 0) throw illegalArgument('Could not match any topic-partitions with the specified filters');
      const found = await offsetsAt(asking, asked, 'left out');
      // As the tool sorts them: partition 10 stands before 2.
      const order = (each: TopicPartition) => `${each.topic}\0${each.partition}`;
      // Differs from the tool, which waits for their leaders first, and then tells of a time-out.
      const [led, why] = [new Set(found.map(order)), thrownOf(LEADER_NOT_AVAILABLE)];
      for (const { topic, partition } of asked.filter(each => !led.has(order(each))))
        err(`Skip getting offsets for topic-partition ${topic}-${partition} due to error: ${why}`);
      for (const each of found.sort((one, other) => (order(one) < order(other) ? -1 : 1)))
        if (each.offset >= 0n) out(`${each.topic}:${each.partition}:${each.offset}`);
      return 0;
    } catch (error) {
      if (!(error instanceof Thrown)) throw error;
      err(`Error occurred: ${error.message}`);
      return 1;
    }
  },
};

function timeOf(given: string): bigint {
  const place = PLACES[given];
  if (place !== undefined) return place;
  if (/^-?\d{1,18}$/.test(given)) return BigInt(given);
  throw illegalArgument(
    `Malformed time argument ${given}. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, or a specified long format timestamp`,
  );
}

async function filterOf(options: Options<keyof typeof FLAGS>): Promise<Filter> {
  const rules = options.text('topic-partitions');
  if (rules !== undefined) {
    if (options.has('topic', 'partitions'))
      throw illegalArgument('--topic-partitions cannot be used with --topic or --partitions');
    const effort = { millis: 0 };
    const all = await Promise.all(rules.split(',').map(rule => ruleOf(rule, effort)));
    return each => all.some(rule => rule(each));
  }
  const like = options.text('topic');
  const pattern = like === undefined ? /^/ : await wholly(like);
  const partitions = options.text('partitions')?.split(',');
  if (partitions?.some(partition => !/^\d+$/.test(partition)))
    throw illegalArgument(
      `--partitions expects a comma separated list of numeric partition ids, but received: ${options.text('partitions')}`,
    );
  return ({ topic, partition }) => pattern.test(topic) && (partitions?.includes(String(partition)) ?? true);
}

/** `topic:1`, `topic:0-3` without the 3, `topic:5-`, `topic:-3`, or just `topic`. */
async function ruleOf(rule: string, effort: Effort): Promise<Filter> {
  const parts = /^([^:,]*)(?::(?:([0-9]*)|(?:([0-9]*)-([0-9]*))))?$/.exec(rule);
  if (!parts) throw illegalArgument(`Invalid rule specification: ${rule}`);
  const [, topic, only, from, to] = parts;
  const pattern = topic ? await wholly(topic, effort) : /^/;
  return ({ topic, partition }) =>
    pattern.test(topic) &&
    (only ? partition === Number(only) : partition >= Number(from ?? 0) && partition < Number(to || Infinity));
}
