import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { apiName } from '../../src/internal/apis.js';
import { eventWords, FLAGS } from '../../src/internal/event-words.js';
import { en } from '../../src/internal/locale/en.js';
import { codesEn } from '../../src/internal/locale/lab/codes.en.js';
import { codesZhHans } from '../../src/internal/locale/lab/codes.zh-Hans.js';
import { labEn } from '../../src/internal/locale/lab/en.js';
import { labZhHans } from '../../src/internal/locale/lab/zh-Hans.js';
import { zhHans } from '../../src/internal/locale/zh-Hans.js';
import { KINDS } from '../../src/internal/lab/kinds.js';
import { configsEn } from '../../src/internal/locale/configs/en.js';
import sourcesZhHans from '../../src/internal/locale/fidelity/sources.zh-Hans.json';
import { FACTS } from '../../src/internal/screen/fidelity/facts.js';
import { RETRIABLE } from '../../src/internal/wire/errors.js';
import {
  addWords,
  preferredLanguage,
  setLanguage,
  text,
  textIfKnown,
  type Message,
} from '../../src/internal/locale.js';

const CORE = join(import.meta.dirname, '../../../core/src');
const SOURCES = join(import.meta.dirname, '../../src');

/**
 * What the engine says is looked up by its own words; these families have no key in the page's sources. Nor has the console's,
 * the metrics' and the lessons' own, whose tables name them.
 */
const LOOKED_UP =
  /^(event|why|metadata|happened|kind|phase|break|fault|flag|console\.(note|example)|metrics|lesson\.[a-z]+)\./;

/** Chinese has it as a name, with a capital. */
const SMALL_BROKER = /(?<![\w.`-])broker(?![\w.`-])/;
/** Others' words for what has one here. */
const SYNONYM = /偏移量|协调器|跟随者|再平衡|序列号|限流|优先领导者/;

type Catalogue = Record<string, Message>;
const CATALOGUES: [string, Catalogue, Catalogue][] = [
  ['the page', en, zhHans],
  ['the Lab', labEn, labZhHans],
  ['codes', codesEn, codesZhHans],
];
const LOCALE = join(SOURCES, 'internal/locale');
for (const { name } of readdirSync(LOCALE, { withFileTypes: true }).filter(entry => entry.isDirectory())) {
  if (name === 'lab') continue;
  const [english, chinese] = await Promise.all(
    ['en', 'zh-Hans'].map(async language => {
      const words = (await import(join(LOCALE, name, `${language}.ts`))) as Record<string, Catalogue>;
      return Object.values(words)[0]!;
    }),
  );
  addWords({ en: english!, 'zh-Hans': chinese! });
  CATALOGUES.push([`the screen ${name}`, english!, chinese!]);
}

function forms(message: Message): string[] {
  return typeof message === 'string' ? [message] : Object.values(message);
}

function names(words: string): string[] {
  return [...new Set([...words.matchAll(/\{(\w+)\}/g)].map(match => match[1]!))].sort();
}

function sources(folder: string): string {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter(entry => entry.isFile() && entry.name.endsWith('.ts') && !entry.parentPath.includes('locale'))
    .map(entry => readFileSync(join(entry.parentPath, entry.name), 'utf8'))
    .join('\n');
}

/** Every event of the core with its fields, read from the one place that declares them. */
function coreEvents(): Map<string, string[]> {
  const source = readFileSync(join(CORE, 'trace/event.rs'), 'utf8');
  const table = source.slice(source.indexOf('\nevents! {'), source.indexOf('\nmacro_rules! words'));
  const rows = [...table.matchAll(/^ {4}(\w+) \{([^}]*)\}/gm)];
  return new Map(rows.map(row => [row[1]!, [...row[2]!.matchAll(/(\w+):/g)].map(field => field[1]!)]));
}

beforeEach(() => setLanguage('en'));

