/**
 * One tab of either browser, driven the same way: Chromium by Playwright, Firefox by Puppeteer over BiDi.
 *
 * Everything a visitor does goes through the real keyboard and mouse; the page is only looked at from inside. All of
 * its parts lie in one shadow root, where selectors begin.
 */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ScreenId } from '../../../src/internal/screen/screens.js';
import { IS_PLAIN } from './effort.js';

const SCREENSHOTS = fileURLToPath(new URL('../screenshots/', import.meta.url));
/** Only what never comes is waited for so long: two browsers and a compiler may share two cores. */
const PATIENCE = 60_000;
const LOOK_EVERY = 50;
/** So long the page goes on looking by itself: a look from outside passes three processes and costs many times its work. */
const LOOK_FOR = 1_000;

/** What both drivers have. */
export interface Driver {
  goto(url: string): Promise<unknown>;
  reload(): Promise<unknown>;
  evaluate<T>(code: string): Promise<T>;
  /** Runs before the scripts of each page that is opened from now on. */
  prepare(code: string): Promise<unknown>;
  press(key: string): Promise<void>;
  type(text: string): Promise<void>;
  click(x: number, y: number): Promise<void>;
  move(x: number, y: number): Promise<void>;
  /** The mouse's button, where it was moved to. */
  hold(isHeld: boolean): Promise<void>;
  resize(width: number, height: number): Promise<void>;
  screenshot(path: string, isWholePage: boolean): Promise<void>;
  /** Hands a file to a file input. */
  upload(selector: string, path: string): Promise<void>;
  close(): Promise<void>;
}

const inPage = (body: string, of: unknown) => `(async () => {
  const root = document.querySelector('ottla-playground')?.shadowRoot;
  const of = ${JSON.stringify(of)};
  ${body}
})()`;

export class Tab {
  /** Whatever the page asked the network for. */
  readonly requests: string[] = [];
  /** Errors of the console and uncaught ones: a security policy that is broken shows up here. */
  readonly errors: string[] = [];

  constructor(
    readonly driver: Driver,
    readonly browser: string,
  ) {}

  async open(url: string): Promise<void> {
    await this.driver.goto(url);
  }

  /** Runs `body` in the page with `root` (the shadow root) and `of` at hand, and gives back what it returns. */
  look<T>(body: string, of: unknown = null): Promise<T> {
    return this.driver.evaluate<T>(inPage(body, of));
  }

  /** Waits until `body` returns something truthy, and gives it back. */
  async until<T>(what: string, body: string, of: unknown = null, patience = PATIENCE): Promise<T> {
    const end = Date.now() + patience;
    // The timers of a hidden page are slow, so that one is looked at from here.
    const looking = `
      for (const end = Date.now() + ${Math.min(LOOK_FOR, patience)}; ; ) {
        const found = await ${inPage(body, of)}.catch(() => undefined);
        if (found || document.hidden || Date.now() > end) return found;
        await new Promise(later => setTimeout(later, ${LOOK_EVERY}));
      }`;
    for (;;) {
      const found = await this.driver.evaluate<T>(`(async () => {${looking}})()`).catch(() => undefined);
      if (found) return found;
      if (Date.now() > end)
        throw new Error(`${this.browser}: waited in vain for ${what}; the page shows:\n${await this.text()}`);
      await new Promise(later => setTimeout(later, LOOK_EVERY));
    }
  }

  /** Goes to a screen of the live home as its visitors do: by its name in the navigation. */
  async show(screen: ScreenId, by: 'mouse' | 'keyboard' = 'mouse'): Promise<void> {
    const link = `.screens a:is([href="#live/${screen}"], [href^="#live/${screen}/"])`;
    const isHere = await this.until<boolean[]>(
      'the navigation',
      'const e = root.querySelector(of); return e && [e.ariaCurrent !== null];',
      link,
    );
    if (!isHere[0]) {
      const isSeen = await this.look<boolean>('return root.querySelector(of).checkVisibility()', link);
      if (by === 'mouse') {
        if (!isSeen) await this.click('.screens > button');
        await this.click(link);
      } else {
        const door = isSeen ? link : '.screens > button';
        // Firefox does not come back into the page whose beginning or end was passed. Where the focus went with its button, a
        // reader begins at the screen's title.
        const isBehind = await this.look<boolean>(
          `if (!root.activeElement) root.querySelector('#screen-title')?.focus();
           const { activeElement } = root;
           return Boolean(activeElement?.compareDocumentPosition(root.querySelector(of)) & Node.DOCUMENT_POSITION_PRECEDING);`,
          door,
        );
        await this.tabTo(door, isBehind ? 'back' : 'on');
        await this.driver.press('Enter');
        if (!isSeen) {
          await this.tabTo(link);
          await this.driver.press('Enter');
        }
      }
    }
    await this.until(
      `the screen ${screen}`,
      `return Boolean(root.querySelector('.screen[data-screen="' + of + '"] > :nth-child(2):not(.empty)'))`,
      screen,
    );
  }

