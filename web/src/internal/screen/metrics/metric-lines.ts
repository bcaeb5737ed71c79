/** Each metric as lines over the last minutes, one for each broker, with a table beside that says the same. */

import { html, nothing, svg } from 'lit';
import type { Changing } from '../../changing.js';
import { clock, number, size } from '../../format.js';
import { numberFormat, text } from '../../locale.js';
import { Part } from '../part.js';
import { MEASURES } from './measures.js';
import { MINUTES, type Metering, type Sample } from './metering.js';

const [WIDTH, HEIGHT] = [300, 60];
/** Those of a minute: a line that has just begun grows into its room. */
const SAMPLES_LEAST = 30;
/** Rows of a table: every so many samples one. */
const ROW_EVERY = 15;

type Measure = (typeof MEASURES)[number];

export class MetricLines extends Part {
  static override properties = { metering: { attribute: false } };
  declare metering: Metering;

  protected override sources(): Changing[] {
    return [this.metering];
  }

  override render() {
    const { samples } = this.metering;
    const brokers = [...(samples.at(-1)?.values.keys() ?? [])];
    if (brokers.length === 0) return html`<p class="empty">${text('metrics.soon')}</p>`;
    return html`
      <ul class="metric-legend" aria-label=${text('metrics.brokers')}>
        ${brokers.map(
          broker =>
            html`<li>
              <svg viewBox="0 0 30 8" aria-hidden="true"><path class="line" data-broker=${broker} d="M0 4H30" /></svg>
              ${text('metrics.broker', { broker })}
            </li>`,
        )}
      </ul>
      <div class="metrics">${MEASURES.map((measure, at) => this.#metric(measure, at, samples, brokers))}</div>
    `;
  }

  #metric(measure: Measure, at: number, samples: readonly Sample[], brokers: number[]) {
    const values = samples.map(({ values }) => brokers.map(broker => values.get(broker)?.[at]));
    const most = Math.max(...values.flat().map(value => value ?? 0));
    const now = values.at(-1)!;
    return html`<section class="card metric" aria-labelledby="metric-${measure.id}">
      <h3 id="metric-${measure.id}">
        <code>${measure.name.split(/(?<=[:,=])/).map(part => html`${part}<wbr />`)}</code>
      </h3>
      <p class="quiet-words">${text(`metrics.${measure.id}`)}</p>
      <svg class="metric-lines" viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
        ${brokers.map((broker, of) =>
          line(
            broker,
            values.map(row => row[of]),
            most,
          ),
        )}
      </svg>
      <p class="metric-now">
        <code>${measure.attribute}</code>
        ${most > 0 ? html`<span class="quiet-words">${text('metrics.most', { most: shown(measure, most) })}</span>` : nothing}
        ${brokers.map((broker, of) => html`<span>${text('metrics.broker', { broker })}${text('list.colon')}<strong>${shown(measure, now[of])}</strong></span>`)}
      </p>
      <details>
        <summary>${text('metrics.table', { minutes: MINUTES })}</summary>
        <div class="scroll" tabindex="0" role="group" aria-labelledby="metric-${measure.id}">
          <table>
            <thead>
              <tr>
                <th scope="col">${text('metrics.time')}</th>
                ${brokers.map(broker => html`<th scope="col">${text('metrics.broker', { broker })}</th>`)}
              </tr>
            </thead>
            <tbody>
              ${samples.map((sample, row) =>
                (samples.length - 1 - row) % ROW_EVERY === 0
                  ? html`<tr>
                      <th scope="row">${clock(sample.at).slice(0, -4)}</th>
                      ${brokers.map((_, of) => html`<td>${shown(measure, values[row]![of])}</td>`)}
                    </tr>`
                  : nothing,
              )}
            </tbody>
          </table>
        </div>
      </details>
    </section>`;
  }
}

/** Broken where nothing is known. */
function line(broker: number, values: (number | undefined)[], most: number) {
  const room = Math.max(values.length, SAMPLES_LEAST);
  let isOn = false;
  const path = values.map((value, at) => {
    if (value === undefined) {
      isOn = false;
      return '';
    }
    const x = WIDTH - ((values.length - 1 - at) * WIDTH) / (room - 1);
    const y = HEIGHT - 3 - (most === 0 ? 0 : (value / most) * (HEIGHT - 6));
    const step = `${isOn ? 'L' : 'M'}${x.toFixed(1)} ${y.toFixed(1)}`;
    isOn = true;
    return step;
  });
  return svg`<path class="line" data-broker=${broker} d=${path.join('')} />`;
}

function shown({ unit }: Measure, value: number | undefined): string {
  if (value === undefined) return '–';
  if (unit === 'bytes') return size(value);
  if (unit === 'millis') return `${numberFormat(0, 1).format(value)} ms`;
  return Number.isInteger(value) ? number(value) : numberFormat(0, 1).format(value);
}
