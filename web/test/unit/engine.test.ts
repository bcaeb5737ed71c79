/** What the near end of an engine does with the other Workers that the engine asks for. */

import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BrokerWorkers } from '../../src/internal/broker-workers.js';
import { RawConnection } from '../../src/internal/connection.js';
import { Engine } from '../../src/internal/engine.js';
import { fromEngine, toEngine, type FromEngine, type Port, type ToEngine } from '../../src/internal/protocol.js';

/** A port whose other end is the test. */
function port() {
  const sent: ToEngine[] = [];
  const listeners: ((event: MessageEvent) => void)[] = [];
  const near: Port = {
    postMessage: message => void sent.push(message as ToEngine),
    addEventListener: (_, listener) => void listeners.push(listener),
  };
  const say = (data: FromEngine) => listeners.forEach(listener => listener({ data } as MessageEvent));
  return { near, sent, say };
}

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

test.each([5, 'five', new Uint16Array(2), undefined])('a connection refuses %j, which is no bytes', given => {
  const { near, sent } = port();
  const connection = new RawConnection(new Engine(near, () => {}), 5);
  expect(() => connection.send(given as unknown as Uint8Array)).toThrow('a connection takes a Uint8Array');
  expect(sent).toEqual([]);
});

test('a connection takes bytes that were made in another frame', () => {
  const { near, sent } = port();
  new RawConnection(new Engine(near, () => {}), 5).send(runInNewContext('Uint8Array.of(7)') as Uint8Array);
  expect(sent).toEqual([{ send: 5, bytes: Uint8Array.of(7) }]);
});
