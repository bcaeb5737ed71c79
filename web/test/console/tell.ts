/** Runs a line of the console, and keeps what it prints. */

import { run } from '../../src/internal/console/run.js';
import { wordsOf } from '../../src/internal/console/line.js';
import { Waits } from '../../src/internal/console/waits.js';
import { Asking, type Door } from '../../src/internal/wire/asking.js';

export interface Told {
  out: string[];
  err: string[];
  code: number;
}

export async function tell(line: string, door: Door): Promise<Told> {
  const told: Told = { out: [], err: [], code: 0 };
  const { signal } = new AbortController();
  const asking = new Asking(door);
  told.code = await run(
    wordsOf(line).map(({ text }) => text),
    {
      asking,
      waits: new Waits(signal),
      clients: undefined as never,
      out: text => told.out.push(...text.split('\n')),
      record: text => told.out.push(text),
      err: text => told.err.push(...text.split('\n')),
      note: () => {},
      typed: async function* () {},
      isPiped: false,
      signal,
    },
  );
  asking.close();
  return told;
}

/** What both are asked to agree in: no stack traces, no manuals, no marks of a logger or a clock. */
export function essence(lines: string[]): string[] {
  const manual = lines.findIndex(line => /^(Option +Description|usage: )/.test(line));
  return (manual < 0 ? lines : lines.slice(0, manual))
    .filter(line => !/^\s+at |^Caused by: |^\s*Suppressed: | more$|^ \(org\.apache/.test(line))
    .map(line => line.replace(/^\[[^\]]*\] (ERROR|WARN) (org\.\S+ - )?/, '').replace(/ \(org\.apache\S+\)$/, ''))
    .filter((line, at, all) => line.trim() !== '' && !(at > 0 && line.endsWith(`Exception: ${all[at - 1]}`)));
}
