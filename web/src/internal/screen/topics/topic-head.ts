/** The selected topic: how far each partition is, on which brokers it lies, and ways to change that. */

import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { addPartitions, moveReplicas } from '../../administration.js';
import { failureOf, type Failure } from '../../failure.js';
import { number, size } from '../../format.js';
import { isKnown } from '../../known.js';
import { text } from '../../locale.js';
import type { Partition, Topic } from '../../../public/types.js';
import { confirm } from '../dialog.js';
import type { Refuge } from '../focus.js';
import { awaited, failureWords } from '../fragments.js';
import { more, PARTITIONS_SHOWN } from '../more.js';
import { once } from '../part.js';
import { guardComposition, Screen } from '../screen.js';
import { addressOf } from '../screens.js';

const REFUGE: Refuge = {
  near: control => control.closest('section')?.querySelector<HTMLElement>('h3'),
  otherwise: '#screen-title',
  preventScroll: true,
};

type Waiting = 'home.waiting' | 'topic.deleting';

export class TopicHead extends Screen {
  protected override readonly refuge = REFUGE;
  /** With the id of its topic: another may be selected by the time it comes. */
  #failed: { id: string; failure: Failure } | undefined;
  /** By the ids of their topics: changes that are not answered yet. On full storage a deletion takes many seconds. */
  readonly #awaited = new Map<string, Waiting>();
  /** Of the topic of which more partitions were wished for last. */
  #wished: { id: string; rows: number } | undefined;

  override render() {
    const topic = this.session.selectedTopic;
    if (!topic) return nothing;
    const failure = this.#failed?.id === topic.id ? this.#failed.failure : undefined;
    const waiting = this.#awaited.get(topic.id);
    const shown = topic.partitions.slice(0, this.#wished?.id === topic.id ? this.#wished.rows : PARTITIONS_SHOWN);
    return html`
      <section class="card topic-head" aria-labelledby="topic-title">
        <header class="card-bar">
          <h3 id="topic-title"><span class="quiet-words">${text('topic.title')}</span> <code>${topic.name}</code></h3>
          <p class="quiet-words"><span>${text('topic.id')}</span> <code>${topic.id}</code></p>
        </header>
        <p class="ways">
          ${(['messages', 'log', 'configs'] as const).map(id => html`<a href=${addressOf(id, topic.name)}>${text(`screen.${id}`)}</a> `)}
        </p>
        <div class="scroll" tabindex="0" role="group" aria-labelledby="topic-title">
          <table>
            <thead>
              <tr>
                <th scope="col">${text('partition.partition')}</th>
                <th scope="col">${text('partition.leader')}</th>
                <th scope="col">${text('partition.replicas')}</th>
                <th scope="col">${text('partition.in-sync')}</th>
                <th scope="col" class="figure">${text('partition.log-start')}</th>
                <th scope="col" class="figure">${text('partition.high-watermark')}</th>
                <th scope="col" class="figure">${text('partition.log-end')}</th>
                <th scope="col" class="figure">${text('partition.size')}</th>
              </tr>
            </thead>
            <tbody>
              ${shown.map(partition => row(partition))}
            </tbody>
          </table>
        </div>
        ${more('partitions', shown, topic.partitions, () => this.#show(topic, shown.length + PARTITIONS_SHOWN))}
        ${failure ? html`<p class="failure" role="alert"><span aria-hidden="true">!</span> ${failureWords(failure)}</p>` : nothing}
        ${this.session.canWrite ? keyed(topic.id, this.#changes(topic)) : nothing}
        ${waiting ? awaited(text(waiting)) : nothing}
      </section>
    `;
  }

  #show({ id }: Topic, rows: number): void {
    this.#wished = { id, rows };
    this.requestUpdate();
  }

