/** On some systems `performance.now` stands still while the machine sleeps, and `performance.timeOrigin` is wrong from then on. */

/** Less than this is left alone, or the times of one request would not fit together. */
const DRIFT_MS = 1_000;

let origin: number | undefined;

/** When this thread's `performance.now` was 0, by the wall clock as it is now. */
export function timeOrigin(): number {
  const now = Date.now() - performance.now();
  origin ??= performance.timeOrigin;
  if (Math.abs(now - origin) > DRIFT_MS) origin = now;
  return origin;
}
