/** What was said, the newest behind: as much as anybody scrolls back through. What comes at once is told at once. */

export const ENTRIES_MAX = 500;
const TELL_MS = 50;

export class Scrollback<Entry extends object> {
  entries: (Entry & { number: number })[] = [];
  #number = 0;
  #telling: ReturnType<typeof setTimeout> | undefined;

  /** `tell` is called soon after something changed. */
  constructor(private readonly tell: () => void) {}

  push(...entries: Entry[]): void {
    for (const entry of entries) this.entries.push({ number: ++this.#number, ...entry });
    if (this.entries.length > ENTRIES_MAX) this.entries.splice(0, this.entries.length - ENTRIES_MAX);
    this.tellSoon();
  }

  clear(): void {
    this.entries = [];
    this.tellSoon();
  }

  tellSoon(): void {
    this.#telling ??= setTimeout(() => {
      this.#telling = undefined;
      this.tell();
    }, TELL_MS);
  }
}
