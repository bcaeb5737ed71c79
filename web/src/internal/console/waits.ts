/** The answers that one command waits for, of which the tools themselves say nothing. */

/** No healthy cluster is silent for so long. */
const SLOW_MS = 5_000;

export class Waits {
  /** One has come to nothing since Ctrl+C. */
  isBrokenOff = false;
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
      return await answer;
    } catch (error) {
      this.isBrokenOff = this.interrupt.aborted;
      throw error;
    } finally {
      this.#open--;
      this.#wind();
    }
  }

  /** The reason was said, or the command is over. */
  hush(): void {
    this.onSlow = undefined;
  }

  #wind(): void {
    clearTimeout(this.#timer);
    if (this.#open === 0) return;
    this.#timer = setTimeout(() => {
      if (!this.interrupt.aborted) this.onSlow?.();
      this.hush();
    }, SLOW_MS);
  }
}
