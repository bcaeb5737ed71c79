/**
 * What the Lab has open, as texts: enough to open it again after a reload, or after an engine that stopped.
 *
 * The tab keeps one at a time, and only where the address does not hold it all.
 */

import { failureOf } from '../failure.js';
import type { LabDoor, RunningLab } from '../lab.js';
import { FILE_BYTES_MAX } from '../link.js';
import { Branch } from './branch.js';
import { readMoment } from './moment.js';

/** Worlds in memory at once. */
export const BRANCHES_MAX = 6;
const KEY = 'ottla.lab';

type Outline = Pick<Branch, 'origin' | 'isChangedByHand' | 'written'>;

export interface Work {
  text: string;
  address: string;
  branches: Outline[];
  /** Its place among them. */
  shown: number;
}

/** Of a text to which nothing was done yet. */
export function untouched(text: string, address: string): Work {
  return { text, address, branches: [{ origin: { number: 0 }, isChangedByHand: false, written: undefined }], shown: 0 };
}

/** All or none. Each stands at its beginning: what stopped an engine on the way would stop this one too. */
export async function openBranches(door: LabDoor, work: Work): Promise<Branch[]> {
  const branches: Branch[] = [];
  try {
    for (const outline of work.branches) branches.push(await openBranch(door, work.text, outline));
    return branches;
  } catch (error) {
    for (const branch of branches) void branch.close();
    throw error;
  }
}

/** Without its commands, if this build cannot read what another has written: no second try would, and the link must open. */
async function openBranch(door: LabDoor, text: string, { origin, isChangedByHand, written }: Outline): Promise<Branch> {
  const source = written?.journal ?? text;
  try {
    return Object.assign(await Branch.of(await door.open(source), origin), { isChangedByHand, written, source });
  } catch (error) {
    if (!written || failureOf(error).code !== 'bad-scenario') throw error;
    return openBranch(door, text, { origin, isChangedByHand: false, written: undefined });
  }
}

/**
 * Stands where `from` does, without the commands that were given later; those of `text` stay. The engine's own fork leaves them
 * behind, unless they came back in a journal: then they are script to it, and the way is gone once more without them.
 */
export async function forkOf(
  door: LabDoor,
  from: Branch,
  text: string,
  onReplay: (isUnderWay: boolean) => void,
): Promise<RunningLab> {
  const { now, step } = from.state;
  // Sent together, so that nothing moves time in between.
  const [fork, journal] = await Promise.all([from.lab.fork(), from.lab.journal()]);
  const past = journal.replace(/^given at (\S+).*\n/gm, (line, at: string) =>
    readMoment(at)! > now && !text.includes(line) ? '' : line,
  );
  if (!from.isChangedByHand || past === journal) return fork;
  await fork.close();
  onReplay(true);
  return replayed(door, past, step, now).finally(() => onReplay(false));
}

async function replayed(door: LabDoor, journal: string, step: number, now: number): Promise<RunningLab> {
  const lab = await door.open(journal);
  try {
    // By steps first: it may stand between two things of one moment.
    if ((await lab.step(step)).now < now) await lab.seek(now);
    return lab;
  } catch (error) {
    void lab.close();
    throw error;
  }
}

export function keptWork(): Work | undefined {
  try {
    const work = JSON.parse(sessionStorage.getItem(KEY) ?? '') as Work;
    return isSound(work) ? work : undefined;
  } catch {
    return undefined;
  }
}

/** In the place of the one before; undefined: none. False if it is too large, or the browser gives the page no storage. */
export function keepWork(work: Work | undefined): boolean {
  try {
    // First: where there is no room for this one, the one before must not come back in its place.
    sessionStorage.removeItem(KEY);
    if (work && !isSound(work)) return false;
    if (work) sessionStorage.setItem(KEY, JSON.stringify(work));
    return true;
  } catch {
    return work === undefined;
  }
}

const isCount = (value: number) => Number.isSafeInteger(value) && value >= 0;
const isText = (value: unknown) => typeof value === 'string' && value.length <= FILE_BYTES_MAX;

/** Another build may have written it, or another page of the site. Throws where a part is missing altogether. */
function isSound({ text, address, branches, shown }: Work): boolean {
  const isAddress = isText(address) && address.startsWith('#');
  const isBounded = isCount(shown) && shown < branches.length && branches.length <= BRANCHES_MAX;
  return isText(text) && isAddress && isBounded && branches.every(isOutline);
}

function isOutline({ origin: { number, from }, isChangedByHand, written }: Outline): boolean {
  return (
    isCount(number) &&
    typeof isChangedByHand === 'boolean' &&
    (from === undefined || (isCount(from.number) && isCount(from.at))) &&
    (written === undefined || (isCount(written.at) && isText(written.journal)))
  );
}
