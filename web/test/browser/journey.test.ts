/** A first visit to the built page, in both browsers and both languages, on a phone's width, without a mouse. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { PAGE } from './drive/built.js';
import { BROWSERS } from './drive/browsers.js';
import type { Browser } from './drive/chromium.js';
import { plainOnlyIn } from './drive/effort.js';
import { serve, type StaticServer } from './drive/server.js';
import { sharedBrowser } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const WORDS = {
  en: {
    running: 'Cluster running',
    stored: 'Stored in partition 0 at offset 0',
    following: '1 record, following',
    title: 'Messages – Ottla',
  },
  'zh-Hans': {
    running: '集群运行中',
    stored: '已存入分区 0，位移 0',
    following: '1 条消息，实时跟随',
    title: '消息 – Ottla',
  },
};

describe.each(BROWSERS)('in %s', (browserName, start) => {
  let server: StaticServer;
  let browser: Browser;

  beforeAll(async () => void (server = await serve(PAGE)));
  afterAll(() => server.close());
  sharedBrowser(start, async shared => void (browser = shared));

  for (const language of plainOnlyIn(browserName === 'chromium' ? 'zh-Hans' : 'en', ['en', 'zh-Hans']))
    test(`a topic, a record, its bytes, by keyboard: ${language}`, async () => {
      const tab = await browser.tab();
      const words = WORDS[language];
      const topic = `orders-${language}`;
      await tab.driver.resize(360, 780);
      await tab.open(`${server.origin}/`);
      await tab.has('.cluster-state .dot');
      await tab.has('.screens');
      await chooseLanguage(tab, language);
      await tab.has('.cluster-state', words.running);

      await tab.show('topics', 'keyboard');
      await tab.tabTo('[name=name]');
      await tab.driver.type(topic);
      await tab.driver.press('Enter');
      await tab.has('#topic-title', topic);

      await tab.show('messages', 'keyboard');
      await produceByKeyboard(tab, words);
      await inspectByKeyboard(tab);
      expect(await tab.look('return document.title')).toBe(words.title);
      await tab.screenshot(`journey-${language}`);

      await tab.driver.reload();
      await tab.has('#topic option', topic);
      await tab.choose('#topic', topic);
      await tab.has('.record-table td', '键 key');
      expect(await tab.look('return document.documentElement.lang')).toBe(language);

      expect(tab.requests.filter(url => !url.startsWith(server.origin) && !url.startsWith('data:'))).toEqual([]);
      expect(tab.errors).toEqual([]);
      await tab.driver.close();
    });
});

async function chooseLanguage(tab: Tab, language: string): Promise<void> {
  await tab.tabTo('#language');
  const now = () => tab.look<string>('return root.querySelector("#language").value');
  for (let step = 0; step < 4 && (await now()) !== language; step++)
    await tab.driver.press(language === 'en' ? 'ArrowUp' : 'ArrowDown');
  await tab.until('the language', 'return document.documentElement.lang === of', language);
}

async function produceByKeyboard(tab: Tab, words: { stored: string; following: string }): Promise<void> {
  await tab.tabTo('#produce-key');
  await tab.driver.type('键 key');
  await tab.tabTo('#produce-value');
  await tab.driver.type('{"price":12.5}');
  await tab.tabTo('.headers button');
  await tab.driver.press('Enter');
  await tab.until('the header’s name to have the focus', `return root.activeElement?.matches('[name=header-name]')`);
  await tab.driver.type('trace');
  await tab.driver.press('Tab');
  await tab.driver.type('a1b2');
  await tab.driver.press('Enter');
  await tab.has('.produce .done', words.stored);
  await tab.has('.record-table td', '{"price":12.5}');
  await tab.has('.record-table td', 'trace=a1b2');
  await tab.has('.records .quiet-words', words.following);
  await tab.tabTo('.headers button + button');
  await tab.driver.press('Enter');
  await tab.until('the focus to stay near', `return root.activeElement?.matches('.headers button:only-child')`);
}

async function inspectByKeyboard(tab: Tab): Promise<void> {
  await tab.tabTo('.record-table tbody tr', 'back');
  await tab.driver.press('Enter');
  await tab.has('.record dd', '{"price":12.5}');
  await tab.tabTo('.record summary');
  await tab.driver.press('Enter');
  await tab.has('.fields li', 'baseOffset');
  await tab.has('.fields li', '✓');
  await tab.tabTo('.fields');
  await tab.driver.press('Home');
  await tab.until(
    'the base offset’s bytes to be marked',
    `
    const marked = [...root.querySelectorAll('.run[data-marked]')].map(e => e.textContent).join(' ');
    return marked === '00 00 00 00 00 00 00 00';`,
  );
}
