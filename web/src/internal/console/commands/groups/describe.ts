/** `kafka-consumer-groups --describe`: what a group has read and what not, its members, or its state. */

import { LATEST, offsetsAt, type TopicPartition } from '../../cluster.js';
import type { Around } from '../../command.js';
import { Misused } from '../../thrown.js';
import type { GroupOptions } from '../groups.js';
import { byTopic, chosen, committedOf, described, widest, type SeenGroup, type SeenMember } from './seen.js';
import { inTopics, lookUpIn } from '../../../partitions.js';

export async function describe(options: GroupOptions, around: Around): Promise<void> {
  const { asking } = around;
  const views = (['members', 'offsets', 'state'] as const).filter(view => options.has(view));
  if (views.length > 1)
    throw new Misused('Option [describe] takes at most one of these options: [members], [offsets], [state]');
  const isVerbose = options.has('verbose');
  const groups: SeenGroup[] = [];
  for (const id of await chosen(asking, options.all('group'), options.has('all-groups')))
    groups.push(await described(asking, id));
  for (const group of groups) {
    if (views[0] === 'state') state(group, isVerbose, around);
    else if (views[0] === 'members') members(group, isVerbose, around);
    else await offsets(group, isVerbose, around);
  }
}

/** What is said beside the tables. True if there are rows to print. */
function tell({ id, state }: SeenGroup, rows: number, { err }: Around): boolean {
  if (state === 'Dead') err(`Consumer group '${id}' does not exist.`);
  else if (state === 'Empty') err(`\nConsumer group '${id}' has no active members.`);
  else if (state !== 'Stable') err(`\nWarning: Consumer group '${id}' is rebalancing.`);
  return state !== 'Dead' && rows > 0;
}

/** Cells side by side, each as wide as said; 0 for the last, which ends where it ends. */
function table(widths: number[], rows: string[][], { out }: Around): void {
  out('');
  for (const row of rows) out(row.map((cell, column) => cell.padEnd(widths[column]!)).join(' '));
}

function state(group: SeenGroup, isVerbose: boolean, around: Around): void {
  if (!tell(group, 1, around)) return;
  const { host, port, nodeId } = group.coordinator;
  const epochs = (names: string[]) => (isVerbose ? names : []);
  const rows = [
    [
      'GROUP',
      'COORDINATOR (ID)',
      'ASSIGNMENT-STRATEGY',
      'STATE',
      ...epochs(['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH']),
      '#MEMBERS',
    ],
    [
      group.id,
      `${host}:${port}  (${nodeId})`,
      group.assignor || '-',
      group.state,
      ...epochs([String(group.epoch ?? '-'), String(group.assignmentEpoch ?? '-')]),
      String(group.members.length),
    ],
  ];
  table([widest(15, rows, 0), widest(25, rows, 1), 20, 20, ...(isVerbose ? [15, 25] : []), 0], rows, around);
}

function members(group: SeenGroup, isVerbose: boolean, around: Around): void {
  const { members } = group;
  tell(group, members.length, around);
  if (group.state === 'Dead') return;
  const hasInstances = members.some(({ instanceId }) => instanceId !== null);
  const named = (instance: string) => (hasInstances ? [instance] : []);
  const verbose = (cells: () => string[]) => (isVerbose ? cells() : []);
  const rows = [
    [
      'GROUP',
      'CONSUMER-ID',
      ...named('GROUP-INSTANCE-ID'),
      'HOST',
      'CLIENT-ID',
      '#PARTITIONS',
      ...verbose(() => ['CURRENT-EPOCH', 'CURRENT-ASSIGNMENT', 'TARGET-EPOCH', 'TARGET-ASSIGNMENT']),
    ],
    ...members.map(member => [
      group.id,
      member.id,
      ...named(member.instanceId ?? ''),
      member.host,
      member.clientId,
      String(member.assigned.length),
      ...verbose(() => [
        String(member.epoch ?? '-'),
        assignment(member.assigned),
        String(group.assignmentEpoch ?? '-'),
        assignment(member.target ?? []),
      ]),
    ]),
  ];
  const ofNames = hasInstances ? 5 : 4;
  const widths = rows[0]!.map((_, column) => (column < ofNames ? widest(15, rows, column) : 15));
  if (isVerbose) for (const column of [ofNames + 2, ofNames + 4]) widths[column] = widest(20, rows, column);
  // Of the short table a blank stands behind the last cell, too.
  table([...widths, 0], isVerbose ? rows : rows.map(row => [...row, '']), around);
}

/** `orders:0,1;payments:0`. */
function assignment(partitions: TopicPartition[]): string {
  const topics = inTopics(partitions.toSorted(byTopic), ({ partition }) => partition);
  return topics.map(({ name, partitions }) => `${name}:${partitions}`).join(';') || '-';
}

async function offsets(group: SeenGroup, isVerbose: boolean, around: Around): Promise<void> {
  const { asking } = around;
  const committed = await committedOf(asking, group.id);
  const owned = group.members.toSorted((one, other) => other.assigned.length - one.assigned.length);
  const assigned = owned.flatMap(({ assigned }) => assigned);
  const assignedOf = lookUpIn(assigned);
  const unassigned = committed.filter(of => !assignedOf(of));
  const latest = [...assigned, ...unassigned].map(({ topic, partition }) => ({ topic, partition, at: LATEST }));
  const [readOf, endOf] = [lookUpIn(committed), lookUpIn(await offsetsAt(asking, latest, 'left out'))];
  const row = (of: TopicPartition | undefined, member: SeenMember | undefined) => {
    const read = of && readOf(of);
    const end = of && endOf(of)?.offset;
    const lag = read && end !== undefined ? end - read.offset : undefined;
    const epoch = read && read.leaderEpoch >= 0 ? read.leaderEpoch : undefined;
    return [
      group.id,
      ...[of?.topic, of?.partition, ...(isVerbose ? [epoch] : []), read?.offset, end, lag],
      ...[member?.id, member?.host, member?.clientId],
    ].map(cell => String(cell ?? '-'));
  };
  const rows = [
    ...owned.flatMap(member =>
      member.assigned.length > 0
        ? member.assigned.toSorted(byTopic).map(of => row(of, member))
        : [row(undefined, member)],
    ),
    ...unassigned.sort(byTopic).map(of => row(of, undefined)),
  ];
  if (!tell(group, rows.length, around)) return;
  const offsets = ['CURRENT-OFFSET', 'LOG-END-OFFSET', 'LAG', 'CONSUMER-ID', 'HOST', 'CLIENT-ID'];
  rows.unshift(['GROUP', 'TOPIC', 'PARTITION', ...(isVerbose ? ['LEADER-EPOCH'] : []), ...offsets]);
  const last = rows[0]!.length - 1;
  const widths = rows[0]!.map((_, column) => {
    if (column === 2) return 10;
    return column === last ? 0 : column < 2 || column > last - 3 ? widest(15, rows, column) : 15;
  });
  table(widths, rows, around);
}