  /** Made anew for each topic: when one goes, the next is selected, and nothing that was begun here was meant for that. */
  #changes(topic: Topic) {
    return html`<div class="changes">
      ${this.#growth(topic)}
      <form class="row" id="move" @submit=${(event: SubmitEvent) => this.#move(event, topic)} @keydown=${guardComposition}>
        <label>
          <span>${text('partition.partition')}</span>
          <input name="partition" type="number" inputmode="numeric" min="0" max=${topic.partitions.length - 1} value="0" required />
        </label>
        <label>
          <span>${text('topic.move.to')}</span>
          <input name="replicas" pattern="\\s*[0-9]+(\\s*,\\s*[0-9]+)*\\s*" placeholder="2, 3" autocomplete="off" required />
        </label>
        <button @click=${once()}>${text('topic.move')}</button>
      </form>
      <button class="danger" id="delete-topic" @click=${() => this.#delete(topic)}>${text('topic.delete')}</button>
    </div>`;
  }

  /** Not of the brokers' own topics: by another count of partitions, groups and transactions are looked for where they are not. */
  #growth(topic: Topic) {
    if (topic.isInternal) return nothing;
    const { length } = topic.partitions;
    return html`<form class="row" id="add-partitions" @submit=${(event: SubmitEvent) => this.#add(event, topic)}>
      <label>
        <span>${text('topic.partitions')}</span>
        <input name="count" type="number" inputmode="numeric" min=${length + 1} .value=${String(length + 1)} required />
      </label>
      <button @click=${once()}>${text('topic.partitions.add')}</button>
    </form>`;
  }

  #add(event: SubmitEvent, { id, name }: Topic): Promise<void> {
    event.preventDefault();
    const count = Number(new FormData(event.target as HTMLFormElement).get('count'));
    return this.#try(id, 'home.waiting', async () => {
      await addPartitions(this.session.cluster!, name, count);
      this.session.notices.say('notice.partitions', { topic: name, count: String(count) });
    });
  }

  #move(event: SubmitEvent, { id, name }: Topic): Promise<void> {
    event.preventDefault();
    const form = new FormData(event.target as HTMLFormElement);
    const partition = Number(form.get('partition'));
    const replicas = String(form.get('replicas')).split(',').map(Number);
    return this.#try(id, 'home.waiting', async () => {
      await moveReplicas(this.session.cluster!, name, partition, replicas);
      this.session.notices.say('notice.moving', { partition: `${name}-${partition}`, brokers: replicas.join(', ') });
    });
  }

  async #delete(topic: Topic): Promise<void> {
    const isSure = await confirm(this, {
      title: text('topic.delete.title', { topic: topic.name }),
      words: text('topic.delete.words'),
      yes: text('topic.delete'),
    });
    if (!isSure) return;
    await this.#try(topic.id, 'topic.deleting', async () => {
      await this.session.cluster?.deleteTopic(topic.name);
      this.session.notices.say('notice.deleted', { topic: topic.name });
    });
  }

  async #try(id: string, waiting: Waiting, what: () => Promise<void>): Promise<void> {
    this.#failed = undefined;
    this.#awaited.set(id, waiting);
    this.requestUpdate();
    try {
      await what();
      await this.session.live.lookAtTopics();
    } catch (error) {
      this.#failed = { id, failure: failureOf(error) };
      this.tellFailed(this.#failed.failure, id);
    }
    if (this.#awaited.get(id) === waiting) this.#awaited.delete(id);
    this.requestUpdate();
  }
}

function row(partition: Partition) {
  const { replicas, inSync } = partition;
  return html`<tr>
    <th scope="row" class="figure">${partition.partition}</th>
    <td>${leader(partition)}</td>
    <td>${replicas.join(', ')}</td>
    <td class=${inSync.length < replicas.length ? 'bad' : ''}>${inSync.join(', ')}</td>
    ${isKnown(partition) ? figures(partition) : html`<td colspan="4" class="quiet-words">${text('partition.unknown')}</td>`}
  </tr>`;
}

function figures({ logStart, highWatermark, logEnd, bytes }: Partition) {
  return [number(logStart), number(highWatermark), number(logEnd), size(bytes)].map(
    figure => html`<td class="figure">${figure}</td>`,
  );
}

function leader({ leader, leaderEpoch }: Partition): string {
  return leader < 0 ? text('partition.no-leader') : text('partition.leader-epoch', { leader, epoch: leaderEpoch });
}
