import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { chromium, type BrowserContext, type CDPSession, type Page } from 'playwright-core';
import { Tab, type Driver } from './tab.js';

const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  // The address bar's two pages take a second to load that nobody sees. This list replaces Playwright's: the rest is of that.
  '--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,AimEnabled,PaintHolding,MediaRouter,OptimizationHints,NetworkTimeServiceQuerying,PreconnectToSearch,DestroyProfileOnBrowserClose,AvoidUnnecessaryBeforeUnloadCheckSync',
];

export interface Browser {
  readonly name: string;
  /** Where what the page saves ends up. */
  readonly downloads: string;
  tab(): Promise<Tab>;
  /** Closes the tabs, and drops what they saved. */
  clear(): Promise<void>;
  close(): Promise<void>;
}

export interface Chromium extends Browser {
  /** What its developer tools see of the newest tab. */
  tools(): Promise<CDPSession>;
  /** All of its processes stand still for so long, while their clocks go on. */
  standStill(millis: number): Promise<void>;
}

/** A Chromium with a profile of its own on disk: its default contexts keep IndexedDB in memory. */
export async function startChromium(scheme: 'light' | 'dark' = 'light', preferences?: object): Promise<Chromium> {
  const profile = mkdtempSync(join(tmpdir(), 'ottla-chromium-'));
  if (preferences) {
    mkdirSync(join(profile, 'Default'));
    writeFileSync(join(profile, 'Default', 'Preferences'), JSON.stringify(preferences));
  }
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: process.env['OTTLA_CHROMIUM'] ?? '/usr/bin/chromium',
    headless: true,
    args: FLAGS,
    colorScheme: scheme,
    locale: 'en-US',
    acceptDownloads: true,
  });
  const downloads = mkdtempSync(join(tmpdir(), 'ottla-downloads-'));
  return {
    name: 'chromium',
    downloads,
    tab: async () => openTab(context, downloads),
    tools: async () => context.newCDPSession(context.pages().at(-1)!),
    standStill: millis => standStill(context, millis),
    clear: async () => {
      const [first, ...opened] = context.pages();
      for (const page of opened) await page.close();
      // Playwright watches service workers, so they would never end, nor would their processes.
      const tools = await context.newCDPSession(first!);
      await tools.send('ServiceWorker.enable');
      await tools.send('ServiceWorker.stopAllWorkers');
      await tools.detach();
      empty(downloads);
    },
    close: async () => {
      await context.close();
      for (const folder of [profile, downloads]) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

export function empty(folder: string): void {
  for (const file of readdirSync(folder)) rmSync(join(folder, file), { force: true });
}

async function standStill(context: BrowserContext, millis: number): Promise<void> {
  const tools = await context.browser()!.newBrowserCDPSession();
  const { processInfo } = await tools.send('SystemInfo.getProcessInfo');
  // The others are in its group.
  const group = -processInfo.find(({ type }) => type === 'browser')!.id;
  process.kill(group, 'SIGSTOP');
  await setTimeout(millis);
  process.kill(group, 'SIGCONT');
}

async function openTab(context: BrowserContext, downloads: string): Promise<Tab> {
  const page = await context.newPage();
  const tab = new Tab(driver(page, await context.newCDPSession(page)), 'chromium');
  page.on('request', request => tab.requests.push(request.url()));
  page.on('console', message => message.type() === 'error' && tab.errors.push(message.text()));
  page.on('pageerror', error => tab.errors.push(String(error)));
  page.on('download', download => void download.saveAs(join(downloads, download.suggestedFilename())));
  return tab;
}

function driver(page: Page, tools: CDPSession): Driver {
  return {
    goto: url => page.goto(url),
    reload: () => page.reload(),
    evaluate: code => evaluate(tools, code),
    prepare: code => page.addInitScript(code),
    press: key => page.keyboard.press(key),
    type: text => page.keyboard.type(text),
    click: (x, y) => page.mouse.click(x, y),
    move: (x, y) => page.mouse.move(x, y),
    hold: isHeld => (isHeld ? page.mouse.down() : page.mouse.up()),
    resize: (width, height) => page.setViewportSize({ width, height }),
    screenshot: async (path, fullPage) => void (await page.screenshot({ path, fullPage })),
    upload: (selector, path) => page.locator(selector).setInputFiles(path),
    close: () => page.close(),
  };
}

/** Past Playwright, whose own way costs three times as much for each look. What comes back is what JSON can hold. */
async function evaluate<T>(tools: CDPSession, expression: string): Promise<T> {
  const { result, exceptionDetails: thrown } = await tools.send('Runtime.evaluate', {
    expression,
    awaitPromise: true,
    returnByValue: true,
    userGesture: true,
  });
  if (thrown) throw new Error(thrown.exception?.description ?? JSON.stringify(thrown.exception?.value ?? thrown.text));
  return result.value as T;
}
