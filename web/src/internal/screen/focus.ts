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
    focus(place, how);
  };
}

/** Where all that was shown has gone, title and control, and nothing has taken the focus, it goes to the title of what comes. */
export function catchFocus(root: ShadowRoot): void {
  const title = () => root.querySelector<HTMLElement>('main h2:not(.visually-hidden)');
  let held: (Node | null)[] | undefined;
  const isDropped = () => held?.every(node => !node?.isConnected) && document.activeElement === document.body;
  const pickUp = () => {
    const place = isDropped() && document.hasFocus() && title();
    if (place) focus(place, { preventScroll: true });
  };
  for (const type of ['pointerdown', 'focusin'])
    document.addEventListener(type, event => {
      if (!event.composedPath().includes(root)) held = undefined;
    });
  root.addEventListener('focusin', ({ target }) => (held = [target as Node, title()]));
  // A frame later: a part that knows a better place comes first.
  const observer = new MutationObserver(() => isDropped() && requestAnimationFrame(pickUp));
  observer.observe(root, { childList: true, subtree: true });
}

function focus(place: HTMLElement, how: FocusOptions): void {
  // A title reads -1 as it is, and takes the focus only once that is written.
  if (place.tabIndex < 0) place.tabIndex = -1;
  place.focus(how);
}
