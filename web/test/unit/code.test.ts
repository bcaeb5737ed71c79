import { format } from 'node:util';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { fromVisitor, SAID_MAX, UNDERWAY_MAX } from '../../src/internal/code/messages.js';
import { Program } from '../../src/internal/code/program.js';
import { consoleOf } from '../../src/internal/code/visitor/console.js';
import { lineOf } from '../../src/internal/code/visitor/fault.js';
import { withImportsAt } from '../../src/internal/code/visitor/imports.js';
import { inspect } from '../../src/internal/code/visitor/inspect.js';
import { HELD_MAX, Output } from '../../src/internal/code/visitor/output.js';
import { FakeCluster } from '../fake.js';

describe('values are shown as Node shows them', () => {
  test.each<[unknown, string]>([
    ['as it is', 'as it is'],
    [['a', 1n, null, undefined], "[ 'a', 1n, null, undefined ]"],
    [{ 'a-b': true, f() {} }, "{ 'a-b': true, f: [Function: f] }"],
    [new Map([['k', new Set([1])]]), "Map(1) { 'k' => Set(1) { 1 } }"],
    [new Uint8Array([72, 105]), '<Buffer 48 69>'],
    [new RangeError('far'), 'RangeError: far'],
    [[new Error('in')], '[ [Error: in] ]'],
    [{}, '{}'],
  ])('%o', (value, text) => expect(inspect(value)).toBe(text));

  test('an error with those that it stands for, each once', () => {
    const cause = new AggregateError([new RangeError('far'), new Error('wide')], 'some');
    expect(inspect(new Error('failed', { cause }))).toBe(
      'Error: failed\n  AggregateError: some\n    RangeError: far\n    Error: wide',
    );
    const own = new Error('own');
    expect(inspect(Object.assign(own, { cause: own }))).toBe('Error: own');
  });

  test('long ones over several lines', () => {
    const name = 'n'.repeat(40);
    expect(inspect([{ name }, { name }])).toBe(`[\n  { name: '${name}' },\n  { name: '${name}' }\n]`);
  });

  test('what holds itself, or throws, has an end', () => {
    const own: Record<string, unknown> = {};
    for (let at = 0; at < 100; at++) own[`f${at}`] = own;
    expect(inspect(own).length).toBeLessThan(1_000_000);
    expect(
      inspect({
        inner: Object.defineProperty({}, 'bad', { enumerable: true, get: () => own['f0']!['x' as never]['y'] }),
      }),
    ).toBe('{ inner: [TypeError] }');
  });
});

describe('the console', () => {
  function saidBy(code: (console: ReturnType<typeof consoleOf>) => void): string[] {
    const said: string[] = [];
    code(consoleOf((kind, text) => said.push(`${kind} ${text}`)));
    return said;
  }

  test.each<unknown[]>([
    ['%s has %d', 'tea', '3', { more: 1 }],
    ['%s %s %s %s', null, 1n, { a: 1 }, [1]],
    ['%i %f %d %d', '2.5 kg', '2.5 kg', 'kg', 7n],
    ['%j %j %o %O', { a: 'b' }, undefined, { a: 1 }, [1]],
    ['%cred', 'color: red'],
    ['%x %%s %s %s %', '%d $&'],
    ['100%%'],
    [1, '%s', 2],
    [],
  ])('fills in as Node does: %j', (...what) =>
    expect(saidBy(({ log }) => log(...what))).toEqual([`out ${format(...what)}`]),
  );

  test('takes a Buffer for its text, and shows what does not fit its place', () => {
    expect(saidBy(({ warn }) => warn('%s %j', Buffer.from('tea'), [1n]))).toEqual(['err tea [ 1n ]']);
  });

  test('tells of assertions that fail, and goes on', () => {
    const said = saidBy(({ assert }) => {
      assert(true, 'holds');
      assert(0);
      assert(false, '%d left', 2);
    });
    expect(said).toEqual(['err Assertion failed', 'err Assertion failed: 2 left']);
  });

  test('takes the time of each label', () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const said = saidBy(({ time, timeLog, timeEnd }) => {
      time();
      vi.advanceTimersByTime(1_500);
      time();
      time('send');
      vi.advanceTimersByTime(12);
      timeLog('send', 'so far');
      timeEnd();
      timeEnd();
    });
    expect(said).toEqual([
      "err Warning: Label 'default' already exists for console.time()",
      'out send: 12ms so far',
      'out default: 1.512s',
      "err Warning: No such label 'default' for console.timeEnd()",
    ]);
  });
});

