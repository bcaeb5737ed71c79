/** The page's own producer: what it is set to, what it is asked to send, and where that is. */

import type { Producer } from '../../../public/client/producer.js';
import type { Pipeline } from '../../../public/types.js';
import { Changing } from '../../changing.js';
import type { RunningCluster } from '../../cluster.js';
import { failureOf, type Failure } from '../../failure.js';

/** How often it is looked at while something is on its way. */
const LOOK_EVERY = 80;
/** A look hands over many batches, and holds up the engine and the page meanwhile: for so many it waits a millisecond more. */
const BATCHES_PER_MILLI = 25;
/** As many answers as one producer tells of. */
const ENDED_MAX = 12;

/** What its visitors can set, by Kafka's names, as they begin. */
export const KNOBS = {
  'linger.ms': '1000',
  'batch.size': '16384',
  acks: 'all',
  retries: '2147483647',
  'max.in.flight.requests.per.connection': '5',
};

export type Knob = keyof typeof KNOBS;

export interface Load {
  topic: string;
  records: number;
  /** Records of one key go to one partition. */
  hasKeys: boolean;
}

export const NOTHING: Pipeline = { arriving: 0, batches: [], ended: [], kept: 0, refused: 0, retried: 0 };

/** A producer, and what it was last seen to be up to. */
interface Sender {
  producer: Producer;
  config: string;
  pipeline: Pipeline;
}

export class Producing extends Changing {
  /** Of all its producers together. */
  pipeline = NOTHING;
  failure: Failure | undefined;
  /** The last one takes records. Those before it were set otherwise, and stay until all of theirs are answered. */
  #senders: Sender[] = [];
  #sent = 0;
  #sending = Promise.resolve();
  #isLooking = false;

  constructor(private readonly cluster: RunningCluster) {
    super();
  }

  /** Resolves once its producer has taken them; what becomes of them is for the pipeline to show. */
  send(load: Load, knobs: Record<Knob, string>): Promise<void> {
    // One after the other: the second of a double click finds the producer that the first has made.
    return (this.#sending = this.#sending.then(() => this.#send(load, knobs)));
  }

  async #send({ topic, records, hasKeys }: Load, knobs: Record<Knob, string>): Promise<void> {
    this.failure = undefined;
    try {
      const producer = await this.#with(knobs);
      const messages = Array.from({ length: records }, () => {
        const number = ++this.#sent;
        return { key: hasKeys ? `key-${number % 10}` : null, value: `{"number":${number}}` };
      });
      // What is refused is told by the pipeline, batch by batch.
      producer.send({ topic, messages }).catch(() => {});
      if (!this.#isLooking) void this.#look();
    } catch (error) {
      this.failure = failureOf(error);
    }
    this.changed();
  }

  /** Another producer where it is set otherwise. */
  async #with(knobs: Record<Knob, string>): Promise<Producer> {
    const config = JSON.stringify(knobs);
    const before = this.#senders.at(-1);
    if (before?.config === config) return before.producer;
    const producer = new this.cluster.client.Kafka({ clientId: 'page' }).producer({ config: knobs });
    await producer.connect();
    this.#senders = [...this.#senders, { producer, config, pipeline: NOTHING }];
    // What it has taken still goes, and waits for no more.
    void before?.producer.flush().catch(() => {});
    return producer;
  }

  /** As long as anything is on its way. */
  async #look(): Promise<void> {
    this.#isLooking = true;
    try {
      for (;;) {
        const sent = this.#sent;
        for (const sender of this.#senders) await this.#lookAt(sender);
        const open = this.#senders.map(({ pipeline }) => pipeline);
        const arriving = open.reduce((sum, { arriving }) => sum + arriving, 0);
        this.pipeline = { ...this.pipeline, arriving, batches: open.flatMap(({ batches }) => batches) };
        this.changed();
        // What was sent meanwhile has not been seen yet.
        if (isIdle(this.pipeline) && sent === this.#sent) return;
        await new Promise(later => setTimeout(later, LOOK_EVERY + this.pipeline.batches.length / BATCHES_PER_MILLI));
      }
    } catch {
      // Its cluster has ended, and says so itself.
    } finally {
      this.#isLooking = false;
    }
  }

  async #lookAt(sender: Sender): Promise<void> {
    const isReplaced = sender !== this.#senders.at(-1);
    const now = await sender.producer.look();
    this.pipeline = withAnswers(this.pipeline, sender.pipeline, now);
    sender.pipeline = now;
    if (!isReplaced || !isIdle(now)) return;
    this.#senders = this.#senders.filter(other => other !== sender);
    void sender.producer.disconnect().catch(() => {});
  }
}

function isIdle({ arriving, batches }: Pipeline): boolean {
  return arriving === 0 && batches.length === 0;
}

/** Adds what one producer was answered between two looks. */
function withAnswers(all: Pipeline, before: Pipeline, now: Pipeline): Pipeline {
  const fresh = now.ended.filter(({ number }) => !before.ended.some(known => known.number === number));
  return {
    ...all,
    ended: [...all.ended, ...fresh].slice(-ENDED_MAX),
    kept: all.kept + now.kept - before.kept,
    refused: all.refused + now.refused - before.refused,
    retried: all.retried + now.retried - before.retried,
  };
}

/** They go on while nobody looks, and end with their cluster. */
const producings = new WeakMap<RunningCluster, Producing>();

export function producingOf(cluster: RunningCluster): Producing {
  let producing = producings.get(cluster);
  if (!producing) producings.set(cluster, (producing = new Producing(cluster)));
  return producing;
}
