/** `kafka-consumer-groups --reset-offsets`: where a group without members goes on. */

import { atCoordinator, EARLIEST, LATEST, metadata, offsetsAt, type TopicPartition } from '../../cluster.js';
import { logged, type Around } from '../../command.js';
import { illegalArgument } from '../../thrown.js';
import { OffsetCommit } from '../../../wire/apis.js';
import type { GroupOptions } from '../groups.js';
import { partitionsNamed } from './scope.js';
import { byTopic, chosen, committedOf, described, widest, type Committed } from './seen.js';
import { check, GROUP_ID_NOT_FOUND, Thrown, thrownOf, UNKNOWN_TOPIC } from '../../../wire/errors.js';
import { inTopics, lookUpIn, partitionName } from '../../../partitions.js';

export const SCENARIOS = [
  'to-offset',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'shift-by',
  'to-current',
] as const;

const LOGGER = 'org.apache.kafka.tools.GroupOffsetsResetter';

interface Next extends TopicPartition {
  offset: bigint;
}

export async function reset(options: GroupOptions, around: Around): Promise<void> {
  const { asking, out } = around;
  const groups = await chosen(asking, options.all('group'), options.has('all-groups'));
  const plans: [string, Next[]][] = [];
  for (const group of groups) {
    const state = await stateOf(group, around);
    if (state !== 'Empty' && state !== 'Dead') {
      out(
        `\nError: Assignments can only be reset if the group '${group}' is inactive, but the current state is ${state}.`,
      );
      plans.push([group, []]);
      continue;
    }
    const plan = await planOf(group, options, around);
    if (options.has('execute')) await commit(group, plan, around);
    plans.push([group, plan]);
  }
  if (options.has('export')) return out(csv(plans));
  const rows = plans.flatMap(([group, plan]) =>
    plan.sort(byTopic).map(({ topic, partition, offset }) => [group, topic, String(partition), String(offset)]),
  );
  const [ofGroups, ofTopics] = [widest(15, rows, 0), widest(15, rows, 1)];
  out('');
  for (const [group, topic, partition, offset] of [['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], ...rows])
    out(`${group!.padEnd(ofGroups)} ${topic!.padEnd(ofTopics)} ${partition!.padEnd(10)} ${offset}`);
}

/** One group's lines are without its name. */
function csv(plans: [string, Next[]][]): string {
  const isOne = plans.length === 1;
  const line = (group: string, { topic, partition, offset }: Next) =>
    `${isOne ? '' : `${group},`}${topic},${partition},${offset}\n`;
  return plans.flatMap(([group, plan]) => plan.sort(byTopic).map(next => line(group, next))).join('');
}

async function stateOf(group: string, { asking }: Around): Promise<string> {
  try {
    return (await described(asking, group)).state;
  } catch (error) {
    // Offsets can be set for a group that is yet to come.
    if (error instanceof Thrown && error.code === GROUP_ID_NOT_FOUND) return 'Dead';
    throw error;
  }
}

async function planOf(group: string, options: GroupOptions, around: Around): Promise<Next[]> {
  const { asking, out } = around;
  const committed = await committedOf(asking, group);
  const partitions = await partitionsOf(options, committed, around);
  const at = (at: bigint, of = partitions) =>
    offsetsAt(
      asking,
      of.map(each => ({ ...each, at })),
    );
  if (options.has('to-earliest')) return at(EARLIEST);
  if (options.has('to-latest')) return at(LATEST);
  const readOf = lookUpIn(committed);
  const before = (of: TopicPartition) => readOf(of)?.offset;
  if (options.has('to-current')) {
    const read = partitions.filter(of => before(of) !== undefined).map(of => ({ ...of, offset: before(of)! }));
    const unread = partitions.filter(of => before(of) === undefined);
    return [...read, ...(await at(LATEST, unread))];
  }
  const to = options.number('to-offset');
  if (to !== undefined)
    return within(
      partitions.map(of => ({ ...of, offset: BigInt(to) })),
      around,
    );
  const by = options.number('shift-by');
  if (by !== undefined) {
    const shifted = partitions.map(of => {
      const offset = before(of);
      if (offset === undefined)
        throw illegalArgument(
          `Cannot shift offset for partition ${partitionName(of)} since there is no current committed offset`,
        );
      return { ...of, offset: offset + BigInt(by) };
    });
    return within(shifted, around);
  }
  const found = await at(timeOf(options));
  const late = found.filter(({ offset }) => offset < 0n);
  for (const { topic, partition } of late)
    out(`\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.`);
  return [...found.filter(({ offset }) => offset >= 0n), ...(await at(LATEST, late))];
}

async function partitionsOf(
  options: GroupOptions,
  committed: Committed[],
  { asking }: Around,
): Promise<TopicPartition[]> {
  const plain = ({ topic, partition }: TopicPartition) => ({ topic, partition });
  if (options.has('all-topics')) return committed.map(plain);
  const named = partitionsNamed(options.all('topic'), (await metadata(asking)).topics);
  const missing = named.filter(({ isThere }) => !isThere);
  if (missing.some(({ partition }) => partition < 0)) throw thrownOf(UNKNOWN_TOPIC);
  if (missing.length > 0)
    throw new Thrown(
      'org.apache.kafka.common.errors.UnknownTopicOrPartitionException',
      `The partitions "${missing.map(partitionName).join(',')}" do not exist`,
    );
  return named.map(plain);
}

/** An offset outside of its log becomes the nearest within. */
async function within(wanted: Next[], { asking, err }: Around): Promise<Next[]> {
  const at = (at: bigint) =>
    offsetsAt(
      asking,
      wanted.map(each => ({ ...each, at })),
    );
  const [first, last] = [lookUpIn(await at(EARLIEST)), lookUpIn(await at(LATEST))];
  return wanted.map(next => {
    const [least, most] = [first(next)!.offset, last(next)!.offset];
    const offset = next.offset > most ? most : next.offset < least ? least : next.offset;
    const side = next.offset > most ? 'higher than latest' : 'lower than earliest';
    if (offset !== next.offset)
      err(
        logged(
          'WARN',
          `New offset (${next.offset}) is ${side} offset for topic partition ${partitionName(next)}. Value will be set to ${offset}.`,
          LOGGER,
        ),
      );
    return { ...next, offset };
  });
}

/** Milliseconds since 1970 that `--to-datetime` or `--by-duration` means. */
function timeOf(options: GroupOptions): bigint {
  const duration = options.text('by-duration');
  if (duration !== undefined) {
    const parts = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/i.exec(duration);
    if (!parts || !/\d/.test(duration)) throw illegalArgument('Text cannot be parsed to a Duration');
    const [days, hours, minutes, seconds] = parts.slice(1).map(part => Number(part ?? 0)) as [
      number,
      number,
      number,
      number,
    ];
    return BigInt(Math.round(Date.now() - (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000));
  }
  const given = options.text('to-datetime')!;
  const [, time = ''] = given.split('T');
  const at = Date.parse(/[+Z-]/.test(time) ? given : `${given}Z`);
  if (Number.isNaN(at)) throw illegalArgument(`Unparseable date: "${given}"`);
  return BigInt(at);
}

async function commit(group: string, plan: Next[], { asking }: Around): Promise<void> {
  const topics = inTopics(plan, ({ partition, offset }) => ({ partition, offset, leaderEpoch: -1, metadata: '' }));
  const question = { group, memberEpoch: -1, memberId: '', instanceId: null, topics };
  await atCoordinator(asking, group, async ({ nodeId }) => {
    const answer = await asking.ask(OffsetCommit, question, nodeId);
    answer.topics.flatMap(({ partitions }) => partitions).forEach(check);
  });
}
