/** Workers in which a cluster's brokers run, one for each. The engine that has the cluster asks the page for them. */

import { Engine } from './engine.js';
import type { Listener } from './native.js';
import type { FromEngine } from './protocol.js';

export interface Launching {
  /** Done once the broker's recovery is over. `port`: its way to the others. */
  launch: Listener['launch'];
  /** Of the Workers that no broker has taken. They are had before it is known how many brokers there are. */
  letGo(): void;
}

/** Of a cluster, as a rule: so many Workers start side by side. */
const BROKERS = 3;

export class BrokerWorkers {
  readonly #asked = new Map<number, (port: MessagePort | undefined) => void>();
  readonly #running = new Map<number, Engine>();
  #next = 1;

  constructor(private readonly tell: (message: FromEngine) => void) {}

  /** What the page says of one that was asked for. */
  launched(number: number, port: MessagePort | undefined): void {
    this.#asked.get(number)?.(port);
    this.#asked.delete(number);
    if (port) return;
    this.#running.get(number)?.end({ reason: 'panicked' });
    this.#running.delete(number);
  }

  /** For one cluster. Undefined: there can be none here. */
  async of(options: object): Promise<Launching | undefined> {
    const spare = Array.from({ length: BROKERS }, () => this.#ask());
    if (!(await spare[0])) return undefined;
    return {
      launch: async (place, port, onProgress) => {
        const engine = await (spare.shift() ?? this.#ask());
        if (!engine) throw { code: 'no-engine', retriable: true, detail: 'no Worker could be started' };
        try {
          await engine.call('openBroker', [options, place, port], { onProgress, transfer: [port] });
        } catch (error) {
          engine.end({ reason: 'stopped' });
          throw error;
        }
        return {
          ask: question => engine.call('askBroker', [question]),
          end: () => engine.end({ reason: 'killed' }),
        };
      },
      letGo: () => {
        for (const unused of spare.splice(0)) void unused.then(engine => engine?.end({ reason: 'stopped' }));
      },
    };
  }

  async #ask(): Promise<Engine | undefined> {
    const number = this.#next++;
    const port = await new Promise<MessagePort | undefined>(resolve => {
      this.#asked.set(number, resolve);
      this.tell({ launch: number });
    });
    if (!port) return undefined;
    const engine = new Engine(port, () => this.tell({ terminate: number }));
    port.start();
    this.#running.set(number, engine);
    return engine;
  }
}
