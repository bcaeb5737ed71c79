/** A table that gets its rows a few in each frame: making and laying out a dozen partitions at once holds the page up. */

import type { LitElement } from 'lit';

/** About what a window has room for. */
const AT_ONCE = 3;

export class Unrolling {
  #count = 0;
  #frame: number | undefined;

  constructor(private readonly part: LitElement) {}

  /** Those that are drawn now. The part is drawn again until that is all of them. */
  of<Row>(rows: readonly Row[]): readonly Row[] {
    // Each time all rows are looked at again, so the steps grow with them.
    this.#count = Math.min(rows.length, this.#count + Math.max(AT_ONCE, Math.floor(this.#count / 3)));
    if (this.#count < rows.length)
      this.#frame ??= requestAnimationFrame(() =>
        // Behind that frame, which lays out what is drawn now.
        setTimeout(() => {
          this.#frame = undefined;
          this.part.requestUpdate();
        }),
      );
    return rows.slice(0, this.#count);
  }
}
