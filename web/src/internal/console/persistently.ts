/** Asks again while a leader, a coordinator or a controller is being found. */

import { sleep } from '../sleep.js';
import { Disconnected } from '../wire/asking.js';
import { isPassing, REQUEST_TIMED_OUT, thrownOf } from '../wire/errors.js';

const TRIES_MAX = 8;
/** No try begins later: the admin client's `default.api.timeout.ms`. */
const DEADLINE_MS = 60_000;

export async function persistently<T>(ask: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + DEADLINE_MS;
  for (let tries = 1; ; tries++) {
    try {
      return await ask();
    } catch (error) {
      if (tries === TRIES_MAX || !(isPassing(error) || error instanceof Disconnected)) throw error;
      await sleep(100 * 2 ** Math.min(tries, 4));
      if (performance.now() >= deadline) throw thrownOf(REQUEST_TIMED_OUT);
    }
  }
}
