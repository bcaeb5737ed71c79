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

/** Asks a last thing of it, and ends it. There is nothing to end of one that was refused, or whose cluster has ended. */
export async function takeLeave(opening: Promise<EngineClient> | undefined, last: unknown): Promise<void> {
  const client = await opening?.catch(() => undefined);
  try {
    await client?.ask(last);
    await client?.end();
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
