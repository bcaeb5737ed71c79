/** What a visitor's code says, on its way to the page: never more than the page can show. */

import { SAID_MAX, UNDERWAY_MAX, type Ending, type FromVisitor, type Said } from '../messages.js';
import { inspect } from './inspect.js';

export class Output {
  readonly #tell = globalThis.postMessage.bind(globalThis) as (message: FromVisitor) => void;
  #underway = 0;
  #leftOut = 0;

  constructor() {
    const says =
      (kind: Said['kind']) =>
      (...what: unknown[]) =>
        this.say({ kind, text: what.map(inspect).join(' ') });
    const [out, err] = [says('out'), says('err')];
    Object.assign(console, {
      log: out,
      info: out,
      debug: out,
      dir: out,
      table: out,
      warn: err,
      error: err,
      trace: err,
    });
  }

  say(said: Said): void {
    // A fault is the last that is said, and what has to be read.
    if (said.kind === 'fault') this.#tellLeftOut();
    else if (this.#underway >= UNDERWAY_MAX) {
      this.#leftOut++;
      return;
    }
    this.#underway++;
    const { text } = said;
    this.#tell({ said: text.length > SAID_MAX ? { ...said, text: `${text.slice(0, SAID_MAX - 1)}…` } : said });
  }

  /** The page has shown so many. */
  shown(count: number): void {
    this.#underway -= count;
    this.#tellLeftOut();
  }

  end(ended: Ending): void {
    this.#tellLeftOut();
    this.#tell({ ended });
  }

  #tellLeftOut(): void {
    if (this.#leftOut > 0) this.#tell({ leftOut: this.#leftOut });
    this.#leftOut = 0;
  }
}
