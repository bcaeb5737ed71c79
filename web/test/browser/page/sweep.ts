/**
 * One workload, again and again, with one storage call refused in each: the first, the second, and so on until there
 * is none so late. All of it goes over as its own text, so it stands on nothing outside this file.
 */

import type { Cluster, OttlaError } from '../../../src/public/index.js';
import type { Book } from './book.js';
import type { FaultKind, Faults } from './faults.js';
import { together } from './together.js';

export interface Sweep {
  kind: FaultKind;
  first: number;
  /** 1: at every call. */
  step: number;
  /** No run is begun after this many milliseconds: a browser's driver waits for no answer for long. */
  millis: number;
}

export interface Swept {
  /** Runs in which something was refused. */
  runs: number;
  /** Where to go on; `undefined` once a run was over without so late a call. */
  next: number | undefined;
  /** `state: why` as the status told it, and the codes that calls were refused with, with how often. */
  told: Record<string, number>;
  refused: Record<string, number>;
  /** What went wrong, with the number of the call. */
  problems: string[];
}

interface Tools {
  Cluster: typeof Cluster;
  faults: Faults;
  openBook(): Book;
}

async function sweep(tools: Tools, { kind, first, step, millis }: Sweep): Promise<Swept> {
  const { Cluster, faults } = tools;
  const name = `sweep-${kind}`;
  const swept: Swept = { runs: 0, next: undefined, told: {}, refused: {}, problems: [] };
  const end = performance.now() + millis;
  for (let number = first; ; number += step) {
    if (performance.now() > end) {
      swept.next = number;
      break;
    }
    await new Run(tools, swept, name, number).refusing(kind);
    const { hit } = faults;
    faults.disarm();
    if (hit === undefined) break;
    swept.runs++;
  }
  await Cluster.delete(name);
  return swept;
}

/** The workload, once. */
class Run {
  #cluster!: Cluster;
  readonly #book: Book;
  /** What was acknowledged beside records: each gives what is wrong with it, in words. */
  readonly #promised: ((cluster: Cluster) => Promise<string | false>)[] = [];

  /** `number`: which call is refused in it. */
  constructor(
    private readonly tools: Tools,
    private readonly swept: Swept,
    private readonly name: string,
    private readonly number: number,
  ) {
    this.#book = tools.openBook();
  }

  async refusing(kind: FaultKind): Promise<void> {
    await this.#run(kind).catch(error => this.#fail(String(error)));
    // There is none where it could not even be prepared.
    this.#cluster?.kill();
    await this.#cluster?.closed;
  }

