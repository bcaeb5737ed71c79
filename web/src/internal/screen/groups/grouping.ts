/** The cluster's groups, and members of one that the page has itself. */

import type { Consumer } from '../../../public/client/consumer.js';
import type { Group, Partition, Topic, TopicPartition } from '../../../public/types.js';
import { deleteGroup } from '../../administration.js';
import { Changing } from '../../changing.js';
import type { RunningCluster } from '../../cluster.js';
import { failureOf, type Failure } from '../../failure.js';
import { partitionName } from '../../partitions.js';
import { PARTITIONS_SHOWN } from '../more.js';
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
/** Shown at first, and with each wish for more. Groups times partitions may be millions of rows. */
const GROUPS_SHOWN = 20;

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
  #groupsShown = GROUPS_SHOWN;
  /** Of the groups of which more were wished for. */
  readonly #rowsShown = new Map<string, number>();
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

  get shown(): Group[] {
    return this.#shownOf(this.groups);
  }

  /** The page's own wherever it stands: who adds a consumer is to see it. */
  #shownOf(groups: readonly Group[]): Group[] {
    return groups.filter(({ id }, at) => at < this.#groupsShown || id === OWN_GROUP);
  }

  showMoreGroups(): void {
    this.#groupsShown += GROUPS_SHOWN;
    this.changed();
  }

  /** How many of its partitions are shown at most. */
  rowsShown({ id }: Group): number {
    return this.#rowsShown.get(id) ?? PARTITIONS_SHOWN;
  }

  showMoreRows(group: Group): void {
    this.#rowsShown.set(group.id, this.rowsShown(group) + PARTITIONS_SHOWN);
    this.changed();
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
    const shown = this.#shownOf(groups);
    const [waiting, last] = await Promise.all([this.#waitingOf(shown), this.#lastOf(shown)]);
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
  lagOf(group: Group, of: TopicPartition): bigint {
    const [read, found] = [committed(group, of), this.#partition(of)];
    const lag = found ? found.highWatermark - (read ?? found.logStart) : 0n;
    return lag > 0n ? lag : 0n;
  }

  #partition({ topic, partition }: TopicPartition): Partition | undefined {
    return indexOf(this.topics, ({ name }) => name).get(topic)?.partitions[partition];
  }

  async #waitingOf(groups: readonly Group[]): Promise<Map<string, Date>> {
    const isLed = (of: TopicPartition) => this.#partition(of)?.leader !== -1;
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
        const read = committed(group, of);
        return read !== undefined && of.leader >= 0 ? [{ name: `${group.id} ${partitionName(of)}`, of, read }] : [];
      }),
    );
    const found = await Promise.all(
      asked.slice(0, ASKED_MAX).map(async ({ name, of, read }) => {
        const last = await lastRead(this.cluster, of, read).catch(() => undefined);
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

/** Where the group goes on in a partition, if it has said so. */
export function committed({ offsets }: Group, of: TopicPartition): bigint | undefined {
  return indexOf(offsets, partitionName).get(partitionName(of))?.offset;
}

const indexes = new WeakMap<object, Map<string, unknown>>();

/** Made once for each list that a look has brought: none is changed, and each row asks of it. */
function indexOf<Item>(items: readonly Item[], key: (item: Item) => string): ReadonlyMap<string, Item> {
  if (!indexes.has(items)) indexes.set(items, new Map(items.map(item => [key(item), item])));
  return indexes.get(items) as Map<string, Item>;
}

/** Its members go on while nobody looks, and end with their cluster. */
const groupings = new WeakMap<RunningCluster, Grouping>();

export function groupingOf(cluster: RunningCluster): Grouping {
  let grouping = groupings.get(cluster);
  if (!grouping) groupings.set(cluster, (grouping = new Grouping(cluster)));
  return grouping;
}
