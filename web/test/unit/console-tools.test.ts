/**
 * The console prints what Apache Kafka's tools print, given the same cluster. `test/console` has asked them: see `ask.test.ts`
 * there for how to ask again.
 */

import { describe, expect, test } from 'vitest';
import answers from '../console/fixtures/answers.json' with { type: 'json' };
import { replaying } from '../console/replay.js';
import { essence, tell } from '../console/tell.js';

/** Each names and makes things of its own, and time goes by between them. */
function alike(line: string, said: string[]): string[] {
  const plain = said.map(text =>
    text
      .replace(/real|ours/g, '@')
      .replace(/--bootstrap-server \S+ /, '')
      // The tool looks at a config's value before it asks; here the broker refuses it, in the same words.
      .replace('config.ConfigException: Invalid value', 'errors.InvalidConfigurationException: Invalid value')
      // The tool has these in a set, whose order is another with each run.
      .replace(/(?<=^Option .*: \[?)\[[\w-]+\](, \[[\w-]+\])+/, options => options.split(', ').sort().join(', ')),
  );
  if (/^kafka-metadata-quorum/.test(line)) return plain.map(text => text.replace(/\d+/g, '0').replace(/ +/g, ' '));
  if (/--list|--describe$|--topics-with|--at-min|--entity-type topics$|--describe --topic orders,payments/.test(line))
    return plain.sort();
  return plain;
}

describe('says what the real tool says', () => {
  test.each(answers.map(answer => [answer.line, answer] as const))('%s', async (line, { tool, exchanges }) => {
    const ours = await tell(line.replaceAll('@', 'ours'), replaying(exchanges));
    expect(alike(line, ours.out)).toEqual(alike(line, tool.out));
    expect(alike(line, essence(ours.err))).toEqual(alike(line, tool.err));
    expect(ours.code).toBe(tool.code);
  });
});
