/** No function is longer than those of the Rust code may be, counted as there (tests/tests/tidy/sizes.rs). */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
// TypeScript's own parser is in its compiler's process, behind an API that it calls unstable.
import { parseSync, Visitor, type ESTree } from 'vite';
import { expect, test } from 'vitest';

const WEB = join(import.meta.dirname, '../..');
const LINES_MAX = 70;

/** `describe`, `describe.each(…)` and so on. */
function isDescribe(callee: ESTree.Expression): boolean {
  if (callee.type === 'CallExpression') return isDescribe(callee.callee);
  if (callee.type === 'MemberExpression') return isDescribe(callee.object);
  return callee.type === 'Identifier' && callee.name === 'describe';
}

function tooLong(path: string, source: string): string[] {
  const { program, errors } = parseSync(path, source);
  const found = errors.map(({ message }) => `${path}: ${message}`);
  const lineOf = (at: number) => source.slice(0, at).split('\n').length;
  /** They are lists of tests, as a module of tests is in Rust. */
  const suites = new Set<ESTree.Span>();
  const measure = (node: ESTree.Span) => {
    const lines = source.slice(node.start, node.end).split('\n').length;
    if (lines > LINES_MAX && !suites.has(node))
      found.push(`${path}:${lineOf(node.start)}: ${lines} lines, ${LINES_MAX} are the most: name its parts`);
  };
  new Visitor({
    CallExpression: call => {
      if (isDescribe(call.callee)) for (const argument of call.arguments) suites.add(argument);
    },
    FunctionDeclaration: measure,
    FunctionExpression: measure,
    ArrowFunctionExpression: measure,
  }).visit(program);
  return found;
}

test('no function is too long', () => {
  const below = (folder: string) =>
    readdirSync(join(WEB, folder), { recursive: true, encoding: 'utf8' }).map(name => join(folder, name));
  const paths = [...readdirSync(WEB), ...['src', 'playground', 'test'].flatMap(below)];
  const written = paths.filter(path => path.endsWith('.ts') && !path.startsWith('src/internal/wasm/'));
  expect(written.flatMap(path => tooLong(path, readFileSync(join(WEB, path), 'utf8')))).toEqual([]);
}, 60_000);

test.each([
  ['function f() {', '}'],
  ['const f = (): void => {', '};'],
  ['class A { #f() {', '} }'],
  ['const a = { get f() {', '} };'],
  ["describe.each([1])('a', () => { test('b', () => {", '}); });'],
])('one that is too long is found: %s', (first, last) => {
  const ofLines = (lines: number) => tooLong('a.ts', `// 汉字\n${first}\n${'x();\n'.repeat(lines - 2)}${last}\n`);
  expect(ofLines(70)).toEqual([]);
  expect(ofLines(71)).toEqual(['a.ts:2: 71 lines, 70 are the most: name its parts']);
});
