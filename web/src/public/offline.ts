/** The page around the element, kept for days without a network. */

import { trustedScript } from '../internal/trusted.js';

/** Whoever is still there by then does not wait for the files that are kept now. */
const AFTER_MS = 5_000;

/**
 * Gives the page a service worker, a moment after it was opened. `script`: its address, which is trusted. Where there can be
 * none, the page is as it is without.
 */
export function keepPage(script: string): void {
  // Site data is blocked, and Firefox would report the refusal though it is caught.
  if (!navigator.cookieEnabled) return;
  const register = () => navigator.serviceWorker?.register(trustedScript(script)).catch(() => {});
  setTimeout(() => void register(), AFTER_MS);
}
