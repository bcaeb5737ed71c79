/** What brokers say of their quorum, put together. Pure: the live page and the Lab show it alike. */

import type { BrokerStanding, QuorumStanding, Replica } from '../public/types.js';

/** A broker as part of a cluster that may be in the Lab. */
export type Member = Pick<BrokerStanding, 'id' | 'state' | 'quorum' | 'trouble'>;

/** Who knows best: the leader of the latest epoch, else who is furthest in it. Undefined: nobody has a quorum. */
export function spokesman<M extends Member>(members: readonly M[]): M | undefined {
  const rank = ({ quorum, state }: Member): [number, number, number, number] =>
    quorum === undefined
      ? [-1, 0, 0, 0]
      : [state === 'down' ? 0 : 1, quorum.epoch, quorum.role === 'leader' ? 1 : 0, quorum.logEnd];
  return members
    .filter(({ quorum }) => quorum !== undefined)
    .sort((a, b) => {
      const [ofA, ofB] = [rank(a), rank(b)];
      const at = ofA.findIndex((value, index) => value !== ofB[index]);
      return at < 0 ? a.id - b.id : ofB[at]! - ofA[at]!;
    })[0];
}

/** Who is active controller, as far as anybody who runs says so of itself. One that is paused or cut off may not know of a later one. */
export function controllerOf(members: readonly Member[]): number | undefined {
  return spokesman(members.filter(({ state, quorum }) => state !== 'down' && quorum?.isController))?.id;
}

/** Why nothing is decided in a cluster; undefined: it is, or nothing is known of it yet. */
export function standstillOf(members: readonly Member[]): 'down' | 'no-controller' | undefined {
  if (members.length > 0 && members.every(({ state }) => state === 'down' || state === 'paused')) return 'down';
  const isUndecided = members.some(({ quorum }) => quorum) && controllerOf(members.filter(answers)) === undefined;
  return isUndecided ? 'no-controller' : undefined;
}

/** Whatever is asked of such a cluster waits for a broker until its time is up. One that starts alone waits for a quorum itself. */
export function isUnserved(members: readonly Member[]): boolean {
  return members.length > 0 && !members.some(answers);
}

/** Of one that is paused, or opens again, only its last word is known. */
function answers({ state }: Member): boolean {
  return state === 'serving' || state === 'stopping';
}

/** What the metadata log says of a broker, in a word; undefined: nothing. */
export function registrationOf(members: readonly Member[], id: number): 'active' | 'fenced' | 'leaving' | undefined {
  const known = spokesman(members)?.quorum?.registered.find(broker => broker.id === id);
  if (!known) return undefined;
  return known.isFenced ? 'fenced' : known.isLeaving ? 'leaving' : 'active';
}

/** The offsets that a strip has room for: the last ones up to the furthest log's end. */
export function windowOf(
  ends: readonly number[],
  starts: readonly number[],
  cells: number,
): { from: number; to: number } {
  const to = Math.max(0, ...ends);
  return { from: Math.max(0, Math.min(...starts, to), to - cells), to };
}

/** Of a member that is down its last state is known, and no longer what it is. */
export function roleOf({ state, quorum }: Member): QuorumStanding['role'] | 'down' | undefined {
  return state === 'down' ? 'down' : quorum?.role;
}

/** A broker with the replicas that it keeps. */
export type Host = Member & Pick<BrokerStanding, 'partitions'>;

/** A partition over all brokers. What its leader says of it counts, else whoever knows of the latest epoch. */
export interface PartitionView {
  topic: string;
  index: number;
  leader: number;
  leaderEpoch: number;
  replicas: readonly number[];
  inSync: readonly number[];
  /** Each replica that can be seen, by its broker. */
  on: ReadonlyMap<number, Replica>;
}

export function partitionsOf(hosts: readonly Host[]): PartitionView[] {
  const found = new Map<string, [host: Host, replica: Replica][]>();
  const ids = topicIdsOf(hosts);
  for (const host of hosts)
    for (const replica of host.partitions) {
      if (replica.topicId !== ids.get(replica.topic)) continue;
      const key = `${replica.topic} ${replica.partition}`;
      found.set(key, [...(found.get(key) ?? []), [host, replica]]);
    }
  const views = [...found.values()].map(all => {
    const isUp = (host: Host) => Number(host.state !== 'down');
    const isLeader = ([host, replica]: [Host, Replica]) => Number(replica.leader === host.id);
    const known = all.toSorted(
      (a, b) =>
        isUp(b[0]) - isUp(a[0]) ||
        b[1].leaderEpoch - a[1].leaderEpoch ||
        isLeader(b) - isLeader(a) ||
        a[0].id - b[0].id,
    )[0]![1];
    const { topic, partition: index, leader, leaderEpoch, replicas, inSync } = known;
    return {
      topic,
      index,
      leader,
      leaderEpoch,
      replicas,
      inSync,
      on: new Map(all.map(([{ id }, replica]) => [id, replica])),
    };
  });
  return views.sort((a, b) => (a.topic < b.topic ? -1 : a.topic > b.topic ? 1 : a.index - b.index));
}

/**
 * Which topic a name means: that of whoever has followed the metadata log furthest. A broker that is paused, cut off or down
 * may tell of one that was deleted and made anew since.
 */
function topicIdsOf(hosts: readonly Host[]): Map<string, string> {
  const furthestLast = hosts.toSorted((a, b) => (a.quorum?.followed ?? -1) - (b.quorum?.followed ?? -1));
  return new Map(
    furthestLast.flatMap(({ partitions }) => partitions.map(({ topic, topicId }) => [topic, topicId] as const)),
  );
}

/** What a broker is to a partition; undefined: nothing. */
export function standingOf(
  { id, state }: Member,
  { leader, inSync, replicas }: PartitionView,
): 'leader' | 'in-sync' | 'out-of-sync' | 'down' | undefined {
  if (!replicas.includes(id)) return undefined;
  if (state === 'down') return 'down';
  if (leader === id) return 'leader';
  return inSync.includes(id) ? 'in-sync' : 'out-of-sync';
}
