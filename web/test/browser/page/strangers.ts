/** Texts of strangers for the Lab's engine, one after the other: what a test's code in the page calls, as its own text. */

import { together } from './together.js';

export interface Tally {
  opened: number;
  refused: number;
  /** What is neither, and how it came about. */
  problems: string[];
  slowestMs: number;
  /** Of the engine's module, which never gives any back. */
  memoryBytes: number;
  /** Where a plain world ends in the same engine, before and after all of them. */
  digests: string[];
}

interface Labs {
  Lab: { open(text: string): Promise<{ close(): Promise<void> }> };
}
interface Answer {
  id?: number;
  done?: number;
  value?: never;
  refused?: { code: string; detail?: string };
  ended?: { message?: string };
  memoryBytes?: number;
}

export const OPEN_ALL = together(openAll, engineOf);

/**
 * Opens each text in one engine and lets its world go on for `budgetMs`. The page itself takes a fresh Worker for each, which
 * does the same and takes minutes.
 */
async function openAll({ Lab }: Labs, texts: string[], budgetMs: number): Promise<Tally> {
  const engine = await engineOf(() => Lab.open('ottla 1\n'));
  const waiting = new Map<number, (answer: Answer) => void>();
  let ended = '';
  let weighed: (bytes: number) => void;
  engine.addEventListener('message', ({ data }: { data: Answer }) => {
    if (data.ended) ended = `the engine has ended: ${data.ended.message}`;
    if (data.memoryBytes !== undefined) weighed(data.memoryBytes);
    // How far a long way is tells nothing.
    if (data.id !== undefined && data.done === undefined) waiting.get(data.id)?.(data);
  });
  // Above the numbers of the page's own calls.
  let next = 1_000_000;
  const ask = (call: string, ...args: unknown[]) =>
    new Promise<Answer>(answered => {
      waiting.set(++next, answered);
      engine.postMessage({ id: next, call, args });
    });

  const tally: Tally = { opened: 0, refused: 0, problems: [], slowestMs: 0, memoryBytes: 0, digests: [] };
  const plain = async () => {
    const { value: lab } = await ask('labOpen', 'ottla 1\nseed 7\nbrokers 3\nvoters 3\n');
    const { value: state } = await ask('labSeek', lab, 5_000_000);
    tally.digests.push((state! as { digest: string }).digest);
    await ask('labClose', lab);
  };
  await plain();
  for (const [at, text] of texts.entries()) {
    const begun = performance.now();
    const { value: lab, refused } = await ask('labOpen', text);
    if (refused) {
      tally.refused++;
      if (refused.code !== 'bad-scenario' || !/^line \d+: \S/.test(refused.detail ?? ''))
        tally.problems.push(`text ${at} is refused with ${refused.code}: ${refused.detail}`);
    } else {
      tally.opened++;
      for (const [call, arg] of [
        ['labStepUntil', {}],
        ['labState'],
        ['labEvents'],
        ['labRecords'],
        ['labJournal'],
      ] as const) {
        const { refused } = await ask(call, lab, arg, call === 'labStepUntil' ? budgetMs : undefined);
        if (refused) tally.problems.push(`text ${at}: ${call} is refused with ${refused.code}: ${refused.detail}`);
      }
      await ask('labClose', lab);
    }
    tally.slowestMs = Math.max(tally.slowestMs, performance.now() - begun);
    if (ended) {
      tally.problems.push(`text ${at}: ${ended}`);
      return tally;
    }
  }
  await plain();
  tally.memoryBytes = await new Promise(told => {
    weighed = told;
    engine.postMessage('weigh');
  });
  return tally;
}

/** The Worker that `open` starts. */
async function engineOf(open: () => Promise<unknown>): Promise<Worker> {
  const { Worker } = globalThis;
  let engine: Worker | undefined;
  globalThis.Worker = class extends Worker {
    constructor(...how: ConstructorParameters<typeof Worker>) {
      super(...how);
      engine = this;
    }
  };
  await open();
  globalThis.Worker = Worker;
  return engine!;
}

function weighModule(): void {
  let module: WebAssembly.Instance | undefined;
  const { instantiate, instantiateStreaming } = WebAssembly;
  const keep = <Made extends WebAssembly.Instance | WebAssembly.WebAssemblyInstantiatedSource>(made: Made) => {
    module = 'instance' in made ? made.instance : made;
    return made;
  };
  Object.assign(WebAssembly, {
    instantiate: async (...how: Parameters<typeof instantiate>) => keep(await instantiate(...how)),
    instantiateStreaming: async (...how: Parameters<typeof instantiateStreaming>) =>
      keep(await instantiateStreaming(...how)),
  });
  addEventListener('message', ({ data }) => {
    if (data === 'weigh')
      postMessage({ memoryBytes: (module!.exports['memory'] as WebAssembly.Memory).buffer.byteLength });
  });
}

/** What runs before the Worker's own script, so that it says how much memory its module has. */
export const WEIGHING = `(${weighModule})();`;
