/**
 * The screens of the live home, in the order in which the navigation has them. Each lies at `#live/<id>`, and about a
 * topic at `#live/<id>/<topic>`. A record is found at `#live/messages/<topic>/<partition>/<offset>`.
 *
 * To add one: a file `<id>/<id>.ts` here that exports `screen` (a `LoadedScreen`: what is shown, with its words, styles and
 * elements), a row below, and in `locale/en.ts` and `locale/zh-Hans.ts` its name, `screen.<id>`, and what it shows in a
 * sentence, `screen.<id>.about`. Its own words are a catalogue `locale/<id>/`, listed in `locale.ts`.
 */

import type { TemplateResult } from 'lit';
import type { Language, Message } from '../locale.js';
import type { RecordPlace } from '../reader.js';
import type { Session } from '../session.js';

/** What comes with a screen when somebody first goes there. */
export interface LoadedScreen {
  /** Everything below the screen's title. Called again whenever the session or what it follows changes. */
  show(session: Session): TemplateResult;
  /** Where somebody types who has come to make something, once that is there among what is `shown`. */
  firstField?(shown: Element): Promise<HTMLElement | null>;
  /** Elements that it is made of, by their tags. */
  elements?: Record<string, CustomElementConstructor>;
  /** Stylesheets, as text. */
  styles?: string[];
  words?: Record<Language, Record<string, Message>>;
}

/** The navigation's parts, in their order. */
export const SECTIONS = ['cluster', 'data', 'clients', 'page'] as const;

interface Row {
  id: string;
  section: (typeof SECTIONS)[number];
  /** Where the topic is chosen that it is about: beside its title, or on the screen itself. */
  topic?: 'beside' | 'within';
  load(): Promise<{ screen: LoadedScreen }>;
}

export const SCREENS = [
  { id: 'cluster', section: 'cluster', topic: 'beside', load: () => import('./cluster/cluster.js') },
  { id: 'quorum', section: 'cluster', load: () => import('./quorum/quorum.js') },
  { id: 'request-path', section: 'cluster', load: () => import('./request-path/request-path.js') },
  { id: 'metrics', section: 'cluster', load: () => import('./metrics/metrics.js') },
  { id: 'topics', section: 'data', topic: 'within', load: () => import('./topics/topics.js') },
  { id: 'messages', section: 'data', topic: 'beside', load: () => import('./messages/messages.js') },
  { id: 'log', section: 'data', topic: 'beside', load: () => import('./log/log.js') },
  { id: 'configs', section: 'data', topic: 'beside', load: () => import('./configs/configs.js') },
  { id: 'producer', section: 'clients', topic: 'beside', load: () => import('./producer/producer.js') },
  { id: 'transactions', section: 'clients', topic: 'beside', load: () => import('./transactions/transactions.js') },
  { id: 'groups', section: 'clients', topic: 'beside', load: () => import('./groups/groups.js') },
  { id: 'console', section: 'clients', load: () => import('./console/console.js') },
  { id: 'code', section: 'clients', load: () => import('./code/code.js') },
  { id: 'fidelity', section: 'page', load: () => import('./fidelity/fidelity.js') },
  { id: 'storage', section: 'page', load: () => import('./storage/storage.js') },
] as const satisfies readonly Row[];

export type ScreenId = (typeof SCREENS)[number]['id'];

export function screenOf(id: ScreenId): Row & { id: ScreenId } {
  return SCREENS.find(screen => screen.id === id)!;
}

interface Place {
  screen: ScreenId;
  topic?: string;
  record?: RecordPlace;
}

const ADDRESS = /^#live\/([a-z-]+)(?:\/([\w.-]{1,249})(?:\/(\d{1,9})\/(\d{1,18}))?)?$/;

/** The screen at an address's hash, the first one where it names none, with the topic and the record that it names. */
export function placeAt(hash: string): Place {
  const [, id, topic, partition, offset] = ADDRESS.exec(hash) ?? [];
  const screen = SCREENS.find(screen => screen.id === id)?.id;
  if (!screen || !topic) return { screen: screen ?? SCREENS[0].id };
  return { screen, topic, ...(offset ? { record: { partition: Number(partition), offset: BigInt(offset) } } : {}) };
}

/** With the topic, where the screen is about one, and with the record, where records are read. */
export function addressOf(id: ScreenId, topic: string | undefined, record?: RecordPlace): string {
  if (topic === undefined || !screenOf(id).topic) return `#live/${id}`;
  const place = record && id === 'messages' ? `/${record.partition}/${record.offset}` : '';
  return `#live/${id}/${topic}${place}`;
}
