import { text } from '../../locale.js';

const LISTED_MAX = 12;

/** The first few, and a sign that there are more. */
export function listed<Item>(items: readonly Item[], words: (item: Item) => string): string {
  const first = items.slice(0, LISTED_MAX).map(item => words(item));
  return [...first, ...(items.length > LISTED_MAX ? ['…'] : [])].join(text('list.comma'));
}
