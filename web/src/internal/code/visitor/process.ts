/** What code that was written for Node asks of its process in order to end. */

import type { Ending } from '../messages.js';

export function beProcess(end: (how: Ending) => void): void {
  // No signal ever comes: Stop ends the Worker at once.
  const on = () => process;
  const exit = (code = 0) => {
    end(code === 0 ? 'done' : 'failed');
    // So that what follows is not run. The page listens no more.
    throw new Error('exited');
  };
  Object.assign(process, { on, once: on, exit });
}
