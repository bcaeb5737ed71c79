/** What the near end of an engine does with the other Workers that the engine asks for. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { BrokerWorkers } from '../../src/internal/broker-workers.js';
import { Engine } from '../../src/internal/engine.js';
import { fromEngine, toEngine, type FromEngine } from '../../src/internal/protocol.js';
import { port } from './port.js';

test('an engine beside its page is told that there is no Worker for it', async () => {
  const { near, sent, say } = port();
  new Engine(near, () => {});
  say({ launch: 7 });
  await expect.poll(() => sent).toEqual([{ launched: 7 }]);
});

/** Asks for an engine in a Worker that says nothing by itself. No time passes but what a test lets pass. */
function starting() {
  const worker = Object.assign(new EventTarget(), { terminate: vi.fn() });
  vi.useFakeTimers();
  vi.stubGlobal('Worker', function () {
    return worker;
  });
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());
  return { worker, engine: Engine.inWorker('worker.js', 'some') };
}

test('a Worker that never says hello is ended', async () => {
  const { worker, engine } = starting();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await engine).toBeUndefined();
  expect(worker.terminate).toHaveBeenCalledOnce();
});

test('a Worker is not given up because its browser stood still', async () => {
  const { worker, engine } = starting();
  // Nothing runs between these timers.
  vi.advanceTimersByTime(60_000);
  await vi.advanceTimersByTimeAsync(0);
  worker.dispatchEvent(new MessageEvent('message', { data: { hello: true } }));
  expect(await engine).toBeInstanceOf(Engine);
});

test('a cluster without Workers runs where it is', async () => {
  const workers = new BrokerWorkers(message => {
    if ('launch' in message) queueMicrotask(() => workers.launched(message.launch, undefined));
  });
  expect(await workers.of({})).toBeUndefined();
});

test('a broker whose Worker has ended answers no more, and its Worker is ended once', async () => {
  const told: FromEngine[] = [];
  const { port1, port2 } = new MessageChannel();
  const workers = new BrokerWorkers(message => {
    told.push(message);
    if ('launch' in message) queueMicrotask(() => workers.launched(message.launch, port1));
  });
  port2.addEventListener('message', ({ data }) => port2.postMessage({ id: data.id, value: null }), { once: true });
  port2.start();
  const launching = await workers.of({});
  const broker = await launching!.launch('here', new MessageChannel().port1, () => {});
  const asked = broker.ask('anything');
  workers.launched(1, undefined);
  await expect(asked).rejects.toMatchObject({ code: 'closed' });
  broker.end();
  expect(told.filter(message => 'terminate' in message)).toEqual([{ terminate: 1 }]);
  port2.close();
});

test('a launch is not mistaken for an answer', () => {
  expect(fromEngine({ launch: 1, id: 3, value: 4 })).toEqual({ launch: 1 });
  expect(fromEngine({ launch: '1' })).toBeUndefined();
});

test('of a view only what it shows goes to a connection', () => {
  const { near, sent } = port();
  const all = Uint8Array.of(1, 2, 3, 4);
  new Engine(near, () => {}).write(5, Buffer.from(all.buffer, 1, 2));
  expect(sent.map(toEngine)).toEqual([{ send: 5, bytes: Uint8Array.of(2, 3) }]);
  expect((sent[0] as { bytes: Uint8Array }).bytes.buffer.byteLength).toBe(2);
});
