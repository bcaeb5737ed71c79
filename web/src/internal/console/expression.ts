/**
 * Regular expressions that someone typed, of topics' names.
 *
 * The browser tries one way after the other, on the page's thread, where no Ctrl+C reaches it: `(.*)*x` takes twice as long with
 * each letter of a name. Here all places that a name can have been read to go on together, and the steps are counted.
 */

import { shapeOf, Unmatchable, type Shape } from './expression/shape.js';
import { illegalArgument } from './thrown.js';

/** Some tenths of a second. `.*orders.*` takes a few hundred for a name. */
const STEPS_MAX = 5_000_000;
/** Reading one is not counted in steps, and matching goes as deep as its brackets. */
const SOURCE_LENGTH_MAX = 2_000;

type Places = ReadonlySet<number>;

/** Steps so far, for all names. The expressions of one command share it. */
export interface Effort {
  steps: number;
}

/** Of whole names. Blanks, quotes and commas as the tools take them. */
export function wholly(typed: string, effort?: Effort): Expression {
  const plain = typed
    .replaceAll(',', '|')
    .replace(/\s/g, '')
    .replace(/^["']+|(?<!["'])["']+$/g, '');
  return new Expression(plain, 'whole', effort);
}

export class Expression {
  readonly #shape: Shape;
  /** A name is asked about once for each of its partitions. */
  readonly #answers = new Map<string, boolean>();

  constructor(
    private readonly source: string,
    private readonly of: 'whole' | 'any part',
    private readonly effort: Effort = { steps: 0 },
  ) {
    if (source.length > SOURCE_LENGTH_MAX)
      throw illegalArgument(`That is an invalid regex: it has ${SOURCE_LENGTH_MAX} characters at most here.`);
    try {
      // The browser says what is an expression.
      this.#shape = shapeOf(new RegExp(source, 'u').source);
    } catch (error) {
      const why = error instanceof Unmatchable ? ' Back references and flags are not supported here.' : '';
      throw illegalArgument(`${source} is an invalid regex.${why}`);
    }
  }

  test(name: string): boolean {
    if (!this.#answers.has(name)) {
      const isWhole = this.of === 'whole';
      const ends = this.#ends(this.#shape, name, isWhole ? new Set([0]) : everywhere(name));
      this.#answers.set(name, isWhole ? ends.has(name.length) : ends.size > 0);
    }
    return this.#answers.get(name)!;
  }

  /** Where `shape` can end, if it begins at any of these places. */
  #ends(shape: Shape, name: string, from: Places): Places {
    this.effort.steps += 1 + from.size;
    if (this.effort.steps > STEPS_MAX) throw illegalArgument(`${this.source} is a regex that takes too long to match.`);
    switch (shape.is) {
      case 'single':
        return past(shape.sticky, name, from);
      case 'either':
        return new Set(shape.ways.flatMap(way => [...this.#along(way, name, from)]));
      case 'repeated':
        return this.#repeated(shape, name, from);
      case 'around': {
        const behind = shape.isBehind ? this.#ends(shape.shape, name, everywhere(name)) : undefined;
        const isThere = (at: number) => behind?.has(at) ?? this.#ends(shape.shape, name, new Set([at])).size > 0;
        return new Set([...from].filter(at => isThere(at) === shape.isWanted));
      }
    }
  }

  #along(way: readonly Shape[], name: string, from: Places): Places {
    // An empty way is a step too.
    this.effort.steps += 1 + from.size;
    let places = from;
    for (const shape of way) {
      if (places.size === 0) break;
      places = this.#ends(shape, name, places);
    }
    return places;
  }

  #repeated({ shape, least, most }: Shape & { is: 'repeated' }, name: string, from: Places): Places {
    let places = from;
    for (let times = 0; times < least && places.size > 0; times++) places = this.#ends(shape, name, places);
    const all = new Set(places);
    for (let times = least; times < most && places.size > 0; times++) {
      // From a place that was reached sooner there is nothing new to reach.
      places = new Set([...this.#ends(shape, name, places)].filter(at => !all.has(at)));
      for (const at of places) all.add(at);
    }
    return all;
  }
}

function past(sticky: RegExp, name: string, from: Places): Places {
  const ends = new Set<number>();
  for (const at of from) {
    sticky.lastIndex = at;
    if (sticky.test(name)) ends.add(sticky.lastIndex);
  }
  return ends;
}

function everywhere(name: string): Places {
  return new Set(Array.from({ length: name.length + 1 }, (_, at) => at));
}
