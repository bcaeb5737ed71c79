/** What a regular expression is made of. Only of one that the browser has taken, with the flag `u`: nothing is checked here. */

export type Shape =
  | { is: 'either'; ways: Shape[][] }
  | { is: 'repeated'; shape: Shape; least: number; most: number }
  | { is: 'around'; shape: Shape; isBehind: boolean; isWanted: boolean }
  /** One character, or a place such as `^`: the browser cannot be long about these. */
  | { is: 'single'; sticky: RegExp };

/** `\1`, `\k<name>`, `(?i:…)`: what matches would depend on more than the place in the name. */
export class Unmatchable extends Error {}

const OPENING = /\((?:\?(?:[:=!]|<[=!]|<[^>]+>))?/y;
const SINGLE = /\[(?:\\.|[^\\\]])*\]|\\(?:[pPu]\{[^}]*\}|u.{4}|x..|c.|.)|./suy;
/** Whether it is lazy changes what it takes, not whether it matches. */
const COUNT = /(?:([*+?])|\{(\d+)(,?)(\d*)\})\??/y;
const UNMATCHABLE = /\\[1-9k]|\(\?[^:=!<]/y;

export function shapeOf(source: string): Shape {
  let at = 0;

  function take(token: RegExp): RegExpExecArray | null {
    token.lastIndex = at;
    const found = token.exec(source);
    if (found) at = token.lastIndex;
    return found;
  }

  /** Up to and with the bracket that closes it. */
  function either(): Shape {
    const ways: Shape[][] = [[]];
    while (at < source.length && source[at] !== ')') {
      if (take(/\|/y)) ways.push([]);
      else ways.at(-1)!.push(counted(piece()));
    }
    at++;
    return { is: 'either', ways };
  }

  function piece(): Shape {
    if (take(UNMATCHABLE)) throw new Unmatchable();
    const opening = take(OPENING)?.[0];
    if (!opening) return { is: 'single', sticky: new RegExp(take(SINGLE)![0], 'uy') };
    const shape = either();
    if (!/[=!]$/.test(opening)) return shape;
    return { is: 'around', shape, isBehind: opening.includes('<'), isWanted: opening.endsWith('=') };
  }

  function counted(shape: Shape): Shape {
    const [count, sign, least, comma, most] = take(COUNT) ?? [];
    if (!count) return shape;
    if (sign) return { is: 'repeated', shape, least: sign === '+' ? 1 : 0, most: sign === '?' ? 1 : Infinity };
    return { is: 'repeated', shape, least: Number(least), most: Number(comma ? most || Infinity : least) };
  }

  return either();
}
