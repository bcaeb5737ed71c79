/** Buttons of the drawing go by what they do, and cells by what happens to the log. Whoever is on one stays near it. */

/** Before `part` is drawn anew; what it returns is for afterwards. */
export function holdFocus(part: HTMLElement): (() => void) | undefined {
  const root = part.getRootNode() as ShadowRoot;
  const control = root.activeElement;
  if (!control || !part.contains(control) || !control.matches(':focus-visible')) return undefined;
  // None of them does harm on one more Enter.
  const near = control.closest('.member, [data-partition]')?.querySelector<HTMLElement>('h3, th button');
  return () => {
    if (control.isConnected && !control.matches(':disabled')) return;
    (near?.isConnected ? near : root.querySelector<HTMLElement>('#screen-title'))?.focus({ preventScroll: true });
  };
}