  async has(selector: string, words?: string): Promise<void> {
    const body = `return [...root.querySelectorAll(of.selector)].some(e => of.words === undefined || e.textContent.includes(of.words));`;
    await this.until(`${selector} ${words ?? ''}`, body, { selector, words });
  }

  async text(selector = 'main'): Promise<string> {
    return this.look<string>('return root?.querySelector(of)?.innerText ?? document.body.innerText;', selector);
  }

  /** As a person does: whoever misses, because the page moved just then, tries again. */
  async click(selector: string, words?: string): Promise<void> {
    const what = `${selector} ${words ?? ''} to click`;
    for (let tries = 0; tries < 5; tries++) {
      const { x, y } = await this.until<{ x: number; y: number }>(
        what,
        `const e = [...root.querySelectorAll(of.selector)].find(e => of.words === undefined || e.textContent.includes(of.words));
         if (!e || e.disabled || e.ariaDisabled === 'true') return undefined;
         e.scrollIntoView({ block: 'center', inline: 'center' });
         const box = e.getBoundingClientRect();
         if (box.width === 0) return undefined;
         globalThis.isClicked = false;
         e.addEventListener('click', () => (globalThis.isClicked = true), { capture: true, once: true });
         return { x: box.x + box.width / 2, y: box.y + box.height / 2 };`,
        { selector, words },
      );
      await this.driver.click(x, y);
      // A click that leads to another page leaves nobody to ask.
      if (await this.look<boolean>('return globalThis.isClicked !== false').catch(() => true)) return;
    }
    throw new Error(`${this.browser}: missed ${what} five times`);
  }

  /** Takes hold of one thing, moves to another, and lets go there after `meanwhile`. */
  async drag(from: string, to: string, meanwhile: () => Promise<unknown> = async () => {}): Promise<void> {
    const middle = (selector: string) =>
      this.until<{ x: number; y: number }>(
        `${selector} to drag`,
        `const box = root.querySelector(of)?.getBoundingClientRect();
         return box && { x: box.x + box.width / 2, y: box.y + box.height / 2 };`,
        selector,
      );
    await this.look('root.querySelector(of)?.scrollIntoView({ block: "center" })', from);
    const [start, end] = [await middle(from), await middle(to)];
    await this.driver.move(start.x, start.y);
    await this.driver.hold(true);
    await this.driver.move((start.x + end.x) / 2, (start.y + end.y) / 2);
    await this.driver.move(end.x, end.y);
    await meanwhile();
    await this.driver.hold(false);
  }

  /** Puts a text field's content in place of what it holds. */
  async fill(selector: string, content: string): Promise<void> {
    await this.click(selector);
    await this.look('root.querySelector(of).select?.()', selector);
    await this.driver.press('Backspace');
    if (content) await this.driver.type(content);
  }

  /** Walks with the Tab key until `selector` has the focus; 'back' against the order of the page. */
  async tabTo(selector: string, way: 'on' | 'back' = 'on'): Promise<void> {
    for (let step = 0; step < 150; step++) {
      await this.driver.press(way === 'on' ? 'Tab' : 'Shift+Tab');
      if (await this.look<boolean>('return root.activeElement?.matches(of) ?? false', selector)) return;
    }
    throw new Error(`${this.browser}: the Tab key does not reach ${selector}`);
  }

  /** Chooses in a select, once it is there and has that choice. */
  async choose(selector: string, value: string): Promise<void> {
    await this.until(
      `${value} in ${selector}`,
      `const e = root.querySelector(of.selector);
       if (![...(e?.options ?? [])].some(option => option.value === of.value)) return false;
       e.value = of.value;
       e.dispatchEvent(new Event('change', { bubbles: true }));
       return true;`,
      { selector, value },
    );
  }

  /** For people to look at: no test does, so a plain verify takes none. */
  async screenshot(name: string, isWholePage = true): Promise<void> {
    if (IS_PLAIN) return;
    mkdirSync(SCREENSHOTS, { recursive: true });
    await this.driver.screenshot(join(SCREENSHOTS, `${this.browser}-${name}.png`), isWholePage);
  }
}
