/** Counts that a request has no room for are refused here: the engine would do it in the words of its parser. */

/** What comes from a page is any value. Whether a count that fits is a good one is the broker's to say. */
export function checkCounts(topic: unknown): void {
  const { partitions, replicationFactor } = (topic ?? {}) as Record<string, unknown>;
  check(partitions, 32, 'partitions');
  check(replicationFactor, 16, 'replicas');
}

function check(count: unknown, bits: number, of: string): void {
  const bound = 2 ** (bits - 1);
  if (typeof count !== 'number' || (Number.isInteger(count) && count >= -bound && count < bound)) return;
  throw { code: 'out-of-range', retriable: false, detail: `A topic cannot have ${count} ${of}.` };
}
