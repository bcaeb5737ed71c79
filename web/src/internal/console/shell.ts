/** One command line of a cluster: what was typed and said, what runs, and who reads what is typed. */

import { Changing } from '../changing.js';
import type { RunningCluster } from '../cluster.js';
import { number } from '../format.js';
import { isUnserved } from '../quorum.js';
import { Scrollback } from '../scrollback.js';
import type { Around, Note } from './command.js';
import { listed } from './commands/groups/seen.js';
import type { Names } from './complete.js';
import { wordsOf } from './line.js';
import { pipeOf } from './pipe.js';
import { run } from './run.js';
import { Waits } from './waits.js';
import { Asking } from '../wire/asking.js';

export interface Entry {
  /** 'typed' is a command, 'input' a line that a command read. */
  kind: 'typed' | 'input' | 'out' | 'err' | 'record' | 'note';
  /** Of a note: what it is about. */
  text: string;
  note?: Note | 'welcome';
}

const LENGTH_MAX = 10_000;
const HISTORY_MAX = 100;
const AHEAD_MAX = 10;

interface Running {
  interrupting: AbortController;
  input: Typed;
}

export class Shell extends Changing {
  readonly said = new Scrollback<Entry>(() => this.changed());
  readonly history: string[] = [];
  #running: Running | undefined;
  /** Typed while a command ran that does not read. */
  #ahead: string[] = [];

  constructor(private readonly cluster: RunningCluster) {
    super();
    void cluster.closed.then(() => this.interrupt());
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Whether the next line goes to the command that runs. */
  get isReading(): boolean {
    return this.#running?.input.isWanted ?? false;
  }

  /** A command, or a line for the one that runs. */
  async enter(line: string): Promise<void> {
    if (this.#running) return this.#feed(line, this.#running);
    this.#say('typed', line);
    const words = wordsOf(line);
    if (words.length === 0) return;
    if (this.history.at(-1) !== line) this.history.push(line);
    if (this.history.length > HISTORY_MAX) this.history.shift();
    const piped = pipeOf(words);
    if (words[0]!.text === 'clear') this.said.clear();
    else if (!piped) this.#say('note', '', 'pipe');
    else {
      if (piped.isCut) this.#say('note', number(piped.input!.length), 'cut');
      await this.#run(piped.words, piped.input);
    }
  }

  /** Ctrl+C. */
  interrupt(): void {
    this.#running?.interrupting.abort();
    this.#running?.input.drop();
  }

  /** Ctrl+D: there is no more to read. */
  endInput(): void {
    this.#running?.input.end();
    this.said.tellSoon();
  }

  /** What may be proposed, as it is now. */
  names(): Names {
    const { cluster } = this;
    // Proposals that come after half a minute are none.
    const isInVain = () => cluster.standings().then(isUnserved, () => true);
    const topics = async () =>
      ((await isInVain()) ? [] : await cluster.topics().catch(() => [])).map(({ name }) => name);
    return {
      topic: topics,
      broker: () => Array.from({ length: cluster.brokers }, (_, at) => String(at + 1)),
      config: async () => {
        const [topic] = await topics();
        const configs = topic === undefined ? [] : await cluster.configs(topic).catch(() => []);
        return configs.map(({ name }) => `${name}=`);
      },
      group: async () => {
        if (await isInVain()) return [];
        const asking = new Asking(cluster);
        try {
          return (await listed(asking)).map(({ id }) => id).sort();
        } catch {
          return [];
        } finally {
          asking.close();
        }
      },
    };
  }

  #feed(line: string, { input }: Running): void {
    if (!input.isWanted) {
      if (line.trim() === '') return;
      if (this.#ahead.length >= AHEAD_MAX) return this.#say('note', line, 'left-out');
      this.#ahead.push(line);
      return this.#say('note', line, 'next');
    }
    if (line.trim() === '.exit') return this.endInput();
    this.#say('input', line);
    input.push(line);
  }

  async #run(words: string[], given: string[] | undefined): Promise<void> {
    const running = { interrupting: new AbortController(), input: new Typed(given, () => this.changed()) };
    this.#running = running;
    this.changed();
    const waits = new Waits(running.interrupting.signal, () => this.#say('note', '', 'waiting'));
    const asking = new Asking(this.cluster, answer => waits.for(answer));
    const around: Around = {
      asking,
      waits,
      clients: this.cluster.client,
      signal: running.interrupting.signal,
      typed: () => running.input.lines(),
      isPiped: given !== undefined,
      out: text => text.split('\n').forEach(line => this.#say('out', line)),
      err: text => text.split('\n').forEach(line => this.#say('err', line)),
      record: line => this.#say('record', line),
      note: (note, about) => {
        // What is piped needs no hint at how to end it.
        if (note !== 'reading' || !given) this.#say('note', about, note);
      },
    };
    try {
      await run(words, around);
    } finally {
      waits.hush();
      asking.close();
      this.#running = undefined;
      this.changed();
      // Not every line starts something at whose end the next would have its turn.
      while (!this.isRunning && this.#ahead.length > 0) void this.enter(this.#ahead.shift()!);
    }
  }

  #say(kind: Entry['kind'], text: string, note?: Entry['note']): void {
    const cut = text.length > LENGTH_MAX ? `${text.slice(0, LENGTH_MAX)}…` : text;
    this.said.push({ kind, text: cut, ...(note ? { note } : {}) });
  }
}

/** Lines on their way to a command. */
class Typed {
  isWanted = false;
  readonly #lines: string[];
  #isEnded: boolean;
  #wake = () => {};

  constructor(
    given: string[] | undefined,
    private readonly changed: () => void,
  ) {
    this.#lines = [...(given ?? [])];
    this.#isEnded = given !== undefined;
  }

  push(line: string): void {
    this.#lines.push(line);
    this.#wake();
  }

  end(): void {
    this.#isEnded = true;
    this.#wake();
  }

  /** What was not read yet never will be. */
  drop(): void {
    this.#lines.length = 0;
    this.end();
  }

  async *lines(): AsyncGenerator<string> {
    this.isWanted = !this.#isEnded;
    this.changed();
    try {
      for (;;) {
        while (this.#lines.length > 0) yield this.#lines.shift()!;
        if (this.#isEnded) return;
        await new Promise<void>(wake => (this.#wake = wake));
      }
    } finally {
      this.isWanted = false;
      this.changed();
    }
  }
}
