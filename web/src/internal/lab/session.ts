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
import { keepUnlinked, unlinkedText } from './unlinked.js';

/** Worlds in memory at once. */
export const BRANCHES_MAX = 6;
export const SEED = /^[0-9]{1,20}$/;
/** The Lab's own address, where what is too large for a link is found. */
const OWN_ADDRESS = '#lab';

/** What would take the place of somebody's work. */
export interface Waiting {
  /** Its number, if it is a lesson. */
  lesson?: number;
  open(): Promise<void>;
}

/** `address`: where the text came by one. */
type Read = () => Promise<{ text: string | undefined; address?: string }>;

export class LabSession extends Changing {
  readonly notices = new Notices();
  branches: Branch[] = [];
  /** The one that the screens show. */
  current: Branch | undefined;
  /** What was opened. */
  text: string | undefined;
  /** What was being written when the Lab was left. */
  draft: string | undefined;
  /** The hash that leads back here. */
  address = OWN_ADDRESS;
  /** Neither the address nor the tab holds the text. */
  isLostOnReload = false;
  isOpening = false;
  failure: Failure | undefined;
  /** For an answer: `discard` or `keep`. */
  waiting: Waiting | undefined;

  #turn = 0;
  #forks = 0;

  constructor(readonly door: LabDoor) {
    super();
  }

  /** There is more than the address leads back to: commands, or forks. */
  get holdsWork(): boolean {
    return this.branches.some(({ isChangedByHand, origin }) => isChangedByHand || origin.from !== undefined);
  }

  /** What an address's hash says; the Lab's own last address opens nothing, and calls off what is opening. */
  async openAddress(hash: string): Promise<void> {
    const isOpen = hash === this.address;
    const kept = hash === OWN_ADDRESS && this.text === undefined ? unlinkedText() : undefined;
    await this.#open(async () => ({ text: isOpen ? kept : await readLink(hash), address: hash }));
  }

  async openFile(file: Blob): Promise<void> {
    await this.#open(async () => {
      if (file.size > FILE_BYTES_MAX) throw new LinkError('file-too-large');
      return { text: textOf(new Uint8Array(await file.arrayBuffer()), 'file-damaged') };
    });
  }

  /** Several brokers all vote. */
  async openSeed(seed: string, brokers = 1): Promise<void> {
    const cluster = brokers > 1 ? `brokers ${brokers}\nvoters ${brokers}\n` : '';
    await this.openText(`ottla 1\nseed ${seed}\n${cluster}`);
  }

  async openText(text: string): Promise<void> {
    await this.#open(async () => ({ text }));
  }

  /** In the place of whatever is open, without a question. */
  async replace(text: string, address?: string): Promise<void> {
    await this.#open(async () => (address === undefined ? { text } : { text, address }), 'agreed');
  }

  /** Begins again with what was opened, after an engine that stopped: there is no work left to keep. */
  async reopen(): Promise<void> {
    if (this.text !== undefined) await this.replace(this.text);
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
    await this.waiting?.open();
  }

  keep(): void {
    this.waiting = undefined;
    this.changed();
  }

  show(branch: Branch): void {
    void this.current?.pause();
    this.current = branch;
    this.changed();
  }

  /** Another course from here on: shown, and the one it left kept. */
  async fork(): Promise<void> {
    const from = this.current;
    if (!from || this.branches.length >= BRANCHES_MAX) return;
    try {
      await from.pause();
      const lab = await from.lab.fork();
      const origin = { number: ++this.#forks, from: { number: from.origin.number, at: from.state.now } };
      const branch = await Branch.of(lab, origin, from.recordedEnd);
      branch.written = { at: branch.state.now, journal: await lab.journal() };
      // Meanwhile another world may have been opened, or the last place taken.
      if (!this.branches.includes(from) || this.branches.length >= BRANCHES_MAX) return await branch.close();
      branch.speed = from.speed;
      this.branches = [...this.branches, branch];
      this.show(branch);
      this.notices.say('notice.lab-forked');
    } catch (error) {
      this.notices.failed(failureOf(error));
    }
  }

  async drop(branch: Branch): Promise<void> {
    const others = this.branches.filter(other => other !== branch);
    if (others.length === 0) return;
    this.branches = others;
    if (this.current === branch) this.show(others[0]!);
    this.changed();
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
    this.changed();
  }

  /** The link to all that happened in this course of events. */
  async link(): Promise<string | undefined> {
    return this.#try(async branch => writeLink(await branch.journal()));
  }

  async journal(): Promise<string | undefined> {
    return this.#try(branch => branch.journal());
  }

  async #try<T>(what: (branch: Branch) => Promise<T>): Promise<T | undefined> {
    try {
      return this.current && (await what(this.current));
    } catch (error) {
      this.notices.failed(failureOf(error));
      return undefined;
    }
  }

  async #open(read: Read, loss: 'unasked' | 'agreed' = 'unasked'): Promise<void> {
    const turn = ++this.#turn;
    this.isOpening = true;
    this.failure = this.waiting = undefined;
    this.changed();
    try {
      const { text: written, address } = await read();
      if (written === undefined || turn !== this.#turn) return;
      // As editors on Windows save it.
      const text = written.replace(/^\ufeff/, '').replaceAll('\r\n', '\n');
      const link = address ?? (new Blob([text]).size > LINK_BYTES_MAX ? OWN_ADDRESS : await writeLink(text));
      const branch = await Branch.of(await this.door.open(text), { number: 0 });
      if (turn !== this.#turn) return void branch.close();
      // Only here: what cannot be opened is worth no question, and commands can be given while a world opens.
      if (loss === 'agreed' || !this.holdsWork) return this.#enter(text, link, branch);
      void branch.close();
      this.ask({ open: () => this.replace(text, link) });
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

  #enter(text: string, address: string, branch: Branch): void {
    const before = this.branches;
    this.text = text;
    this.address = address;
    this.isLostOnReload = !keepUnlinked(address === OWN_ADDRESS ? text : undefined);
    this.branches = [branch];
    this.current = branch;
    this.#forks = 0;
    this.notices.speak({ key: 'notice.lab-opened', of: { seed: branch.state.seed } });
    for (const old of before) void old.close();
  }
}
