/**
 * Somebody who calls a live cluster at random and waits for no answer before the next call. Worlds run the brokers' machines;
 * what starts, ends and exports them in a page is run by this. A seed gives the same calls, but a browser not the same timing.
 */

import type { Cluster, ClusterOptions } from '../../../src/public/index.js';
import type { Book } from './book.js';
import type { Dice } from './dice.js';
import { together } from './together.js';

export interface Shift {
  /** Promises that were broken. */
  problems: string[];
  /** Every call and what became of it, with their milliseconds. */
  diary: string[];
}

interface Given {
  door: typeof Cluster;
  options: ClusterOptions & { name: string };
  openBook: () => Book;
  pick: Dice;
}

/** Keeps track of calls: each is to be answered, and refused only for a reason that the package has a name for. */
class Calls {
  readonly problems: string[] = [];
  readonly diary: string[] = [];
  readonly #unanswered = new Set<string>();
  readonly #began = performance.now();

  make(what: string, call: () => Promise<unknown>): void {
    const named = `#${this.diary.length} ${what}`;
    this.note(named);
    this.#unanswered.add(named);
    const refused = (why: Error & { code?: string }) => {
      this.note(`  ${named}: ${why.message}`);
      const isNoReason = ['UNKNOWN_SERVER_ERROR', 'gone', 'cannot-open'].includes(why.code!);
      if (why.name !== 'OttlaError' || isNoReason) this.problems.push(`${named}: ${why.message}`);
    };
    void call()
      .then(() => this.note(`  ${named}: done`), refused)
      .finally(() => this.#unanswered.delete(named));
  }

  note(line: string): void {
    this.diary.push(`${Math.round(performance.now() - this.#began)} ${line}`);
  }

  unanswered(): string[] {
    return [...this.#unanswered].map(named => `${named} is not answered`);
  }
}

class Operator {
  readonly calls = new Calls();
  readonly book: Book;
  readonly pick: Dice;
  /** The last export, and what was acknowledged before it was asked for. */
  exported: { file: Blob; book: Book } | undefined;
  readonly #given: Given;
  readonly #cluster: Cluster;
  readonly #ids: number[];
  /** Brokers whose last order was to end. */
  readonly #ended = new Set<number>();

  constructor(given: Given, cluster: Cluster) {
    [this.#given, this.#cluster, this.pick, this.book] = [given, cluster, given.pick, given.openBook()];
    this.#ids = cluster.bootstrap.map((_, index) => index + 1);
  }

  async work(calls: number): Promise<void> {
    for (let call = 0, id = 1; call < calls; call++) {
      // Mostly the same again: it is calls to one broker that get in each other's way.
      id = this.pick(id, id, id, ...this.#ids);
      const { write, order, harm, administer, look } = this;
      this.pick(write, write, order, order, harm, administer, look).call(this, id);
      const millis = this.pick(0, 0, 0, 1, 5, 20, 100, 400);
      if (millis > 0) await new Promise(go => setTimeout(go, millis));
    }
  }

  write(): void {
    const partition = this.pick(0, 1, 2);
    this.calls.make(`produce(${partition})`, () => this.book.send(this.#cluster, partition, this.pick(1, 5, 100)));
  }

  order(id: number): void {
    const orders = ['killBroker', 'stopBroker', 'startBroker', 'startBroker', 'startBroker'] as const;
    const order = this.pick(...orders);
    const to = order === 'startBroker' ? this.pick(id, ...this.#ended, ...this.#ended) : id;
    this.#ended[order === 'startBroker' ? 'delete' : 'add'](to);
    this.#call(order, to);
  }

  harm(id: number): void {
    const [other, isOn] = [this.pick(...this.#ids), this.pick(true, false, false)];
    this.pick(
      () => this.#call('cutLink', id, other, isOn),
      () => this.#call('delayLink', id, other, isOn ? 200 : 0),
      () => this.#call('trouble', id, { isPaused: isOn }),
      () => this.#call('trouble', id, { isDiskFull: isOn }),
      () => this.#call('trouble', id, { diskDelayMs: isOn ? 50 : 0 }),
      () => this.#call('trouble', id, { clockAheadMs: isOn ? this.pick(-60_000, 60_000) : 0 }),
    )();
  }

  administer(): void {
    const hasty = { partition: 0, records: [{ value: 'may be lost' }], acks: 1 };
    this.pick(
      () => this.#call('createTopic', { name: 'u', partitions: 2 }),
      () => this.#call('deleteTopic', 'u'),
      () => this.#call('produce', { topic: 'u', ...hasty, signal: AbortSignal.timeout(this.pick(0, 500)) }),
      () => this.#call('produce', { topic: 'v', ...hasty }),
      () => this.#call('deleteRecords', 'v', 0, -1n),
      () => this.#call('alterConfigs', 't', { 'segment.ms': this.pick('1', null) }),
      () => this.#call('reopen'),
      () => this.calls.make('export()', () => this.#export()),
    )();
  }

  look(id: number): void {
    this.pick(
      () => this.#call('topics'),
      () => this.#call('status'),
      () => this.#call('standings', 't'),
      () => this.#call('metadata', id),
      () => this.#call('trace', id),
      () => this.#call('fetch', { topic: 't', partition: id - 1, offset: 0n }),
      () => this.calls.make(`connect(${id})`, async () => (await this.#cluster.connect(id)).close()),
    )();
  }

  /** Who was told to end has ended. Then all are started, answer what they were asked, and get in sync. */
  async mend(): Promise<void> {
    const cluster = this.#cluster;
    this.calls.note('mending');
    for (const id of this.#ids) {
      await cluster.trouble(id, { isPaused: false, isDiskFull: false, diskDelayMs: 0, clockAheadMs: 0 });
      for (const other of this.#ids) if (other !== id) await cluster.cutLink(id, other, false);
    }
    await untilNone(async () =>
      (await cluster.standings())
        .filter(({ id, state, trouble }) => this.#ended.has(id) && (state !== 'down' || trouble))
        .map(({ id, state, trouble }) => `broker ${id} was told to end, and is ${state} (${trouble})`),
    );
    this.#ended.clear();
    await untilNone(async () => {
      // First: a broker serves while it is being stopped.
      const unanswered = this.calls.unanswered();
      const away = (await cluster.standings()).filter(({ state }) => state !== 'serving');
      for (const { id, state } of away) if (state === 'down') this.#call('startBroker', id);
      return [...unanswered, ...away.map(({ id, state }) => `broker ${id} is ${state}`)];
    });
  }

  async #export(): Promise<void> {
    const book = this.#given.openBook();
    this.book.acknowledged.forEach((entries, partition) => (book.acknowledged[partition] = new Map(entries)));
    this.exported = { file: await this.#cluster.export(), book };
  }

  #call(method: keyof Cluster & string, ...args: unknown[]): void {
    const shown = JSON.stringify(args, (_, value) => (typeof value === 'bigint' ? Number(value) : value)).slice(1, -1);
    this.calls.make(`${method}(${shown})`, () => (this.#cluster[method] as Function)(...args));
  }
}

export const OPERATE = together(operate, Operator, Calls, checkWhole, untilNone);

/** Calls, mends, calls again and stops the cluster in the middle of that. Then opens what is left, and what was exported. */
async function operate(given: Given): Promise<Shift> {
  const { door, options } = given;
  let cluster = await door.start(options);
  const operator = new Operator(given, cluster);
  const { calls, book } = operator;
  try {
    await cluster.createTopic({ name: 't', partitions: 3 });
    await cluster.createTopic({ name: 'v' });
    await operator.work(operator.pick(10, 40, 80));
    await operator.mend();
    await checkWhole(cluster, book);
    await operator.work(operator.pick(3, 8, 15));
    const end = operator.pick('stop' as const, 'kill' as const);
    calls.make(`${end}()`, async () => cluster[end]());
    await operator.work(3);
    await untilNone(async () => calls.unanswered());
    const { reason, message } = await cluster.closed;
    if (!reason.startsWith(end)) calls.problems.push(`the cluster has ${reason}: ${message}`);
    calls.note('starting again');
    if (options.storage !== 'memory') await checkWhole((cluster = await door.start(options)), book);
    await cluster.stop();
    if (operator.exported) {
      calls.note('importing');
      cluster = await door.import(operator.exported.file, { name: options.name, replace: true });
      await checkWhole(cluster, operator.exported.book);
    }
  } catch (why) {
    calls.problems.push(String(why));
    calls.note(JSON.stringify(await cluster.standings('t').catch(() => cluster.closed)));
  }
  cluster.kill();
  await door.delete(options.name);
  return { problems: calls.problems, diary: calls.diary };
}

/** All replicas get in sync, each partition takes a record, and has all that was acknowledged. */
async function checkWhole(cluster: Cluster, book: Book): Promise<void> {
  await untilNone(async () =>
    (await cluster.topics()).flatMap(({ name, partitions }) =>
      partitions
        .filter(({ inSync }) => inSync.length < cluster.brokers)
        .map(({ partition, inSync }) => `${name}-${partition} has [${inSync}] in sync`),
    ),
  );
  for (const partition of [0, 1, 2]) await cluster.produce({ topic: 't', partition, records: [{ value: 'more' }] });
  const missing = await book.missing(cluster);
  if (missing.length > 0) throw new Error(`${missing.length} records are missing, first ${missing[0]}`);
}

/** Throws what is still wrong when every time-out of the page's client is over. */
async function untilNone(wrong: () => Promise<string[]>): Promise<void> {
  const deadline = performance.now() + 45_000;
  for (let found; (found = await wrong()).length > 0; await new Promise(go => setTimeout(go, 50)))
    if (performance.now() > deadline) throw new Error(found.join('; '));
}
