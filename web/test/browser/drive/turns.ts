/** Which files of browser tests are run, and in which browser (decision 49). */

/** They need Firefox, or both browsers, which the run for Firefox has. */
export const WITH_FIREFOX = ['firefox-quota', 'share-link'];
/** What Firefox does in its own way (storage, Workers, the keyboard, the security policy), and a visit from end to end. */
export const SMOKE = ['code', 'durability', 'journey', 'rare', 'refusals', 'storage'];
/** Every screen, the page's weight, what was acknowledged after a kill, and two visits from end to end. */
export const IN_EVERY_TURN = ['accessible', 'budget', 'durability', 'journey', 'tour'];
/** They take minutes, and are dealt first, so that turns are of about one length. */
export const LONG = ['rare', 'lessons', 'workers', 'administration', 'code', 'console', 'lesson-looks', 'refusals'];

/** Those of `names` that are dealt to a turn, as `cargo verify` tells it: `2/4`. Without one, all. */
export function inTurn(names: readonly string[], turn: string | undefined): readonly string[] {
  if (turn === undefined) return names;
  const [number = NaN, turns = NaN] = turn.split('/').map(Number);
  if (!(number >= 1 && number <= turns)) throw new Error(`"${turn}" is no turn, as "2/4" is one`);
  const dealt = [...new Set([...LONG, ...names])].filter(name => names.includes(name) && !IN_EVERY_TURN.includes(name));
  return names.filter(name => IN_EVERY_TURN.includes(name) || dealt.indexOf(name) % turns === number - 1);
}
