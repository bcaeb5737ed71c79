/** What somebody is offered who has no topic yet: one to begin with, and the lessons. */

import { html, nothing } from 'lit';
import { failureOf } from '../../failure.js';
import { text } from '../../locale.js';
import { Screen } from '../screen.js';

/** The examples of the console and of the code write to it, too. */
const FIRST = { name: 'greetings', partitions: 3 };

export class FirstTopic extends Screen {
  #isBusy = false;

  override render() {
    const { live, canWrite, firstLesson } = this.session;
    if (live.standings.length === 0 || live.topics.some(({ isInternal }) => !isInternal)) return nothing;
    return html`<section class="card first" aria-labelledby="first-title">
      <h3 id="first-title">${text('first.title')}</h3>
      <p>${text('first.words')}</p>
      <p class="buttons">
        ${
          canWrite
            ? html`<button class="primary" id="first-topic" aria-disabled=${this.#isBusy} @click=${this.#make}>${text('first.make', { topic: FIRST.name })}</button>`
            : nothing
        }
        ${firstLesson ? html`<a href=${firstLesson}>${text('first.lesson')}</a>` : nothing}
      </p>
    </section>`;
  }

  /** The focus goes on to the button that writes to it. */
  readonly #make = async () => {
    const { cluster, live, notices } = this.session;
    if (!cluster || this.#isBusy) return;
    this.#isBusy = true;
    this.requestUpdate();
    try {
      await cluster.createTopic(FIRST);
      this.session.select(FIRST.name);
      await live.lookAtTopics();
      notices.speak({ key: 'notice.created', of: { topic: FIRST.name } });
      await this.updateComplete;
      (this.getRootNode() as ShadowRoot).querySelector<HTMLElement>('#write')?.focus();
    } catch (error) {
      notices.failed(failureOf(error));
    }
    this.#isBusy = false;
    this.requestUpdate();
  };
}
