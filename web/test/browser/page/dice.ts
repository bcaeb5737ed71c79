/** One of some, by a seed. It goes over as its own text. */

export type Dice = <T>(...some: T[]) => T;

export function dice(seed: number): Dice {
  let state = Math.imul(seed, 0x85ebca6b);
  return (...some) => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) >>> 0;
    return some[Math.floor((state / 2 ** 32) * some.length)]!;
  };
}
