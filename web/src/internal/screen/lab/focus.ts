/** Buttons of the Lab go, or are disabled, by what they do. Whoever is on one by the keyboard stays near it. */

/** Before `part` is drawn anew; what it returns is for afterwards. */
export function holdFocus(part: HTMLElement): (() => void) | undefined {
  const root = part.getRootNode() as ShadowRoot;
  const control = root.activeElement;
  if (!control || !part.contains(control) || !control.matches(':focus-visible')) return undefined;
  const title = control.closest('section')?.querySelector<HTMLElement>('h2:not(.visually-hidden)');
  return () => {
    if (control.isConnected && !control.matches(':disabled')) return;
    // Neither of them does anything on one more Enter.
    if (!title?.isConnected) return root.querySelector<HTMLElement>('#slider')?.focus();
    title.tabIndex = -1;
    title.focus();
  };
}
