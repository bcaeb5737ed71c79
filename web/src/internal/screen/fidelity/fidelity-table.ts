/** Every API with its versions here and in Apache Kafka, what differs, and the tests that asked both. */

import { html, nothing } from 'lit';
import type { Changing } from '../../changing.js';
import { language, text } from '../../locale.js';
import { Part } from '../part.js';
import { FACTS, says, STATES, stateOf, type Api, type State, type Test } from './facts.js';

export class FidelityTable extends Part {
  #words = '';
  #state: State | undefined;

  protected override sources(): Changing[] {
    return [];
  }

  override render() {
    const { apis, others, programs } = FACTS[language()];
    const isShown = (row: object) => says(row, this.#words);
    const found = apis.filter(api => (!this.#state || stateOf(api) === this.#state) && isShown(api));
    // They have no state of their own: whoever looks for one looks at the APIs.
    const [differences, tests] = this.#state ? [[], []] : [others.filter(isShown), programs.filter(isShown)];
    const count = found.length + differences.length + tests.length;
    return html`
      ${this.#filter(apis)}
      <p role="status" id="fidelity-found">${text('fidelity.found', { count })}</p>
      ${
        found.length > 0
          ? html`<section class="card" aria-labelledby="fidelity-apis">
              <h3 id="fidelity-apis">${text('fidelity.apis')}</h3>
              <p class="quiet-words">${text('fidelity.apis.about')}</p>
              <ul class="fidelity">${found.map(row)}</ul>
            </section>`
          : nothing
      }
      ${
        differences.length > 0
          ? html`<section class="card" aria-labelledby="fidelity-others">
              <h3 id="fidelity-others">${text('fidelity.others')}</h3>
              <ul class="fidelity">
                ${differences.map(
                  ({ file, about, differs }) =>
                    html`<li class="fidelity-row"><div>${prose(about)} <code class="quiet-words">${file}</code></div><p>${prose(differs)}</p></li>`,
                )}
              </ul>
            </section>`
          : nothing
      }
      ${
        tests.length > 0
          ? html`<section class="card" aria-labelledby="fidelity-programs">
              <h3 id="fidelity-programs">${text('fidelity.programs')}</h3>
              <p class="quiet-words">${text('fidelity.programs.about')}</p>
              ${testList(tests)}
            </section>`
          : nothing
      }
    `;
  }

  #filter(apis: Api[]) {
    const say = (event: Event) => {
      this.#words = (event.target as HTMLInputElement).value.trim();
      this.requestUpdate();
    };
    const choose = (event: Event) => {
      const chosen = (event.target as HTMLSelectElement).value;
      this.#state = STATES.find(state => state === chosen);
      this.requestUpdate();
    };
    return html`<div class="row">
      <label class="grow">
        <span>${text('fidelity.filter')}</span>
        <input type="search" id="fidelity-words" autocomplete="off" spellcheck="false" @input=${say} />
      </label>
      <label>
        <span>${text('fidelity.state')}</span>
        <select id="fidelity-state" @change=${choose}>
          <option value="">${text('fidelity.all', { count: apis.length })}</option>
          ${STATES.map(state => {
            const count = apis.filter(api => stateOf(api) === state).length;
            return html`<option value=${state}>${text(`fidelity.${state}`)} (${count})</option>`;
          })}
        </select>
      </label>
    </div>`;
  }
}

function row(api: Api) {
  const { key, name, kafka, served, behaviour, differs, tests } = api;
  const state = stateOf(api);
  return html`<li class="fidelity-row" data-api=${name}>
    <div>
      <h4><code>${name}</code> <span class="badge" data-state=${state}>${text(`fidelity.${state}`)}</span></h4>
      <p class="quiet-words">
        ${text('fidelity.key', { key })} · ${text('fidelity.kafka', { versions: range(kafka) })} ·
        ${served ? text('fidelity.served', { versions: range(served) }) : text('fidelity.not-served')}
      </p>
    </div>
    <div>
      ${differs.length > 0 ? points(differs) : html`<p class="quiet-words">${text(`fidelity.${state}.words`)}</p>`}
      ${behaviour.length > 0 ? more(text('fidelity.behaviour'), name, points(behaviour)) : nothing}
      ${tests.length > 0 ? more(text('fidelity.tests', { count: tests.length }), name, testList(tests)) : nothing}
    </div>
  </li>`;
}

function more(title: string, of: string, what: unknown) {
  return html`<details><summary>${title}<span class="visually-hidden"> ${of}</span></summary>${what}</details>`;
}

function points(all: string[]) {
  return html`<ul class="points">${all.map(point => html`<li>${prose(point)}</li>`)}</ul>`;
}

function testList(tests: Test[]) {
  return html`<ul class="points" lang="en">
    ${tests.map(({ file, name }) => html`<li>${name.replaceAll('_', ' ')} <code class="quiet-words">${file}</code></li>`)}
  </ul>`;
}

/** Names stand between backticks in the sources. */
function prose(sentence: string) {
  return sentence.split('`').map((part, at) => (at % 2 === 1 ? html`<code>${part}</code>` : part));
}

function range([from, to]: number[]): string {
  return from === to ? String(from) : `${from}–${to}`;
}
