/** Asks brokers one thing after the other, over connections of its own, as an admin client would over sockets. */

import type { Connection } from '../../public/types.js';
import type { Api } from './apis.js';
import { Thrown } from './errors.js';
import { int16, int32, plainString, Reader, Writer } from './types.js';

/** What it connects to: a `Cluster`. */
export interface Door {
  connect(broker?: number): Promise<Connection>;
}

/** The broker is not there, or has gone before it answered. */
export class Disconnected extends Thrown {
  constructor() {
    super('org.apache.kafka.common.errors.DisconnectException', 'Cancelled request due to node being disconnected');
  }
}

const CLIENT_ID = 'console';
/** A little more than any request gives its broker. */
const PATIENCE_MS = 35_000;
const ANSWER_MAX = 100 << 20;

export class Asking {
  readonly #wires = new Map<number, Promise<Wire>>();
  #isClosed = false;

  /** Every answer is waited for through `watch`. */
  constructor(
    private readonly door: Door,
    private readonly watch = <A>(answer: Promise<A>) => answer,
  ) {}

  /** To that broker; to whichever runs if none is named. Rejects with `Disconnected` where that is gone, or silent for long. */
  ask<Q, A>(api: Api<Q, A>, question: Q, broker = -1): Promise<A> {
    return this.watch(this.#ask(api, question, broker));
  }

  async #ask<Q, A>(api: Api<Q, A>, question: Q, broker: number): Promise<A> {
    if (this.#isClosed) throw new Error('nobody asks any more');
    let opening = this.#wires.get(broker);
    if (!opening) {
      opening = this.door.connect(broker < 0 ? undefined : broker).then(
        connection => new Wire(connection),
        () => {
          throw new Disconnected();
        },
      );
      this.#wires.set(broker, opening);
    }
    try {
      return await (await opening).ask(api, question);
    } catch (error) {
      this.#wires.delete(broker);
      void opening.then(
        wire => wire.close(),
        () => {},
      );
      // Who has closed it does not want to hear that the broker has gone.
      throw this.#isClosed ? new Error('nobody asks any more') : error;
    }
  }

  /** For good: what is being asked is rejected. */
  close(): void {
    this.#isClosed = true;
    for (const opening of this.#wires.values())
      opening.then(
        wire => wire.close(),
        () => {},
      );
    this.#wires.clear();
  }
}

/** Questions wait for each other. */
class Wire {
  readonly #incoming: AsyncIterator<Uint8Array>;
  #correlation = 0;
  #left: Uint8Array = new Uint8Array();
  #last: Promise<unknown> = Promise.resolve();

  constructor(private readonly connection: Connection) {
    this.#incoming = connection[Symbol.asyncIterator]();
  }

  ask<Q, A>(api: Api<Q, A>, question: Q): Promise<A> {
    const answer = this.#last.then(() => this.#ask(api, question));
    this.#last = answer.catch(() => {});
    return answer;
  }

  close(): void {
    this.connection.close();
  }

  async #ask<Q, A>(api: Api<Q, A>, question: Q): Promise<A> {
    const correlation = ++this.#correlation;
    this.connection.send(frame(api, question, correlation));
    const timer = setTimeout(() => this.close(), PATIENCE_MS);
    const answer = new Reader(await this.#frame().finally(() => clearTimeout(timer)));
    if (int32.read(answer) !== correlation) throw new RangeError('an answer to another question');
    if (api.isFlexible) answer.tags();
    return api.answer.read(answer);
  }

  async #frame(): Promise<Uint8Array> {
    const length = int32.read(new Reader(await this.#take(4)));
    if (length < 4 || length > ANSWER_MAX) throw new RangeError('an answer of a length that cannot be');
    return this.#take(length);
  }

  async #take(length: number): Promise<Uint8Array> {
    const pieces = [this.#left];
    let held = this.#left.length;
    while (held < length) {
      // A cluster that has ended refuses to be read.
      const read = await this.#incoming.next().catch(() => undefined);
      if (!read || read.done) throw new Disconnected();
      const { value } = read;
      pieces.push(value);
      held += value.length;
    }
    const all = pieces.length === 1 ? pieces[0]! : joined(pieces, held);
    this.#left = all.subarray(length);
    return all.subarray(0, length);
  }
}

/** A request with its length in front. */
export function frame<Q, A>(api: Api<Q, A>, question: Q, correlation: number): Uint8Array {
  const to = new Writer();
  int32.write(to, 0);
  int16.write(to, api.key);
  int16.write(to, api.version);
  int32.write(to, correlation);
  // Never compact: brokers read it before they know the version.
  plainString.write(to, CLIENT_ID);
  if (api.isFlexible) to.varint(0);
  api.question.write(to, question);
  const { written } = to;
  new DataView(written.buffer).setInt32(0, written.length - 4);
  return written;
}

function joined(pieces: Uint8Array[], length: number): Uint8Array {
  const all = new Uint8Array(length);
  let at = 0;
  for (const piece of pieces) {
    all.set(piece, at);
    at += piece.length;
  }
  return all;
}
