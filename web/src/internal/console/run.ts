/** Finds the command that a line names, and has it run until it ends or is interrupted. */

import type { Around, Command } from './command.js';
import { configs } from './commands/configs.js';
import { election } from './commands/election.js';
import { consumer } from './commands/consumer.js';
import { groups } from './commands/groups.js';
import { kcat } from './commands/kcat.js';
import { offsets } from './commands/offsets.js';
import { producer } from './commands/producer.js';
import { quorum } from './commands/quorum.js';
import { topics } from './commands/topics.js';
import { Unmatchable } from './expression.js';
import { Absent } from './flags.js';
import { Misused } from './thrown.js';
import { Thrown } from '../wire/errors.js';

export const COMMANDS: readonly Command[] = [
  topics,
  producer,
  consumer,
  groups,
  configs,
  offsets,
  quorum,
  election,
  kcat,
];

/** Of a process that Ctrl+C has ended. */
const INTERRUPTED = 130;
const NOT_FOUND = 127;
const GOODBYE_MS = 2_000;

/** With or without `.sh`, and wherever it is said to lie. */
export function commandOf(name: string): Command | undefined {
  const plain = name.replace(/^.*[/\\]/, '').replace(/\.(sh|bat)$/, '');
  return COMMANDS.find(command => command.name === plain);
}

/** Gives the exit code. */
export async function run([name = '', ...words]: readonly string[], around: Around): Promise<number> {
  const command = commandOf(name);
  if (!command) {
    around.note(name === 'help' ? 'commands' : 'unknown', name);
    return name === 'help' ? 0 : NOT_FOUND;
  }
  for (const asked of ['help', 'version'] as const)
    if (words.includes(`--${asked}`)) {
      around.note(asked, command.name);
      return 0;
    }
  const over = new AbortController();
  // Whatever waits for a broker ends with its connection; clients say goodbye first.
  const interrupted = new Promise<number>(end =>
    around.signal.addEventListener(
      'abort',
      () => {
        around.asking.close();
        setTimeout(() => {
          over.abort();
          end(INTERRUPTED);
        }, GOODBYE_MS);
      },
      { once: true },
    ),
  );
  const ended = command
    .run(words, heardUntil(over.signal, around), over.signal)
    .catch((error: unknown) => failed(error, command, around));
  const code = await Promise.race([ended, interrupted]);
  if (over.signal.aborted || around.waits.isBrokenOff) around.note('broken-off', '');
  return code;
}

/** What a command says after its end would seem to be of the next one. */
function heardUntil(over: AbortSignal, around: Around): Around {
  const heard =
    <Said extends unknown[]>(say: (...said: Said) => void) =>
    (...said: Said) => {
      if (!over.aborted) say(...said);
    };
  const { out, err, record, note } = around;
  return { ...around, out: heard(out), err: heard(err), record: heard(record), note: heard(note) };
}

function failed(error: unknown, { name }: Command, { err, note, signal }: Around): number {
  if (signal.aborted) return INTERRUPTED;
  if (error instanceof Absent) note('absent', error.message);
  else if (error instanceof Unmatchable) note(error.why, error.message);
  else {
    err(error instanceof Thrown || error instanceof Misused ? error.message : String(error));
    if (error instanceof Misused || !(error instanceof Thrown) || error.exception.startsWith('joptsimple.'))
      note('misused', name);
  }
  return 1;
}
