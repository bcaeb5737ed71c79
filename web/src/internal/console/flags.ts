/** Flags from a table, read as Kafka's tools read them (jopt-simple): `--name value` or `--name=value`. */

import { Misused } from './thrown.js';
import { Thrown } from '../wire/errors.js';

/** What can be proposed for a flag's value. */
export type Proposed = 'topic' | 'group' | 'broker' | 'config' | readonly string[];

export interface Flag {
  /** Kafka's word for what it takes; missing: it is there or not. */
  takes?: string;
  /** Its value may be left out. */
  isLoose?: boolean;
  proposes?: Proposed;
  /** The tools have it, the page does not. */
  isAbsent?: boolean;
}

/** A flag of the tool that means nothing here. */
export class Absent extends Error {}

export type Flags = Record<string, Flag>;

/** What every tool has. */
export const COMMON = {
  'bootstrap-server': { takes: 'HOST:PORT' },
  'command-config': { takes: 'FILE', isAbsent: true },
  help: {},
  version: {},
} as const satisfies Flags;

export class Options<Name extends string> {
  constructor(private readonly given: ReadonlyMap<string, readonly string[]>) {}

  has(...names: Name[]): boolean {
    return names.some(name => this.given.has(name));
  }

  all(name: Name): readonly string[] {
    return this.given.get(name) ?? [];
  }

  text(name: Name): string | undefined {
    const values = this.all(name);
    if (values.length > 1)
      throw new Thrown(
        'joptsimple.MultipleArgumentsForOptionException',
        `Found multiple arguments for option ${name}, but you asked for only one`,
      );
    return values[0];
  }

  number(name: Name): number | undefined {
    const value = this.text(name);
    if (value === undefined || /^-?\d{1,15}$/.test(value)) return value === undefined ? undefined : Number(value);
    throw new Thrown(
      'joptsimple.OptionArgumentConversionException',
      `Cannot parse argument '${value}' of option ${name}`,
    );
  }
}

export function parse<F extends Flags>(flags: F, words: readonly string[]): Options<keyof F & string> {
  const given = new Map<string, string[]>();
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    // What is no flag is left alone, as there.
    if (!word.startsWith('--') || word === '--') continue;
    const [, asked, value] = /^--([^=]*)(?:=([^]*))?$/.exec(word)!;
    const name = named(flags, asked!);
    const { takes, isLoose } = flags[name]!;
    const values = given.get(name) ?? [];
    given.set(name, values);
    if (takes === undefined) continue;
    const next = words[at + 1];
    if (value !== undefined) values.push(value);
    else if (next !== undefined && !(isLoose && next.startsWith('--'))) values.push(words[++at]!);
    else if (!isLoose)
      throw new Thrown('joptsimple.OptionMissingRequiredArgumentException', `Option ${name} requires an argument`);
  }
  return new Options(given);
}

function named(flags: Flags, asked: string): string {
  if (!Object.hasOwn(flags, asked))
    throw new Thrown('joptsimple.UnrecognizedOptionException', `${asked} is not a recognized option`);
  if (flags[asked]!.isAbsent) throw new Absent(asked);
  return asked;
}

/** Which one of the actions is asked for: the tools take exactly one. */
export function oneOf<Name extends string, Action extends Name>(
  options: Options<Name>,
  names: readonly Action[],
  words: string,
): Action {
  const asked = names.filter(name => options.has(name));
  if (asked.length !== 1) throw new Misused(words);
  return asked[0]!;
}

export function need<Name extends string>(options: Options<Name>, ...names: Name[]): void {
  for (const name of names) if (!options.has(name)) throw new Misused(`Missing required argument "[${name}]"`);
}

/** A flag that would be passed over is refused: who gives it means something else than what would be done. */
export function apart<Name extends string>(options: Options<Name>, name: Name, ...others: Name[]): void {
  const other = others.find(other => options.has(other));
  if (options.has(name) && other) throw new Misused(`Option "[${name}]" can't be used with option "[${other}]"`);
}
