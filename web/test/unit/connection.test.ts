/** The page's end of a connection to a broker. */

import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { RawConnection } from '../../src/internal/connection.js';
import { Engine } from '../../src/internal/engine.js';
import { port } from './port.js';

const KIB = 1024;

/** Number 5 of an engine that is the test. `sent`: since it was asked to listen. */
function connected() {
  const { near, sent, say } = port();
  const engine = new Engine(near, () => {});
  const connection = new RawConnection(engine, 5);
  expect(sent.splice(0)).toEqual([{ id: 1, call: 'listen', args: [5, 1024 * KIB] }]);
  const come = (bytes: Uint8Array) => say({ id: 1, bytes });
  return { engine, connection, sent, come, hangUp: () => say({ id: 1, value: undefined }) };
}

test.each([5, 'five', new Uint16Array(2), undefined])('a connection refuses %j, which is no bytes', given => {
  const { connection, sent } = connected();
  expect(() => connection.send(given as unknown as Uint8Array)).toThrow('a connection takes a Uint8Array');
  expect(sent).toEqual([]);
});

test('a connection takes bytes that were made in another frame', () => {
  const { connection, sent } = connected();
  connection.send(runInNewContext('Uint8Array.of(7)') as Uint8Array);
  expect(sent).toEqual([{ send: 5, bytes: Uint8Array.of(7) }]);
});

test('what came before the broker closed it is read, by a later loop too', async () => {
  const { connection, come, hangUp } = connected();
  for (const byte of [1, 2]) come(Uint8Array.of(byte));
  hangUp();
  const read = [];
  for await (const bytes of connection) {
    read.push(...bytes);
    break;
  }
  for await (const bytes of connection) read.push(...bytes);
  expect(read).toEqual([1, 2]);
});

test('there is room for more by what was read, not by what came', async () => {
  const { connection, sent, come } = connected();
  const reading = connection[Symbol.asyncIterator]();
  for (let piece = 0; piece < 5; piece++) come(new Uint8Array(200 * KIB));
  await reading.next();
  expect(sent).toEqual([]);
  for (let piece = 0; piece < 3; piece++) await reading.next();
  expect(sent).toMatchObject(Array(2).fill({ call: 'makeRoom', args: [5, 400 * KIB] }));
});

test('who has closed it reads nothing more', async () => {
  const { connection, come, hangUp } = connected();
  come(Uint8Array.of(1));
  connection.close();
  come(Uint8Array.of(2));
  const next = connection[Symbol.asyncIterator]().next();
  hangUp();
  expect(await next).toMatchObject({ done: true });
});

test('whoever waits is told that the cluster has ended', async () => {
  const { engine, connection } = connected();
  const waiting = [1, 2].map(() => connection[Symbol.asyncIterator]().next());
  engine.end({ reason: 'killed' });
  for (const next of waiting) await expect(next).rejects.toMatchObject({ code: 'closed' });
});
