/**
 * What the visitor chose to keep: language and theme. Without storage (private windows) the choice lasts for the page.
 */

import { preferredLanguage, setLanguage, watchLanguage, language, LANGUAGES, type Language } from './locale.js';

export const THEMES = ['auto', 'light', 'dark'] as const;
export type Theme = (typeof THEMES)[number];

const LESSONS_KEY = 'ottla.lessons';
const LANGUAGE_KEY = 'ottla.language';
const THEME_KEY = 'ottla.theme';

let chosen: Theme = 'auto';
const watchers = new Set<() => void>();

export function theme(): Theme {
  return chosen;
}

export function setTheme(name: Theme): void {
  chosen = name;
  keep(THEME_KEY, name);
  for (const watcher of watchers) watcher();
}

export function watchTheme(watcher: () => void): () => void {
  watchers.add(watcher);
  return () => watchers.delete(watcher);
}

/** Takes up what was kept, or what the browser prefers; from then on a chosen language is kept. */
export function loadPreferences(): void {
  const kept = load(LANGUAGE_KEY);
  const isKnown = kept !== undefined && Object.hasOwn(LANGUAGES, kept);
  setLanguage(isKnown ? (kept as Language) : preferredLanguage(navigator.languages));
  const keptTheme = THEMES.find(name => name === load(THEME_KEY));
  if (keptTheme) chosen = keptTheme;
  watchLanguage(() => keep(LANGUAGE_KEY, language()));
}

/** What storage did not take: kept for this page only. */
const unstored = new Map<string, string>();

/** What was kept by that name. */
export function load(key: string): string | undefined {
  try {
    return unstored.get(key) ?? localStorage.getItem(key) ?? undefined;
  } catch {
    return undefined;
  }
}

/** In this browser, for the next visit. */
export function keep(key: string, value: string): void {
  try {
    localStorage.setItem(key, value);
    unstored.delete(key);
  } catch {
    unstored.set(key, value);
  }
}

/** Numbers of the guided lessons that somebody came through. Read each time: other tabs add to them. */
export function finishedLessons(): ReadonlySet<number> {
  return new Set((load(LESSONS_KEY) ?? '').split(' ').filter(Boolean).map(Number));
}

export function finishLesson(number: number): void {
  const finished = new Set([...finishedLessons(), number]);
  keep(LESSONS_KEY, [...finished].sort((a, b) => a - b).join(' '));
}
