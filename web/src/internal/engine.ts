/**
 * The near end of an engine: a Worker of the page's own origin, or this thread where no Worker can be had.
 *
 * Calls are answered once each. An engine ends once; what was not answered then is refused with 'closed'.
 *
 * An engine that wants more Workers asks for them here: a Worker that starts some itself stands still for ever now and
 * then in Firefox.
 */

import { OttlaError } from '../public/error.js';
import type { Ended } from '../public/types.js';
import { invalid } from './given.js';
import { fromEngine, type CallName, type FromEngine, type Port, type Refused, type ToEngine } from './protocol.js';
import { patience } from './sleep.js';
import { trustedScript } from './trusted.js';

/** A Worker that has not said hello by then is not waited for. */
const HELLO_MS = 10_000;

/** What a call tells before it ends. */
interface Meanwhile {
  onProgress?: ((done: number, total: number) => void) | undefined;
  onBytes?: (bytes: Uint8Array) => void;
}

interface Waiting extends Meanwhile {
  resolve(value: unknown): void;
  reject(why: OttlaError): void;
}

interface Listening extends Meanwhile {
  /** What of the arguments goes over and is here no more. */
  transfer?: Transferable[];
  signal?: AbortSignal | undefined;
}

export class Engine {
  readonly ended: Promise<Ended>;
  /** Called as it is ended. `ended` tells later, and of a cluster that is gone while its engine goes on. */
  onEnd: (() => void) | undefined;
  readonly #port: Port;
  readonly #terminate: () => void;
  readonly #waiting = new Map<number, Waiting>();
  /** The Workers that it asked for, by its numbers for them. */
  readonly #launched = new Map<number, Engine>();
  /** They start in turn: of those that start side by side, WebKit lets only the first ask the service worker. */
  #lastStarted: Promise<Engine | undefined> = Promise.resolve(undefined);
  #compiled: unknown;
  #next = 1;
  #end!: (ended: Ended) => void;
  #hasEnded = false;

  /** `url`: of the script that more of its kind are started from. Without one it gets none. */
  constructor(
    port: Port,
    terminate: () => void,
    private readonly url?: string,
  ) {
    this.#port = port;
    this.#terminate = terminate;
    this.ended = new Promise(end => (this.#end = end));
    port.addEventListener('message', ({ data }) => {
      const message = fromEngine(data);
      if (message) this.#take(message);
    });
  }

  /** Undefined: no Worker can be had of that script. */
  static async inWorker(url: string, name: string): Promise<Engine | undefined> {
    let worker: Worker;
    try {
      worker = new Worker(trustedScript(url), { type: 'module', name });
    } catch {
      return undefined;
    }
    const engine = new Engine(worker, () => worker.terminate(), url);
    const hello = new Promise<boolean>(resolve => {
      worker.addEventListener('message', ({ data }) => resolve(fromEngine(data) !== undefined), { once: true });
      const refuse = (event: Event) => {
        event.preventDefault();
        resolve(false);
      };
      worker.addEventListener('error', refuse, { once: true });
      void patience(HELLO_MS).then(() => resolve(false));
    });
    if (!(await hello)) {
      worker.terminate();
      return undefined;
    }
    worker.addEventListener('error', event => {
      event.preventDefault();
      engine.end({ reason: 'panicked', message: event.message });
    });
    return engine;
  }

  /** Gives it a module, of live clusters or of labs. One that cannot have it ends. */
  async load(module: 'live' | 'lab', wasm: unknown): Promise<void> {
    try {
      await this.call('load', [module, wasm]);
      if (module !== 'live' || this.url === undefined) return;
      this.#compiled = wasm instanceof WebAssembly.Module ? wasm : await this.call('compiled', []);
    } catch (error) {
      this.end({ reason: 'stopped' });
      throw error;
    }
  }

  /**
   * Its module of live clusters, which another Worker need not fetch and compile again. Only one in a Worker gives it:
   * Firefox lets no module through a MessagePort.
   */
  get compiled(): unknown {
    return this.#compiled;
  }

  /** To one of its connections. Lost where the engine has ended, as on any connection. */
  write(connection: number, bytes: Uint8Array): void {
    // A view would be cloned with all that lies around it.
    const own = new Uint8Array(bytes);
    if (!this.#hasEnded) this.#send({ send: connection, bytes: own }, [own.buffer]);
  }

  call(call: CallName, args: unknown[], { transfer, signal, ...meanwhile }: Listening = {}): Promise<unknown> {
    if (this.#hasEnded) return Promise.reject(new OttlaError('closed', 'the cluster has ended'));
    if (signal?.aborted) return Promise.reject(new OttlaError('aborted'));
    const id = this.#next++;
    const answered = new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject, ...meanwhile }));
    try {
      this.#send({ id, call, args }, transfer);
    } catch (why) {
      // A function or a proxy does not go from one thread to another.
      this.#waiting.get(id)?.reject(invalid(String(why)));
      this.#waiting.delete(id);
    }
    if (!signal) return answered;
    const cancel = () => this.#send({ cancel: id });
    signal.addEventListener('abort', cancel, { once: true });
    return answered.finally(() => signal.removeEventListener('abort', cancel));
  }

  /** Ends the engine, unless it has ended. */
  end(ended: Ended, why = new OttlaError('closed', 'the cluster has ended')): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.onEnd?.();
    this.#terminate();
    for (const engine of this.#launched.values()) engine.end(ended);
    this.#launched.clear();
    for (const { reject } of this.#waiting.values()) reject(why);
    this.#waiting.clear();
    this.#end(ended);
  }

  async #launch(number: number): Promise<void> {
    const start = () =>
      this.url === undefined || this.#hasEnded ? undefined : Engine.inWorker(this.url, 'ottla broker');
    this.#lastStarted = this.#lastStarted.then(start);
    const engine = await this.#lastStarted;
    const isLoaded = await engine?.load('live', this.#compiled).then(
      () => true,
      () => false,
    );
    if (!engine || !isLoaded || this.#hasEnded) {
      engine?.end({ reason: 'stopped' });
      this.#send({ launched: number });
      return;
    }
    this.#launched.set(number, engine);
    const { port1, port2 } = new MessageChannel();
    engine.#send({ serve: port1 }, [port1]);
    this.#send({ launched: number, port: port2 }, [port2]);
    await engine.ended;
    this.#launched.delete(number);
    this.#send({ launched: number });
  }

  #send(message: ToEngine, transfer: Transferable[] = []): void {
    this.#port.postMessage(message, transfer);
  }

  #take(message: FromEngine): void {
    if ('hello' in message) return;
    if ('launch' in message) {
      void this.#launch(message.launch);
      return;
    }
    if ('terminate' in message) {
      this.#launched.get(message.terminate)?.end({ reason: 'killed' });
      return;
    }
    if ('ended' in message) {
      // A cluster that is gone can still say so; one that panicked says nothing more.
      if (message.ended.reason === 'gone') this.#end(message.ended);
      else this.end(message.ended);
      return;
    }
    const waiting = this.#waiting.get(message.id);
    if (!waiting) return;
    if ('bytes' in message) {
      waiting.onBytes?.(message.bytes);
      return;
    }
    if ('done' in message) {
      waiting.onProgress?.(message.done, message.total);
      return;
    }
    this.#waiting.delete(message.id);
    if ('refused' in message) waiting.reject(errorOf(message.refused));
    else waiting.resolve(message.value);
  }
}

function errorOf({ code, detail, ...more }: Refused): OttlaError {
  return new OttlaError(code, detail, more);
}
