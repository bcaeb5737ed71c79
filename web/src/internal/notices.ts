/** What the page has to say: shown until dismissed, and spoken at most once every two seconds. */

import { Changing } from './changing.js';
import type { RunningCluster } from './cluster.js';
import type { Failure } from './failure.js';
import type { NoticeKey } from './locale.js';
import type { Obstacle } from './obstacle.js';
import type { Ended } from '../public/types.js';

const SPEAK_EVERY = 2_000;
const SHOWN_MAX = 4;

type Said =
  /** `done` answers what the visitor did; `news` came unasked. */
  | { kind: 'done' | 'news'; key: NoticeKey; of: Record<string, string> }
  /** `times`: how often the same went wrong. */
  | { kind: 'failed'; failure: Failure; unconfirmed?: Unconfirmed; times: number }
  | { kind: 'crashed'; ended: Ended; storage: RunningCluster['storage'] };
export type Notice = Said & { id: number };

/** A record may be stored or not, and nobody has said so. */
export interface Unconfirmed {
  /** What was in its way at last, if that could be seen. */
  obstacle: Obstacle | undefined;
}

/** Whether it may go before anybody has dismissed it. */
export const isPassing = ({ kind }: Notice): boolean => kind === 'done' || kind === 'news';

export class Notices extends Changing {
  /** The one notice the live region holds. */
  spoken: Notice | undefined;

  #next = 1;
  /** The newest first. */
  #told: Notice[] = [];
  /** Has a place of its own, in the page and in speech: it takes nothing away that is still to be read. */
  #news: Notice | undefined;
  #waiting: Notice | undefined;
  #isNewsWaiting = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  get shown(): readonly Notice[] {
    return this.#news ? [...this.#told, this.#news] : this.#told;
  }

  say(key: NoticeKey, of: Record<string, string> = {}): void {
    this.#show({ kind: 'done', key, of });
  }

  /** What the cluster did by itself. It replaces the news before it, and nothing else. */
  announce(key: NoticeKey, of: Record<string, string>): void {
    this.#news = { id: this.#next++, kind: 'news', key, of };
    this.#isNewsWaiting = true;
    if (this.#timer === undefined) this.#speak();
    this.changed();
  }

  /** What goes wrong once more is told once, with how often it did. */
  failed(failure: Failure, unconfirmed?: Unconfirmed): void {
    const told = (notice: Said) => notice.kind === 'failed' && JSON.stringify([notice.failure, notice.unconfirmed]);
    const said: Said = { kind: 'failed', failure, times: 1, ...(unconfirmed ? { unconfirmed } : {}) };
    const before = this.#told.find(notice => told(notice) === told(said));
    if (before?.kind === 'failed') said.times += before.times;
    this.#told = this.#told.filter(notice => notice !== before);
    this.#show(said);
  }

  crashed(ended: Ended, storage: RunningCluster['storage']): void {
    this.#show({ kind: 'crashed', ended, storage });
  }

  /** That it was started again is not so any more. */
  forgetCrash(): void {
    this.#told = this.#told.filter(({ kind }) => kind !== 'crashed');
    this.changed();
  }

  /** For what the page shows elsewhere: said only. */
  speak(said: { key: NoticeKey; of: Record<string, string> } | { failure: Failure }): void {
    const kind: Said = 'key' in said ? { kind: 'done', ...said } : { kind: 'failed', times: 1, ...said };
    this.#waiting = { id: this.#next++, ...kind };
    if (this.#timer === undefined) this.#speak();
  }

  /** Whoever goes to another screen has seen it. What failed has to be read. */
  forgetPassing(): void {
    this.#told = this.#told.filter(notice => !isPassing(notice));
    this.#news = undefined;
    this.changed();
  }

  dismiss(id: number): void {
    this.#told = this.#told.filter(notice => notice.id !== id);
    if (this.#news?.id === id) this.#news = undefined;
    this.changed();
  }

  #show(said: Said): void {
    const notice = { id: this.#next++, ...said };
    // A success replaces the success before it: only what failed has to pile up until it is read.
    const kept = notice.kind === 'done' ? this.#told.filter(({ kind }) => kind !== 'done') : this.#told;
    this.#told = [notice, ...kept].slice(0, SHOWN_MAX);
    this.#waiting = notice;
    if (this.#timer === undefined) this.#speak();
    this.changed();
  }

  #speak(): void {
    this.#timer = undefined;
    const next = this.#waiting ?? (this.#isNewsWaiting ? this.#news : undefined);
    if (next === undefined) return;
    this.spoken = next;
    this.#waiting = undefined;
    if (next === this.#news) this.#isNewsWaiting = false;
    this.#timer = setTimeout(() => this.#speak(), SPEAK_EVERY);
    this.changed();
  }
}
