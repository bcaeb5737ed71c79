/** A console as code that was written for Node expects it, with Node's words. */

import { inspect } from './inspect.js';

type Print = (...what: unknown[]) => void;

const numeric = (read: (text: string) => number) => (value: unknown) =>
  inspect(typeof value === 'bigint' ? value : read(String(value)));

const PLACEHOLDERS: Record<string, (value: unknown) => string> = {
  '%s': value => (hasOwnWords(value) ? String(value) : inspect(value)),
  '%d': value => inspect(typeof value === 'bigint' ? value : Number(value)),
  '%i': numeric(Number.parseInt),
  '%f': numeric(Number.parseFloat),
  '%j': value => JSON.stringify(value),
  '%o': inspect,
  '%O': inspect,
  '%c': () => '',
};

export function consoleOf(say: (kind: 'out' | 'err', text: string) => void) {
  const out: Print = (...what) => say('out', format(what));
  const err: Print = (...what) => say('err', format(what));
  const show = (value: unknown) => out(value);
  return {
    log: out,
    info: out,
    debug: out,
    dir: show,
    table: show,
    warn: err,
    error: err,
    trace: err,
    assert(holds?: unknown, ...what: unknown[]): void {
      if (!holds) err(what.length > 0 ? `Assertion failed: ${format(what)}` : 'Assertion failed');
    },
    ...timers(out, err),
  };
}

function timers(out: Print, err: Print) {
  const begun = new Map<string, number>();
  function tell(call: string, label: string, more: unknown[]): void {
    const from = begun.get(label);
    if (from === undefined) return err(`Warning: No such label '${label}' for console.${call}()`);
    const millis = performance.now() - from;
    out('%s: %s', label, millis < 1000 ? `${Number(millis.toFixed(3))}ms` : `${(millis / 1000).toFixed(3)}s`, ...more);
  }
  return {
    time(label = 'default'): void {
      if (begun.has(label)) err(`Warning: Label '${label}' already exists for console.time()`);
      else begun.set(label, performance.now());
    },
    timeLog: (label = 'default', ...more: unknown[]) => tell('timeLog', label, more),
    timeEnd(label = 'default'): void {
      tell('timeEnd', label, []);
      begun.delete(label);
    },
  };
}

/** Ports of Node's `util.format` bring their own `inspect`: values would look otherwise here, and lose their bounds. */
function format(what: unknown[]): string {
  const [first, ...rest] = what;
  if (typeof first !== 'string' || rest.length === 0) return what.map(inspect).join(' ');
  const filled = first.replace(/%./g, mark => {
    if (mark === '%%') return '%';
    const write = PLACEHOLDERS[mark];
    if (!write || rest.length === 0) return mark;
    const value = rest.shift();
    try {
      return write(value);
    } catch {
      // JSON of what holds itself, the number of a symbol: no reason for a program to end.
      return inspect(value);
    }
  });
  return [filled, ...rest].map(inspect).join(' ');
}

/** As a Buffer has, which is what kafkajs gives a record's key and value in. */
function hasOwnWords(value: unknown): boolean {
  const plain: unknown[] = [Object, Array, Error, Date].map(({ prototype }) => prototype.toString);
  return value instanceof Object && !plain.includes(value.toString);
}
