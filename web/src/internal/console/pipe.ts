/** What may stand before a pipe: words or numbers, a line each, for a producer to read. */

import type { Word } from './line.js';

const LINES_MAX = 10_000;

export interface Piped {
  words: string[];
  /** Missing: what is typed is read. */
  input?: string[];
  /** More lines were asked for. */
  isCut?: boolean;
}

/** undefined: it pipes what nobody here can. */
export function pipeOf(line: readonly Word[]): Piped | undefined {
  const at = line.findIndex(({ isPipe }) => isPipe);
  const texts = (words: readonly Word[]) => words.map(({ text }) => text);
  if (at < 0) return { words: texts(line) };
  const [name, ...given] = texts(line.slice(0, at));
  const words = texts(line.slice(at + 1));
  if (line.slice(at + 1).some(({ isPipe }) => isPipe)) return undefined;
  if (name === 'echo') return { words, input: echoed(given) };
  if (name !== 'seq') return undefined;
  const [first, last] = (given.length === 1 ? ['1', ...given] : given).map(Number);
  if (given.length > 2 || !Number.isInteger(first) || !Number.isInteger(last)) return undefined;
  const count = Math.max(0, Math.min(last! - first! + 1, LINES_MAX));
  return {
    words,
    input: Array.from({ length: count }, (_, index) => String(first! + index)),
    isCut: last! - first! >= LINES_MAX,
  };
}

function echoed(given: readonly string[]): string[] {
  const text = given.filter((word, at) => at > 0 || word !== '-e').join(' ');
  return (given[0] === '-e' ? text.replaceAll('\\n', '\n').replaceAll('\\t', '\t') : text).split('\n');
}
