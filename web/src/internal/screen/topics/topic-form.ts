/** Makes a topic: its partitions, how many brokers have each, and configs of its own. */

import { html, nothing } from 'lit';
import { failureOf, type Failure } from '../../failure.js';
import { text } from '../../locale.js';
import { awaited, failureWords } from '../fragments.js';
import { guardComposition, Screen } from '../screen.js';

export class TopicForm extends Screen {
  #failure: Failure | undefined;
  #isBusy = false;

  override render() {
    if (!this.session.canWrite) return nothing;
    const brokers = this.session.cluster?.brokers ?? 1;
    return html`<section class="card create" aria-labelledby="create-title">
      <form aria-labelledby="create-title" @submit=${this.#onSubmit} @keydown=${guardComposition}>
        <h3 id="create-title">${text('create.title')}</h3>
        <label>
          <span>${text('create.name')}</span>
          <input
            name="name"
            required
            maxlength="249"
            autocomplete="off"
            autocapitalize="off"
            autocorrect="off"
            spellcheck="false"
            aria-describedby=${this.#failure ? 'create-failure' : nothing}
            aria-invalid=${this.#failure ? 'true' : nothing}
          />
        </label>
        <div class="row">
          <label class="grow">
            <span>${text('create.partitions')}</span>
            <input name="partitions" type="number" inputmode="numeric" min="1" value="3" required />
          </label>
          <label class="grow">
            <span>${text('create.replicas')}</span>
            <select name="replicas">
              ${Array.from(
                { length: brokers },
                (_, index) => html`<option value=${brokers - index}>${brokers - index}</option>`,
              )}
            </select>
          </label>
        </div>
        <details>
          <summary>${text('create.configs')}</summary>
          <label>
            <span>${text('create.configs.words')}</span>
            <textarea name="configs" rows="3" autocapitalize="off" autocorrect="off" spellcheck="false" placeholder="cleanup.policy=compact"></textarea>
          </label>
        </details>
        <p class="buttons"><button class="primary" aria-disabled=${this.#isBusy}>${text('create.button')}</button></p>
        ${this.#isBusy ? awaited() : nothing}
        ${
          this.#failure
            ? html`<p class="failure" id="create-failure"><span aria-hidden="true">!</span> ${failureWords(this.#failure)}</p>`
            : nothing
        }
      </form>
    </section>`;
  }

  #onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.target as HTMLFormElement;
    const fields = new FormData(form);
    const { cluster } = this.session;
    if (!cluster || this.#isBusy) return;
    // The name goes to the broker as it was typed: what is wrong with it is Kafka's to say.
    const name = String(fields.get('name'));
    const topic = {
      name,
      partitions: Number(fields.get('partitions')),
      replicationFactor: Number(fields.get('replicas')),
      configs: configsOf(String(fields.get('configs'))),
    };
    this.#update({ isBusy: true });
    try {
      await cluster.createTopic(topic);
      // Who has gone on to another screen may be writing to the topic that is selected there.
      const isAwaited = this.isConnected;
      form.reset();
      this.#update({});
      this.session.notices.say('notice.created', { topic: name });
      await this.session.live.lookAtTopics();
      if (isAwaited) this.session.select(name);
    } catch (error) {
      const failure = failureOf(error);
      this.#update({ failure });
      this.tellFailed(failure);
    }
  };

  #update({ failure, isBusy = false }: { failure?: Failure; isBusy?: boolean }): void {
    this.#failure = failure;
    this.#isBusy = isBusy;
    this.requestUpdate();
  }
}

/** `name=value`, one a line. What has no value is for the broker to refuse. */
function configsOf(lines: string): Record<string, string> {
  const pairs = lines
    .split('\n')
    .map(line => line.trim())
    .filter(line => line !== '');
  return Object.fromEntries(
    pairs.map(pair => {
      const [name, ...value] = pair.split('=');
      return [name!.trim(), value.join('=').trim()];
    }),
  );
}
