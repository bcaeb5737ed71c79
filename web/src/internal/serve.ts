/** The engine's end: takes calls, asks the wasm, sends what became of each. The same in a Worker and beside a page. */

import { exportCluster, importCluster } from './archive.js';
import { BrokerWorkers } from './broker-workers.js';
import { Labs } from './labs.js';
import { loadNative, loadNativeLabs } from './native.js';
import type { Native, NativeBroker, NativeCluster, NativeConnection, NativeImport, NativeLabs } from './native.js';
import { isLabCall, refusedOf, toEngine } from './protocol.js';
import type { CallName, FromEngine, LabCallName, Port } from './protocol.js';
import { ServedClients } from './serve-clients.js';
import { timeOrigin } from './time-origin.js';

/** `native`: what is loaded already. */
export function serve(port: Port, native?: Native): void {
  const serving = new Serving((message, transfer) => port.postMessage(message, transfer), native);
  port.addEventListener('message', ({ data }) => {
    const message = toEngine(data);
    if (!message) return;
    if ('kill' in message) serving.kill();
    else if ('send' in message) serving.send(message.send, message.bytes);
    else if ('cancel' in message) serving.cancel(message.cancel);
    else if ('launched' in message) serving.workers.launched(message.launched, message.port);
    else if ('serve' in message) {
      serve(message.serve, serving.native);
      message.serve.start();
    } else void serving.take(message.id, message.call, message.args);
  });
  port.postMessage({ hello: true } satisfies FromEngine);
}

/** Calls that are for no cluster that runs. */
type OwnCallName =
  | Extract<CallName, `${string}Client`>
  | 'load'
  | 'compiled'
  | 'start'
  | 'import'
  | 'openBroker'
  | 'askBroker'
  | 'listen'
  | 'makeRoom'
  | 'closeConnection';

const ENDED = { code: 'closed', retriable: false, detail: 'the cluster has ended' };

class Serving {
  #nativeLabs: NativeLabs | undefined;
  #cluster: NativeCluster | undefined;
  /** Of a cluster that another engine has. */
  #broker: NativeBroker | undefined;
  readonly #labs = new Labs(() => loaded(this.#nativeLabs));
  readonly #clients = new ServedClients();
  readonly #connections = new Map<number, NativeConnection>();
  readonly #cancelling = new Map<number, AbortController>();
  /** Beside a page no Worker ends with it, so that what is under way has to see it. */
  readonly #killing = new AbortController();
  #nextConnection = 1;
  readonly workers: BrokerWorkers;

  constructor(
    private readonly tell: (message: FromEngine, transfer?: Transferable[]) => void,
    public native: Native | undefined,
  ) {
    this.workers = new BrokerWorkers(tell);
  }

  async take(id: number, call: CallName, args: unknown[]): Promise<void> {
    try {
      const value = await this.#answer(id, call, args);
      this.tell({ id, value });
    } catch (error) {
      this.tell({ id, refused: refusedOf(error) });
    } finally {
      this.#cancelling.delete(id);
    }
  }

  cancel(id: number): void {
    this.#cancelling.get(id)?.abort();
  }

  send(connection: number, bytes: Uint8Array): void {
    this.#connections.get(connection)?.send(bytes);
  }

  kill(): void {
    this.#killing.abort(ENDED);
    this.#clients.endAll();
    this.#cluster?.kill();
    this.#cluster = undefined;
  }

