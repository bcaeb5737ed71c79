/**
 * Why a partition is as it is: the causes, each with what lies behind it and the events that led there. Pure, and out of what
 * the brokers tell of themselves alone.
 *
 * Standings and traces are not of one moment: an event is named only where it is the one that made what the standing says.
 *
 * The rules are Kafka's: only a replica in sync may lead, and the high watermark is at what all of them have, as long as
 * there are `min.insync.replicas` of them (KIP-966).
 */

import type { Dated, Landmark } from '../../landmarks.js';
import type { BrokerStanding } from '../../../public/types.js';
import { controllerOf, registrationOf, spokesman, type PartitionView } from '../../quorum.js';

/** `key` is looked up as `cause.<key>`. */
export interface Cause {
  key: string;
  of: Record<string, string | number>;
  because: Cause[];
  /** What led there, the oldest first. */
  past: Dated[];
}

export interface Asked {
  standings: readonly BrokerStanding[];
  partition: PartitionView;
  /** `min.insync.replicas` of the topic. */
  inSyncMin: number;
  /** The newest event of a kind that the broker's trace has of the partition. */
  past(broker: number, name: Landmark, replica?: number): Dated | undefined;
}

export function causesOf(asked: Asked): Cause[] {
  const { standings, partition } = asked;
  const leader = standings.find(({ id }) => id === partition.leader);
  if (!leader || leader.state === 'down') return [leaderless(asked)];
  if (leader.state === 'paused') return [cause('paused', { broker: leader.id }, successor(asked))];
  return [watermark(asked, leader), ...outOfSync(asked, leader)];
}

export function cause(
  key: string,
  of: Cause['of'] = {},
  because: Cause[] = [],
  past: (Dated | undefined)[] = [],
): Cause {
  const found = past.filter(event => event !== undefined);
  return { key, of, because, past: found.sort((one, other) => one.time - other.time) };
}

/** The event, if its `field` is `value`. */
function made(event: Dated | undefined, field: string, value: number): Dated | undefined {
  return Number(event?.event[field]) === value ? event : undefined;
}

const list = (ids: readonly number[]) => ids.toSorted((a, b) => a - b).join(', ');

function leaderless({ standings, partition: { inSync, replicas } }: Asked): Cause {
  const controller = controllerOf(standings);
  if (controller === undefined) return cause('leaderless', {}, [noController(standings)]);
  // The last one leaves the list too, and stays eligible (KIP-966). Which one that was, no standing says.
  if (inSync.length === 0) {
    const away = standings.filter(({ id }) => replicas.includes(id));
    const troubles = away.flatMap(broker => brokerTrouble(standings, broker, controller) ?? []);
    return cause('leaderless', {}, [cause('none-in-sync', {}, troubles)]);
  }
  const candidates = inSync.flatMap(id => standings.filter(standing => standing.id === id));
  const able = candidates.filter(({ id, state }) => state === 'serving' && registrationOf(standings, id) === 'active');
  if (able.length > 0) return cause('leaderless', {}, [cause('election', { controller })]);
  const troubles = candidates.map(
    broker => brokerTrouble(standings, broker, controller) ?? cause('starting', { broker: broker.id }),
  );
  return cause('leaderless', {}, [cause('candidates', { inSync: list(inSync) }, troubles)]);
}

/** What becomes of a leader that is silent. */
function successor({ standings, partition: { inSync } }: Asked): Cause[] {
  const voting = noController(standings);
  if (voting.key === 'no-majority') return [voting];
  return inSync.length > 1 ? [cause('replaced')] : [];
}

/** What becomes of a replica in sync that stays behind: only a controller with its voters takes it off the list. */
function prospect(standings: readonly BrokerStanding[]): Cause {
  const voting = noController(standings);
  return voting.key === 'no-majority' || controllerOf(standings) === undefined ? voting : cause('leaves');
}

function noController(standings: readonly BrokerStanding[]): Cause {
  const voters = spokesman(standings)?.quorum?.voters ?? standings.map(({ id }) => id);
  const up = voters.filter(id => standings.some(standing => standing.id === id && standing.state === 'serving'));
  const needed = Math.floor(voters.length / 2) + 1;
  if (up.length >= needed) return cause('vote');
  return cause('no-majority', { up: up.length, voters: voters.length, needed });
}

