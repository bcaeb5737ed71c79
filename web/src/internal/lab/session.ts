/**
 * What the Lab has open: one text, and the courses of events that begin with it.
 *
 * Whatever opens a text (a link, a file, a seed, typing) ends in its link: the address is the way back here, if a link holds the text.
 * What cannot be opened leaves open what was, and nothing takes the place of somebody's work before they have agreed.
 */

import { Changing } from '../changing.js';
import { failureOf, type Failure } from '../failure.js';
import type { LabDoor } from '../lab.js';
import { FILE_BYTES_MAX, LINK_BYTES_MAX, readLink, textOf, writeLink, LinkError } from '../link.js';
import { Notices } from '../notices.js';
import { Branch } from './branch.js';
import { BRANCHES_MAX, forkOf, keepWork, keptWork, openBranches, untouched, type Work } from './work.js';

export const SEED = /^[0-9]{1,20}$/;
/** The Lab's own address, where what is too large for a link is found. */
const OWN_ADDRESS = '#lab';

/** What would take the place of somebody's work. */
export interface Waiting {
  /** Its number, if it is a lesson. */
  lesson?: number;
  /** Its number, if no more than a branch is to be closed. */
  branch?: number;
  go(): Promise<void>;
}

export class LabSession extends Changing {
  readonly notices = new Notices();
  branches: Branch[] = [];
  /** The one that the screens show. */
  current: Branch | undefined;
  /** What was opened. */
  text: string | undefined;
  /** What was being written when it was opened, or the Lab was left. */
  draft: string | undefined;
  /** The text that it began as. */
  draftOf: string | undefined;
  /** The hash that leads back here. */
  address = OWN_ADDRESS;
  /** What neither the address nor the tab holds. */
  lostOnReload: 'nothing' | 'work' | 'all' = 'nothing';
  isOpening = false;
  /** A fork goes its way from the start, which takes as long as it did the first time. */
  isReplaying = false;
  failure: Failure | undefined;
  /** For an answer: `discard` or `keep`. */
  waiting: Waiting | undefined;

  #turn = 0;
  #forks = 0;
  /** From before a reload, until it is open again or has given way. */
  #kept = keptWork();

  constructor(readonly door: LabDoor) {
    super();
  }

  /** There is more than the address leads back to: commands, or forks, open or kept. */
  get holdsWork(): boolean {
    const { branches } = this.#kept ?? this;
    return branches.some(({ isChangedByHand, origin }) => isChangedByHand || origin.from !== undefined);
  }

