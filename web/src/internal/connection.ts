/** Raw bytes to and from a broker. What it sends comes unasked while there is room here; the rest waits over there. */

import type { Connection } from '../public/types.js';
import type { Engine } from './engine.js';

/** For bytes that have come and that nobody has read. */
const ROOM = 1024 * 1024;
/** The engine is told of room in steps: a message costs as much as a small request. */
const STEP = ROOM / 4;

export class RawConnection implements Connection {
  readonly #engine: Engine;
  readonly #number: number;
  /** Not a `ReadableStream`, which costs more than the message that it would save. */
  readonly #came: Uint8Array[] = [];
  readonly #readers: (() => void)[] = [];
  /** Settled once nothing more comes. Rejected where the cluster has ended. */
  readonly #listening: Promise<unknown>;
  #isOver = false;
  /** Bytes that were read since the engine was told of room. */
  #read = 0;

  constructor(engine: Engine, number: number) {
    this.#engine = engine;
    this.#number = number;
    const onBytes = (bytes: Uint8Array) => {
      if (!this.#isOver) this.#came.push(bytes);
      this.#wake();
    };
    const onEnd = () => {
      this.#isOver = true;
      this.#wake();
    };
    this.#listening = engine.call('listen', [number, ROOM], { onBytes });
    this.#listening.then(onEnd, onEnd);
  }

  send(bytes: Uint8Array): void {
    // Not `instanceof`: another frame has a `Uint8Array` of its own.
    if (bytes?.[Symbol.toStringTag] !== 'Uint8Array') throw new TypeError('a connection takes a Uint8Array');
    this.#engine.write(this.#number, bytes);
  }

  close(): void {
    this.#isOver = true;
    this.#came.length = 0;
    this.#engine.call('closeConnection', [this.#number]).catch(() => {});
  }

  async *[Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    for (;;) {
      const bytes = this.#came.shift();
      if (bytes) {
        this.#makeRoom(bytes.length);
        yield bytes;
      } else if (this.#isOver) return void (await this.#listening);
      else await new Promise<void>(wake => this.#readers.push(wake));
    }
  }

  #wake(): void {
    for (const wake of this.#readers.splice(0)) wake();
  }

  #makeRoom(bytes: number): void {
    this.#read += bytes;
    if (this.#read < STEP) return;
    this.#engine.call('makeRoom', [this.#number, this.#read]).catch(() => {});
    this.#read = 0;
  }
}
