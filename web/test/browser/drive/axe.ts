import { createRequire } from 'node:module';
import { readFileSync } from 'node:fs';
import { withoutRoom } from './legible.js';
import type { Tab } from './tab.js';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const TAGS = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

/** What axe finds wrong with the page as it is, and what it cannot find: what has no room in the narrowest window. One line each. */
export async function violations(tab: Tab): Promise<string[]> {
  if (await tab.look('return !globalThis.axe')) await tab.driver.evaluate(`${AXE}; undefined`);
  const found = await tab.look<string[]>(
    `const { violations } = await axe.run(document, { runOnly: of, resultTypes: ['violations'] });
     return violations.flatMap(({ id, nodes }) => nodes.map(node => id + ': ' + node.target.flat().join(' ') + ' ' + (node.any[0]?.message ?? node.failureSummary)));`,
    TAGS,
  );
  return [...found, ...(await withoutRoom(tab))];
}
