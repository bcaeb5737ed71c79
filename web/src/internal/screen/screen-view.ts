/** The screen that is shown: its title, the topic it is about, and what it is made of, which is loaded on the first visit. */

import { html, nothing } from 'lit';
import type { Changing } from '../changing.js';
import { failureOf, type Failure } from '../failure.js';
import { addWords, text } from '../locale.js';
import { isUnserved } from '../quorum.js';
import { defineElements } from './define.js';
import { coming, didNotCome } from './fragments.js';
import { Screen } from './screen.js';
import { addressOf, screenOf, type LoadedScreen, type ScreenId } from './screens.js';

const loaded = new Map<ScreenId, LoadedScreen>();
const sheets = new Map<string, CSSStyleSheet>();

export class ScreenView extends Screen {
  static override properties = { ...Screen.properties, at: { attribute: false } };
  declare at: ScreenId;
  #failure: Failure | undefined;
  #isToNameTopic = false;

  protected override sources(): Changing[] {
    return [...super.sources(), this.session.movements];
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    if (changed.has('at')) void this.#load(this.at);
  }

  override render() {
    return html`<div class="screen" data-screen=${this.at}>
      <header class="screen-head">
        <h2 id="screen-title" tabindex="-1">${text(`screen.${this.at}`)}</h2>
        ${screenOf(this.at).topic === 'beside' ? this.#topics() : nothing}
        <p class="quiet-words">${text(`screen.${this.at}.about`)}</p>
        ${this.#recording()} ${this.#unserved()}
      </header>
      ${this.#body()}
    </div>`;
  }

  override updated(changed: Map<PropertyKey, unknown>): void {
    // Who goes to another screen, by whichever way, reads on there. The first one is where the page begins.
    if (changed.get('at') !== undefined) this.querySelector<HTMLElement>('#screen-title')?.focus();
    if (this.#isToNameTopic) void this.#goToName();
  }

  /** With a key held the link opens elsewhere, and here nobody has asked for anything. */
  readonly #onMakeTopic = ({ ctrlKey, metaKey, shiftKey, altKey }: MouseEvent) => {
    this.#isToNameTopic = !(ctrlKey || metaKey || shiftKey || altKey);
  };

  /** Who has asked to make a topic can type its name, once the form has come, unless they have gone on meanwhile. */
  async #goToName(): Promise<void> {
    const screen = loaded.get(this.at);
    if (!screen?.firstField) return;
    this.#isToNameTopic = false;
    const field = await screen.firstField(this);
    if (this.querySelector('#screen-title:focus')) field?.focus();
  }

  #topics() {
    const { topics } = this.session.live;
    if (topics.length === 0)
      return html`<p class="topic-choice">
        ${text('screen.no-topic')}
        <a href=${addressOf('topics', undefined)} @click=${this.#onMakeTopic}>${text('screen.make-topic')}</a>
      </p>`;
    const choose = (event: Event) => this.session.select((event.target as HTMLSelectElement).value);
    return html`<label class="topic-choice">
      <span>${text('topic.title')}</span>
      <select id="topic" @change=${choose}>
        ${topics.map(({ name }) => html`<option value=${name} .selected=${name === this.session.selected}>${name}</option>`)}
      </select>
    </label>`;
  }

  /** Whoever is recorded sees that wherever they are, and can end it there. */
  #recording() {
    const { movements } = this.session;
    if (!movements.isOn || this.at === 'messages') return nothing;
    return html`<button class="small" id="recording" @click=${() => movements.stop()}>
      <span aria-hidden="true">❙❙</span> ${text('screen.recording')}
    </button>`;
  }

  /** Why a screen waits. The Cluster screen shows it by itself, and its buttons are to stay where they are. */
  #unserved() {
    const { live, topic } = this.session;
    if (!isUnserved(live.standings) || this.at === 'cluster') return nothing;
    return html`<p class="banner" id="unserved" role="note">
      ${text('screen.unserved')} <a href=${addressOf('cluster', topic)}>${text('screen.to-brokers')}</a>
    </p>`;
  }

  #body() {
    if (this.#failure) return didNotCome(this.#failure);
    return loaded.get(this.at)?.show(this.session) ?? coming();
  }

  async #load(id: ScreenId): Promise<void> {
    this.#failure = undefined;
    try {
      const { screen } = await screenOf(id).load();
      if (!loaded.has(id)) {
        if (screen.words) addWords(screen.words);
        defineElements(screen.elements ?? {});
        loaded.set(id, screen);
      }
      this.#adopt(screen.styles ?? []);
    } catch (error) {
      if (id === this.at) this.#failure = failureOf(error);
    }
    this.requestUpdate();
  }

  #adopt(styles: string[]): void {
    const root = this.getRootNode();
    if (!(root instanceof ShadowRoot)) return;
    for (const style of styles) {
      let sheet = sheets.get(style);
      if (!sheet) {
        sheet = new CSSStyleSheet();
        sheet.replaceSync(style);
        sheets.set(style, sheet);
      }
      if (!root.adoptedStyleSheets.includes(sheet)) root.adoptedStyleSheets.push(sheet);
    }
  }
}