  async #prepare(): Promise<Cluster> {
    const { tools, name } = this;
    await tools.Cluster.delete(name);
    // Each refusal is met by one broker, whose own topics make the room: what a metadata quorum does about it is told
    // by the worlds.
    const fresh = await tools.Cluster.start({ name, brokers: 1 });
    await fresh.createTopic({ name: 'ballast', configs: { 'segment.bytes': '100000' } });
    const timestamp = Date.now() - 3_600_000;
    for (let batch = 0; batch < 8; batch++)
      await fresh.produce({ topic: 'ballast', partition: 0, records: [{ value: new Uint8Array(60_000), timestamp }] });
    await fresh.createTopic({ name: 'other' });
    await fresh.produce({ topic: 'other', partition: 0, records: [{ value: 'x' }] });
    return fresh;
  }

  /** Makes room the way the page says it, and waits until records are taken again. */
  async #mend(): Promise<void> {
    const PATIENCE = 20_000;
    const { state, why } = await this.#cluster.status();
    if (state === 'online') return;
    count(this.swept.told, `${state}: ${why}`);
    if (this.number % 2) await this.#ask(this.#cluster.deleteTopic('ballast'));
    else await this.#ask(this.#cluster.alterConfigs('ballast', { 'retention.ms': '1000' }));
    const end = performance.now() + PATIENCE;
    while ((await this.#cluster.status()).state !== 'online') {
      if (performance.now() > end) throw new Error(`it stays ${JSON.stringify(await this.#cluster.status())}`);
      await rest(5);
    }
  }

  /** What was asked, with storage mended as soon as it is seen to be refused. */
  async #mending<T>(asked: Promise<T>): Promise<T> {
    let isOver = false;
    const over = asked.finally(() => (isOver = true));
    over.catch(() => {});
    while (!isOver) {
      await this.#mend();
      await Promise.race([rest(5), over.catch(() => {})]);
    }
    return over;
  }

  async #start(): Promise<Cluster> {
    const start = () => this.tools.Cluster.start({ name: this.name });
    return (await this.#ask(start())) ?? (await start());
  }

  async #hasTopic(topic: string): Promise<boolean> {
    return (await this.#cluster.topics()).some(({ name }) => name === topic);
  }

  async #sendAll(records: number): Promise<void> {
    await this.#mending(
      Promise.all([0, 1, 2].map(partition => this.#ask(this.#book.send(this.#cluster, partition, records)))),
    );
  }

  async #verify(when: string): Promise<void> {
    for (const [partition, offset, , found] of await this.#mending(this.#book.missing(this.#cluster)))
      this.#fail(`${when}: partition ${partition} has ${found} at ${offset}`);
    for (const broken of this.#promised) {
      const words = await this.#mending(broken(this.#cluster));
      if (words) this.#fail(`${when}: ${words}`);
    }
  }

  async #change(): Promise<void> {
    if (await this.#mending(this.#done(this.#cluster.deleteRecords('t', 0, 6n))))
      this.#promised.push(
        async now => (await now.offset('t', 0, 'earliest'))!.offset < 6n && 'deleted records came back',
      );
    this.#book.forget(0, 6n);
    if (await this.#mending(this.#done(this.#cluster.alterConfigs('t', { 'max.message.bytes': '90000' }))))
      this.#promised.push(async now => {
        const value = (await now.configs('t')).find(({ name }) => name === 'max.message.bytes')?.value;
        return value !== '90000' && `max.message.bytes is ${value}`;
      });
    if (await this.#mending(this.#done(this.#cluster.deleteTopic('other'))))
      this.#promised.push(async () => (await this.#hasTopic('other')) && 'a deleted topic came back');
  }

  async #run(kind: FaultKind): Promise<void> {
    this.#cluster = await this.#prepare();
    this.tools.faults.arm(kind, this.number);
    const topic = { name: 't', partitions: 3, configs: { 'segment.bytes': '2000' } };
    while (!(await this.#hasTopic('t'))) await this.#mending(this.#ask(this.#cluster.createTopic(topic)));
    for (let round = 0; round < 4; round++) await this.#sendAll(4);
    await this.#change();
    await this.#sendAll(2);
    await this.#verify('before the stop');
    await this.#cluster.stop();

    this.#cluster = await this.#start();
    await this.#verify('after the stop');
    const taken = this.#book.acknowledged.map(({ size }) => size);
    await this.#sendAll(2);
    await this.#mend();
    await this.#sendAll(2);
    if (this.#book.acknowledged.some(({ size }, partition) => size < taken[partition]! + 2))
      this.#fail('no records are taken again');
    this.#cluster.kill();
    await this.#cluster.closed;

    this.#cluster = await this.#start();
    await this.#verify('after a kill');
    await this.#cluster.stop();
  }

  #fail(words: string): void {
    this.swept.problems.push(`${this.number} (${this.tools.faults.hit}) ${words}`);
  }

  #ask<T>(promise: Promise<T>): Promise<T | undefined> {
    return promise.catch((error: OttlaError) => {
      count(this.swept.refused, error.code);
      if (!error.detail) this.#fail(`${error.code} without a word`);
      return undefined;
    });
  }

  #done(promise: Promise<unknown>): Promise<true | undefined> {
    return this.#ask(promise.then(() => true as const));
  }
}

function count(counts: Record<string, number>, what: string): void {
  counts[what] = (counts[what] ?? 0) + 1;
}

function rest(millis: number): Promise<void> {
  return new Promise(resolve => setTimeout(resolve, millis));
}

export const SWEEP = together(sweep, Run, count, rest);
