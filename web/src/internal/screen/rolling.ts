/**
 * Lit's `repeat`, for lists through which items pass without end. Of each item that goes, Lit 3.3 leaves one of its two markers
 * in the page for good; here the next update takes that away.
 */

import { getCommittedValue } from 'lit/directive-helpers.js';
import { directive, Directive, type ChildPart } from 'lit/directive.js';
import { repeat, type ItemTemplate, type KeyFn } from 'lit/directives/repeat.js';

class Swept extends Directive {
  /** As they were before the last update. */
  #items: readonly ChildPart[] = [];

  override render(list: unknown): unknown {
    return list;
  }

  override update(part: ChildPart, [list]: [unknown]): unknown {
    for (const { startNode, endNode } of this.#items)
      if (!startNode?.parentNode) endNode?.parentNode?.removeChild(endNode);
    const items = getCommittedValue(part);
    this.#items = Array.isArray(items) ? [...items] : [];
    return list;
  }
}

const swept = directive(Swept);

export function rolling<Item>(items: Iterable<Item>, keyOf: KeyFn<Item>, show: ItemTemplate<Item>): unknown {
  return swept(repeat(items, keyOf, show));
}
