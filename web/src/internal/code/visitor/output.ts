/** What a visitor's code says, on its way to the page: never more than the page can show. */

import { SAID_MAX, UNDERWAY_MAX, type Ending, type FromVisitor, type Said } from '../messages.js';
import { consoleOf } from './console.js';

/** Of the lines that come too fast, the newest wait: what a program came to is in its last ones. */
export const HELD_MAX = 100;

export class Output {
  readonly #tell = globalThis.postMessage.bind(globalThis) as (message: FromVisitor) => void;
  readonly #held: Said[] = [];
  #underway = 0;
  #leftOut = 0;

  constructor() {
    Object.assign(
      console,
      consoleOf((kind, text) => this.say({ kind, text })),
    );
  }

  say(said: Said): void {
    const { text } = said;
    this.#held.push(text.length > SAID_MAX ? { ...said, text: `${text.slice(0, SAID_MAX - 1)}…` } : said);
    // A fault is the last that is said, and what has to be read.
    if (said.kind === 'fault' || this.#underway < UNDERWAY_MAX) this.#tellHeld();
    else if (this.#held.length > HELD_MAX) {
      this.#held.shift();
      this.#leftOut++;
    }
  }

  /** The page has shown so many. */
  shown(count: number): void {
    this.#underway -= count;
    this.#tellHeld();
  }

  end(ended: Ending): void {
    this.#tellHeld();
    this.#tell({ ended });
  }

  #tellHeld(): void {
    if (this.#leftOut > 0) this.#tell({ leftOut: this.#leftOut });
    this.#leftOut = 0;
    this.#underway += this.#held.length;
    for (const said of this.#held.splice(0)) this.#tell({ said });
  }
}
