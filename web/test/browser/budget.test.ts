/**
 * What the built page weighs, held by `budget.json`: raised only in a commit that says why. `ottla_wasm` is the engine,
 * `ottla_lab` the Lab's, the first load the page and every script that it waits for, `home` what the Lab adds to it, `lessons`
 * what lessons do, with their words in both languages, and `re2` what the console's first expression does.
 */

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import budget from '../../budget.json' with { type: 'json' };
import { brotliWeight } from './drive/brotli.js';
import { PAGE } from './drive/built.js';
import { firstLoad } from './drive/first-load.js';

const ASSETS = join(PAGE, 'assets');
const WEIGH = {
  raw: (bytes: Buffer) => bytes.length,
  gzip: (bytes: Buffer) => gzipSync(bytes, { level: 9 }).length,
  brotli: brotliWeight,
};

/** The bundler puts a hash into each name. */
const built = readdirSync(ASSETS).map(file => ({ file, name: file.replace(/-[\w-]{8}\./, '.') }));

const { 'first load': _, rust, ...files } = budget;

/** The figures are of one compiler. Others make of the same source some hundredths more, or less (decision 38). */
const OTHER_RUST = 1.05;
const isSameRust = execFileSync('rustc', ['--version'], { encoding: 'utf8' }).startsWith(`rustc ${rust}.`);

test('the first load keeps its budget', () => {
  const { bytes, scripts } = firstLoad();
  console.log(`first load: ${bytes} bytes gzip, ${scripts} scripts`);
  expect(scripts).toBeGreaterThan(0);
  expect(bytes).toBeLessThanOrEqual(budget['first load'].gzip);
});

test.each(Object.entries(files))('%s keeps its budget', (name, most) => {
  const found = built.filter(built => built.name === name);
  expect(found).toHaveLength(1);
  const bytes = readFileSync(join(ASSETS, found[0]!.file));
  const leeway = name.endsWith('.wasm') && !isSameRust ? OTHER_RUST : 1;
  for (const [kind, bytesMax] of Object.entries(most)) {
    const weight = WEIGH[kind as keyof typeof WEIGH](bytes);
    console.log(`${name}: ${weight} bytes ${kind}`);
    expect(weight, kind).toBeLessThanOrEqual(bytesMax * leeway);
  }
});

test('every module has a budget', () => {
  const modules = built.filter(({ name }) => name.endsWith('.wasm'));
  expect(Object.keys(budget)).toEqual(expect.arrayContaining(modules.map(({ name }) => name)));
});

test('no module names a folder of whoever built it', () => {
  for (const { file } of built.filter(({ name }) => name.endsWith('.wasm'))) {
    const text = readFileSync(join(ASSETS, file), 'latin1');
    expect(text.match(/[\\/](registry[\\/]src|toolchains)[\\/].{40}/)?.[0], file).toBeUndefined();
  }
});
