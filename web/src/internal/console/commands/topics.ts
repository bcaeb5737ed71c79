/** `kafka-topics`. */

import type { Around, Command } from '../command.js';
import { logged } from '../command.js';
import { TIMEOUT_MS, topicsLike, type TopicMetadata } from '../cluster.js';
import { apart, COMMON, need, oneOf, parse, type Flags, type Options } from '../flags.js';
import { illegalArgument, Misused } from '../thrown.js';
import { CreatePartitions, CreateTopics, DeleteTopics } from '../../wire/apis.js';
import { NO_ID } from '../../wire/types.js';
import { describe } from './topics/describe.js';
import { check, Thrown } from '../../wire/errors.js';
import { persistently } from '../persistently.js';

const FLAGS = {
  list: {},
  describe: {},
  create: {},
  alter: {},
  delete: {},
  topic: { takes: 'NAME', proposes: 'topic' },
  partitions: { takes: 'N' },
  'replication-factor': { takes: 'N', proposes: ['1', '2', '3'] },
  config: { takes: 'NAME=VALUE', proposes: 'config' },
  'replica-assignment': { takes: '1:2,2:3' },
  'if-not-exists': {},
  'if-exists': {},
  'exclude-internal': {},
  'topic-id': { takes: 'ID' },
  'topics-with-overrides': {},
  'under-replicated-partitions': {},
  'unavailable-partitions': {},
  'under-min-isr-partitions': {},
  'at-min-isr-partitions': {},
  'partition-size-limit-per-response': { takes: 'N' },
  'delete-config': { takes: 'NAME', isAbsent: true },
  ...COMMON,
} as const satisfies Flags;

export type TopicOptions = Options<keyof typeof FLAGS>;

const ACTIONS = ['list', 'describe', 'create', 'alter', 'delete'] as const;
const EXACTLY_ONE = 'Command must include exactly one action: --list, --describe, --create, --alter or --delete';
const COLLIDE =
  "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.";
const NO_CONFIGS =
  'Option combination "[[bootstrap-server], [config]]" can\'t be used with option "[alter]" (To alter topic configurations, the kafka-configs tool can be used.)';
const LOGGER = 'org.apache.kafka.tools.TopicCommand';

export const topics: Command = {
  name: 'kafka-topics',
  flags: FLAGS,
  async run(words, around) {
    const options = parse(FLAGS, words);
    const action = oneOf(options, ACTIONS, EXACTLY_ONE);
    checkUse(options);
    try {
      await DO[action](options, around);
      return 0;
    } catch (error) {
      if (!(error instanceof Thrown)) throw error;
      around.out(`Error while executing topic command : ${error.message}`);
      around.err(logged('ERROR', `${error}\n`, LOGGER));
      return 1;
    }
  },
};

function checkUse(options: TopicOptions): void {
  if (options.has('create', 'alter', 'delete')) need(options, 'topic');
  if (options.has('alter') && options.has('config')) throw new Misused(NO_CONFIGS);
  if (options.has('alter')) need(options, 'partitions');
  for (const flag of ['config', 'partitions', 'replication-factor', 'replica-assignment'] as const)
    apart(options, flag, 'list', 'describe', 'delete');
  apart(options, 'replication-factor', 'alter');
  if (options.has('create')) apart(options, 'replica-assignment', 'partitions', 'replication-factor');
}

