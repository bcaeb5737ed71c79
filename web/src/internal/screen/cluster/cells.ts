/** The drawn records as links: the Tab key stops once at all of them, and the arrow keys lead from one to the next. */

import type { LitElement, ReactiveController } from 'lit';

export interface Cell {
  partition: string;
  broker: string;
  offset: string;
}

/** Up and down in what a broker keeps; to the left and right the same record on the other brokers. All in the page's order. */
export function neighbour<C extends Cell>(cells: readonly C[], at: C, key: string): C | undefined {
  const step = { ArrowUp: -1, ArrowDown: 1, ArrowLeft: -1, ArrowRight: 1 }[key];
  if (step === undefined) return undefined;
  const isAcross = key === 'ArrowLeft' || key === 'ArrowRight';
  const line = cells.filter(({ partition, broker, offset }) =>
    isAcross ? partition === at.partition && offset === at.offset : broker === at.broker,
  );
  return line[line.indexOf(at) + step];
}

export class CellKeys implements ReactiveController {
  /** Where the focus was last. It may have gone since. */
  #visited: HTMLElement | undefined;

  constructor(private readonly part: LitElement) {
    part.addController(this);
    part.addEventListener('keydown', this.#onKey);
    part.addEventListener('focusin', this.#onFocus);
  }

  /** The stop is where the reader left off, or else the first cell in the page, whichever was drawn first. */
  hostUpdated(): void {
    const links = this.#links();
    const stop = links.find(link => link === this.#visited) ?? links[0];
    for (const link of links) link.tabIndex = link === stop ? 0 : -1;
  }

  #links(): HTMLElement[] {
    return [...this.part.querySelectorAll<HTMLElement>('.last a')];
  }

  readonly #onFocus = ({ target }: FocusEvent) => {
    this.#visited = this.#links().find(link => link === target) ?? this.#visited;
    this.hostUpdated();
  };

  readonly #onKey = (event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.shiftKey) return;
    const cells = this.#links().map(link => ({
      link,
      partition: link.closest<HTMLElement>('[data-partition]')!.dataset['partition']!,
      broker: link.closest<HTMLElement>('[data-broker]')!.dataset['broker']!,
      offset: link.dataset['offset']!,
    }));
    const at = cells.find(({ link }) => link === event.target);
    const next = at && neighbour(cells, at, event.key);
    if (!next) return;
    event.preventDefault();
    next.link.focus();
  };
}