function watermark(asked: Asked, leader: BrokerStanding): Cause {
  const { standings, partition, inSyncMin } = asked;
  const own = partition.on.get(leader.id);
  if (!own || own.highWatermark >= own.logEnd)
    return cause(partition.inSync.length > 1 ? 'committed' : 'alone', { inSync: list(partition.inSync) });
  const { logEnd, committedEnd, highWatermark } = own;
  const because: Cause[] = [];
  const enough = Math.min(inSyncMin, partition.replicas.length);
  if (partition.inSync.length < enough)
    because.push(cause('too-few', { count: partition.inSync.length, least: enough }));
  if (committedEnd < logEnd) because.push(cause('storing', { broker: leader.id }, ofDisk(leader)));
  for (const broker of standings) {
    const replica = partition.on.get(broker.id);
    if (broker.id === leader.id || !partition.inSync.includes(broker.id)) continue;
    if (replica && replica.logEnd >= logEnd && broker.state !== 'down') continue;
    const trouble = brokerTrouble(standings, broker, leader.id);
    // What is late comes.
    const then = trouble?.key === 'late' ? [] : [prospect(standings)];
    const why = trouble ? [trouble, ...then] : [cause('fetching')];
    const end = replica?.logEnd ?? 0;
    const fetched = made(asked.past(broker.id, 'BatchesReplicated'), 'to', end);
    because.push(cause('waits-for', { broker: broker.id, end }, why, [fetched]));
  }
  const moved = made(asked.past(leader.id, 'HighWatermarkMoved'), 'to', highWatermark);
  const appended = asked.past(leader.id, 'BatchAppended');
  const waits = Number(appended?.event['offset']) >= highWatermark ? appended : undefined;
  const of = { end: logEnd, watermark: highWatermark };
  return cause('held', of, because.length > 0 ? because : [cause('learns')], [moved, waits]);
}

/** Of each replica that is not in sync. */
function outOfSync(asked: Asked, leader: BrokerStanding): Cause[] {
  const { standings, partition } = asked;
  const out = standings.filter(({ id }) => partition.replicas.includes(id) && !partition.inSync.includes(id));
  return out.map(broker => {
    const trouble = brokerTrouble(standings, broker, leader.id);
    const end = partition.on.get(broker.id)?.logEnd ?? 0;
    const missing = Math.max(0, (partition.on.get(leader.id)?.logEnd ?? 0) - end);
    const why = [trouble ?? cause('catching-up', { missing })];
    return cause('out', { broker: broker.id }, why, [leaving(asked, leader.id, broker.id)]);
  });
}

/** Since when a replica is out of sync: since its leader heard so, or since that one leads. */
function leaving({ partition, past }: Asked, leader: number, replica: number): Dated | undefined {
  const led = made(past(leader, 'LeaderChanged'), 'epoch', partition.leaderEpoch);
  const [left, joined] = [past(leader, 'IsrShrunk', replica), past(leader, 'IsrExpanded', replica)];
  const isLater = (one: Dated, other: Dated | undefined) => other === undefined || one.time >= other.time;
  if (left && isLater(left, joined) && isLater(left, led)) return left;
  return led && isLater(led, joined) ? led : undefined;
}

/** What keeps a broker from doing its part towards another one. */
function brokerTrouble(
  standings: readonly BrokerStanding[],
  broker: BrokerStanding,
  towards: number,
): Cause | undefined {
  const { id, state } = broker;
  if (state === 'down' || state === 'paused') return cause(state, { broker: id });
  if (state !== 'serving') return cause('starting', { broker: id });
  const cut = cutBetween(standings, id, towards);
  if (cut) return cut;
  if (registrationOf(standings, id) !== 'fenced') return ofDisk(broker)[0] ?? lateBetween(standings, id, towards);
  const behind = cutBetween(standings, id, controllerOf(standings) ?? id);
  return cause('fenced', { broker: id }, behind ? [behind] : []);
}

function cutBetween(standings: readonly BrokerStanding[], one: number, other: number): Cause | undefined {
  const hears = (id: number, from: number) => !standings.find(standing => standing.id === id)?.unheard.includes(from);
  if (!hears(one, other)) return cause('cut', { from: other, to: one });
  return hears(other, one) ? undefined : cause('cut', { from: one, to: other });
}

function lateBetween(standings: readonly BrokerStanding[], one: number, other: number): Cause | undefined {
  const late = (id: number, from: number) =>
    standings.find(standing => standing.id === id)?.late.find(link => link.from === from)?.millis ?? 0;
  const delay = late(one, other) + late(other, one);
  return delay > 0 ? cause('late', { one, other, delay }) : undefined;
}

function ofDisk({ id, troubles: { diskDelayMs, isDiskFull } }: BrokerStanding): Cause[] {
  if (isDiskFull) return [cause('full', { broker: id })];
  return diskDelayMs > 0 ? [cause('slow', { broker: id, delay: diskDelayMs })] : [];
}
