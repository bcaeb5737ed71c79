/**
 * The Worker in which a visitor's own code runs: a module, with kafkajs as it is published and a console.
 *
 * A Worker's security policy is not its page's but what its own file was served with, and `headers.json` gives this one
 * leave to load modules from text. The page has no such leave.
 */

import type { ToVisitor } from './messages.js';
import { Aliveness } from './visitor/aliveness.js';
import { beAlone } from './visitor/alone.js';
import { lineOf } from './visitor/fault.js';
import { inspect } from './visitor/inspect.js';
import { Library, moduleOf } from './visitor/library.js';
import { Output } from './visitor/output.js';
import { beProcess } from './visitor/process.js';

beAlone();
const output = new Output();
const alive = new Aliveness(() => output.end('done'));
const library = new Library(alive);
beProcess(how => output.end(how));
let address = '';

async function run(source: string): Promise<void> {
  alive.keep(run);
  address = moduleOf(library.linked(source));
  try {
    await import(/* @vite-ignore */ address);
  } catch (error) {
    reportError(error);
  }
  alive.letGo(run);
}

// As in Node, what nobody catches is the end.
addEventListener('error', event => {
  event.preventDefault();
  const line = lineOf(event, address);
  output.say({ kind: 'fault', text: inspect(event.error ?? event.message), ...(line ? { line } : {}) });
  output.end('failed');
});
addEventListener('unhandledrejection', event => {
  event.preventDefault();
  reportError(event.reason);
});
addEventListener('message', ({ data }: MessageEvent<ToVisitor>) => {
  if ('source' in data) void run(data.source);
  else output.shown(data.shown);
});