  // Arguments are checked by the engine itself.
  async #answer(id: number, call: CallName, args: unknown[]): Promise<unknown> {
    const progress = (done: number, total: number) => this.tell({ id, done, total });
    if (isLabCall(call)) return this.#labs.answer(call, args, progress);
    switch (call) {
      case 'load':
        await this.#load(args[0], args[1]);
        return undefined;
      case 'compiled':
        return loaded(this.native).compiledModule();
      case 'start':
        return this.#start(args[0], progress);
      case 'import': {
        const [file, replace, options] = args;
        const start = (importing: NativeImport) => {
          progress(0, 0);
          return this.#start(options, progress, importing);
        };
        await importCluster(loaded(this.native), file, replace === true, options, {
          start,
          signal: this.#killing.signal,
        });
        // Only a cluster that answers may take another's place.
        await this.#running().topics();
        return this.#running().about();
      }
      case 'openBroker':
        this.#broker = await loaded(this.native).startBroker(args[0], args[1], args[2], {
          onRecovery: progress,
          onGone: () => {},
          launch: () => Promise.reject(new Error('a broker starts no others')),
        });
        return undefined;
      case 'askBroker':
        return dated(await loaded(this.#broker).ask(args[0]));
      case 'listen':
        return this.#listen(id, args[0] as number, args[1] as number);
      case 'makeRoom':
        return this.#connections.get(args[0] as number)?.makeRoom(args[1] as number);
      case 'closeConnection':
        return this.#close(args[0] as number);
      case 'openClient':
        return this.#clients.open(this.#running(), args);
      case 'askClient':
        return this.#clients.ask(args[0], args[1], this.#signal(id));
      case 'endClient':
        return this.#clients.end(args[0]);
      default:
        return this.#ask(this.#running(), id, call, args);
    }
  }

  async #ask(
    cluster: NativeCluster,
    id: number,
    call: Exclude<CallName, LabCallName | OwnCallName>,
    args: unknown[],
  ): Promise<unknown> {
    const [first, second, third] = args as [never, never, never];
    switch (call) {
      case 'produce':
      case 'fetch':
        return cluster[call](first, this.#signal(id));
      case 'connect':
        return this.#connect(cluster, first);
      case 'export':
        return exportCluster(cluster, (done, total) => this.tell({ id, done, total }));
      case 'stop':
        await cluster.stop();
        this.#cluster = undefined;
        return undefined;
      case 'status':
      case 'topics':
      case 'groups':
      case 'reopen':
      case 'takeOver':
        return cluster[call]();
      case 'createTopic':
      case 'deleteTopic':
      case 'configs':
      case 'brokers':
      case 'metadata':
      case 'killBroker':
      case 'stopBroker':
      case 'startBroker':
        return cluster[call](first);
      case 'trace':
        return dated(await cluster.trace(first, second));
      case 'alterConfigs':
        return cluster.alterConfigs(first, second);
      case 'trouble':
        return cluster.trouble(first, second);
      case 'cutLink':
      case 'delayLink':
      case 'deleteRecords':
      case 'offset':
        return cluster[call](first, second, third);
    }
  }

  async #load(module: unknown, source: unknown): Promise<void> {
    const onPanic = (text: string) => this.#panicked(text);
    try {
      if (module === 'lab') this.#nativeLabs = await loadNativeLabs(source, onPanic);
      else this.native = await loadNative(source, onPanic);
    } catch (why) {
      throw { ...refusedOf(why), code: 'no-engine' };
    }
  }

  async #start(
    options: unknown,
    onRecovery: (done: number, total: number) => void,
    importing?: NativeImport,
  ): Promise<unknown> {
    if (this.#cluster) throw { code: 'in-use', retriable: false, detail: 'this engine runs a cluster' };
    const start = importing?.start.bind(importing) ?? loaded(this.native).startCluster;
    const wanted = options as { workers?: unknown };
    const workers = wanted.workers === 'each' ? await this.workers.of(wanted) : undefined;
    try {
      this.#cluster = await start(workers ? wanted : { ...wanted, workers: 'one' }, {
        onRecovery,
        onGone: message => this.tell({ ended: { reason: 'gone', message } }),
        launch: (...where) => workers!.launch(...where),
      });
    } finally {
      workers?.letGo();
    }
    if (this.#killing.signal.aborted) this.kill();
    return this.#running().about();
  }

  async #connect(cluster: NativeCluster, broker: number | undefined): Promise<number> {
    const connection = await cluster.connect(broker);
    const number = this.#nextConnection++;
    this.#connections.set(number, connection);
    return number;
  }

  /** Until either end has closed it, after which nobody else need. */
  async #listen(id: number, number: number, room: number): Promise<void> {
    const connection = this.#connections.get(number);
    connection?.makeRoom(room);
    await connection?.listen(bytes => this.tell({ id, bytes }, [bytes.buffer]));
    this.#close(number);
  }

  #close(connection: number): void {
    this.#connections.get(connection)?.close();
    this.#connections.delete(connection);
  }

  #signal(id: number): AbortSignal {
    const controller = new AbortController();
    this.#cancelling.set(id, controller);
    return controller.signal;
  }

  #running(): NativeCluster {
    if (!this.#cluster) throw ENDED;
    return this.#cluster;
  }

  #panicked(message: string): void {
    this.#cluster = undefined;
    this.tell({ ended: { reason: 'panicked', message } });
  }
}

function loaded<T>(native: T | undefined): T {
  if (!native) throw { code: 'closed', retriable: false, detail: 'the engine is not loaded' };
  return native;
}

/** Says in a trace when this thread's clock began, which is its brokers', unless the thread that it comes from has said so. */
function dated(told: unknown): unknown {
  const isTrace = typeof told === 'object' && told !== null && 'events' in told && Array.isArray(told.events);
  return isTrace ? { began: timeOrigin(), ...told } : told;
}