const DO: Record<(typeof ACTIONS)[number], (options: TopicOptions, around: Around) => Promise<void>> = {
  describe,

  async list(options, { asking, out }) {
    const found = await topicsLike(asking, options.text('topic'), !options.has('exclude-internal'));
    out(found.map(({ name }) => name).join('\n'));
  },

  async create(options, { asking, out }) {
    const name = options.text('topic')!;
    const assignments = assignmentsOf(options.text('replica-assignment'));
    const partitions = options.number('partitions') ?? -1;
    const replicationFactor = options.number('replication-factor') ?? -1;
    const configs = options.all('config').map(configOf);
    if (/[._]/.test(name)) out(COLLIDE);
    if (options.has('replication-factor') && (replicationFactor < 1 || replicationFactor > 32767))
      throw illegalArgument('The replication factor must be between 1 and 32767 inclusive');
    if (options.has('partitions') && partitions < 1) throw illegalArgument('The partitions must be greater than 0');
    const topic = {
      name,
      partitions: assignments ? -1 : partitions,
      replicationFactor: assignments ? -1 : replicationFactor,
      assignments: (assignments ?? []).map((brokers, partition) => ({ partition, brokers })),
      configs,
    };
    try {
      const request = { topics: [topic], timeoutMs: TIMEOUT_MS, validateOnly: false };
      await persistently(async () => (await asking.ask(CreateTopics, request)).topics.forEach(check));
    } catch (error) {
      const isThere = error instanceof Thrown && error.exception.endsWith('.TopicExistsException');
      if (isThere && options.has('if-not-exists')) return;
      throw error;
    }
    out(`Created topic ${name}.`);
  },

  async alter(options, { asking }) {
    const found = await existing(options, asking);
    const count = options.number('partitions')!;
    const assignments = assignmentsOf(options.text('replica-assignment'));
    const topics = found.map(({ name, partitions }) => ({
      name: name!,
      count,
      assignments: assignments && assignments.slice(partitions.length).map(brokers => ({ brokers })),
    }));
    if (topics.length === 0) return;
    const request = { topics, timeoutMs: TIMEOUT_MS, validateOnly: false };
    await persistently(async () => (await asking.ask(CreatePartitions, request)).results.forEach(check));
  },

  async delete(options, { asking }) {
    const topics = (await existing(options, asking)).map(({ name }) => ({ name, topicId: NO_ID }));
    if (topics.length === 0) return;
    const request = { topics, timeoutMs: TIMEOUT_MS };
    await persistently(async () => (await asking.ask(DeleteTopics, request)).responses.forEach(check));
  },
};

/** Those that `--topic` matches. It must match one, unless `--if-exists` says otherwise. */
export async function existing(options: TopicOptions, asking: Around['asking']): Promise<TopicMetadata[]> {
  const like = options.text('topic');
  const found = await topicsLike(asking, like, !options.has('exclude-internal'));
  if (found.length === 0 && like !== undefined && !options.has('if-exists'))
    throw illegalArgument(`Topic '${like}' does not exist as expected`);
  return found;
}

function configOf(given: string): { name: string; value: string } {
  // Blanks count from the first of them only: begun anew at each, a long row of them takes minutes.
  const [name, value, ...more] = given.split(/(?:(?<!\s)\s+)?=\s*/);
  if (!name || value === undefined || more.length > 0)
    throw illegalArgument(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
    );
  return { name: name.trim(), value: value.trim() };
}

/** Brokers by partition: `1:2,2:3`. */
function assignmentsOf(given: string | undefined): number[][] | null {
  if (given === undefined) return null;
  const partitions = given.split(',').map(brokers => brokers.split(':').map(id => brokerOf(id.trim())));
  partitions.forEach((brokers, partition) => {
    const twice = [...new Set(brokers.filter((id, at) => brokers.indexOf(id) !== at))];
    if (twice.length > 0)
      throw new Thrown(
        'org.apache.kafka.tools.AdminCommandFailedException',
        `Partition replica lists may not contain duplicate entries: ${twice}`,
      );
    if (brokers.length !== partitions[0]!.length)
      throw new Thrown(
        'org.apache.kafka.tools.AdminOperationException',
        `Partition ${partition} has different replication factor: [${brokers.join(', ')}]`,
      );
  });
  return partitions;
}

function brokerOf(id: string): number {
  if (/^\d{1,9}$/.test(id)) return Number(id);
  throw new Thrown('java.lang.NumberFormatException', `For input string: "${id}"`);
}
