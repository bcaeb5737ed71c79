/**
 * A visitor's own code: what runs, and what it said.
 *
 * It has a Worker to itself, made for each run: it reaches the cluster by connections and nothing of the page, and an
 * endless loop ends with it. Nothing but `run` starts code, and only a visitor's key or click calls that.
 */

import { Changing } from '../changing.js';
import type { RunningCluster } from '../cluster.js';
import { ENTRIES_MAX, Scrollback } from '../scrollback.js';
import { trustedScript } from '../trusted.js';
import { Connections } from './connections.js';
import { fromVisitor, type Ending, type Said, type ToVisitor } from './messages.js';
import visitorUrl from './visitor.ts?worker&url';

export interface Entry {
  kind: Said['kind'] | 'note';
  text: string;
  line?: number;
  note?: 'running' | Ending | 'stopped' | 'unloaded' | 'left-out';
}

interface Run {
  worker: Worker;
  connections: Connections;
}

export class Program extends Changing {
  readonly said = new Scrollback<Entry>(() => this.#show());
  #run: Run | undefined;
  /** Received, and not shown so far. */
  #unshown = 0;

  constructor(private readonly cluster: RunningCluster) {
    super();
    void cluster.closed.then(() => this.stop());
  }

  get isRunning(): boolean {
    return this.#run !== undefined;
  }

  /** What ran before is stopped. */
  run(source: string): void {
    this.stop();
    this.said.clear();
    this.#note('running');
    const worker = new Worker(trustedScript(visitorUrl), { type: 'module', name: 'ottla code' });
    const run = { worker, connections: new Connections(this.cluster) };
    this.#run = run;
    this.#unshown = 0;
    worker.addEventListener('message', ({ data }) => {
      if (this.#run === run) this.#take(data, run);
    });
    // What the code itself throws is told by the Worker in messages: it was not loaded.
    worker.addEventListener('error', event => {
      event.preventDefault();
      if (this.#run === run) this.#end('unloaded');
    });
    worker.postMessage({ source } satisfies ToVisitor);
    this.changed();
  }

  stop(): void {
    if (this.#run) this.#end('stopped');
  }

  #take(data: unknown, { connections }: Run): void {
    const message = fromVisitor(data);
    if (!message) return;
    if ('ended' in message) this.#end(message.ended);
    else if ('port' in message) void connections.carry(message.connect, message.port);
    else if ('leftOut' in message) this.#note('left-out', String(message.leftOut));
    else {
      this.#unshown++;
      const { text, ...about } = message.said;
      // Code makes lines faster than the page could take them and throw them away.
      const lines = text.split('\n').slice(-ENTRIES_MAX);
      this.said.push(
        ...lines.map((part, at) => (at === 0 ? { ...about, text: part } : { kind: about.kind, text: part })),
      );
    }
  }

  #end(how: NonNullable<Entry['note']>): void {
    this.#run?.worker.terminate();
    this.#run?.connections.end();
    this.#run = undefined;
    this.#note(how);
    this.changed();
  }

  #note(note: NonNullable<Entry['note']>, text = ''): void {
    this.said.push({ kind: 'note', note, text });
  }

  #show(): void {
    this.#run?.worker.postMessage({ shown: this.#unshown } satisfies ToVisitor);
    this.#unshown = 0;
    this.changed();
  }
}
