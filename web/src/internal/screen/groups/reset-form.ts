/** Moves a group to other records: first what it would do, then the doing. */

import { html, nothing } from 'lit';
import type { Group, Topic } from '../../../public/types.js';
import type { Changing } from '../../changing.js';
import { failureOf, type Failure } from '../../failure.js';
import { number } from '../../format.js';
import { text } from '../../locale.js';
import { failureWords, shownText } from '../fragments.js';
import { guardComposition, Screen } from '../screen.js';
import { GROUP_REFUGE } from './group-card.js';
import { NAME_MAX, type Grouping } from './grouping.js';
import { planReset, RESETS, type Reset, type Step } from './reset.js';

export class ResetForm extends Screen {
  static override properties = {
    ...Screen.properties,
    grouping: { attribute: false },
    group: { attribute: false },
  };
  declare grouping: Grouping;
  declare group: Group;

  protected override readonly refuge = GROUP_REFUGE;
  #to: Reset['to'] = 'earliest';
  #plan: Step[] | undefined;
  /** The topics of the plan: its offsets mean nothing in one that is made anew. */
  #planned: Topic[] = [];
  #failure: Failure | undefined;
  /** Raised whenever the fields may say something else than what is being planned. */
  #turn = 0;

  protected override sources(): Changing[] {
    return [...super.sources(), this.grouping];
  }

  override willUpdate(): void {
    const { topics } = this.session.live;
    if (this.#planned.some(({ id }) => !topics.some(topic => topic.id === id))) this.#plan = undefined;
  }

  override render() {
    const { id, members } = this.group;
    const label = text('reset.title', { group: id });
    return html`<details class="reset">
      <summary>${text('reset.open')}<span class="visually-hidden"> ${shownText(id, NAME_MAX)}</span></summary>
      ${
        members.length > 0
          ? html`<p class="quiet-words">${text('reset.has-members')}</p>`
          : html`<form aria-label=${label} @submit=${this.#onSubmit} @input=${this.#forget} @keydown=${guardComposition}>
            <div class="row">${this.#fields()}<button>${text('reset.preview')}</button></div>
            ${this.#failure ? html`<p class="failure"><span aria-hidden="true">!</span> ${failureWords(this.#failure)}</p>` : nothing}
            ${this.#plan ? this.#preview(this.#plan) : nothing}
          </form>`
      }
    </details>`;
  }

  #fields() {
    const choose = (event: Event) => {
      this.#to = (event.target as HTMLSelectElement).value as Reset['to'];
      this.#forget();
    };
    const more = {
      earliest: nothing,
      latest: nothing,
      shift: html`<input name="by" inputmode="numeric" pattern="[+\\-]?[0-9]{1,18}" value="-10" required />`,
      offset: html`<input name="offset" inputmode="numeric" pattern="[0-9]{1,18}" value="0" required />`,
      time: html`<input name="time" type="datetime-local" step="1" required />`,
    }[this.#to];
    return html`<label>
        <span>${text('reset.to')}</span>
        <select name="to" @change=${choose}>
          ${RESETS.map(to => html`<option value=${to} .selected=${to === this.#to}>${text(`reset.to.${to}`)}</option>`)}
        </select>
      </label>
      ${more === nothing ? nothing : html`<label><span>${text(`reset.to.${this.#to}`)}</span>${more}</label>`}`;
  }

  #preview(steps: readonly Step[]) {
    return html`<div class="scroll" tabindex="0" role="region" aria-label=${text('reset.preview')}>
        <table>
          <thead>
            <tr>
              <th scope="col">${text('partition.partition')}</th>
              <th scope="col" class="figure">${text('reset.before')}</th>
              <th scope="col" class="figure">${text('reset.after')}</th>
            </tr>
          </thead>
          <tbody>
            ${steps.map(
              ({ topic, partition, before, after }) =>
                html`<tr>
                  <th scope="row"><code>${topic}-${partition}</code></th>
                  <td class="figure">${before === undefined ? '–' : number(before)}</td>
                  <td class="figure"><span aria-hidden="true">→</span> ${number(after)}</td>
                </tr>`,
            )}
          </tbody>
        </table>
      </div>
      <p class="buttons">
        <button type="button" class="primary" @click=${() => this.#apply(steps)}>${text('reset.apply')}</button>
      </p>`;
  }

  /** A plan is of what the fields said when it was made. */
  #forget = () => {
    this.#turn++;
    this.#failure = this.#plan = undefined;
    this.requestUpdate();
  };

  #onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    const { cluster, live } = this.session;
    if (!cluster) return;
    this.#forget();
    const turn = this.#turn;
    try {
      const reset = resetOf(this.#to, new FormData(event.target as HTMLFormElement));
      await live.lookAtTopics();
      const { topics } = live;
      const plan = await planReset(cluster, topics, this.group.offsets, reset);
      if (turn !== this.#turn) return;
      this.#plan = plan;
      this.#planned = topics.filter(({ name }) => plan.some(({ topic }) => topic === name));
    } catch (error) {
      if (turn === this.#turn) this.#failure = failureOf(error);
    }
    this.requestUpdate();
  };

  async #apply(steps: readonly Step[]): Promise<void> {
    const { id } = this.group;
    if (!(await this.grouping.reset(id, steps))) return;
    this.#plan = undefined;
    this.session.notices.say('notice.reset', { group: id });
    this.requestUpdate();
  }
}

function resetOf(to: Reset['to'], form: FormData): Reset {
  const given = (name: string) => String(form.get(name));
  switch (to) {
    case 'shift':
      return { to, by: BigInt(given('by').replace(/^\+/, '')) };
    case 'offset':
      return { to, offset: BigInt(given('offset')) };
    case 'time':
      return { to, at: new Date(given('time')) };
    default:
      return { to };
  }
}
