/** The world's brokers as the live page shows its own, where there are several. */

import { html, nothing } from 'lit';
import { failureOf } from '../../failure.js';
import { topicNames } from '../../lab/happened.js';
import { text } from '../../locale.js';
import type { LabBroker } from '../../../public/lab-types.js';
import { brokerBoxes } from '../cluster/brokers.js';
import { LinkDrag } from '../cluster/link-drag.js';
import { metadataLog } from '../cluster/metadata-log.js';
import { replicaTable } from '../cluster/replicas.js';
import { LabScreen } from './lab-screen.js';

/** Long enough for the others to notice and to vote. */
const DOWN = '5s';

export class WorldMap extends LabScreen {
  override render() {
    const { branch } = this;
    if (!branch || branch.state.brokers.length < 2) return nothing;
    const { brokers } = branch.state;
    const up = brokers.filter(({ state }) => state === 'serving').length;
    return html`
      <section class="card cluster" aria-labelledby="cluster-title">
        <header class="card-bar">
          <h2 id="cluster-title">${text('cluster.title')}</h2>
          <p class="quiet-words">${text('cluster.sum', { up, count: brokers.length })}</p>
        </header>
        <div class="map">${brokerBoxes(brokers, this.#links, broker => this.#kill(broker))} ${replicaTable(brokers)}</div>
      </section>
      ${metadataLog(brokers, branch.metadata, topicNames(branch))}
    `;
  }

  readonly #links = new LinkDrag(
    this,
    (from, to) => text('break.link', { from, to }),
    (from, to) => this.#command(`cut broker-${from}<>broker-${to} for ${DOWN}`),
  );

  #command(line: string): void {
    this.branch?.command(line).catch(error => this.lab.notices.failed(failureOf(error)));
  }

  #kill({ id, state }: LabBroker) {
    if (state === 'down') return nothing;
    const line = `kill ${id} for ${DOWN}`;
    return html`<button
      class="small danger"
      title=${line}
      aria-label=${text('cluster.kill.broker', { broker: id })}
      ?disabled=${this.branch!.isOver}
      @click=${() => this.#command(line)}
    >
      ${text('cluster.kill')}
    </button>`;
  }
}
