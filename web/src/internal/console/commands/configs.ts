/** `kafka-configs`, for what has configs of its own here: topics, brokers and groups. */

import { configsOf, metadata, RESOURCES, type Config } from '../cluster.js';
import type { Around, Command } from '../command.js';
import { Absent, COMMON, oneOf, parse, type Flags, type Options } from '../flags.js';
import { illegalArgument, Misused } from '../thrown.js';
import { allGroups } from './groups/seen.js';
import { IncrementalAlterConfigs, ListConfigResources } from '../../wire/apis.js';
import { check, Thrown } from '../../wire/errors.js';
import { persistently } from '../persistently.js';

const TYPES = ['topics', 'brokers', 'groups'] as const;
const OTHERS = ['clients', 'users', 'broker-loggers', 'ips', 'client-metrics'];

const FLAGS = {
  describe: {},
  alter: {},
  topic: { takes: 'NAME', proposes: 'topic' },
  broker: { takes: 'ID', proposes: 'broker' },
  'broker-defaults': {},
  group: { takes: 'ID', proposes: 'group' },
  'entity-type': { takes: 'TYPE', proposes: TYPES },
  'entity-name': { takes: 'NAME', proposes: 'topic' },
  'entity-default': {},
  all: {},
  'add-config': { takes: 'NAME=VALUE,…', proposes: 'config' },
  'delete-config': { takes: 'NAME,…' },
  'add-config-file': { takes: 'FILE', isAbsent: true },
  client: { takes: 'ID', isAbsent: true },
  'client-defaults': { isAbsent: true },
  user: { takes: 'NAME', isAbsent: true },
  'user-defaults': { isAbsent: true },
  'broker-logger': { takes: 'ID', isAbsent: true },
  ip: { takes: 'ADDRESS', isAbsent: true },
  'ip-defaults': { isAbsent: true },
  'client-metrics': { takes: 'NAME', isAbsent: true },
  'bootstrap-controller': { takes: 'HOST:PORT', isAbsent: true },
  ...COMMON,
} as const satisfies Flags;

type Given = Options<keyof typeof FLAGS>;
type Type = (typeof TYPES)[number];

interface Entity {
  type: Type;
  /** Empty: the default of all. Missing: each of them. */
  name: string | undefined;
}

/** Kafka's names of where a config comes from, by its numbers. */
const SOURCES = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'DYNAMIC_CLIENT_METRICS_CONFIG',
  'DYNAMIC_GROUP_CONFIG',
];
const OWN_SOURCE: Record<Type, number> = { topics: 1, brokers: 2, groups: 8 };
const OF_ALL_BROKERS = 3;
const [SET, DELETE] = [0, 1];

export const configs: Command = {
  name: 'kafka-configs',
  flags: FLAGS,
  async run(words, around) {
    const options = parse(FLAGS, words);
    const action = oneOf(
      options,
      ['describe', 'alter'],
      'Command must include exactly one action: --describe, --alter',
    );
    const entity = entityOf(options);
    if (action === 'alter') checkAlter(options, entity);
    try {
      await (action === 'describe' ? describe(options, entity, around) : alter(options, entity, around));
      return 0;
    } catch (error) {
      if (!(error instanceof Thrown)) throw error;
      around.err(`Error while executing config command with args '${words.join(' ')}'`);
      around.err(error.code ? `java.util.concurrent.ExecutionException: ${error}` : `${error}`);
      return 1;
    }
  },
};

function entityOf(options: Given): Entity {
  const named = {
    topics: options.text('topic'),
    brokers: options.has('broker-defaults') ? '' : options.text('broker'),
    groups: options.text('group'),
  };
  const type = options.text('entity-type');
  const own = TYPES.filter(type => named[type] !== undefined);
  const isDefault = options.has('entity-default');
  if (own.length > 0 && (type !== undefined || isDefault || options.has('entity-name')))
    throw new Misused('--entity-{type,name,default} should not be used in conjunction with specific entity flags');
  if (options.has('broker') && options.has('broker-defaults'))
    throw new Misused('Duplicate entity type(s) specified: brokers');
  if (own.length > 1) throw new Misused("Only 'users' and 'clients' entity types may be specified together");
  if (own.length > 0) return { type: own[0]!, name: named[own[0]!] };
  if (type === undefined) throw new Misused('At least one entity type must be specified');
  if (OTHERS.includes(type)) throw new Absent(`entity-type ${type}`);
  const known = TYPES.find(known => known === type);
  if (!known)
    throw new Misused(
      `Invalid entity type ${type}, the entity type must be one of broker-loggers, topics, clients, users, brokers, ips, client-metrics, groups with a --bootstrap-server or --bootstrap-controller argument`,
    );
  if (isDefault && options.has('entity-name'))
    throw new Misused('An entity name must be specified for every entity type');
  const name = isDefault ? '' : options.text('entity-name');
  if (known === 'brokers' && name && !/^\d+$/.test(name))
    throw new Misused(`The entity name for brokers must be a valid integer broker id, but it is: ${name}`);
  return { type: known, name };
}

