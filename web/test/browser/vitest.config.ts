import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { IS_PLAIN } from './drive/effort.js';
import { inTurn, SMOKE, WITH_FIREFOX } from './drive/turns.js';

const HERE = new URL('.', import.meta.url);
const ENDING = '.test.ts';
const ALL = readdirSync(HERE)
  .filter(file => file.endsWith(ENDING))
  .map(file => file.slice(0, -ENDING.length));

/** The others name Chromium, or need no browser. */
const isForEach = (name: string) => readFileSync(new URL(name + ENDING, HERE), 'utf8').includes('.each(BROWSERS)');

function chosen(browser: string | undefined): string[] {
  if (browser === 'chromium') return ALL.filter(name => !WITH_FIREFOX.includes(name));
  if (browser === 'firefox') return [...WITH_FIREFOX, ...(IS_PLAIN ? SMOKE : ALL.filter(isForEach))];
  return ALL;
}

/** A browser waits for elections and time-outs half of its time: so two files at once. */
export default defineConfig({
  root: fileURLToPath(new URL('../..', HERE)),
  test: {
    include: inTurn(chosen(process.env['OTTLA_BROWSER']), process.env['OTTLA_TURN']).map(
      name => `test/browser/${name}${ENDING}`,
    ),
    globalSetup: ['test/browser/drive/built.ts'],
    environment: 'node',
    maxWorkers: 2,
    // Loading the two drivers anew would take each file a second or two, and browsers could not go on.
    isolate: false,
    expect: { poll: { timeout: 60_000 } },
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
});
