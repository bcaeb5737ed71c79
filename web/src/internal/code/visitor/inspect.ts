/** Values as Node's console has them, near enough to be read alike. */

const WIDTH = 72;
const DEPTH_MAX = 4;
const ITEMS_MAX = 100;
const BYTES_MAX = 50;
/** Values within one: a few that hold each other would otherwise be written out without end. */
const VALUES_MAX = 2_000;

export function inspect(value: unknown): string {
  return typeof value === 'string' ? value : new Inspection().of(value, 0);
}

class Inspection {
  #left = VALUES_MAX;

  of(value: unknown, depth: number): string {
    if (--this.#left < 0) return '…';
    if (typeof value === 'string') return `'${value.replace(/[\\']/g, '\\$&').replace(/\n/g, '\\n')}'`;
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value === 'function') return `[Function: ${value.name || '(anonymous)'}]`;
    if (typeof value !== 'object' || value === null) return String(value);
    try {
      return this.#ofObject(value, depth);
    } catch (error) {
      // Somebody's own getter.
      return `[${error instanceof Error ? error.name : 'thrown'}]`;
    }
  }

  #ofObject(value: object, depth: number): string {
    if (value instanceof Error) return depth === 0 ? reasons(value, new Set()).join('\n') : `[${String(value)}]`;
    if (value instanceof Date) return Number.isNaN(value.getTime()) ? 'Invalid Date' : value.toISOString();
    if (value instanceof RegExp) return String(value);
    if (value instanceof Uint8Array) return bytes(value);
    const name = value.constructor?.name ?? 'Object';
    if (depth >= DEPTH_MAX) return `[${name}]`;
    const deeper = (item: unknown) => this.of(item, depth + 1);
    if (Array.isArray(value)) return listed('[', items(value, deeper), ']', depth);
    if (value instanceof Set) return listed(`Set(${value.size}) {`, items(value, deeper), '}', depth);
    if (value instanceof Map) {
      const pairs = items(value, ([key, item]) => `${deeper(key)} => ${deeper(item)}`);
      return listed(`Map(${value.size}) {`, pairs, '}', depth);
    }
    const fields = items(Object.keys(value), key => {
      const shown = /^[\p{L}_$][\p{L}\p{N}_$]*$/u.test(key) ? key : `'${key}'`;
      return `${shown}: ${deeper((value as Record<string, unknown>)[key])}`;
    });
    return listed(name === 'Object' ? '{' : `${name} {`, fields, '}', depth);
  }
}

/** An error, and below it those that it stands for: kafkajs has what a broker refused, and why, only in them. */
function reasons(error: unknown, seen: Set<Error>): string[] {
  if (!(error instanceof Error) || seen.has(error) || seen.size === ITEMS_MAX) return [];
  seen.add(error);
  const within = [error.cause, 'errors' in error ? error.errors : []].flat();
  return [String(error), ...within.flatMap(inner => reasons(inner, seen)).map(line => `  ${line}`)];
}

function items<T>(of: Iterable<T>, shown: (item: T) => string): string[] {
  const texts: string[] = [];
  for (const item of of) {
    if (texts.length === ITEMS_MAX) return [...texts, '…'];
    texts.push(shown(item));
  }
  return texts;
}

function listed(open: string, texts: string[], close: string, depth: number): string {
  if (texts.length === 0) return open + close;
  const line = `${open} ${texts.join(', ')} ${close}`;
  if (line.length <= WIDTH && !line.includes('\n')) return line;
  const indent = '  '.repeat(depth);
  return `${open}\n${texts.map(text => `${indent}  ${text}`).join(',\n')}\n${indent}${close}`;
}

function bytes(value: Uint8Array): string {
  const shown = Array.from(value.subarray(0, BYTES_MAX), byte => byte.toString(16).padStart(2, '0'));
  const more = value.length > BYTES_MAX ? ` … ${value.length - BYTES_MAX} more bytes` : '';
  return `<Buffer${shown.length > 0 ? ' ' : ''}${shown.join(' ')}${more}>`;
}
