/** Has a consumer read until it was enough, nothing came for too long, or Ctrl+C. */

import type { Consumer, Received } from '../../public/client/consumer.js';

export interface Until {
  signal: AbortSignal;
  /** After so many records. */
  most?: number | undefined;
  /** After so long without one. */
  idleMs?: number | undefined;
}

export interface Read {
  records: number;
  isIdle: boolean;
}

/** `each` may end it, by `true`. */
export async function readAll(
  consumer: Consumer,
  { signal, most = Infinity, idleMs }: Until,
  each: (received: Received) => boolean | void,
): Promise<Read> {
  const ending = new AbortController();
  const read: Read = { records: 0, isIdle: false };
  if (most <= 0) return read;
  let idle: ReturnType<typeof setTimeout> | undefined;
  const wait = () => {
    clearTimeout(idle);
    if (idleMs === undefined) return;
    idle = setTimeout(() => {
      read.isIdle = true;
      ending.abort();
    }, idleMs);
  };
  wait();
  try {
    // Aborted, not broken off: a record counts as read once the next one is asked for.
    for await (const received of consumer.messages({ signal: AbortSignal.any([signal, ending.signal]) })) {
      read.records++;
      if (each(received) || read.records >= most) ending.abort();
      wait();
    }
  } finally {
    clearTimeout(idle);
  }
  return read;
}

const decoder = new TextDecoder();

/** As Java makes text of bytes. */
export function textOf(bytes: Uint8Array | null, ofNull: string): string {
  return bytes === null ? ofNull : decoder.decode(bytes);
}
