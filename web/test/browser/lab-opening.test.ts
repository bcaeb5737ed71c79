/** The ways into the Lab and out of it, over worlds that a test tells what to do: addresses, seeds, files and texts. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { writeLink } from '../../src/internal/link.js';
import { FAKE_PAGE } from './drive/built.js';
import { startChromium } from './drive/chromium.js';
import { openLab, openSeed } from './drive/lab.js';
import { cutOff } from './drive/legible.js';
import { eachTab, type Site } from './drive/site.js';
import type { Tab } from './drive/tab.js';

let site: Site;
let tab: Tab;
const folder = mkdtempSync(join(tmpdir(), 'ottla-lab-'));

eachTab(FAKE_PAGE, startChromium, async (opened, on) => {
  [tab, site] = [opened, on];
  await tab.driver.resize(1280, 900);
});
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => expect(tab.errors).toEqual([]));

const now = () => tab.look<string>(`return root.querySelector('#now').textContent.trim()`);
const at = (moment: string) => tab.has('#now', moment);
const spoken = (words: string) => tab.has('#live-region', words);

describe('the two homes', () => {
  test('a link to a world starts no live cluster; going to the live home does, and the way back keeps the world', async () => {
    await openLab(tab, site, await writeLink('ottla 1\nseed 42\n'));
    await tab.has('.lab-state', 'Seed 42');
    expect(await tab.look('return door.started.length')).toBe(0);
    await tab.click('#transport-play');
    await tab.has('.lab-state', 'Playing');
    await tab.click('.homes a', 'Live');
    await tab.has('.cluster-state', 'Cluster running');
    await tab.click('.homes a', 'Lab');
    await tab.has('.lab-state', 'Seed 42');
    await tab.has('.lab-state', 'Paused');
    expect(await tab.look('return [door.started.length, labDoor.opened.length]')).toEqual([1, 1]);
    expect(await tab.look(`return root.querySelector('.homes [aria-current=page]').textContent`)).toBe('Lab');
  });

  test('the way back to a world adds nothing to the history', async () => {
    await openSeed(tab, site, '1');
    await tab.fill('[name=seed]', '2');
    await tab.driver.press('Enter');
    await tab.has('.lab-state', 'Seed 2');
    await tab.click('.homes a', 'Lessons');
    await tab.has('.lessons');
    await tab.look('history.go(-2)');
    await tab.has('.about', 'Seed 1');
    await tab.look('history.go(2)');
    await tab.has('.lessons');
  });

  test('back at the empty Lab, the address is that of the world that stays, and one more step leaves', async () => {
    await tab.open(`${site.origin}/#lessons`);
    await tab.has('.lessons');
    await openSeed(tab, site, '7');
    await tab.look(`await new Promise(back => (addEventListener('hashchange', back), history.back()))`);
    await tab.until('its address', `return location.hash.startsWith('#s=')`);
    await tab.look('history.back()');
    await tab.has('.lessons');
  });

  test('the lessons have their own title, and do not tell what the Lab refused', async () => {
    await openLab(tab, site, '#s=1.AAAA');
    await tab.has('#open-failure');
    await tab.click('.homes a', 'Lessons');
    await tab.has('.lessons');
    expect(await tab.look(`return [page.heading, root.querySelectorAll('.failure').length]`)).toEqual(['Lessons', 0]);
  });

  test('the live home does not load the Lab', async () => {
    await tab.open(`${site.origin}/`);
    await tab.has('.cluster-state', 'Cluster running');
    expect(tab.requests.filter(url => /\/home-/.test(url))).toEqual([]);
  });
});

describe('opening', () => {
  test('a seed stands still at its start, and its address leads back to it', async () => {
    await openSeed(tab, site, '42');
    await spoken('Seed 42 is open, paused at the start');
    expect(await now()).toBe('0.000000 s');
    await tab.has('.about', 'ottla 1');
    const { hash, calls } = await tab.look<{ hash: string; calls: string[] }>(
      `return { hash: location.hash, calls: labDoor.opened[0].calls };`,
    );
    expect(calls).toEqual([]);
    expect(hash).toMatch(/^#s=1\.[\w-]+$/);
    await tab.driver.reload();
    await tab.has('.lab-state', 'Seed 42');
  });

  test('a seed may be typed in full-width digits, or pasted with a blank', async () => {
    await openSeed(tab, site, '４２ ');
    await tab.has('.lab-state', 'Seed 42');
  });

  const BAD: [string, () => Promise<string>, string][] = [
    ['a damaged link', async () => '#s=1.AAAA', 'damaged or was cut short'],
    ['a link of a later version', async () => '#s=7.AAAA', 'later version'],
    [
      'a link that trails bytes',
      async () => `${await writeLink('ottla 1\n'.repeat(9))}AAAAAAAA`,
      'damaged or was cut short',
    ],
    [
      'a link to very much',
      async () => `#s=1.${deflateRawSync(Buffer.alloc(1 << 20)).toString('base64url')}`,
      'larger than 64 KiB',
    ],
    ['a text of another version', () => writeLink('ottla 9\nseed 1\n'), 'Line 1: version 9 is not known here'],
    ['an unknown verb', () => writeLink('ottla 1\nseed 1\n\nexplode 1\n'), 'Line 4: nobody knows how to `explode`'],
  ];
  for (const [name, hash, words] of BAD)
    test(`${name} is refused in one line`, async () => {
      await openLab(tab, site, await hash());
      await tab.has('#open-failure', words);
      expect(await tab.look(`return root.querySelectorAll('.failure').length`)).toBe(1);
      expect(await tab.look(`return root.querySelector('#slider') === null`)).toBe(true);
      await tab.fill('[name=seed]', '5');
      await tab.driver.press('Enter');
      await tab.has('.lab-state', 'Seed 5');
      expect(await tab.look(`return root.querySelector('#open-failure') === null`)).toBe(true);
    });

  test('a file, chosen or dropped', async () => {
    await openLab(tab, site);
    const file = join(folder, 'world.txt');
    writeFileSync(file, 'ottla 1\nbuild 0.0.9\nseed 77\nend at 3s steps 1 digest elsewhere\n');
    await tab.driver.upload('#lab-file', file);
    await tab.has('.lab-state', 'Seed 77');
    await tab.has('[data-note=other-build]', 'written by build 0.0.9; this engine is build 0.1.0');
    await tab.click('#transport-end');
    await tab.has('[data-note=other-end]', 'otherwise than the journal says');
    await at('3.000000 s');

    await tab.look(
      `const files = new DataTransfer();
       files.items.add(new File([of], 'dropped.txt'));
       for (const name of ['dragover', 'drop'])
         root.querySelector('.open').dispatchEvent(new DragEvent(name, { dataTransfer: files, bubbles: true, cancelable: true, composed: true }));`,
      'ottla 1\nseed 78\n',
    );
    await tab.has('.lab-state', 'Seed 78');
  });

  test('a text that is typed, and what is open, changed', async () => {
    await openLab(tab, site);
    await tab.click('#writing summary');
    await tab.fill('[name=text]', 'ottla 1\nseed 5\nkill 1 for 1s');
    await tab.click('#writing button');
    await tab.has('.lab-state', 'Seed 5');
    await tab.click('.about button', 'Change it');
    await tab.until('the text', `return root.activeElement?.value?.startsWith('ottla 1\\nseed 5\\nkill 1')`);
    await tab.driver.press('Control+End');
    await tab.driver.type('\nsmash 1');
    await tab.click('#writing button');
    await tab.has('#open-failure', 'Line 4: nobody knows how to `smash`');
  });
});

test('a world that will not be there after a reload says so', async () => {
  await openLab(tab, site);
  await tab.look(`
    Storage.prototype.setItem = () => { throw new DOMException('full', 'QuotaExceededError'); };
    await root.querySelector('ottla-open-form').lab.openText('ottla 1\\nseed 7\\n' + '#'.repeat(70_000));`);
  await tab.has('#slider');
  expect(await tab.text('.about')).toContain('gone after a reload');
});

test('a long word does not widen the page of a phone', async () => {
  const long = 'w'.repeat(100);
  await tab.driver.resize(360, 800);
  await openLab(tab, site, await writeLink(`ottla 1\nbuild ${long}\nseed 5\nat 0s produce ${long} k v\n`));
  await tab.click('#transport-step');
  await tab.click('.happened li[data-name=script]');
  await tab.has('.event-detail', long);
  expect(await cutOff(tab, 'pre, .happened, svg')).toEqual([]);
});

const HOSTILE = ['<img/src=x/onerror=window.hit=1>', 'left\u202eright\u2066\u200b', '${window.hit=1}'];

test('hostile text is shown and does nothing, wherever it comes from', async () => {
  for (const text of HOSTILE) {
    await openLab(tab, site, await writeLink(`ottla 1\nseed 5\ntopics ${text}\nat 1s produce ${text} k v\n`));
    await tab.has('.script', text.slice(0, 4));
    await tab.click('#transport-end');
    await tab.has('.happened li', text.slice(0, 4));
    await tab.click('.happened li');
    await openLab(tab, site, await writeLink(`ottla 1\n${text} 1\n`));
    await tab.has('#open-failure', 'Line 2');
    expect(await tab.text('main')).not.toMatch(/[\u202e\u2066\u200b]/);
    expect(await tab.look('return [window.hit ?? 0, root.querySelectorAll("img, script, [onerror]").length]')).toEqual([
      0, 0,
    ]);
  }
});

test('a text that is being changed is not written over, until another world is to be changed', async () => {
  const edit = async () => {
    await tab.click('.about details button');
    return tab.look(`return root.querySelector('#writing textarea').value`);
  };
  await openSeed(tab, site, '1');
  expect(await edit()).toBe('ottla 1\nseed 1\n');
  await tab.fill('#writing textarea', 'ottla 1\nseed 2\n');
  expect(await edit()).toBe('ottla 1\nseed 2\n');
  await tab.click('#writing button');
  await tab.has('.lab-state', 'Seed 2');
  await tab.fill('#writing textarea', 'ottla 1\nseed 3\n');
  expect(await edit()).toBe('ottla 1\nseed 3\n');
  await openSeed(tab, site, '4');
  expect(await edit()).toBe('ottla 1\nseed 4\n');
});

test('a text that is being written is there after Back and Forward, through worlds and homes', async () => {
  const draft = () => tab.look(`return root.querySelector('#writing textarea').value`);
  await tab.open(`${site.origin}/#lessons`);
  await tab.has('.lessons');
  await openLab(tab, site, await writeLink('ottla 1\nseed 1\n'));
  await tab.has('.about', 'Seed 1');
  await openLab(tab, site, await writeLink('ottla 1\nseed 2\n'));
  await tab.has('.about', 'Seed 2');
  await tab.click('.about details button');
  await tab.fill('#writing textarea', '# mine');
  await tab.look('history.back()');
  await tab.has('.about', 'Seed 1');
  expect(await draft()).toBe('# mine');
  await tab.look('history.back()');
  await tab.has('.lessons');
  await tab.look('history.go(2)');
  await tab.has('.about', 'Seed 2');
  await tab.click('.about details button');
  expect(await draft()).toBe('# mine');
});
