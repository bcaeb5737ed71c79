/** What a command of the console is, and what it has to do with. */

import type { RunningCluster } from '../cluster.js';
import type { Flags } from './flags.js';
import type { Waits } from './waits.js';
import type { Asking } from '../wire/asking.js';

/** What the page says itself, in the reader's language, where a tool would print its manual. */
export type Note =
  | 'unknown'
  | 'absent'
  | 'misused'
  | 'expression-unsupported'
  | 'expression-costly'
  | 'commands'
  | 'next'
  | 'left-out'
  | 'pipe'
  | 'cut'
  | 'help'
  | 'version'
  | 'reading'
  | 'written'
  | 'waiting'
  | 'broken-off'
  | 'missing';

/** A terminal's two streams and its keyboard. What is said is text of anybody: whoever shows it escapes it. */
export interface Terminal {
  out(text: string): void;
  /** A record in a line: whatever it holds, it begins no line of its own. */
  record(line: string): void;
  err(text: string): void;
  note(note: Note, about: string): void;
  /** Lines that are typed from here on, until Ctrl+D. */
  typed(): AsyncIterable<string>;
  /** They come from a command before a `|`. */
  isPiped: boolean;
  /** Ctrl+C. */
  signal: AbortSignal;
}

export interface Around extends Terminal {
  asking: Asking;
  waits: Waits;
  clients: RunningCluster['client'];
}

export interface Command {
  name: string;
  flags: Flags;
  /** Its flags are single letters: `-t`. */
  isLettered?: true;
  /** Words that are no flags, proposed in their place: `describe`. */
  words?: readonly string[];
  /** Gives the exit code. `over` tells when, a while after Ctrl+C, nobody waits for it any more. */
  run(words: readonly string[], around: Around, over: AbortSignal): Promise<number>;
}

/** A log line, as the tools' own configuration (tools-log4j2.yaml) has it. */
export function logged(level: 'ERROR' | 'WARN', words: string, logger: string, at = new Date()): string {
  const two = (value: number) => String(value).padStart(2, '0');
  const day = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`;
  const time = `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`;
  return `[${day} ${time},${String(at.getMilliseconds()).padStart(3, '0')}] ${level} ${words} (${logger})`;
}
