/** The answers that one command waits for, of which the tools themselves say nothing. */

/** No healthy cluster is silent for so long. */
const SLOW_MS = 5_000;

export class Waits {
  /** One has come to nothing since Ctrl+C. */
  isBrokenOff = false;
  /** How long a record may be held back before it is sent. */
  lingerMs = 0;
  #isHushed = false;
  #open = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** `onSlow` is called once, when none of them has come for long. */
  constructor(
    private readonly interrupt: AbortSignal,
    private onSlow?: (() => void) | undefined,
  ) {}

  async for<T>(answer: Promise<T>): Promise<T> {
    if (++this.#open === 1) this.#wind();
    try {
      const told = await answer;
      this.#isHushed = false;
      return told;
    } catch (error) {
      this.isBrokenOff = this.interrupt.aborted;
      throw error;
    } finally {
      this.#open--;
      this.#wind();
    }
  }

  /** Until the next answer: the reason was said, or the command is over. */
  hush(): void {
    this.#isHushed = true;
  }

  #wind(): void {
    clearTimeout(this.#timer);
    if (this.#open === 0) return;
    this.#timer = setTimeout(() => {
      if (this.interrupt.aborted || this.#isHushed) return;
      this.onSlow?.();
      this.onSlow = undefined;
    }, SLOW_MS + this.lingerMs);
  }
}
