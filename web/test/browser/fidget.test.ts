/** The page under a visitor who does things at random (decision 30). */

import { describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { IS_PLAIN, seeds } from './drive/effort.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { dice } from './page/dice.js';
import { FIDGET, type Visit } from './page/fidget.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  describe.each(seeds(12))('seed %i, from storage of its own', seed => {
    let tab: Tab;

    oneTab(PAGE, startBrowser, async (opened, { origin }) => {
      tab = opened;
      await tab.driver.resize(seed % 2 ? 1280 : 320, 900);
      await tab.open(`${origin}/`);
    });

    test('nothing is thrown, nothing of JavaScript is shown, and all fits the window', async () => {
      const { problems, diary } = await tab.look<Visit>(
        `const [cluster, pick] = [await ottla.ready, (${dice})(of)];
        const topic = pick('a', 'constructor', 'w'.repeat(249));
        await cluster.createTopic({ name: topic, partitions: 2 });
        await cluster.produce({ topic, partition: 0, records: [{ key: topic, value: topic }] });
        location.hash = pick('#lab', '#lesson/' + (1 + (of % 14)), ...Array(2).fill(pick(...root.querySelectorAll('nav a')).hash));
        return ${FIDGET}(root, pick, ${IS_PLAIN ? 60 : 150});`,
        seed,
      );
      expect([...problems, ...tab.errors], diary.join('\n')).toEqual([]);
    });
  });
});