function checkAlter(options: Given, { type, name }: Entity): void {
  if (name === undefined)
    throw new Misused(
      type === 'brokers'
        ? 'An entity-name or default entity must be specified with --alter of users, clients, brokers or ips'
        : `An entity name must be specified with --alter of ${type}`,
    );
  if (!options.has('add-config', 'delete-config'))
    throw new Misused(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    );
}

async function describe(options: Given, { type, name }: Entity, { asking, out }: Around): Promise<void> {
  const there = await namesOf(type, asking);
  const one = type.slice(0, -1);
  if (name && type !== 'brokers' && !there.includes(name))
    return out(`The ${one} '${name}' doesn't exist and doesn't have dynamic config.`);
  // All brokers have what is set for all of them beside.
  const names = name !== undefined ? [name] : type === 'brokers' ? [...there, ''] : there;
  const isAll = options.has('all');
  for (const each of names) {
    const own = each === '' ? OF_ALL_BROKERS : OWN_SOURCE[type];
    out(
      each === ''
        ? `Default configs for ${type} in the cluster are:`
        : `${isAll ? 'All' : 'Dynamic'} configs for ${one} ${each} are:`,
    );
    const found = (await configsOf(asking, one as keyof typeof RESOURCES, [each])).get(each) ?? [];
    const shown = found.filter(({ source }) => isAll || source === own);
    for (const config of shown.sort((one, other) => (one.name < other.name ? -1 : 1))) out(line(config));
  }
}

function line({ name, value, isSensitive, synonyms }: Config): string {
  const from = synonyms.map(({ source, name, value }) => `${SOURCES[source]}:${name}=${value}`).join(', ');
  return `  ${name}=${value} sensitive=${isSensitive} synonyms={${from}}`;
}

async function namesOf(type: Type, asking: Around['asking']): Promise<string[]> {
  if (type !== 'groups') {
    const { brokers, topics } = await metadata(asking);
    return type === 'brokers'
      ? brokers.map(({ nodeId }) => String(nodeId)).sort()
      : topics.flatMap(({ name }) => name ?? []).sort();
  }
  const ids = (await allGroups(asking)).map(({ id }) => id);
  // A group may have configs before it has members.
  const { resources } = await asking.ask(ListConfigResources, { types: [RESOURCES.group] });
  return [...new Set([...ids, ...resources.map(({ name }) => name)])].sort();
}

/** Commas within brackets belong to a value. From the end, because the tool goes by the next bracket behind a comma. */
export function pairsOf(given: string): string[] {
  const pairs: string[] = [];
  let [end, isWithin] = [given.length, false];
  for (let at = end - 1; at >= 0; at--) {
    if ('[]'.includes(given[at]!)) isWithin = given[at] === ']';
    if (given[at] !== ',' || isWithin) continue;
    pairs.push(given.slice(at + 1, end));
    end = at;
  }
  return [given.slice(0, end), ...pairs.reverse()];
}

async function alter(options: Given, { type, name }: Entity, { asking, out }: Around): Promise<void> {
  const added = pairsOf(options.text('add-config') ?? '')
    .filter(pair => pair.trim())
    .map(pair => {
      const at = pair.indexOf('=');
      if (at < 1)
        throw illegalArgument(
          'Invalid entity config: all configs to be added must be in the format "key=val" or  "key=[val1,val2]" to group values which contain commas.',
        );
      const value = pair
        .slice(at + 1)
        .trim()
        .replace(/^\[|\]$/g, '');
      return { name: pair.slice(0, at).trim(), operation: SET!, value };
    });
  const deleted = (options.text('delete-config') ?? '')
    .split(',')
    .filter(name => name.trim())
    .map(name => ({ name: name.trim(), operation: DELETE!, value: null }));
  const one = type.slice(0, -1) as keyof typeof RESOURCES;
  const request = {
    resources: [{ type: RESOURCES[one], name: name!, configs: [...added, ...deleted] }],
    validateOnly: false,
  };
  const to = type === 'brokers' && name ? Number(name) : undefined;
  await persistently(async () => (await asking.ask(IncrementalAlterConfigs, request, to)).responses.forEach(check));
  out(
    name
      ? `Completed updating config for ${one} ${name}.`
      : `Completed updating default config for ${type} in the cluster.`,
  );
}
