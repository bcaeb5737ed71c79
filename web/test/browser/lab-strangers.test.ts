/**
 * What strangers hand the Lab: broken scenario files and broken links are opened or refused with a reason, shown as text,
 * and the page lives on.
 */

import { deflateRawSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { writeLink } from '../../src/internal/link.js';
import { plainText } from '../../src/internal/visible.js';
import { mutated, scenarios } from '../mutations.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import type { Browser } from './drive/chromium.js';
import { serve, type StaticServer } from './drive/server.js';
import { sharedBrowser } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { OPEN_ALL, WEIGHING, type Tally } from './page/strangers.js';

const FILES = 1_000;
/** How long the world of each file goes on: half a minute for all of them, since two thirds are refused. */
const BUDGET_MS = 20;
const MEMORY_MAX = 64 << 20;
const SCENARIOS = scenarios();

const HAND_MADE = [
  '',
  '\n',
  'ottla 1',
  'ottla 1\r\nseed 3\r\n',
  'ottla 1\ntopics <img/src=x/onerror=window.hit=1>\n',
  'ottla 1\ncreate topic "\u202e\u0007<script>window.hit=1</script>"\n',
  `ottla 1\n${'#'.repeat(70_000)}\n`,
].map(text => Buffer.from(text));
HAND_MADE.push(Buffer.from([0xff, 0xfe, 0x6f, 0x00]), Buffer.alloc(3 << 20));

/** What hides, or moves what stands beside it. */
const INVISIBLE = /[\u0000-\u0008\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/;

interface Shown {
  refused?: string;
  script?: string;
  /** Elements that came out of somebody's text, and what they did. */
  acted: number;
}

describe.each(BROWSERS)('in %s', (browserName, start) => {
  let server: StaticServer;
  let browser: Browser;
  let tab: Tab;

  beforeAll(async () => void (server = await serve(PAGE, { inWorker: WEIGHING, isCached: true })));
  afterAll(() => server.close());
  sharedBrowser(start, async shared => void (browser = shared));
  beforeEach(async () => {
    tab = await browser.tab();
    await tab.open(`${server.origin}/#lab`);
    await tab.has('#open-title');
    await tab.choose('#language', 'en');
  });

  test('a thousand mutated files are opened or refused with their line', async () => {
    const texts = Array.from({ length: FILES }, (_, seed) => mutated(SCENARIOS, seed).toString());
    const begun = Date.now();
    const tally = await tab.look<Tally>(`return (${OPEN_ALL})(ottla, ...of)`, [texts, BUDGET_MS]);
    console.log(`${browserName}: ${Date.now() - begun} ms,`, JSON.stringify(tally));
    expect(tally.problems).toEqual([]);
    expect(tally.opened + tally.refused).toBe(FILES);
    expect(Math.min(tally.opened, tally.refused)).toBeGreaterThan(FILES / 10);
    expect(tally.memoryBytes).toBeLessThan(MEMORY_MAX);
    expect(new Set(tally.digests).size).toBe(1);
    expect(tab.errors).toEqual([]);
  });

  /** Does what opens something, and gives what the page shows once it has made up its mind. */
  async function shownAfter(what: 'openFile' | 'openAddress', act: string, of: unknown): Promise<Shown> {
    const shown = await tab.look<Shown>(
      `const { lab } = root.querySelector('ottla-open-form');
       const open = lab[${JSON.stringify(what)}];
       const opened = new Promise(done => {
         lab[${JSON.stringify(what)}] = async (...given) => {
           await open.apply(lab, given);
           // Behind what is drawn.
           setTimeout(done);
         };
       });
       ${act}
       await opened;
       delete lab[${JSON.stringify(what)}];
       const words = selector => root.querySelector(selector)?.textContent.replaceAll(/\\s+/g, ' ').trim();
       return {
         refused: words('#open-failure'),
         script: root.querySelector('.script')?.textContent,
         acted: (window.hit ?? 0) + root.querySelectorAll('main :is(img, script, iframe, [onerror], [onload])').length,
       };`,
      of,
    );
    expect(shown.acted).toBe(0);
    expect(`${shown.refused}`).not.toMatch(INVISIBLE);
    return shown;
  }

  test('a file that is dropped is shown as it is, or its line and what is wrong with it', async () => {
    const files = [...HAND_MADE, ...Array.from({ length: 16 }, (_, seed) => mutated(SCENARIOS, FILES + seed))];
    const seen = { opened: 0, refused: 0 };
    for (const file of files) {
      const { refused, script } = await shownAfter(
        'openFile',
        `const files = new DataTransfer();
         files.items.add(new File([Uint8Array.from(atob(of), letter => letter.charCodeAt(0))], 'world.txt'));
         window.dispatchEvent(new DragEvent('drop', { dataTransfer: files, bubbles: true, cancelable: true }));`,
        file.toString('base64'),
      );
      if (refused === undefined)
        expect(script).toBe(
          file
            .toString()
            .replaceAll('\r\n', '\n')
            .split('\n')
            .map(line => plainText(line))
            .join('\n'),
        );
      else expect(refused).toMatch(/Line \d+: \S|This file is damaged|larger than 2 MiB/);
      seen[refused === undefined ? 'opened' : 'refused']++;
    }
    expect(Math.min(seen.opened, seen.refused)).toBeGreaterThan(2);
    expect(tab.errors).toEqual([]);
  });

  test('bad links are refused with a reason, and what was open stays open', async () => {
    const good = await writeLink('ottla 1\nseed 42\n');
    await tab.look('location.hash = of', good);
    await tab.has('.lab-state', 'Seed 42');
    for (const [link, reason] of await badLinks(good)) {
      const { refused, script } = await shownAfter('openAddress', 'location.hash = of;', link);
      expect([link.slice(0, 60), refused, script]).toEqual([
        link.slice(0, 60),
        expect.stringContaining(reason),
        'ottla 1\nseed 42\n',
      ]);
    }
    await tab.click('#transport-step');
    await tab.has('#step', '1');
    expect(tab.errors).toEqual([]);
  });
});

const [DAMAGED, LATER, LARGE] = ['damaged or was cut short', 'made by a later version', 'larger than 64 KiB'] as const;

async function badLinks(good: string): Promise<[link: string, reason: string][]> {
  const packed = (bytes: Uint8Array) => `#s=1.${deflateRawSync(bytes).toString('base64url')}`;
  const text = async (words: string, line: string): Promise<[string, string]> => [await writeLink(words), line];
  return [
    ...Array.from({ length: good.length - 4 }, (_, cut): [string, string] => [good.slice(0, 4 + cut), DAMAGED]),
    ...['.', '=', '%20', '%', '&t=1', '#s=1.AAAA', '\u202e', '<img src=x onerror=window.hit=1>', '/..', '?x=1'].map(
      (more): [string, string] => [good + more, DAMAGED],
    ),
    ...['0', '01', '-1', 'x', '__proto__', '1e3', '9999999'].map((version): [string, string] => [
      good.replace('=1.', `=${version}.`),
      DAMAGED,
    ]),
    ...['2', '10', '999999'].map((version): [string, string] => [good.replace('=1.', `=${version}.`), LATER]),
    [packed(Uint8Array.of(0xc3, 0x28)), DAMAGED],
    [packed(Buffer.alloc(64 << 20)), LARGE],
    [`#s=1.${'A'.repeat(100_000)}`, LARGE],
    await text('', 'Line 1: '),
    await text('ottla 2\n', 'Line 1: this engine reads version 1'),
    await text('ottla 1\nseed 1\nbrokers 99999999999999999999\n', 'Line 3: '),
    await text('ottla 1\n<img/src=x/onerror=window.hit=1> 1\n', 'Line 2: nobody knows how to `<img/src=x/onerror'),
    await text('ottla 1\n\u202eliam\u0000 1\n', 'Line 2: nobody knows how to `\\u{202e}liam'),
  ];
}