describe('the library’s name', () => {
  test.each([
    `import { Kafka } from 'kafkajs';`,
    `import"kafkajs"`,
    `export * from /* it */\n'kafkajs'`,
    'await import(`kafkajs`)',
    '`${await import("kafkajs")}`',
    `/'/.test(''); import all from 'kafkajs'`,
    `import all from 'kafkajs'; const = {'`,
  ])('becomes its address in %j', source =>
    expect(withImportsAt(source, 'kafkajs', 'blob:1')).toBe(source.replace(/.kafkajs./, '"blob:1"')),
  );

  test.each([
    `console.log("from 'kafkajs'")`,
    "`\nimport { Kafka } from 'kafkajs'`",
    `// from 'kafkajs'`,
    `/* import('kafkajs') */`,
    `/from 'kafkajs'/`,
    `Buffer.from('kafkajs')`,
    `loader.import('kafkajs')`,
  ])('stays in %j', source => expect(withImportsAt(source, 'kafkajs', 'blob:1')).toBe(source));
});

test('an error’s line is that of the visitor’s module, however deep it was thrown', () => {
  const address = 'blob:null/1';
  const event = (more: object) => ({ filename: 'a.js', lineno: 9, ...more }) as ErrorEvent;
  const deep = Object.assign(new Error('deep'), { stack: `Error: deep\n at a.js:1:2\n at async ${address}:12:3` });
  expect(lineOf(event({ filename: address }), address)).toBe(9);
  expect(lineOf(event({ error: deep }), address)).toBe(12);
  expect(lineOf(event({ error: 'text' }), address)).toBeUndefined();
});

test('the page takes only what is a message, and no more of it than it can show', () => {
  for (const none of [null, 1, {}, { said: { kind: 'html', text: '' } }, { said: { kind: 'out' } }, { ended: 'well' }])
    expect(fromVisitor(none)).toBeUndefined();
  const long = fromVisitor({ said: { kind: 'out', text: 'x'.repeat(SAID_MAX + 1), line: 'one' } });
  expect(long).toEqual({ said: { kind: 'out', text: 'x'.repeat(SAID_MAX) } });
});

test('the error that ends it is told, though lines before it were left out', () => {
  const told: unknown[] = [];
  vi.stubGlobal('postMessage', (message: unknown) => told.push(message));
  vi.stubGlobal('console', {});
  onTestFinished(() => void vi.unstubAllGlobals());
  const output = new Output();
  for (let line = 0; line < UNDERWAY_MAX + HELD_MAX + 7; line++) console.log(line);
  const said = { kind: 'fault', text: 'Error: at last', line: 2 } as const;
  output.say(said);
  output.end('failed');
  expect(told[UNDERWAY_MAX]).toEqual({ leftOut: 7 });
  expect(told.slice(UNDERWAY_MAX + 1 + HELD_MAX)).toEqual([{ said }, { ended: 'failed' }]);
});

test.each(['ends', 'goes on'])('the last lines of a flood are told when the code %s', how => {
  const told: unknown[] = [];
  vi.stubGlobal('postMessage', (message: unknown) => told.push(message));
  vi.stubGlobal('console', {});
  onTestFinished(() => void vi.unstubAllGlobals());
  const output = new Output();
  for (let line = 0; line < 10 * UNDERWAY_MAX; line++) console.log(line);
  console.log('the sum');
  if (how === 'ends') output.end('done');
  else output.shown(UNDERWAY_MAX);
  expect(told).toContainEqual({ said: { kind: 'out', text: 'the sum' } });
  expect(told.length).toBeLessThan(2 * UNDERWAY_MAX);
});

test('of a text of many lines no more are taken than are kept', () => {
  const worker = Object.assign(new EventTarget(), { postMessage() {}, terminate() {} });
  vi.stubGlobal('Worker', function () {
    return worker;
  });
  onTestFinished(() => void vi.unstubAllGlobals());
  const program = new Program(new FakeCluster());
  program.run('');
  const text = `${'\n'.repeat(9_000)}last`;
  worker.dispatchEvent(new MessageEvent('message', { data: { said: { kind: 'out', text } } }));
  expect(program.said.entries).toHaveLength(500);
  expect(program.said.entries.at(-1)).toEqual({ kind: 'out', text: 'last', number: 501 });
  program.stop();
});
