/**
 * What every part of the page has in common.
 *
 * Parts render into the one shadow root of the page's element: labels and ids reach across parts, and the styles are
 * adopted once.
 */

import { LitElement } from 'lit';
import type { Changing } from '../changing.js';
import { watchLanguage } from '../locale.js';
import { holdFocus, type Refuge } from './focus.js';

export abstract class Part extends LitElement {
  /** Of a part whose controls go by themselves. */
  protected readonly refuge?: Refuge;
  #unwatch: (() => void)[] = [];

  /** What the part shows anew when it changes. */
  protected abstract sources(): Changing[];

  override createRenderRoot(): HTMLElement {
    return this;
  }

  override connectedCallback(): void {
    super.connectedCallback();
    const update = () => this.requestUpdate();
    this.#unwatch = [watchLanguage(update), ...this.sources().map(source => source.watch(update))];
    update();
  }

  override update(changed: Map<PropertyKey, unknown>): void {
    const giveBack = this.refuge && holdFocus(this, this.refuge);
    super.update(changed);
    giveBack?.();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    for (const unwatch of this.#unwatch) unwatch();
  }
}

/** An Enter that only ends an input method's composition must not send a form. */
export function guardComposition(event: KeyboardEvent): void {
  if (event.key === 'Enter' && (event.isComposing || event.keyCode === 229)) {
    event.preventDefault();
    event.stopPropagation();
  }
}

/** For a button whose deed is not to be done again by the second half of a double click. */
export function once(deed: () => unknown = () => {}): (click: MouseEvent) => unknown {
  return click => (click.detail > 1 ? click.preventDefault() : deed());
}

/** Scrolls until there is room on the screen below the part's `.above-effect`. */
export function showBelow(part: Element | null): void {
  part?.querySelector('.above-effect')?.scrollIntoView({ block: 'nearest' });
}
