/** An engine for a page, which knows where the Worker's script is. */

import { OttlaError } from '../public/error.js';
import type { LabOptions } from '../public/lab-types.js';
import type { ClusterOptions } from '../public/types.js';
import { Engine } from './engine.js';
import type { ToEngine } from './protocol.js';
import workerUrl from './worker.ts?worker&url';

/** The package's own module of live clusters, compiled: whoever starts a cluster for each test waits for that once. */
let compiled: unknown;

/** What `open` makes in an engine of its own. The engine ends where that fails, or is called off. */
export async function inNewEngine<T>(
  module: 'live' | 'lab',
  { wasm, signal }: ClusterOptions | LabOptions,
  open: (engine: Engine) => Promise<T>,
): Promise<T> {
  if (signal?.aborted) throw new OttlaError('aborted');
  const engine = await startEngine(module, wasm);
  const abort = () => engine.end({ reason: 'killed' }, new OttlaError('aborted'));
  signal?.addEventListener('abort', abort, { once: true });
  try {
    if (signal?.aborted) throw new OttlaError('aborted');
    return await open(engine);
  } catch (error) {
    engine.end({ reason: 'stopped' });
    throw signal?.aborted ? new OttlaError('aborted') : error;
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

/** An engine that has its module: of live clusters, or of labs. In this thread where no Worker can be had. */
async function startEngine(module: 'live' | 'lab', wasm?: ClusterOptions['wasm']): Promise<Engine> {
  const worker = await Engine.inWorker(workerUrl, 'ottla');
  const engine = worker ?? (await here());
  if (worker && module === 'live' && wasm === undefined) {
    await engine.load(module, compiled);
    compiled = engine.compiled;
  } else await engine.load(module, wasm instanceof URL ? wasm.href : wasm);
  return engine;
}

async function here(): Promise<Engine> {
  const { port1, port2 } = new MessageChannel();
  const { serve } = await import('./serve.js').catch((why: Error) => {
    throw new OttlaError('no-engine', why.message);
  });
  serve(port2);
  port2.start();
  port1.start();
  return new Engine(port1, () => port1.postMessage({ kill: true } satisfies ToEngine));
}