describe.each(CATALOGUES)('the words of %s', (_, english, chinese) => {
  test('fill in the same things in both languages', () => {
    for (const [key, message] of Object.entries(english)) {
      const expected = [...new Set(forms(message).flatMap(names))].sort();
      expect([key, [...new Set(forms(chinese[key]!).flatMap(names))].sort()]).toEqual([key, expected]);
    }
    expect(Object.keys(chinese).sort()).toEqual(Object.keys(english).sort());
  });

  test('are all used', () => {
    const used = sources(SOURCES);
    // Families that are looked up by a name of the page's own: `reset.to.${to}`.
    const families = [...used.matchAll(/`([a-z][\w.-]*\.)\$\{/g)].map(match => match[1]!);
    const isUsed = (key: string) => used.includes(`'${key}'`) || families.some(family => key.startsWith(family));
    const unused = Object.keys(english).filter(key => !LOOKED_UP.test(key) && !isUsed(key));
    expect(unused).toEqual([]);
  });

  test('have one Chinese word for each of Kafka’s', () => {
    // In brackets the English word is taught.
    const said = Object.values(chinese)
      .flatMap(forms)
      .map(words => words.replace(/\{\w+\}|（[a-z ]+）/g, ''));
    const other = /(?<![\w.-])(leader|follower|controller|epoch)(?![\w.-])/i;
    expect(said.filter(words => other.test(words) || SYNONYM.test(words) || SMALL_BROKER.test(words))).toEqual([]);
  });

  test('are never empty, and never left in English', () => {
    for (const [key, message] of Object.entries(chinese)) {
      expect([key, forms(message).every(words => words.trim().length > 0)]).toEqual([key, true]);
      // Kafka's own names and pure placeholders stay as they are.
      const isName =
        /^(stage\.(acceptor|processor|handler|purgatory|sender)|storage\.usage\.of|storage\.kind\.indexeddb|event\.other|requests\.stage|(events\.)?who\.broker|metrics\.broker)$/;
      if (!isName.test(key))
        expect([key, /[\u3000-\u9fff\uff00-\uffef]/.test(forms(message).join(''))]).toEqual([key, true]);
    }
  });
});

test('whatever a screen says is there when it is: among the page’s words or its own', () => {
  const screens = join(SOURCES, 'internal/screen');
  for (const { name } of readdirSync(screens, { withFileTypes: true }).filter(entry => entry.isDirectory())) {
    const source = sources(join(screens, name));
    const brought = [name, ...[...source.matchAll(/\/locale\/([\w-]+)\/en\.js/g)].map(match => match[1]!)];
    const own = Object.assign(
      {},
      ...CATALOGUES.filter(([of]) => brought.some(each => of === `the screen ${each}`)).map(([, english]) => english),
    ) as Catalogue;
    const known = { ...en, ...own, ...(['lab', 'lesson'].includes(name) ? { ...labEn, ...codesEn } : {}) };
    // What screens share speaks, too, and the one that is opened first has no other's words.
    const shared = [...source.matchAll(/from '\.\.\/([\w-]+)\.js'/g)].map(([, file]) =>
      readFileSync(join(screens, `${file}.ts`), 'utf8'),
    );
    const said = [...[source, ...shared].join().matchAll(/(?<![#.\w])text\(\s*'([^']+)'/g)].map(match => match[1]!);
    expect([name, said.filter(key => !Object.hasOwn(known, key))]).toEqual([name, []]);
  }
});

test('no catalogue takes another’s key', () => {
  const keys = CATALOGUES.flatMap(([, english]) => Object.keys(english));
  expect(keys).toHaveLength(new Set(keys).size);
});

describe('what the core says', () => {
  test('every event has a sentence, made of its own fields', () => {
    const events = coreEvents();
    expect(events.size).toBeGreaterThan(35);
    for (const [event, fields] of events) {
      const message = textIfKnown(`event.${event}`);
      expect([event, message !== undefined]).toEqual([event, true]);
      const known = [...fields, 'api'];
      expect([event, names(message!).filter(name => !known.includes(name))]).toEqual([event, []]);
    }
    const sentences = Object.keys(en).filter(key => key.startsWith('event.') && key !== 'event.other');
    expect(sentences.filter(key => !events.has(key.slice('event.'.length)))).toEqual([]);
  });

  test('every record of the metadata log has a sentence, made of its own fields', () => {
    const [metadata, table, control] = ['metadata.rs', 'metadata/table.rs', 'control.rs'].map(file =>
      readFileSync(join(CORE, 'record/internal', file), 'utf8'),
    ) as [string, string, string];
    const records = [...metadata.matchAll(/= \d+, "(\w+)", "[A-Z_]+", up to/g)].map(match => match[1]!);
    records.push(...[...control.matchAll(/^ {4}\w+\((\w+)\) = \d+;/gm)].map(match => match[1]!));
    expect(records.length).toBeGreaterThan(25);
    const fields = new Map(
      [...(table + control).matchAll(/^ {4}(\w+) \{\n([\s\S]*?)^ {4}\}/gm)].map(([, name, rows]) => [
        name,
        [...rows!.matchAll(/= "(\w+)"/g)].map(match => match[1]!),
      ]),
    );
    for (const [key, message] of Object.entries(en).filter(([key]) => /^metadata\.[A-Z]/.test(key))) {
      const record = key.split('.')[1]!;
      const known = [...(fields.get(record) ?? []), 'topic'];
      expect([
        key,
        forms(message)
          .flatMap(names)
          .filter(name => !known.includes(name)),
      ]).toEqual([key, []]);
    }
    expect(records.filter(record => textIfKnown(`metadata.${record}`) === undefined)).toEqual([]);
  });

  test('what is true or false is said so', () => {
    const source = readFileSync(join(CORE, 'trace/event.rs'), 'utf8');
    const flags = [...new Set([...source.matchAll(/(\w+): bool/g)].map(match => match[1]!))];
    expect(flags.sort()).toEqual([...FLAGS].sort());
    const event = { name: 'RequestReleased', request: 1, expired: 0 };
    expect(eventWords(event, new Map())).toBe('Request 1 leaves purgatory (out of time: no)');
  });

  test('ids are written as tools print them, amounts as the language does', () => {
    const event = { name: 'FetchSessionOpened', session: 1_639_835_212, partitions: 1_000 };
    expect(eventWords(event, new Map())).toBe('Fetch session 1639835212 opened, partitions: 1,000');
  });

  test('every event can be run to in the Lab', () => {
    const kinds: string[] = Object.values(KINDS).flat();
    expect([...coreEvents().keys()].filter(event => !kinds.includes(event))).toEqual([]);
    const ofWorlds = ['fault', 'heal', 'script', 'answered', 'assigned', 'revoked', 'lost', 'read', 'failed', 'phase'];
    expect(kinds.filter(name => !coreEvents().has(name))).toEqual(expect.arrayContaining(ofWorlds));
    expect(kinds).toHaveLength(coreEvents().size + ofWorlds.length);
  });

  test('the sentences of codes are the project’s own', () => {
    const document = readFileSync(join(CORE, '../invariants.md'), 'utf8');
    const rows = [...document.matchAll(/^- \*\*(\w+)\*\* (?:✓ )?(.*)$/gm)];
    const sentences = new Map(rows.map(([, code, words]) => [code, words!.replaceAll('`', '').replaceAll("'", '’')]));
    for (const [key, sentence] of Object.entries(codesEn))
      expect([key, sentence]).toEqual([key, sentences.get(key.split('.')[1]!)]);
  });

  test('every code that a world can name has a sentence', () => {
    const world = readdirSync(join(CORE, 'world'), { withFileTypes: true, recursive: true })
      .filter(entry => entry.isFile() && entry.name.endsWith('.rs'))
      .map(entry => readFileSync(join(entry.parentPath, entry.name), 'utf8'))
      .join('\n');
    const codes = [...new Set([...world.matchAll(/"([RTGSPLNKDIQO]\d{1,2})"/g)].map(match => match[1]!))];
    expect(codes.length).toBeGreaterThan(15);
    const known = Object.keys(codesEn).map(key => key.split('.')[1]!);
    expect(codes.filter(code => !known.includes(code))).toEqual([]);
    // As `world/history/check.rs` and its tests spell them.
    const anomalies = [
      ...world.matchAll(/"([a-z]+(?:-[a-z]+)*-(?:poll|send|read|write|skip|rewrite|offsets)|unseen|duplicate|G1a)"/g),
    ]
      .map(match => match[1]!)
      .filter(code => code !== 'cold-read');
    expect(new Set(anomalies).size).toBeGreaterThan(8);
    expect(anomalies.filter(code => !Object.hasOwn(labEn, `anomaly.${code}`))).toEqual([]);
  });

  test('every setting of a topic has words', () => {
    const source = readFileSync(join(CORE, 'config/topic.rs'), 'utf8');
    const rows = [...source.matchAll(/^ {4}\w+: [^=]+ = "([a-z.]+)"/gm)].map(match => match[1]!);
    expect(rows.length).toBeGreaterThan(10);
    expect(rows.filter(name => textIfKnown(`config.${name}`) === undefined)).toEqual([]);
    const sentences = Object.keys(configsEn).filter(key => key.startsWith('config.'));
    expect(sentences.filter(key => !rows.includes(key.slice('config.'.length)))).toEqual([]);
  });

  test('every sentence on how it differs from Kafka is translated, with the same names and codes', () => {
    const { apis, others } = FACTS.en;
    const said = [
      ...apis.flatMap(({ behaviour, differs }) => [...behaviour, ...differs]),
      ...others.flatMap(({ about, differs }) => [about, differs]),
    ];
    expect(Object.keys(sourcesZhHans).sort()).toEqual([...new Set(said)].sort());
    const named = (sentence: string) => sentence.match(/`[^`]+`|[A-Z]+(_[A-Z]+)+|-?\d+/g)?.sort();
    for (const [english, chinese] of Object.entries(sourcesZhHans))
      expect(named(chinese), english).toEqual(named(english));
    expect(Object.values(sourcesZhHans).filter(chinese => SYNONYM.test(chinese) || SMALL_BROKER.test(chinese))).toEqual(
      [],
    );
  });

  test('every reason has words', () => {
    const source = readFileSync(join(CORE, 'trace/event.rs'), 'utf8');
    const reasons = [...source.matchAll(/(?:= |=> )"([a-z0-9-]+)"/g)].map(match => match[1]!);
    expect(reasons.length).toBeGreaterThan(15);
    expect(reasons.filter(reason => textIfKnown(`why.${reason}`) === undefined)).toEqual([]);
  });

  test('every API has its name', () => {
    const rows = [...readFileSync(join(CORE, 'wire/api.rs'), 'utf8').matchAll(/^ {4}(\w+) = (\d+), /gm)];
    expect(rows.length).toBeGreaterThan(50);
    expect(rows.map(([, , key]) => apiName(Number(key)))).toEqual(rows.map(([, name]) => name));
  });

  test('errors are called retriable that are', () => {
    const rows = readFileSync(join(CORE, 'error.rs'), 'utf8').matchAll(/"(\w+)", retriable;/g);
    expect(RETRIABLE).toEqual([...rows].map(([, name]) => name));
  });

  test('every error that has a sentence is one of Kafka’s', () => {
    const table = readFileSync(join(CORE, 'error.rs'), 'utf8');
    const sentences = Object.keys(en).filter(key => /^error\.[A-Z]/.test(key));
    expect(sentences.length).toBeGreaterThan(10);
    expect(sentences.filter(key => !table.includes(`"${key.slice('error.'.length)}"`))).toEqual([]);
  });
});

test('the first of the visitor’s languages that there is', () => {
  expect(preferredLanguage(['fr-FR', 'zh-TW', 'en'])).toBe('zh-Hans');
  expect(preferredLanguage(['en-GB', 'zh-CN'])).toBe('en');
  expect(preferredLanguage(['fr', 'de'])).toBe('en');
  expect(preferredLanguage([])).toBe('en');
});

test('plurals and digits follow the language, and what is filled in cannot act', () => {
  expect(text('records.sum', { count: 1 })).toBe('1 record');
  expect(text('records.sum', { count: 12345 })).toBe('12,345 records');
  expect(text('notice.created', { topic: 'a\u202eb' })).toBe('Topic a\\u{202e}b created.');
  setLanguage('zh-Hans');
  expect(text('records.sum', { count: 1 })).toBe('1 条消息');
  expect(textIfKnown('event.NoSuchEvent')).toBeUndefined();
  expect(textIfKnown('toString')).toBeUndefined();
});
