/** What the word before the cursor may become: a command, one of its flags, or what a flag takes. */

import type { Flag, Proposed } from './flags.js';
import { wordsOf } from './line.js';
import { commandOf, COMMANDS } from './run.js';

/** Names that the cluster has. */
export type Names = Record<Extract<Proposed, string>, () => Promise<string[]> | string[]>;

export interface Completion {
  /** What is replaced. */
  start: number;
  end: number;
  /** The first of what it may become. */
  options: string[];
  /** What all of that begins with, where that is more than was typed. */
  begun?: string;
}

const OPTIONS_MAX = 50;

export async function complete(line: string, cursor: number, names: Names): Promise<Completion> {
  const typed = line.slice(0, cursor);
  const words = wordsOf(typed);
  const word = words.at(-1)?.end === cursor && !words.at(-1)!.isPipe ? words.pop() : undefined;
  const from = words.findLastIndex(({ isPipe }) => isPipe);
  const before = words.slice(from + 1).map(({ text }) => text);
  const prefix = word?.text ?? '';
  const known = await proposals(before, prefix, names);
  const options = [...new Set(known)].filter(option => option.startsWith(prefix) && option !== prefix);
  const found = { start: word?.start ?? cursor, end: cursor, options: options.slice(0, OPTIONS_MAX) };
  const begun = common(options);
  return begun.length > prefix.length ? { ...found, begun } : found;
}

async function proposals(before: string[], prefix: string, names: Names): Promise<readonly string[]> {
  const [name, ...given] = before;
  if (name === undefined) return COMMANDS.map(({ name }) => name);
  const command = commandOf(name);
  if (!command) return [];
  const mark = command.isLettered ? '-' : '--';
  const last = given.at(-1);
  const flag: Flag | undefined = last?.startsWith(mark) ? command.flags[last.slice(mark.length)] : undefined;
  if (flag?.takes !== undefined && !(flag.isLoose && prefix.startsWith('-'))) {
    const { proposes } = flag;
    return proposes === undefined ? [] : typeof proposes === 'string' ? names[proposes]() : proposes;
  }
  const flags = Object.entries(command.flags)
    .filter(([, { isAbsent }]) => !isAbsent)
    .map(([flag]) => mark + flag);
  return [
    ...(command.words ?? []).filter(word => !given.includes(word)),
    ...flags.filter(flag => !given.includes(flag)),
  ];
}

/** What all of them begin with. */
function common(options: readonly string[]): string {
  const [first = '', ...others] = options;
  let length = first.length;
  for (const other of others) while (!other.startsWith(first.slice(0, length))) length--;
  return first.slice(0, length);
}
