/** How much `cargo verify` asks for. Who runs the tests by hand gets every look, but nothing that takes minutes. */

const EFFORT = process.env['OTTLA_VERIFY'];

export const IS_PLAIN = EFFORT === 'plain';
export const IS_FULL = EFFORT === 'full';

/**
 * The looks in which one and the same flow is walked: a plain verify takes only that of `language`. Files differ in which
 * they name, so that both languages and both widths are walked.
 */
export function plainOnlyIn<const Look>(language: 'en' | 'zh-Hans', looks: readonly Look[]): readonly Look[] {
  return IS_PLAIN ? looks.filter(look => [look].flat().some(part => part === language)) : looks;
}

const EVERY_LOOK = [
  ['en', 'light', 1280],
  ['zh-Hans', 'dark', 360],
  ['en', 'light', 360],
  ['en', 'dark', 1280],
  ['en', 'dark', 360],
  ['zh-Hans', 'light', 1280],
  ['zh-Hans', 'light', 360],
  ['zh-Hans', 'dark', 1280],
] as const;

/** What axe sees a screen in. The first two have each language, each theme and each width: a plain verify takes no more. */
export const LOOKS = IS_PLAIN ? EVERY_LOOK.slice(0, 2) : EVERY_LOOK;

/** For what is done at random: so many with `--full`, else one. `OTTLA_SEEDS=100..200` names others. */
export function seeds(ofFull: number): number[] {
  const [from = 0, to = IS_FULL ? ofFull : 1] = process.env['OTTLA_SEEDS']?.split('..').map(Number) ?? [];
  return Array.from({ length: to - from }, (_, index) => from + index);
}
