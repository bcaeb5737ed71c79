/** A visitor who uses whatever control is to be seen, and waits for nothing: what a test's code in the page calls, as its own text. */

import type { Dice } from './dice.js';
import * as judge from './flaws.js';
import { together } from './together.js';

export interface Visit {
  problems: string[];
  /** What was done, in order. */
  diary: string[];
}

// A name that is imported would be another in the functions' text.
const { flaws, spills, nameOf } = judge;

export const FIDGET = together(fidget, controls, use, flaws, spills, nameOf);

async function fidget(root: ShadowRoot, pick: Dice, steps: number): Promise<Visit> {
  const [problems, diary] = [new Set<string>(), [] as string[]];
  const note = (problem: string) => problems.has(problem) || (problems.add(problem), diary.push(`!! ${problem}`));
  addEventListener('unhandledrejection', ({ reason }) => note(reason.stack ?? String(reason)));
  const uses = new Map<string, number>();
  for (let step = 0; step < steps; step++) {
    const all = controls(root);
    const staying = all.filter(control => control.closest('main, dialog') && !control.matches('a'));
    const among = staying.length > 0 ? pick(all, ...Array<HTMLElement[]>(4).fill(staying)) : all;
    // Of a few the kind that was used least, or long tables would get all the attention.
    const kind = (control: Element) => nameOf(control).replace(/\d+/g, '');
    const used = (control: Element) => uses.get(kind(control)) ?? 0;
    const [control] = [pick(...among), pick(...among), pick(...among)].sort((one, other) => used(one) - used(other));
    if (control) {
      uses.set(kind(control), used(control) + 1);
      diary.push(`${location.hash.slice(0, 30)} ${nameOf(control)} ${use(control, pick).slice(0, 30)}`);
    }
    await new Promise(go => setTimeout(go, pick(0, 20, 20, 100, 300)));
    for (const flaw of flaws(root)) note(flaw);
  }
  return { problems: [...problems], diary };
}

/** Not what leaves the page. */
function controls(root: ShadowRoot): HTMLElement[] {
  const usable = ':is(button, summary, select, textarea, input, a[href^="#"]):not(:disabled, [type=file], [readonly])';
  const all = (root.querySelector(':modal') ?? root).querySelectorAll<HTMLElement>(usable);
  return [...all].filter(control => control.checkVisibility());
}

/** Gives what was typed or chosen. */
function use(control: HTMLElement, pick: Dice): string {
  control.focus();
  if (!control.matches('select, textarea, input:not([type=checkbox], [type=radio])')) {
    control.click();
    return '';
  }
  const field = control as HTMLInputElement | HTMLSelectElement;
  const numbers = ['', '0', '1', '2', '3', '-1', '1.5', '1e3', '99999999999999999999'];
  const texts = [
    'a',
    'b',
    ' ',
    '..',
    '__proto__',
    'constructor',
    '%',
    'a/b#c',
    '卡夫卡',
    'w'.repeat(240),
    pick(...numbers),
  ];
  if (field instanceof HTMLSelectElement)
    field.value = pick(...[...field.options].filter(({ disabled }) => !disabled))?.value ?? '';
  else if (field.type === 'range') field.value = String(Number(field.max) * pick(0, 0.1, 0.5, 1));
  else field.value = pick(...(field.type === 'number' || field.inputMode === 'numeric' ? numbers : texts));
  const { value } = field;
  for (const name of ['input', 'change']) field.dispatchEvent(new Event(name, { bubbles: true }));
  if (pick(true, false)) field.form?.querySelector<HTMLElement>('button:not([type=button])')?.click();
  return value;
}
