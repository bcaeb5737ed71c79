/** The cluster's groups, and members of one that the page has itself. */

import type { Consumer } from '../../../public/client/consumer.js';
import type { Group, Partition, Topic, TopicPartition } from '../../../public/types.js';
import { deleteGroup } from '../../administration.js';
import { Changing } from '../../changing.js';
import type { RunningCluster } from '../../cluster.js';
import { failureOf, type Failure } from '../../failure.js';
import { lastRead, type LastRead } from './last-read.js';
import type { Step } from './reset.js';

/** How often the groups are looked at while they are shown: they change without a word in the trace. */
const LOOK_EVERY = 3_000;
const LOOK_EVERY_WITH_MEMBERS = 1_000;
/** Clients try for half a minute before they fail: that nobody answers is said sooner. */
const LATE = 5_000;
/** The group that the page's own members are in. */
const OWN_GROUP = 'readers';
export const MEMBERS_MAX = 5;
/** Groups and clients name themselves, by any text of up to 32 KiB: so much of it is shown. */
export const NAME_MAX = 200;
/** Of how many partitions at once it is asked what was read last, and since when records wait. */
const ASKED_MAX = 24;

export class Grouping extends Changing {
  groups: Group[] = [];
  topics: Topic[] = [];
  /** When the first record was written that a group has not read, by `group topic-partition`. */
  waiting: ReadonlyMap<string, Date> = new Map();
  /** What a group has read last, by the same. Those that nobody could tell of are left out. */
  last: ReadonlyMap<string, LastRead> = new Map();
  failure: Failure | undefined;
  /** Changes that are not answered yet. */
  unanswered = 0;
  /** Why what is shown may not be true any more: the last look failed, or is not answered. */
  unseen: Failure | 'late' | undefined;
  /** When a look last succeeded. */
  seenAt: Date | undefined;
  readonly #members: Consumer[] = [];
  #isShown = false;
  /** Looks overtake each other: both by the look's number. */
  #asked = 0;
  #answered = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly cluster: RunningCluster) {
    super();
    // Its members have ended with it.
    void cluster.closed.then(() => {
      this.hide();
      this.#members.length = 0;
    });
  }

  get members(): number {
    return this.#members.length;
  }

  /** One more that reads the topic, from its beginning where the group has not read it. */
  async join(topic: string): Promise<void> {
    await this.#try(async () => {
      const kafka = new this.cluster.client.Kafka({ clientId: `page-${this.members + 1}` });
      const member = kafka.consumer({ groupId: OWN_GROUP, config: { 'auto.commit.interval.ms': '1000' } });
      this.#members.push(member);
      await member.subscribe({ topics: [topic], fromBeginning: true });
      // It has gone meanwhile, and running would connect it again.
      if (!this.#members.includes(member)) return;
      await member.run({ eachMessage: () => {} });
      member.stopped.catch((error: unknown) => this.#fail(error));
    });
  }

  /** The one that came last goes. */
  async part(): Promise<void> {
    await this.#try(async () => this.#members.pop()?.disconnect());
  }

  /** Looks now, and from time to time until `hide`. */
  show(): void {
    this.#isShown = true;
    void this.look();
  }

  hide(): void {
    this.#isShown = false;
    clearTimeout(this.#timer);
  }

  async look(): Promise<void> {
    clearTimeout(this.#timer);
    const asked = ++this.#asked;
    const late = setTimeout(() => {
      if (asked < this.#answered) return;
      this.unseen ??= 'late';
      this.changed();
    }, LATE);
    const found = await this.#find().catch((error: unknown) => ({ unseen: failureOf(error) }));
    clearTimeout(late);
    if (asked < this.#answered) return;
    this.#answered = asked;
    Object.assign(this, found);
    this.changed();
    if (asked === this.#asked) this.#lookLater();
  }

  async #find(): Promise<Partial<Grouping>> {
    const groups = await new this.cluster.client.Kafka({ clientId: 'page' }).admin().describeGroups();
    this.topics = await this.cluster.topics();
    const [waiting, last] = await Promise.all([this.#waitingOf(groups), this.#lastOf(groups)]);
    return { groups, waiting, last, unseen: undefined, seenAt: new Date() };
  }

  #lookLater(): void {
    if (!this.#isShown) return;
    // A hidden page asks for nothing.
    const again = () => (globalThis.document?.hidden ? this.#lookLater() : void this.look());
    this.#timer = setTimeout(again, this.members > 0 ? LOOK_EVERY_WITH_MEMBERS : LOOK_EVERY);
  }

  /** For good, with what it has committed. It must have no members. */
  async delete({ id, coordinator }: Group): Promise<boolean> {
    return this.#try(() => deleteGroup(this.cluster, id, coordinator));
  }

  /** Where a group without members goes on. True if it was kept. */
  async reset(groupId: string, steps: readonly Step[]): Promise<boolean> {
    const offsets = steps.map(({ topic, partition, after }) => ({ topic, partition, offset: after }));
    const admin = new this.cluster.client.Kafka({ clientId: 'page' }).admin();
    return this.#try(() => admin.setOffsets({ groupId, offsets }));
  }

  /** Partitions of all topics that the group reads or has read, read or not. */
  partitionsOf({ members, offsets }: Group): (Partition & TopicPartition)[] {
    const known = new Set([...members.flatMap(({ assigned }) => assigned), ...offsets].map(({ topic }) => topic));
    return this.topics
      .filter(({ name }) => known.has(name))
      .flatMap(({ name: topic, partitions }) => partitions.map(partition => ({ topic, ...partition })));
  }

  /** Records that the group has not read. Of a partition that it has read nothing of, all that there are. */
  lagOf(group: Group, { topic, partition }: TopicPartition): bigint {
    const read = group.offsets.find(offset => offset.topic === topic && offset.partition === partition)?.offset;
    const found = this.topics.find(({ name }) => name === topic)?.partitions[partition];
    const lag = found ? found.highWatermark - (read ?? found.logStart) : 0n;
    return lag > 0n ? lag : 0n;
  }

  async #waitingOf(groups: readonly Group[]): Promise<Map<string, Date>> {
    const isLed = ({ topic, partition }: TopicPartition) =>
      this.topics.find(({ name }) => name === topic)?.partitions[partition]?.leader !== -1;
    const behind = groups.flatMap(group =>
      group.offsets.filter(of => isLed(of) && this.lagOf(group, of) > 0n).map(of => ({ group: group.id, ...of })),
    );
    const found = await Promise.all(
      behind.slice(0, ASKED_MAX).map(async ({ group, topic, partition, offset }) => {
        // A record that is deleted has no time, and the groups are known without it.
        const { batches } = await this.cluster
          .fetch({ topic, partition, offset, maxBytes: 1, maxWaitMs: 0 })
          .catch(() => ({ batches: [] }));
        const first = batches.flatMap(({ records }) => records).find(record => record.offset >= offset);
        return { of: `${group} ${topic}-${partition}`, at: first?.timestamp };
      }),
    );
    return new Map(found.flatMap(({ of, at }) => (at ? [[of, at] as const] : [])));
  }

  async #lastOf(groups: readonly Group[]): Promise<Map<string, LastRead>> {
    const asked = groups.flatMap(group =>
      this.partitionsOf(group).flatMap(of => {
        const read = group.offsets.find(({ topic, partition }) => topic === of.topic && partition === of.partition);
        return read && of.leader >= 0 ? [{ name: `${group.id} ${of.topic}-${of.partition}`, of, read }] : [];
      }),
    );
    const found = await Promise.all(
      asked.slice(0, ASKED_MAX).map(async ({ name, of, read }) => {
        const last = await lastRead(this.cluster, of, read.offset).catch(() => undefined);
        return last === undefined ? [] : [[name, last] as const];
      }),
    );
    return new Map(found.flat());
  }

  /** True if it was done. Others may be tried meanwhile, so `failure` does not tell. */
  async #try(what: () => Promise<unknown>): Promise<boolean> {
    this.failure = undefined;
    this.unanswered++;
    this.changed();
    try {
      await what();
      return true;
    } catch (error) {
      this.#fail(error);
      return false;
    } finally {
      this.unanswered--;
      await this.look();
    }
  }

  #fail(error: unknown): void {
    this.failure = failureOf(error);
    this.changed();
  }
}

/** Its members go on while nobody looks, and end with their cluster. */
const groupings = new WeakMap<RunningCluster, Grouping>();

export function groupingOf(cluster: RunningCluster): Grouping {
  let grouping = groupings.get(cluster);
  if (!grouping) groupings.set(cluster, (grouping = new Grouping(cluster)));
  return grouping;
}
