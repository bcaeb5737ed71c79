/** Where the records lie, how much room they take, whether they are kept, and the file they fit in. */

import { html, nothing } from 'lit';
import type { Changing } from '../../changing.js';
import { number, size } from '../../format.js';
import { text } from '../../locale.js';
import { deleteCluster } from '../delete-cluster.js';
import { confirm } from '../dialog.js';
import { saveCluster } from '../save-cluster.js';
import { Screen } from '../screen.js';

const LOOK_EVERY = 2_000;

export class StoragePanel extends Screen {
  #usage: number | undefined;
  #quota: number | undefined;
  #isPersisted: boolean | undefined;
  #timer: ReturnType<typeof setInterval> | undefined;

  override connectedCallback(): void {
    super.connectedCallback();
    void this.#look();
    this.#timer = setInterval(() => void this.#look(), LOOK_EVERY);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    clearInterval(this.#timer);
  }

  protected override sources(): Changing[] {
    return [...super.sources(), this.session.copies];
  }

  override render() {
    const isStored = this.session.cluster?.storage !== 'memory';
    const canStore = isStored && this.session.canWrite;
    const durability = canStore ? this.session.live.status?.durability : undefined;
    const isBusy = this.session.job !== undefined;
    return html`
      <section class="card storage" aria-labelledby="screen-title">
        ${this.#facts()} ${this.#job()}
        <p class="buttons">
          ${
            isStored && this.#isPersisted === false
              ? html`<button class="small" @click=${this.#persist}>${text('storage.persist')}</button>`
              : nothing
          }
          <button class="small" ?disabled=${isBusy} @click=${this.#export}>
            ${text('storage.export')}
          </button>
          <button class="small" ?disabled=${isBusy || !canStore} @click=${this.#pick}>
            ${text('storage.import')}
          </button>
          <input type="file" id="import-file" accept=".tar,application/x-tar" hidden @change=${this.#onFile} />
        </p>
        ${
          this.session.canWrite
            ? html`<p class="buttons">
              <button class="small danger" ?disabled=${isBusy} @click=${this.#reset}>${text('storage.reset')}</button>
              <button class="small danger" ?disabled=${isBusy} @click=${() => deleteCluster(this, this.session)}>${text('storage.delete')}</button>
            </p>`
            : nothing
        }
        ${this.#copies(isBusy)}
        ${durability ? html`<p class="quiet-words" id="durability">${text(`storage.durability.${durability}`)}</p>` : nothing}
        <p class="quiet-words">${text(isStored ? 'storage.words' : 'storage.words.memory')}</p>
      </section>
    `;
  }

  #facts() {
    const { cluster, live } = this.session;
    const { status } = live;
    return html`<dl>
      <dt>${text('storage.where')}</dt>
      <dd>${text(`storage.kind.${cluster?.storage ?? 'indexeddb'}`)}</dd>
      ${
        status
          ? html`<dt>${text('storage.stored')}</dt>
            <dd>${size(status.storedBytes)}</dd>
            <dt>${text('storage.hot')}</dt>
            <dd>${size(status.hotBytes)}</dd>`
          : nothing
      }
      ${
        this.#usage !== undefined && this.#quota !== undefined
          ? html`<dt>${text('storage.usage')}</dt>
            <dd>${text('storage.usage.of', { usage: size(this.#usage), quota: size(this.#quota) })}</dd>`
          : nothing
      }
      <dt>${text('storage.kept')}</dt>
      <dd id="persisted">${this.#keptWords()}</dd>
      ${
        status
          ? html`<dt>${text('storage.state')}</dt>
            <dd id="storage-state">${text(`state.${this.session.live.state}`)}</dd>`
          : nothing
      }
    </dl>`;
  }

  #copies(isBusy: boolean) {
    const others = this.session.copies.names.filter(name => name !== this.session.cluster?.name);
    if (others.length === 0) return nothing;
    const buttons = (name: string) =>
      html`<p class="buttons">
        <button class="small copy" aria-disabled=${isBusy} @click=${() => this.session.startCopy(name)}>${text('in-use.earlier', { name })}</button>
        <button class="small danger" ?disabled=${isBusy} @click=${() => this.#deleteCopy(name)}>${text('storage.copy.delete', { name })}</button>
      </p>`;
    return html`<p class="quiet-words">${text('storage.copies')}</p>
      <div id="copies">${others.map(buttons)}</div>`;
  }

  async #deleteCopy(name: string): Promise<void> {
    const question = {
      title: text('storage.copy.title', { name }),
      words: text('storage.copy.words'),
      yes: text('storage.copy.delete', { name }),
    };
    if (await confirm(this, question)) await this.session.copies.delete(name);
  }

  #keptWords() {
    if (this.session.cluster?.storage === 'memory') return text('storage.kept.memory');
    if (this.#isPersisted === undefined) return text('storage.kept.unknown');
    return this.#isPersisted ? text('storage.kept.yes') : text('storage.kept.no');
  }

  #job() {
    const { job } = this.session;
    if (!job) return nothing;
    const label = text(`storage.job.${job.kind}`);
    return html`<p class="job">
      <label for="job">${label}</label>
      <progress id="job" max=${job.total || nothing} value=${job.total ? job.done : nothing}></progress>
      <span>${job.total ? `${number(Math.floor((100 * job.done) / job.total))} %` : ''}</span>
    </p>`;
  }

  async #look(): Promise<void> {
    if (document.hidden || !navigator.storage) return;
    void this.session.copies.look();
    try {
      const { usage, quota } = await navigator.storage.estimate();
      this.#usage = usage;
      this.#quota = quota;
      this.#isPersisted = await navigator.storage.persisted();
    } catch {
      // Some private windows refuse to say: the facts stay out.
    }
    this.requestUpdate();
  }

  #persist = async () => {
    this.#isPersisted = await navigator.storage.persist();
    this.session.notices.say(this.#isPersisted ? 'notice.persisted' : 'notice.not-persisted');
    this.requestUpdate();
  };

  #export = async () => {
    const name = this.session.cluster?.name ?? 'cluster';
    const file = await this.session.export();
    if (file) saveCluster({ name, file }, this.session.notices);
  };

  #pick = () => this.querySelector<HTMLInputElement>('#import-file')?.click();

  #onFile = async (event: Event) => {
    const input = event.target as HTMLInputElement;
    const file = input.files?.[0];
    if (!file) return;
    const isEmpty = this.session.live.topics.length === 0;
    const isSure =
      isEmpty ||
      (await confirm(this, {
        title: text('storage.import.title'),
        words: text('storage.import.words'),
        yes: text('storage.import.yes'),
      }));
    input.value = '';
    if (isSure) await this.session.import(file);
  };

  #reset = async () => {
    const question = {
      title: text('storage.reset.title'),
      words: text('storage.reset.words'),
      yes: text('storage.reset'),
    };
    if (await confirm(this, question)) await this.session.reset();
  };
}
