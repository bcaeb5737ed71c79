/** `<ottla-playground>`: the whole page as one element. Nothing is registered on import; call `define()`. */

import { LitElement, html, unsafeCSS, type TemplateResult } from 'lit';
import type { ClusterDoor, RunningCluster } from '../internal/cluster.js';
import { failureOf, type Failure } from '../internal/failure.js';
import { homeOf, type Home } from '../internal/home.js';
import type { LabDoor } from '../internal/lab.js';
import type { LabHome } from '../internal/lab/home.js';
import { language, text, watchLanguage } from '../internal/locale.js';
import { loadPreferences, theme, watchTheme } from '../internal/preferences.js';
import { defineElements } from '../internal/screen/define.js';
import { catchFocus } from '../internal/screen/focus.js';
import { coming, didNotCome } from '../internal/screen/fragments.js';
import { live, playground } from '../internal/screen/playground.js';
import { addressOf, placeAt, type ScreenId } from '../internal/screen/screens.js';
import { Session } from '../internal/session.js';
import base from '../internal/style/base.css?inline';
import cluster from '../internal/style/cluster.css?inline';
import controls from '../internal/style/controls.css?inline';
import layout from '../internal/style/layout.css?inline';
import metadata from '../internal/style/metadata.css?inline';
import path from '../internal/style/path.css?inline';
import records from '../internal/style/records.css?inline';
import strip from '../internal/style/strip.css?inline';
import type { ClusterOptions } from './types.js';

export class OttlaPlayground extends LitElement {
  static override styles = [base, layout, controls, cluster, metadata, strip, path, records].map(unsafeCSS);

