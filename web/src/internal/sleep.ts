export function sleep(millis: number): Promise<void> {
  return new Promise(later => setTimeout(later, millis));
}

const PARTS = 10;

/**
 * Ends when the browser has had so much time for what it was asked. It has none while it stands still, as on a laptop that is
 * shut (W3); after that a timer is overdue and comes before the answer. So the longest standstill takes one part of it.
 */
export async function patience(millis: number): Promise<void> {
  for (let part = 0; part < PARTS; part++) await sleep(millis / PARTS);
}
