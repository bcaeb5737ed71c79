/** kcat's flags: single letters, which may stand together, and whose values may stand right behind them (getopt). */

import type { Flags } from '../../flags.js';
import { Misused } from '../../thrown.js';

export const LETTERS = {
  L: {},
  C: {},
  P: {},
  Q: {},
  G: { takes: 'GROUP', proposes: 'group' },
  t: { takes: 'TOPIC', proposes: 'topic' },
  p: { takes: 'PARTITION' },
  b: { takes: 'HOST:PORT' },
  o: { takes: 'OFFSET', proposes: ['beginning', 'end', '-10'] },
  e: {},
  c: { takes: 'COUNT' },
  f: { takes: 'FORMAT' },
  J: {},
  K: { takes: 'DELIMITER' },
  D: { takes: 'DELIMITER' },
  O: {},
  Z: {},
  k: { takes: 'KEY' },
  H: { takes: 'NAME=VALUE' },
  z: { takes: 'CODEC', proposes: ['gzip', 'snappy', 'lz4', 'zstd'] },
  X: { takes: 'NAME=VALUE' },
  q: {},
  v: {},
  u: {},
  E: {},
  m: { takes: 'SECONDS' },
  T: {},
  V: {},
  h: {},
  s: { takes: 'SERDES', isAbsent: true },
  F: { takes: 'FILE', isAbsent: true },
  d: { takes: 'CONTEXTS', isAbsent: true },
  l: { isAbsent: true },
} as const satisfies Flags;

export type Letter = keyof typeof LETTERS;

export interface Lettered {
  has(letter: Letter): boolean;
  all(letter: Letter): string[];
  /** The last one counts. */
  text(letter: Letter): string | undefined;
  /** What belongs to no flag: the topics of a group. */
  rest: string[];
  absent: Letter | undefined;
}

export function lettered(words: readonly string[]): Lettered {
  const given = new Map<string, string[]>();
  const rest: string[] = [];
  let absent: Letter | undefined;
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    if (!/^-./.test(word)) {
      rest.push(word);
      continue;
    }
    for (let index = 1; index < word.length; index++) {
      const letter = word[index]!;
      if (!Object.hasOwn(LETTERS, letter)) throw new Misused(`kcat: invalid option -- '${letter}'`);
      const flag: Flags[string] = LETTERS[letter as Letter];
      if (flag.isAbsent) absent ??= letter as Letter;
      const values = given.get(letter) ?? [];
      given.set(letter, values);
      if (flag.takes === undefined) continue;
      const value = word.slice(index + 1) || words[++at];
      if (value === undefined) throw new Misused(`kcat: option requires an argument -- '${letter}'`);
      values.push(value);
      break;
    }
  }
  return {
    has: letter => given.has(letter),
    all: letter => given.get(letter) ?? [],
    text: letter => given.get(letter)?.at(-1),
    rest,
    absent,
  };
}

/** `\n`, `\t`, `\x1f` and the like. */
export function delimiter(given: string): string {
  return given.replace(/\\(?:([nrt])|x([0-9a-fA-F]{2}))/g, (_, short?: string, code?: string) =>
    short ? { n: '\n', r: '\r', t: '\t' }[short]! : String.fromCharCode(parseInt(code!, 16)),
  );
}
