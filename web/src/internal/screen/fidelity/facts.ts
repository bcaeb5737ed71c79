/** How true the cluster is to Apache Kafka. `table.json` is made from the sources by a test of the tree, which finds a stale one. */

import type { Language } from '../../locale.js';
import zhHans from '../../locale/fidelity/sources.zh-Hans.json';
import table from './table.json';

/** From the lowest to the highest. */
type Versions = number[];

export interface Test {
  file: string;
  name: string;
}

export interface Api {
  key: number;
  name: string;
  kafka: Versions;
  /** null: it is not answered. */
  served: Versions | null;
  behaviour: string[];
  differs: string[];
  /** Those that send Apache Kafka and our broker the same request. */
  tests: Test[];
}

/** What differs beside the APIs. */
export interface Difference {
  file: string;
  /** What the file is about. */
  about: string;
  differs: string;
}

interface Facts {
  apis: Api[];
  others: Difference[];
  programs: Test[];
}

/** Tests keep their names, by which they are run. */
function translated({ apis, others, programs }: Facts, sentences: Record<string, string>): Facts {
  const say = (sentence: string) => sentences[sentence] ?? sentence;
  return {
    apis: apis.map(api => ({ ...api, behaviour: api.behaviour.map(say), differs: api.differs.map(say) })),
    others: others.map(({ file, about, differs }) => ({ file, about: say(about), differs: say(differs) })),
    programs,
  };
}

export const FACTS: Record<Language, Facts> = { en: table, 'zh-Hans': translated(table, zhHans) };

/** The APIs of what the README has as "not there yet": share groups, streams groups, authentication. */
const PLANNED = /Share|Streams|Sasl|Scram/;

export const STATES = ['same', 'differs', 'planned', 'absent'] as const;
export type State = (typeof STATES)[number];

export function stateOf({ name, kafka, served, differs }: Api): State {
  if (!served) return PLANNED.test(name) ? 'planned' : 'absent';
  return differs.length > 0 || served.join() !== kafka.join() ? 'differs' : 'same';
}

/** Whether a row says all of the words, in whatever field and case. */
export function says(row: object, words: string): boolean {
  const said = JSON.stringify(Object.values(row)).replaceAll('_', ' ').toLowerCase();
  return words
    .replaceAll('_', ' ')
    .toLowerCase()
    .split(/\s+/)
    .every(word => said.includes(word));
}
