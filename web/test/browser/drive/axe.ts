import { createRequire } from 'node:module';
import { readFileSync } from 'node:fs';
import { SPILLS } from '../page/flaws.js';
import type { Tab } from './tab.js';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const TAGS = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];
/** In CSS pixels (WCAG 1.4.10). */
const NARROWEST = 320;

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

/** Flows take a phone in Chinese and a desk in English, whose words are longer: so every state is seen narrow, whoever comes to it. */
export async function withoutRoom(tab: Tab): Promise<string[]> {
  const [width, height, top] = await tab.look<[number, number, number]>('return [innerWidth, innerHeight, scrollY]');
  await resize(tab, NARROWEST, height);
  const found = await tab.look<string[]>(`return [...${SPILLS}(root ?? document)]`);
  await resize(tab, width, height);
  await tab.look('scrollTo({ top: of, behavior: "instant" })', top);
  return found.map(spill => `reflow: ${spill}`);
}

/** Drawings follow their room in the frame after it has changed. */
async function resize(tab: Tab, width: number, height: number): Promise<void> {
  await tab.driver.resize(width, height);
  await tab.until(
    `a window of ${width} px`,
    'for (const _ of document.hidden ? [] : [1, 2]) await new Promise(requestAnimationFrame); return innerWidth === of;',
    width,
  );
}