  /** What an address's hash says; the Lab's own last address opens nothing, and calls off what is opening. */
  async openAddress(hash: string): Promise<void> {
    const kept = this.#kept;
    if (kept && (hash === kept.address || hash === OWN_ADDRESS)) return this.#open(async () => kept, 'agreed');
    const isOpen = hash === this.address;
    await this.#open(async () => {
      const text = isOpen ? undefined : await readLink(hash);
      return text === undefined ? undefined : workOf(text, hash);
    });
  }

  async openFile(file: Blob): Promise<void> {
    await this.#open(async () => {
      if (file.size > FILE_BYTES_MAX) throw new LinkError('file-too-large');
      return workOf(textOf(new Uint8Array(await file.arrayBuffer()), 'file-damaged'));
    });
  }

  /** Several brokers all vote. */
  async openSeed(seed: string, brokers = 1): Promise<void> {
    const cluster = brokers > 1 ? `brokers ${brokers}\nvoters ${brokers}\n` : '';
    await this.openText(`ottla 1\nseed ${seed}\n${cluster}`);
  }

  async openText(text: string): Promise<void> {
    await this.#open(() => workOf(text));
  }

  /** In the place of whatever is open, without a question. */
  async replace(text: string, address?: string): Promise<void> {
    await this.#open(() => workOf(text, address), 'agreed');
  }

  /** Begins again after an engine that stopped, with the commands and forks that it had taken. */
  async reopen(): Promise<void> {
    await this.#open(async () => this.#work, 'agreed');
  }

  /** Time stands still behind the question, and a world that was on its way is called off. */
  ask(waiting: Waiting): void {
    this.#turn++;
    this.isOpening = false;
    this.waiting = waiting;
    void this.current?.pause();
    this.changed();
  }

  async discard(): Promise<void> {
    await this.waiting?.go();
  }

  keep(): void {
    this.waiting = undefined;
    this.changed();
  }

  show(branch: Branch): void {
    void this.current?.pause();
    this.current = branch;
    this.#store();
  }

  /** Another course from here on: shown, and the one it left kept. */
  async fork(): Promise<void> {
    const from = this.current;
    if (!from || this.isReplaying || this.branches.length >= BRANCHES_MAX) return;
    try {
      await from.pause();
      const at = from.state.now;
      const lab = await forkOf(this.door, from, this.text ?? '', isReplaying => {
        this.isReplaying = isReplaying;
        this.changed();
      });
      const origin = { number: ++this.#forks, from: { number: from.origin.number, at } };
      const branch = await Branch.of(lab, origin, from.recordedEnd);
      branch.written = { at: branch.state.now, journal: await lab.journal() };
      // Meanwhile another world may have been opened, or the last place taken.
      if (!this.branches.includes(from) || this.branches.length >= BRANCHES_MAX) return await branch.close();
      branch.isChangedByHand = from.isChangedByHand;
      branch.source = from.source;
      branch.speed = from.speed;
      this.branches = [...this.branches, branch];
      this.#follow(branch);
      this.show(branch);
      this.notices.say('notice.lab-forked');
    } catch (error) {
      this.notices.failed(failureOf(error));
    }
  }

  /** Asks first, if somebody's commands would go with it. */
  async close(branch: Branch): Promise<void> {
    const isSpare = this.branches.some(other => other !== branch && addsNothing(branch, other));
    if (branch.isChangedByHand && !isSpare) this.ask({ branch: branch.origin.number, go: () => this.drop(branch) });
    else await this.drop(branch);
  }

  async drop(branch: Branch): Promise<void> {
    const others = this.branches.filter(other => other !== branch);
    if (others.length === 0) return;
    if (this.waiting?.branch !== undefined) this.waiting = undefined;
    this.branches = others;
    if (this.current === branch) this.show(others[0]!);
    else this.#store();
    await branch.close();
  }

  /** Moves every other course to the moment of this one, so that their ends can be compared. */
  async align(): Promise<void> {
    const at = this.current?.state.now;
    if (at === undefined) return;
    const others = this.branches.filter(branch => branch !== this.current);
    await Promise.all(others.map(branch => branch.seek(at)));
    this.changed();
  }

  /** Says in the address what the page could not put elsewhere. */
  moveTo(address: string): void {
    this.address = address;
    this.#store();
  }

  /** The link to all that happened in this course of events. */
  async link(): Promise<string | undefined> {
    return this.#try(async branch => writeLink(await this.#journalOf(branch)));
  }

  async journal(): Promise<string | undefined> {
    return this.#try(branch => this.#journalOf(branch));
  }

  /** Of an engine that stopped, what it last told. */
  #journalOf(branch: Branch): Promise<string> {
    const { text = '' } = this;
    return branch.journal().catch(() => branch.written?.journal ?? text);
  }

  async #try<T>(what: (branch: Branch) => Promise<T>): Promise<T | undefined> {
    try {
      return this.current && (await what(this.current));
    } catch (error) {
      this.notices.failed(failureOf(error));
      return undefined;
    }
  }

  async #open(read: () => Promise<Work | undefined>, loss: 'unasked' | 'agreed' = 'unasked'): Promise<void> {
    const turn = ++this.#turn;
    this.isOpening = true;
    this.failure = this.waiting = undefined;
    this.changed();
    try {
      const work = await read();
      if (!work || turn !== this.#turn) return;
      const branches = await openBranches(this.door, work);
      const isWanted = turn === this.#turn;
      // Only here: what cannot be opened is worth no question, and commands can be given while a world opens.
      if (isWanted && (loss === 'agreed' || !this.holdsWork)) return this.#enter(work, branches);
      for (const branch of branches) void branch.close();
      if (isWanted) this.ask({ go: () => this.replace(work.text, work.address) });
    } catch (error) {
      if (turn !== this.#turn) return;
      this.failure = failureOf(error);
      this.notices.speak({ failure: this.failure });
    } finally {
      if (turn === this.#turn) {
        this.isOpening = false;
        this.changed();
      }
    }
  }

  #enter({ text, address, shown, branches: outlines }: Work, branches: Branch[]): void {
    for (const old of this.branches) void old.close();
    this.#kept = undefined;
    if (text === this.draft) this.draftOf = text;
    this.text = text;
    this.address = address;
    this.branches = branches;
    this.current = branches[shown]!;
    this.#forks = Math.max(...branches.map(({ origin }) => origin.number));
    for (const branch of branches) this.#follow(branch);
    this.#store();
    // They were of the world before.
    this.notices.forgetPassing();
    const refused = outlines.filter(({ written }, at) => written !== branches[at]!.written);
    if (refused.length > 0) {
      // Nothing else has them any more.
      this.draft = refused.map(({ written }) => written?.journal).join('\n');
      this.draftOf = text;
      this.notices.failed(failureOf({ code: 'kept-refused' }));
    } else if (this.holdsWork) this.notices.say('notice.lab-restored');
    else this.notices.speak({ key: 'notice.lab-opened', of: { seed: this.current.state.seed } });
  }

  get #work(): Work | undefined {
    const { text, address, current } = this;
    if (text === undefined || !current) return undefined;
    const branches = this.branches.map(({ origin, isChangedByHand, written }) => ({
      origin,
      isChangedByHand,
      written,
    }));
    return { text, address, branches, shown: this.branches.indexOf(current) };
  }

  /** Stores after each command, and not with each frame. */
  #follow(branch: Branch): void {
    let { written } = branch;
    branch.watch(() => {
      if (written === branch.written) return;
      written = branch.written;
      this.#store();
    });
  }

  #store(): void {
    const { text = '', address } = this;
    const isLinked = address !== OWN_ADDRESS;
    if (keepWork(this.holdsWork || !isLinked ? this.#work : undefined)) this.lostOnReload = 'nothing';
    // Each journal has the text once more.
    else this.lostOnReload = isLinked || keepWork(untouched(text, address)) ? 'work' : 'all';
    this.changed();
  }
}

/** `address`: where the text came by one. */
async function workOf(written: string, address?: string): Promise<Work> {
  // As editors on Windows save it.
  const text = written.replace(/^\ufeff/, '').replaceAll('\r\n', '\n');
  return untouched(text, address ?? (new Blob([text]).size > LINK_BYTES_MAX ? OWN_ADDRESS : await writeLink(text)));
}

/** A fork that was given no command since it left, and all of whose script `other` has too. */
function addsNothing({ origin, written }: Branch, other: Branch): boolean {
  if (!written || written.at !== origin.from?.at) return false;
  const held = new Set(other.written?.journal.split('\n'));
  return written.journal.split('\n').every(line => held.has(line) || /^(build|end) /.test(line));
}
