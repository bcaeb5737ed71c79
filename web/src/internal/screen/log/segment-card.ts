/** The chosen topic's logs as they lie on disk: segments, oldest first, what transactions hold back, and what compaction left. */

import { html, nothing, svg } from 'lit';
import type { Partition, Segment } from '../../../public/types.js';
import { number, size } from '../../format.js';
import { isKnown } from '../../known.js';
import { text } from '../../locale.js';
import { Screen } from '../screen.js';
import { indexes } from './indexes.js';

const WIDTH = 600;
const HEIGHT = 14;
/** However small, a segment is seen. */
const PIECE_MIN = 6;
const GAP = 2;

export class SegmentCard extends Screen {
  override render() {
    const topic = this.session.selectedTopic;
    if (!topic) return nothing;
    return html`
      <section class="card log-segments" aria-labelledby="screen-title">
        <header class="card-bar">
          <p class="quiet-words">${text('segments.words')}</p>
        </header>
        <ul>
          ${topic.partitions.map(partition => this.#log(topic, partition))}
        </ul>
      </section>
    `;
  }

  #log({ id, name }: { id: string; name: string }, partition: Partition) {
    const { standings } = this.session.live;
    // Without a broker nobody answers for the topics, which stay as they were.
    const isDown = (broker: number) => standings.some(({ id, state }) => id === broker && state === 'down');
    if (!isKnown(partition) || partition.replicas.every(isDown))
      return html`<li data-partition=${partition.partition}>
        <code>${name}-${partition.partition}</code>
        <p class="quiet-words">${text('segments.unknown')}</p>
      </li>`;
    const { leader, newestSegments, segments, logStart, highWatermark, lastStableOffset } = partition;
    const left = this.session.live.modelOf(leader)?.compactions.get(`${id}-${partition.partition}`);
    const older = segments - newestSegments.length;
    return html`<li data-partition=${partition.partition}>
      <code>${name}-${partition.partition}</code>
      ${bar(newestSegments)}
      <p class="quiet-words">
        ${older > 0 ? html`${text('segments.older', { count: older })} ` : nothing}${newestSegments.map(
          (segment, index) => words(segment, index === newestSegments.length - 1),
        )}
      </p>
      ${
        newestSegments.some(({ baseOffset }) => baseOffset < logStart)
          ? html`<p class="quiet-words">${text('segments.deleted', { offset: number(logStart) })}</p>`
          : nothing
      }
      ${
        lastStableOffset < highWatermark
          ? html`<p class="held">${text('segments.unstable', { offset: number(lastStableOffset) })}</p>`
          : nothing
      }
      ${
        left?.segments
          ? html`<p class="compacted">
            ${text('segments.compacted', { count: left.segments, before: size(left.before), after: size(left.after) })}
          </p>`
          : nothing
      }
      ${indexes(partition)}
    </li>`;
  }
}

/** Widths are the segments' sizes. The words below say the same. */
function bar(segments: readonly Segment[]) {
  const sum = segments.reduce((total, { bytes }) => total + bytes, 0) || 1;
  const room = WIDTH - segments.length * (PIECE_MIN + GAP);
  let x = 0;
  return html`<svg class="pieces" viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true" focusable="false">
    ${segments.map(({ bytes }, index) => {
      const width = PIECE_MIN + (room * bytes) / sum;
      const at = x;
      x += width + GAP;
      const state = index === segments.length - 1 ? 'active' : 'sealed';
      return svg`<rect class=${state} x=${at} y="1" width=${width} height=${HEIGHT - 2}></rect>`;
    })}
  </svg>`;
}

function words({ baseOffset, bytes }: Segment, isActive: boolean) {
  const of = { offset: number(baseOffset), size: size(bytes) };
  return html`<span class="piece">${text(isActive ? 'segments.active' : 'segments.sealed', of)}</span> `;
}
