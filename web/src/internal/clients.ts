/** Producers and consumers that live in the engine, and what else clients ask of the cluster. */

import { OttlaError } from '../public/error.js';
import type { ClusterOptions, NewRecord } from '../public/types.js';
import type { Engine } from './engine.js';

export type ClientKind = 'producer' | 'consumer';

/** One of them. Whatever is asked is answered once; it ends when it is let go of. */
export interface EngineClient {
  ask(what: unknown, signal?: AbortSignal): Promise<unknown>;
  end(): Promise<void>;
}

/** One that is opened when it is first needed, and again when it is needed after its end. */
export class LazyClient {
  #client: Promise<EngineClient> | undefined;
  #left: Promise<unknown> | undefined;

  constructor(private readonly open: () => Promise<EngineClient>) {}

  opened(): Promise<EngineClient> {
    return (this.#client ??= this.open());
  }

  /** Every call waits for the opening and nothing else, so that calls reach the engine in the order in which they were made. */
  async ask(what: unknown, signal?: AbortSignal): Promise<unknown> {
    return (await this.opened()).ask(what, signal);
  }

  /** Asks it if it is open, and waits for those that are leaving. */
  async settle(what: unknown): Promise<void> {
    await Promise.all([this.#client && this.ask(what), this.#left]);
  }

  /** Asks a last thing of it, and ends it. Waits for those that are leaving already, but tells only of its own failure. */
  async leave(last: unknown): Promise<void> {
    const leaving = takeLeave(this.#client, last);
    this.#client = undefined;
    await (this.#left = Promise.allSettled([this.#left, leaving]).then(() => {}));
    await leaving;
  }
}

/** There is nothing to end of one that was refused, or whose cluster has ended. */
async function takeLeave(opening: Promise<EngineClient> | undefined, last: unknown): Promise<void> {
  const client = await opening?.catch(() => undefined);
  try {
    await client?.ask(last).finally(() => client.end());
  } catch (error) {
    if (!(error instanceof OttlaError && error.code === 'closed')) throw error;
  }
}

export class Clients {
  constructor(private readonly engine: Engine) {}

  async open(kind: ClientKind, clientId: string, configs: ClusterOptions['config']): Promise<EngineClient> {
    const { engine } = this;
    const number = await engine.call('openClient', [kind, clientId, configs ?? {}]);
    return {
      ask: (what, signal) => engine.call('askClient', [number, what], { signal }),
      end: async () => void (await engine.call('endClient', [number])),
    };
  }

  /** What else is asked of the cluster. */
  call(...asked: Parameters<Engine['call']>): Promise<unknown> {
    return this.engine.call(...asked);
  }
}

export type TransactionStep = 'init' | 'begin' | 'commit' | 'abort';

/** A message as the engine takes it. */
export interface NewMessage {
  topic: string;
  partition?: number;
  record: NewRecord;
}
