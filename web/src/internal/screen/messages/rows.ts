/**
 * The table's records, and which of them are drawn: those in sight at once, the others as many again at each beat.
 *
 * Laying out all of them holds a page up, and where records pour in they are gone before anybody could scroll to them.
 */

/** A few more than the table's box shows. */
const IN_SIGHT = 15;
/** Partitions answer one by one, a busy topic's a hundred times a second; all of them are drawn together. */
export const BEAT_MS = 150;

interface Table<Row> {
  draw(): void;
  /** The first of them, as many as it keeps. */
  foremost(rows: readonly Row[]): Row[];
  /** Somebody has scrolled down, or is in a row: nothing is taken from under them. */
  isInUse(): boolean;
}

export class Rows<Row> {
  /** As of the last beat. */
  all: readonly Row[] = [];
  #count = IN_SIGHT;
  /** How far the rows have moved down. */
  #moved = 0;
  /** Since then, the newest first. */
  #arrived: readonly Row[] = [];
  #beat: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly table: Table<Row>) {}

  get drawn(): readonly Row[] {
    return this.all.slice(0, this.#count);
  }

  /** A row moves down with its record; in a flood it stays and takes another, which costs less than making it anew. */
  keyAt(index: number): number {
    return this.#moved - index;
  }

  replace(all: readonly Row[]): void {
    this.all = all;
    this.#count = IN_SIGHT;
    this.#arrived = [];
    this.#drawSoon();
  }

  prepend(more: readonly Row[]): void {
    this.#arrived = this.table.foremost([...more, ...this.#arrived]);
    this.#drawSoon();
  }

  /** Somebody goes to this one. */
  reach(row: Row): void {
    this.#count = Math.max(this.#count, this.all.indexOf(row) + 1);
  }

  #drawSoon(): void {
    if (this.#arrived.length > 0 || this.#count < this.all.length)
      this.#beat ??= setTimeout(() => this.#draw(), BEAT_MS);
  }

  #draw(): void {
    const arrived = this.#arrived.length;
    const isFlood = arrived > IN_SIGHT && !this.table.isInUse();
    this.#count = isFlood ? IN_SIGHT : this.drawn.length + Math.max(arrived, IN_SIGHT);
    if (!isFlood) this.#moved += arrived;
    this.all = arrived > 0 ? this.table.foremost([...this.#arrived, ...this.all]) : this.all;
    this.#arrived = [];
    this.#beat = undefined;
    this.table.draw();
    this.#drawSoon();
  }
}
