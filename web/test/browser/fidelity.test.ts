/** How true the cluster is to Apache Kafka, as the page tells it: looked through by keyboard, in both languages. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { cutOff } from './drive/legible.js';
import { eachTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const WORDS = {
  en: {
    differs: 'differs',
    planned: 'a later stage',
    absent: 'Not answered',
    asked: 'ask Apache Kafka the same',
    sentence: 'no tiered storage',
  },
  'zh-Hans': {
    differs: '有差异',
    planned: '后续阶段',
    absent: '不响应',
    asked: '向 Apache Kafka 提出同样的请求',
    sentence: '没有分层存储',
  },
};

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await tab.has('.cluster-state', 'Cluster running');
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  const names = () => tab.look<string[]>(`return [...root.querySelectorAll('[data-api]')].map(e => e.dataset.api)`);

  for (const [language, width] of plainOnlyIn('zh-Hans', [
    ['en', 1280],
    ['zh-Hans', 360],
  ]))
    test(`an API is found with what differs, and who asked: ${language}, ${width} px`, async () => {
      const words = WORDS[language];
      await tab.choose('#language', language);
      await tab.driver.resize(width, 900);
      await tab.show('fidelity', 'keyboard');
      expect((await names()).length).toBeGreaterThan(80);
      expect(await violations(tab)).toEqual([]);
      expect(await cutOff(tab, '.none')).toEqual([]);
      await tab.screenshot(`fidelity-${language}-${width}`);

      await tab.tabTo('#fidelity-words');
      await tab.driver.type('invalid_record');
      await tab.until('fewer of them', `return root.querySelectorAll('[data-api]').length < 10`);
      expect(await names()).toContain('Produce');
      await tab.has('[data-api=Produce] .badge', words.differs);
      await tab.has('[data-api=Produce] summary', words.asked);
      await tab.tabTo('[data-api=Produce] details:last-of-type summary');
      await tab.driver.press('Enter');
      await tab.has('[data-api=Produce] details[open] li', 'wrong batches are refused');
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`fidelity-found-${language}-${width}`);

      await tab.fill('#fidelity-words', words.sentence);
      await tab.has('[data-api=ListOffsets]');
      expect(await names()).toEqual(['ListOffsets']);

      await tab.fill('#fidelity-words', '');
      await tab.choose('#fidelity-state', 'planned');
      await tab.has('[data-api=ShareFetch]', words.planned);
      await tab.choose('#fidelity-state', 'absent');
      await tab.has('[data-api=PushTelemetry]', words.absent);
      expect(await names()).not.toContain('Produce');
    });
});