  #session: Session | undefined;
  #home: Home = 'live';
  /** The address that somebody went to last. */
  #asked = '';
  #screen: ScreenId = placeAt('').screen;
  /** The topic that the address has. */
  #topic: string | undefined;
  #isLiveShown = false;
  #labDoor: LabDoor | undefined;
  #lab: LabHome | undefined;
  /** Why neither it nor the lessons can be shown. */
  #labFailure: Failure | undefined;
  /** Addresses that the Lab or the lessons are on their way to: whoever went there has made the step already. */
  #following = 0;
  #ready!: (session: Session) => void;
  /** Kept once a broker has answered. */
  readonly ready: Promise<RunningCluster> = new Promise<Session>(ready => (this.#ready = ready)).then(
    session => session.ready,
  );

  static define(tag = 'ottla-playground'): void {
    defineElements();
    if (!customElements.get(tag)) customElements.define(tag, OttlaPlayground);
  }

  /** The cluster that runs now; another one after a restart or an import. */
  get cluster(): RunningCluster | undefined {
    return this.#session?.cluster;
  }

  /** The hash of what is shown. The page around the element keeps it where its visitors find it. */
  get address(): string {
    if (this.#home === 'lessons') return this.#lab?.addressOf('lessons') ?? '#lessons';
    return this.#addresses[this.#home] ?? this.#liveAddress;
  }

  /** What is shown, in the reader's language: for the title of the page around the element. */
  get heading(): string {
    return text(this.#home === 'live' ? `screen.${this.#screen}` : `home.${this.#home}`);
  }

  /**
   * Shows a cluster from `door`, started when it is first shown, and a Lab beside it where `lab` opens worlds. Once per
   * element; `hash` as in `show`.
   */
  open(door: ClusterDoor, { options = {}, lab, hash = '' }: Opening = {}): void {
    if (this.#session) return;
    loadPreferences();
    watchLanguage(() => this.#reflect());
    watchTheme(() => this.#reflect());
    const session = new Session(door, options);
    session.watch(() => this.#onSessionChanged());
    letGoWhileKept(session);
    if (lab) session.firstLesson = '#lesson/1';
    this.#session = session;
    this.#labDoor = lab;
    this.#reflect();
    this.#ready(session);
    this.show(hash);
  }

  /**
   * Shows what an address's hash names: '#live/messages/orders', a record in it ('#live/messages/orders/0/42'), '#lab', a link to a world ('#s=1.…'), '#lessons', '#lesson/4';
   * anything else is the live home.
   */
  show(hash: string): void {
    if (!this.#session) return;
    this.#asked = hash;
    this.#home = this.#labDoor ? homeOf(hash) : 'live';
    this.requestUpdate();
    if (this.#home !== 'live') return void this.#showLab(this.#home, hash);
    const { screen, topic, record } = placeAt(hash);
    if (screen !== this.#screen) this.#session.notices.forgetPassing();
    this.#screen = screen;
    if (topic !== undefined) void this.#session.open(topic, record);
    // Time that nobody watches stands still.
    void this.#lab?.session.current?.pause();
    if (!this.#isLiveShown) {
      this.#isLiveShown = true;
      void this.#session.start();
    }
    if (this.address !== hash) this.#tellAddress(false);
  }

  override render() {
    if (!this.#session) return html``;
    return playground({ home: this.#home, addresses: this.#addresses }, this.#shown(this.#session));
  }

  override firstUpdated(): void {
    catchFocus(this.shadowRoot!);
  }

  #shown(session: Session) {
    if (this.#home === 'live') return live(session, this.#screen);
    if (this.#labFailure) return alone(didNotCome(this.#labFailure));
    return this.#lab?.shown(this.#home) ?? alone(coming());
  }

  get #liveAddress(): string {
    return addressOf(this.#screen, this.#session?.topic, this.#session?.record);
  }

  /** Where each home is found; without a Lab there is one. */
  get #addresses(): Partial<Record<Home, string>> {
    if (!this.#labDoor) return {};
    const of = (home: 'lab' | 'lessons') => this.#lab?.addressOf(home) ?? `#${home}`;
    // Back to a lesson that was left; from one that is open or finished, to all of them.
    const isLeft = this.#home !== 'lessons' && this.#lab?.lessons?.course?.isFinished === false;
    return { live: this.#liveAddress, lab: of('lab'), lessons: isLeft ? of('lessons') : '#lessons' };
  }

  async #showLab(home: 'lab' | 'lessons', hash: string): Promise<void> {
    this.#labFailure = undefined;
    this.#following++;
    try {
      await this.#openLab(home, hash);
    } catch (error) {
      this.#labFailure = failureOf(error);
      this.requestUpdate();
    }
    this.#following--;
  }

  /** Waits only for what is not loaded yet: else the home would be drawn once as it was left, whatever its address says. */
  async #openLab(home: 'lab' | 'lessons', hash: string): Promise<void> {
    const lab = this.#lab ?? (await this.#loadLab());
    const lessons = home === 'lessons' && (lab.lessons ?? (await lab.loadLessons(() => this.#onLabChanged())));
    // Who did not wait may be back in the Lab, whose world a lesson would take.
    if (hash !== this.#asked) return;
    if (lessons) return lessons.openAddress(hash);
    await lab.session.openAddress(hash);
    // A world stays open there, and a reload is to find it. No step: Back would never get past it.
    if (hash === '#lab' && hash === this.#asked && this.address !== hash && this.#following === 1)
      this.#tellAddress(false);
  }

  /** On its own: who stays with the live home does not load it. */
  async #loadLab(): Promise<LabHome> {
    const { LabHome } = await import('../internal/lab/home.js');
    if (!this.#lab) {
      this.#lab = new LabHome(this.#labDoor!);
      this.shadowRoot?.adoptedStyleSheets.push(this.#lab.style);
      this.#lab.session.watch(() => this.#onLabChanged());
      this.requestUpdate();
    }
    return this.#lab;
  }

  #onSessionChanged(): void {
    this.requestUpdate();
    const { topic, live } = this.#session!;
    const before = this.#topic;
    if (topic === before) return;
    this.#topic = topic;
    // Nobody goes back to a topic that is gone, or to before any was chosen.
    if (this.#home === 'live') this.#tellAddress(live.topics.some(({ name }) => name === before));
  }

  #labAddress = '#lab';

  #onLabChanged(): void {
    this.requestUpdate();
    const { address } = this;
    // While a world is opening, the Lab's address is still that of the one before.
    if (address === this.#labAddress || this.#lab?.session.isOpening) return;
    this.#labAddress = address;
    // A link that could not be opened stays, to be mended or tried again.
    if (this.#following === 0 || !this.#lab?.session.failure) this.#tellAddress(this.#following === 0);
  }

  /** `isStep`: one may want to go back to the address before. Else this one takes its place. */
  #tellAddress(isStep: boolean): void {
    this.dispatchEvent(new CustomEvent('ottla-address', { detail: { isStep }, bubbles: true, composed: true }));
  }

  /** Language and theme, where stylesheets, screen readers and the page around the element see them. */
  #reflect(): void {
    this.lang = language();
    this.setAttribute('theme', theme());
    this.requestUpdate();
    this.dispatchEvent(new Event('ottla-preferences', { bubbles: true, composed: true }));
  }
}

export interface Opening {
  options?: ClusterOptions;
  lab?: LabDoor;
  hash?: string;
}

/**
 * WebKit keeps a page for the way back with all its locks, and whoever came anew would be told of "another tab". Chromium
 * lets that one in, so there a kept cluster runs on. Nothing but the name tells them apart.
 */
function letGoWhileKept(session: Session): void {
  addEventListener('pagehide', ({ persisted }) => {
    if (persisted && navigator.vendor.startsWith('Apple') && session.letGo())
      addEventListener('pageshow', () => void session.start(), { once: true });
  });
}

/** In the place of a home that is not there. */
const alone = (main: TemplateResult) => ({ state: html``, main });
