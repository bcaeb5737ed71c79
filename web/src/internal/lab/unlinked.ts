/**
 * The text of the open world, where no link holds it: the tab keeps it through a reload, as its address does with the others.
 *
 * One at a time, and only what the engine has opened, which bounds its size.
 */

const KEY = 'ottla.lab';

export function unlinkedText(): string | undefined {
  try {
    return sessionStorage.getItem(KEY) ?? undefined;
  } catch {
    return undefined;
  }
}

/** In the place of the one before; undefined: none. False if the browser has no room, or gives the page no storage. */
export function keepUnlinked(text: string | undefined): boolean {
  try {
    // First: where there is no room for this one, the one before must not come back in its place.
    sessionStorage.removeItem(KEY);
    if (text !== undefined) sessionStorage.setItem(KEY, text);
    return true;
  } catch {
    return text === undefined;
  }
}
