/**
 * How the page keeps up in Chromium: from its first paint to a cluster that took a record, and what its main thread does
 * while the cluster takes many.
 *
 * Times are as a visitor waits for them. Beside them is what the processor gave: other programs on the machine lengthen the
 * one and not the other.
 */

import { test } from 'vitest';
import { PAGE } from '../browser/drive/built.js';
import { startChromium } from '../browser/drive/chromium.js';
import { firstLoad } from '../browser/drive/first-load.js';
import { serve, type StaticServer } from '../browser/drive/server.js';
import type { Tab } from '../browser/drive/tab.js';
import { SCREENS } from '../../src/internal/screen/screens.js';
import { percentile, recorded, type Spent } from './main-thread.js';

const ROUNDS = Number(process.env['OTTLA_BENCH_ROUNDS'] ?? 5);
const AIM_FIRST_LOAD_KILOBYTES = 120;
const AIM_RECORD_MS = 1_000;
const AIM_TASK_MS = 50;
const AIM_FRAME_MS = 4;

const PARTITIONS = 12;
const RECORDS_PER_SECOND = 1_000;
const SENDS_PER_SECOND = 10;
const SECONDS = 10;

function row(name: string, ...figures: string[]): void {
  console.log(`${`page ${name}`.padEnd(48)}  ${figures.join('  ')}`);
}

const aim = (value: number, most: number, unit: string) => `(aim ≤ ${most} ${unit}${value > most ? ': missed' : ''})`;

/** Milliseconds since the page was asked for. */
interface Opened {
  painted: number;
  running: number;
  kept: number;
}

/** Until the page's own cluster has acknowledged a record. */
async function opened(tab: Tab): Promise<Opened> {
  return tab.look<Opened>(`
    const cluster = await ottla.ready;
    const running = performance.now();
    if (!(await cluster.topics()).some(({ name }) => name === 'first')) await cluster.createTopic({ name: 'first' });
    await cluster.produce({ topic: 'first', partition: 0, records: [{ value: 'first' }] });
    const kept = performance.now();
    const [{ startTime: painted }] = performance.getEntriesByName('first-contentful-paint');
    return { painted, running, kept };`);
}

/** A browser that has never seen the page, and the same one when it comes back. */
async function firstVisits(server: StaticServer): Promise<void> {
  const visits: Record<'first visit' | 'next visit', Opened[]> = { 'first visit': [], 'next visit': [] };
  for (let round = 0; round < ROUNDS; round++) {
    const browser = await startChromium();
    const tab = await browser.tab();
    await tab.open(`${server.origin}/`);
    visits['first visit'].push(await opened(tab));
    await tab.driver.reload();
    visits['next visit'].push(await opened(tab));
    await browser.close();
  }
  for (const [visit, each] of Object.entries(visits)) {
    const middle = (of: (one: Opened) => number) => percentile(each.map(of), 0.5);
    const kept = middle(({ kept, painted }) => kept - painted);
    row(
      `${visit}, first paint to a kept record`,
      `${kept.toFixed(0)} ms ${aim(kept, AIM_RECORD_MS, 'ms')}`,
      `painted after ${middle(({ painted }) => painted).toFixed(0)} ms`,
      `cluster running after ${middle(({ running }) => running).toFixed(0)} ms`,
    );
  }
}

/** Sends through the package's producer, as a page's own code would, and says what was acknowledged in a second. */
const UNDER_LOAD = `
  const cluster = await ottla.ready;
  const producer = new cluster.client.Kafka().producer({ config: { 'linger.ms': '20' } });
  await producer.connect();
  let longTasks = 0;
  const observer = new PerformanceObserver(list => (longTasks += list.getEntries().length));
  observer.observe({ type: 'longtask' });
  const begun = performance.now();
  const sent = [];
  for (let send = 0; send < of.seconds * of.sends; send++) {
    const messages = Array.from({ length: of.records / of.sends }, (_, index) => ({
      partition: index % of.partitions,
      value: 'record ' + send + ' ' + index,
    }));
    sent.push(producer.send({ topic: 'load', messages }));
    await new Promise(later => setTimeout(later, begun + ((send + 1) * 1000) / of.sends - performance.now()));
  }
  const kept = (await Promise.all(sent)).flat().length;
  const rate = (kept * 1000) / (performance.now() - begun);
  observer.disconnect();
  await producer.disconnect();
  return { rate, longTasks };`;

async function underLoad(server: StaticServer): Promise<void> {
  const browser = await startChromium();
  const tab = await browser.tab();
  await tab.open(`${server.origin}/`);
  await tab.look(`await (await ottla.ready).createTopic({ name: 'load', partitions: of })`, PARTITIONS);
  const session = await browser.tools();
  for (const { id: screen } of SCREENS) {
    await tab.show(screen);
    let told = { rate: 0, longTasks: 0 };
    const { frames, tasks } = await recorded(session, async () => {
      const of = { seconds: SECONDS, sends: SENDS_PER_SECOND, records: RECORDS_PER_SECOND, partitions: PARTITIONS };
      told = await tab.look(UNDER_LOAD, of);
    });
    const often = (of: keyof Spent) => {
      const each = frames.map(frame => frame[of]);
      return percentile(each, 0.95);
    };
    const longest = (of: keyof Spent) => Math.max(...tasks.map(task => task[of]));
    row(
      `${screen} at ${told.rate.toFixed(0)} records/s`,
      `script ${often('wall').toFixed(1)} ms a frame at the 95th percentile ${aim(often('wall'), AIM_FRAME_MS, 'ms')}`,
      `${often('processor').toFixed(1)} ms of the processor’s`,
      `${told.longTasks} long tasks`,
      `the longest ${longest('wall').toFixed(0)} ms ${aim(longest('wall'), AIM_TASK_MS, 'ms')}`,
      `${longest('processor').toFixed(0)} ms of the processor’s`,
    );
  }
  await browser.close();
}

/** What a plain page takes here: figures of two machines can only be compared beside it. */
async function reference(): Promise<void> {
  const browser = await startChromium();
  const tab = await browser.tab();
  await tab.open('about:blank');
  const laidOut = await tab.look<number[]>(
    `
    return Array.from({ length: of }, () => {
      const boxes = Array.from({ length: 3_000 }, (_, index) => {
        const box = document.createElement('div');
        box.style.display = 'inline-block';
        box.textContent = 'box ' + index;
        return box;
      });
      document.body.replaceChildren(...boxes);
      const from = performance.now();
      document.body.getBoundingClientRect();
      return performance.now() - from;
    });`,
    ROUNDS,
  );
  row('for comparison', `3,000 plain boxes are laid out in ${percentile(laidOut, 0.5).toFixed(0)} ms`);
  await browser.close();
}

test('the page’s pace', async () => {
  const kilobytes = firstLoad().bytes / 1e3;
  row('first load', `${kilobytes.toFixed(0)} kB gzip ${aim(kilobytes, AIM_FIRST_LOAD_KILOBYTES, 'kB')}`);
  const server = await serve(PAGE);
  await reference();
  await firstVisits(server);
  await underLoad(server);
  await server.close();
});
