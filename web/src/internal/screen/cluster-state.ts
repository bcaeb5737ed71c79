/** The cluster's state in a few words. */

import { html } from 'lit';
import { text } from '../locale.js';
import { Screen } from './screen.js';

/** The name of a cluster that nobody gave one. */
const UNNAMED = 'default';

export class ClusterState extends Screen {
  override render() {
    const { life, live } = this.session;
    const tone = life.at === 'running' ? live.state : life.at;
    const facts =
      life.at === 'running'
        ? html`${life.cluster.name === UNNAMED ? '' : html`<span class="fact">${life.cluster.name}</span>`}
            <span class="fact">${text(`kept.${life.cluster.storage}`)}</span>`
        : '';
    return html`<p class="cluster-state" data-tone=${tone}>
      <span class="dot" aria-hidden="true"></span>
      <span class="fact strong">${text(`state.${tone}`)}</span>
      ${facts}
    </p>`;
  }
}
