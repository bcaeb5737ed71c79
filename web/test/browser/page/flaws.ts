/** What is wrong with a page whatever it shows: what a test's code in the page calls, as its own text. */

import { together } from './together.js';

export const SPILLS = together(spills, nameOf);

export function* flaws(root: ShadowRoot): Generator<string> {
  const leaked =
    /.{0,40}(\bundefined\b|\bNaN\b|\[object |Invalid Date|native code|panicked|invalid type|is none of).{0,40}/;
  for (const { innerText } of root.querySelectorAll<HTMLElement>('main, dialog[open]'))
    if (leaked.test(innerText)) yield `it says '${leaked.exec(innerText)![0]}'`;
  for (const element of root.querySelectorAll('[id]'))
    if (root.getElementById(element.id) !== element) yield `#${element.id} is there twice`;
  yield* spills(root);
}

/** Buttons whose words stick out, and what makes the page wider than its window. */
export function* spills(root: ShadowRoot | Document): Generator<string> {
  for (const button of root.querySelectorAll('button'))
    if (button.scrollWidth > button.clientWidth + 1 && getComputedStyle(button).overflowX === 'visible')
      yield `${nameOf(button)} has no room for its words`;
  const { scrollWidth, clientWidth } = document.documentElement;
  if (scrollWidth > clientWidth) {
    const isCut = (inner: Element | null): boolean =>
      inner !== null && (getComputedStyle(inner).overflowX !== 'visible' || isCut(inner.parentElement));
    const widest = [...root.querySelectorAll('*')].findLast(
      part => part.getBoundingClientRect().left + scrollX + part.scrollWidth >= scrollWidth - 2 && !isCut(part),
    );
    yield `${widest && nameOf(widest)} is wider than the window at ${location.hash.slice(0, 14)}`;
  }
}

export function nameOf({ localName, id, classList, textContent }: Element): string {
  return id
    ? `#${id}`
    : `${[localName, ...classList].join('.')} '${textContent.replace(/\s+/g, ' ').trim().slice(0, 20)}'`;
}
