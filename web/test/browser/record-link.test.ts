/** From a cell of the drawing to the record itself: by mouse, by keyboard, and by the address it has. */

import { afterEach, describe, expect, test } from 'vitest';
import { violations } from './drive/axe.js';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { plainOnlyIn } from './drive/effort.js';
import { cutOff, smallTargets } from './drive/legible.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

const WORDS = {
  en: { deleted: 'is deleted', unread: 'no committed record at offset 99' },
  'zh-Hans': { deleted: '的消息已删除', unread: '在位移 99 没有已提交的消息' },
};

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let site: Site;
  let tab: Tab;

  eachTab(PAGE, startBrowser, async (opened, on) => {
    [tab, site] = [opened, on];
    await tab.open(`${site.origin}/`);
    await tab.has('.cluster-state .dot');
    // The tests share one browser, and so what it keeps.
    await tab.look(`
      const cluster = await ottla.ready;
      if ((await cluster.topics()).some(({ name }) => name === 'orders')) return;
      await cluster.createTopic({ name: 'orders', partitions: 2 });
      for (let at = 0; at < 16; at++)
        await cluster.produce({ topic: 'orders', partition: at % 2, records: [{ key: 'k', value: 'order ' + at }] });`);
    await tab.choose('#topic', 'orders');
    await tab.until(
      'the last records of each replica',
      `return [...root.querySelectorAll('.last a')].filter(({ dataset }) => dataset.offset >= 4).length === 24`,
    );
  });
  afterEach(() => expect(tab.errors).toEqual([]));

  /** The record is read, chosen, and where the reader goes on. */
  const isAt = (place: string, value: string) =>
    tab.until(
      `${value} at ${place}`,
      `const { activeElement: row } = root;
       return location.hash === '#live/messages/orders/' + of[0] && row?.matches('.record-table [aria-selected=true]')
         && row.querySelector('.value').textContent.trim() === of[1]
         && root.querySelector('.record dl').textContent.includes(of[1]);`,
      [place, value],
    );

  for (const [language, width, theme] of plainOnlyIn('zh-Hans', [
    ['en', 1280, 'light'],
    ['zh-Hans', 360, 'dark'],
  ]))
    test(`each cell leads to its record: ${language}, ${width} px`, async () => {
      await tab.driver.resize(width, 844);
      await tab.choose('#language', language);
      await tab.choose('#theme', theme);
      expect(await violations(tab)).toEqual([]);
      expect(await cutOff(tab, 'pre')).toEqual([]);
      expect(await smallTargets(tab)).toEqual([]);
      await tab.screenshot(`cells-${language}`);

      // One stop of the Tab key for all cells; the arrow keys do the rest.
      expect(await tab.look(`return root.querySelectorAll('.last a[tabindex="0"]').length`)).toBe(1);
      await tab.tabTo('.last a');
      await tab.driver.press('ArrowDown');
      await tab.driver.press('ArrowRight');
      await tab.driver.press('Enter');
      await isAt('0/5', 'order 10');
      expect(await violations(tab)).toEqual([]);
      await tab.screenshot(`record-${language}`);

      await tab.look('history.back()');
      await tab.click('[data-partition="1"] [data-broker="2"] [data-offset="7"]');
      await isAt('1/7', 'order 15');
      await tab.driver.reload();
      await isAt('1/7', 'order 15');
      await tab.look('history.back()');
      await tab.tabTo('[data-partition="1"] th a');
      await tab.driver.press('Enter');
      await isAt('1/0', 'order 1');

      await tab.look('location.hash = of', '#live/messages/orders/1/99');
      await tab.has('.absent', WORDS[language].unread);
      expect(await violations(tab)).toEqual([]);
    });

  test('the Tab key stops at the first cell, until the reader has been at another', async () => {
    const stop = `return root.querySelector('.last a[tabindex="0"]').hash`;
    const write = async (partition: number) => {
      await tab.look(
        `await ottla.cluster.produce({ topic: 'upwards', partition: of, records: [{ value: 'up' }] })`,
        partition,
      );
      await tab.has(`[data-partition="${partition}"] .last a`, 'up');
    };
    await tab.look(`await ottla.cluster.createTopic({ name: 'upwards', partitions: 3 })`);
    await tab.choose('#topic', 'upwards');
    await write(2);
    await write(1);
    expect(await tab.look(stop)).toBe('#live/messages/upwards/1/0');
    await tab.tabTo('.last a');
    await write(0);
    expect(await tab.look(stop)).toBe('#live/messages/upwards/1/0');
  });

  test('a small cell leads there, too, and a record that is gone is said to be', async () => {
    await tab.driver.resize(1280, 900);
    await tab.look(
      `for (let at = 0; at < 4; at++) await ottla.cluster.produce({ topic: 'orders', partition: 0, records: [{ value: 'more' }] })`,
    );
    const replica = '[data-partition="0"] [data-broker="1"]';
    await tab.has(`${replica} [data-offset="11"]`, 'more');
    // The third of twelve.
    const [x, y] = await tab.look<[number, number]>(
      `const { x, y, width, height } = root.querySelector(of).getBoundingClientRect();
       return [x + (width * 2.5) / 12, y + height / 2];`,
      `${replica} .strip .committed`,
    );
    await tab.driver.click(x, y);
    await isAt('0/2', 'order 4');
    await tab.look(`await ottla.cluster.deleteRecords('orders', 0, 4n)`);
    for (const language of ['en', 'zh-Hans'] as const) {
      await tab.choose('#language', language);
      await tab.look('location.hash = of', '#live/messages/orders');
      await tab.look('location.hash = of', '#live/messages/orders/0/2');
      await tab.has('.absent', WORDS[language].deleted);
      await tab.has('.record-table .value', 'order 8');
      await tab.screenshot(`record-gone-${language}`);
    }
  });

  test('a choice among the controls reads with what is typed beside it', async () => {
    const shows = (...orders: number[]) =>
      tab.until(
        `orders ${orders}`,
        `return [...root.querySelectorAll('.record-table .value')].map(cell => cell.textContent.trim()).join() === of`,
        orders.map(order => `order ${order}`).join(),
      );
    await tab.look('location.hash = of', '#live/messages/orders/7/0');
    await tab.has('.absent');
    await tab.choose('[name=from]', 'newest');
    await tab.has('.record-table .value', 'order 15');
    await tab.choose('[name=from]', 'offset');
    await tab.fill('[name=offset]', '6');
    await tab.choose('.records [name=partition]', '1');
    await shows(13, 15);
    await tab.choose('[name=from]', 'time');
    await tab.choose('.records [name=partition]', '');
    await tab.until('that the time is asked for', `return root.activeElement?.name === 'time'`);
    await tab.fill('.records [name=text]', 'order 14');
    await tab.choose('[name=from]', 'newest');
    await shows(14);
  });
});
