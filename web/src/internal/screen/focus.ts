/** Controls go, or are disabled, by what they do and by what happens meanwhile. Whoever is on one by the keyboard stays near it. */

/** Where the focus goes: to nothing that does harm on one more Enter. */
export interface Refuge extends FocusOptions {
  /** Asked while the control is still there. */
  near(control: Element): HTMLElement | null | undefined;
  /** A selector, for when that has gone too. */
  otherwise: string;
}

/** Before `part` is drawn anew; what it returns is for afterwards. */
export function holdFocus(part: HTMLElement, { near, otherwise, ...how }: Refuge): (() => void) | undefined {
  const root = part.getRootNode() as ShadowRoot;
  const control = root.activeElement;
  if (!control || !part.contains(control) || !control.matches(':focus-visible')) return undefined;
  const place = near(control);
  return () => {
    if (control.isConnected && !control.matches(':disabled')) {
      // A row that was moved to its new place has lost the focus on the way.
      if (!root.activeElement) (control as HTMLElement).focus({ preventScroll: true });
      return;
    }
    if (!place?.isConnected) return root.querySelector<HTMLElement>(otherwise)?.focus(how);
    // A title reads -1 as it is, and takes the focus only once that is written.
    if (place.tabIndex < 0) place.tabIndex = -1;
    place.focus(how);
  };
}
