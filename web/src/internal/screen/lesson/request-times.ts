/** Where each request spent its time, by the names of Kafka's metrics. */

import { html } from 'lit';
import { apiName } from '../../apis.js';
import { numberFormat, text } from '../../locale.js';
import { emptyModel, fold, stageTimes, type Request, type Stage } from '../../model.js';
import type { LabEvent } from '../../../public/lab-types.js';
import type { TraceEvent } from '../../../public/types.js';
import { CoursePart } from './course-part.js';

const SHOWN = 8;
/** What clients ask before they get to their business. */
const ROUTINE = ['ApiVersions', 'Metadata', 'InitProducerId', 'CreateTopics'];

/** `kafka.network:type=RequestMetrics,name=…`, and the stations that each of them sums up. */
const METRICS: Record<string, readonly Stage[]> = {
  RequestQueueTimeMs: ['request-queue'],
  LocalTimeMs: ['handler', 'log'],
  RemoteTimeMs: ['purgatory'],
  ResponseQueueTimeMs: ['response-queue'],
  ResponseSendTimeMs: ['sender'],
};

export class RequestTimes extends CoursePart {
  override render() {
    const { traced, lesson } = this.course;
    const requests = requestsOf(traced.filter(({ at }) => at >= lesson.from * 1_000_000)).slice(-SHOWN);
    return html`
      <section class="card request-times" aria-labelledby="times-title">
        <h2 id="times-title">${text('lesson.times')}</h2>
        <div class="scroll" tabindex="0" role="group" aria-labelledby="times-title">
          <table>
            <thead>
              <tr>
                <th scope="col">${text('lesson.request')}</th>
                ${Object.keys(METRICS).map(name => html`<th scope="col"><code>${name}</code></th>`)}
              </tr>
            </thead>
            <tbody>
              ${requests.map(request => row(request))}
            </tbody>
          </table>
        </div>
        ${requests.length === 0 ? html`<p class="empty">${text('lesson.times.none')}</p>` : ''}
      </section>
    `;
  }
}

function row(request: Request) {
  const times = stageTimes(request);
  const sums = Object.values(METRICS).map(stages => stages.reduce((sum, stage) => sum + (times[stage] ?? 0), 0));
  const longest = Math.max(...sums);
  return html`<tr>
    <th scope="row">${apiName(request.apiKey)}</th>
    ${sums.map(
      sum => html`<td data-longest=${sum === longest && sum > 0 ? 'yes' : 'no'}>
        ${numberFormat(0, 1).format(sum / 1_000)} ms
        <svg class="bar" viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden="true" focusable="false">
          <rect x=${100 - share(sum, longest)} width=${share(sum, longest)} height="4"></rect>
        </svg>
      </td>`,
    )}
  </tr>`;
}

/** In percent. */
function share(sum: number, longest: number): number {
  return (100 * sum) / (longest || 1);
}

function requestsOf(events: readonly LabEvent[]): Request[] {
  const traced = events.map((event): TraceEvent => ({ ...event, node: event.index, number: BigInt(event.number) }));
  const { requests } = fold(emptyModel(), { events: traced, missed: 0n, next: 0n, began: 0 });
  return [...requests.values()].filter(({ apiKey, sent }) => sent !== undefined && !ROUTINE.includes(apiName(apiKey)));
}
