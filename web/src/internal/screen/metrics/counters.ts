/** What a broker did, counted from its trace as Kafka's meters count it. */

import type { Trace, TraceEvent } from '../../../public/types.js';

const [PRODUCE, FETCH] = [0, 1];
/** Requests that are remembered until they are done. Those whose connection closes never are. */
const OPEN_MAX = 1_000;

export interface Counts {
  messagesIn: number;
  bytesIn: number;
  replicationBytesIn: number;
  produceRequests: number;
  consumerFetches: number;
  followerFetches: number;
  /** Produce requests that were answered, and how long that took in all, in microseconds. */
  produced: number;
  produceTime: number;
}

export const NOTHING: Counts = {
  messagesIn: 0,
  bytesIn: 0,
  replicationBytesIn: 0,
  produceRequests: 0,
  consumerFetches: 0,
  followerFetches: 0,
  produced: 0,
  produceTime: 0,
};

export class Counters {
  counts: Counts = { ...NOTHING };
  /** Events were lost: what was counted since then is too little. */
  isTorn = false;
  /** Produce requests that wait for their answer, and since when. */
  readonly #open = new Map<number, number>();

  hear({ events, missed }: Trace): void {
    if (missed > 0n) {
      this.isTorn = true;
      this.#open.clear();
    }
    for (const event of events) this.#count(event);
  }

  /** What was counted since it was taken last; undefined where that is not all. */
  take(): Counts | undefined {
    const taken = this.isTorn ? undefined : this.counts;
    this.counts = { ...NOTHING };
    this.isTorn = false;
    return taken;
  }

  #count(event: TraceEvent): void {
    const { counts } = this;
    const of = (field: string) => Number(event[field]);
    switch (event.name) {
      case 'BrokerStarted':
        this.#open.clear();
        return;
      case 'BatchAppended':
        counts.messagesIn += of('records');
        counts.bytesIn += of('bytes');
        return;
      case 'BatchesReplicated':
        counts.replicationBytesIn += of('bytes');
        return;
      case 'RequestReceived':
        return this.#received(event);
      case 'ResponseOmitted':
      case 'ResponseSent': {
        const since = this.#open.get(of('request'));
        if (since === undefined) return;
        this.#open.delete(of('request'));
        counts.produced++;
        counts.produceTime += event.at - since;
      }
    }
  }

  #received(event: TraceEvent): void {
    const api = Number(event['api_key']);
    if (api === FETCH) {
      if (Number(event['peer']) === 1) this.counts.followerFetches++;
      else this.counts.consumerFetches++;
    } else if (api === PRODUCE) {
      this.counts.produceRequests++;
      this.#open.set(Number(event['request']), event.at);
      if (this.#open.size > OPEN_MAX) this.#open.delete(this.#open.keys().next().value!);
    }
  }
}
