/** The selected topic's configs: lower retention to make room, or change how it is stored. */

import { html, nothing } from 'lit';
import { failureOf, type Failure } from '../../failure.js';
import { text, textIfKnown } from '../../locale.js';
import type { ConfigEntry } from '../../../public/types.js';
import type { Refuge } from '../focus.js';
import { awaited, failureWords } from '../fragments.js';
import { rolling } from '../rolling.js';
import { guardComposition, Screen } from '../screen.js';

/** What makes room and what makes a write count come first. */
const FIRST = ['retention.ms', 'retention.bytes', 'segment.bytes', 'flush.messages', 'max.message.bytes'];
const SET_HERE = 'DYNAMIC_TOPIC_CONFIG';
/** How long after a load has failed it is tried again. */
const AGAIN_AFTER = 2_000;

/** Not the row's field, in which one more Enter saves whatever was typed anywhere. */
const REFUGE: Refuge = {
  near: control => control.closest('.entry')?.querySelector('label'),
  otherwise: '#screen-title',
  preventScroll: true,
};

export class SettingsForm extends Screen {
  protected override readonly refuge = REFUGE;
  #topic: string | undefined;
  /** How many changes of configs the brokers had told of at the last load. */
  #changes = 0;
  #entries: ConfigEntry[] = [];
  #failure: Failure | undefined;
  /** Why the entries are missing, or may be old. */
  #unloaded: Failure | undefined;
  #again: ReturnType<typeof setTimeout> | undefined;
  /** The button only says so: one that is disabled loses the focus. */
  #isBusy = false;

  override willUpdate(): void {
    const topic = this.session.selectedTopic;
    const { configChanges } = this.session.live.model;
    if (topic?.id !== this.#topic) {
      this.#topic = topic?.id;
      this.#entries = [];
      this.#failure = this.#unloaded = undefined;
    } else if (configChanges === this.#changes) return;
    this.#changes = configChanges;
    void this.#load();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    clearTimeout(this.#again);
  }

  override render() {
    const { selected, canWrite } = this.session;
    if (!this.#topic || selected === undefined) return nothing;
    if (this.#entries.length === 0)
      return html`<section class="card settings" aria-labelledby="screen-title">
        ${this.#unloaded ? this.#trouble() : html`<p class="empty">${text('home.loading')}</p>`}
      </section>`;
    const first = FIRST.flatMap(name => this.#entries.filter(entry => entry.name === name));
    const rest = this.#entries.filter(({ name }) => !FIRST.includes(name));
    return html`
      <section class="card settings" aria-labelledby="screen-title">
          <form @submit=${this.#onSubmit} @keydown=${guardComposition}>
            <p class="quiet-words">${text('settings.words')}</p>
            ${this.#list(first)}
            ${
              rest.length === 0
                ? nothing
                : html`<details class="more">
                  <summary>${text('settings.more', { count: rest.length })}</summary>
                  ${this.#list(rest)}
                </details>`
            }
            ${
              canWrite
                ? html`<p class="buttons">
                  <button class="primary" aria-disabled=${this.#isBusy}>${text('settings.save')}</button>
                </p>`
                : nothing
            }
          </form>
          ${this.#isBusy ? awaited() : this.#trouble()}
      </section>
    `;
  }

  #trouble() {
    const failure = this.#failure ?? this.#unloaded;
    if (!failure) return nothing;
    return html`<p class="failure">
      <span aria-hidden="true">!</span> ${this.#failure ? nothing : text('settings.unloaded')} ${failureWords(failure)}
    </p>`;
  }

  /** By their names: what was typed for one that goes must not be saved as the value of the next. */
  #list(entries: readonly ConfigEntry[]) {
    return html`<div class="entries">${rolling(
      entries,
      ({ name }) => name,
      entry => this.#entry(entry),
    )}</div>`;
  }

  #entry(entry: ConfigEntry) {
    const isSet = entry.source === SET_HERE;
    const id = `config-${entry.name}`;
    return html`<div class="entry">
      <label for=${id}><code>${entry.name}</code></label>
      <input
        id=${id}
        name=${entry.name}
        autocomplete="off"
        autocapitalize="off"
        autocorrect="off"
        spellcheck="false"
        .value=${entry.value ?? ''}
        ?readonly=${entry.readOnly || this.#isBusy || !this.session.canWrite}
        aria-describedby="${id}-words"
      />
      ${
        isSet && this.session.canWrite
          ? html`<button type="button" class="small" @click=${() => this.#save({ [entry.name]: null })}>
            ${text('settings.default')}<span class="visually-hidden"> ${entry.name}</span>
          </button>`
          : html`<span class="quiet-words">${isSet ? text('settings.set') : text('settings.is-default')}</span>`
      }
      ${describedAs(id, entry)}
    </div>`;
  }

  #onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.target as HTMLFormElement);
    const edits: Record<string, string> = {};
    for (const { name, value, readOnly } of this.#entries) {
      const typed = String(form.get(name) ?? '').trim();
      if (!readOnly && typed !== (value ?? '')) edits[name] = typed;
    }
    if (Object.keys(edits).length > 0) void this.#save(edits);
  };

  async #save(edits: Record<string, string | null>): Promise<void> {
    const { cluster, selected } = this.session;
    if (!cluster || selected === undefined || this.#isBusy) return;
    const topic = this.#topic;
    this.#isBusy = true;
    this.requestUpdate();
    try {
      await cluster.alterConfigs(selected, edits);
      this.#failure = undefined;
      this.session.notices.say('notice.configured', { topic: selected });
      await this.#load();
    } catch (error) {
      const failure = failureOf(error);
      if (topic === this.#topic) this.#failure = failure;
      this.tellFailed(failure, topic);
    }
    this.#isBusy = false;
    this.requestUpdate();
  }

  async #load(): Promise<void> {
    clearTimeout(this.#again);
    const { cluster, selectedTopic: topic } = this.session;
    if (!cluster || !topic) return;
    const found = await cluster.configs(topic.name).catch(failureOf);
    if (topic.id !== this.#topic || !this.isConnected) return;
    if (Array.isArray(found)) [this.#entries, this.#unloaded] = [found.filter(isWorthShowing), undefined];
    else {
      this.#unloaded = found;
      this.#loadLater();
    }
    this.requestUpdate();
  }

  #loadLater(): void {
    clearTimeout(this.#again);
    // A hidden page asks for nothing.
    this.#again = setTimeout(() => (document.hidden ? this.#loadLater() : void this.#load()), AGAIN_AFTER);
  }
}

/** One that changes nothing is shown only where somebody has set it. */
function isWorthShowing({ name, source }: ConfigEntry): boolean {
  return source === SET_HERE || textIfKnown(`config.${name}`) !== undefined;
}

/** What the setting means. All that change something have words of their own. */
function describedAs(id: string, { name }: ConfigEntry) {
  return html`<p class="quiet-words" id="${id}-words">${textIfKnown(`config.${name}`) ?? text('settings.inert')}</p>`;
}
