/**
 * Regular expressions that someone typed, of topics' names.
 *
 * The browser tries one way after the other, on the page's thread, where no Ctrl+C reaches it: `(.*)*x` takes twice as long with
 * each letter of a name. RE2 takes the name's length times the size of its program, so that only these are to be bounded (decision 23).
 */

import type { RE2JS } from './re2.js';
import { illegalArgument } from './thrown.js';

/** `.*orders.*` takes some tens for five thousand names. */
const MILLIS_MAX = 1_000;
/** Nothing stops it within a name: the longest takes some tenths of a second with a program of this size. */
const PROGRAM_SIZE_MAX = 10_000;
const SOURCE_LENGTH_MAX = 2_000;
/** Nor while it makes the program, in which `x{999}` is written out. */
const WRITTEN_OUT_MAX = 200_000;
/** RE2's own bound, of counts within each other too. */
const COUNT_MAX = 1_000;
/** What it says of more than 250 groups within each other. */
const TOO_DEEP = 'expression nests too deeply';

export interface Expression {
  test(name: string): boolean;
}

/** Time so far, for all names. The expressions of one command share it. */
export interface Effort {
  millis: number;
}

/** Kafka's tools would take it, so they have no words for this. Its message is the expression. */
export class Unmatchable extends Error {
  constructor(
    readonly why: 'expression-unsupported' | 'expression-costly',
    source: string,
  ) {
    super(source);
  }
}

/** Of whole names. Blanks, quotes and commas as the tools take them. */
export function wholly(typed: string, effort?: Effort): Promise<Expression> {
  const plain = typed
    .replaceAll(',', '|')
    .replace(/\s/g, '')
    .replace(/^["']+|(?<!["'])["']+$/g, '');
  return expressionOf(plain, 'whole', effort);
}

export async function expressionOf(
  source: string,
  of: 'whole' | 'any part',
  effort: Effort = { millis: 0 },
): Promise<Expression> {
  const costly = () => new Unmatchable('expression-costly', source);
  function timed<T>(work: () => T): T {
    if (effort.millis > MILLIS_MAX) throw costly();
    const begun = performance.now();
    const done = work();
    effort.millis += performance.now() - begun;
    return done;
  }

  if (source.length > SOURCE_LENGTH_MAX || writtenOut(source) > WRITTEN_OUT_MAX) throw costly();
  const library = await import('./re2.js');
  const program = timed(() => compiled(source, library.RE2JS));
  if (program.programSize() > PROGRAM_SIZE_MAX) throw costly();
  return { test: name => timed(() => (of === 'whole' ? program.testExact(name) : program.test(name))) };
}

/** Its length at most, as if each count were of all of it. */
function writtenOut(source: string): number {
  const counts = [...source.matchAll(/(\d+),?\}/g)].map(([, most]) => Number(most) || 1);
  const times = counts.reduce((product, count) => product * count, 1);
  return source.length * Math.min(times, COUNT_MAX);
}

function compiled(source: string, re2: typeof RE2JS): RE2JS {
  try {
    return re2.compile(source, re2.LOOKBEHINDS);
  } catch (why) {
    if (String(why).includes(TOO_DEEP)) throw new Unmatchable('expression-costly', source);
    throw isBrowsers(source)
      ? new Unmatchable('expression-unsupported', source)
      : illegalArgument(`${source} is an invalid regex.`);
  }
}

/** The browser's expressions are near to Java's, and it is not long about reading one. */
function isBrowsers(source: string): boolean {
  try {
    return Boolean(new RegExp(source));
  } catch {
    return false;
  }
}
