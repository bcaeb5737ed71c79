/**
 * The console prints what Apache Kafka's tools print, given the same cluster. `test/console` has asked them: see `ask.test.ts`
 * there for how to ask again.
 */

import { describe, expect, test, vi } from 'vitest';
import answers from '../console/fixtures/answers.json' with { type: 'json' };
import { replaying, type Exchange } from '../console/replay.js';
import { essence, tell } from '../console/tell.js';

const sorted = (list: string) => list.split(', ').sort().join(', ');

/** Each names and makes things of its own, and time goes by between them. */
function alike(line: string, said: string[]): string[] {
  const plain = said.map(text =>
    text
      .replace(/real|ours/g, '@')
      .replace(/--bootstrap-server \S+ /, '')
      // The tool looks at a config's value before it asks; here the broker refuses it, in the same words.
      .replace('config.ConfigException: Invalid value', 'errors.InvalidConfigurationException: Invalid value')
      // The tool has these in a set, whose order is another with each run.
      .replace(/(?<=^Option .*: \[?)\[[\w-]+\](, \[[\w-]+\])+/, sorted)
      .replace(/(?<=Valid states are: ).*/, sorted),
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

describe('kafka-metadata-quorum', () => {
  const { line, exchanges } = answers.find(({ line }) => line.includes('--human-readable'))!;

  test('takes an address behind an equals sign', async () => {
    const given = line.replace('describe', '--bootstrap-server=localhost:9092 describe');
    expect(await tell(given, replaying(exchanges))).toMatchObject({ code: 0, err: [] });
  });

  test('tells no age of what lies ahead of its clock', async () => {
    const now = vi.spyOn(Date, 'now').mockReturnValue(1_000);
    const { code, err } = await tell(line, replaying(exchanges)).finally(() => now.mockRestore());
    expect([code, err.join()]).toEqual([1, expect.stringContaining('possible drift in system clock')]);
  });
});

describe('a reset whose coordinator goes away before it has told where the group is', () => {
  const { line, tool, exchanges } = answers.find(({ line }) => line.includes('--to-current'))!;
  const isOf = (key: string) => (exchange: Exchange) => exchange.question.split(' ')[1]!.startsWith(key);
  const [isOffsetFetch, isFindCoordinator] = [isOf('0009'), isOf('000a')];

  async function told(exchanges: Exchange[]) {
    vi.useFakeTimers();
    const [found] = await Promise.all([tell(line, replaying(exchanges)), vi.runAllTimersAsync()]);
    vi.useRealTimers();
    return found;
  }

  test('asks the next one', async () => {
    const at = exchanges.findLastIndex(isFindCoordinator);
    const { question, answer } = exchanges[at]!;
    // Behind the group's name stands its coordinator.
    const gone = { question, answer: answer.replace(/(?<=69646c65).{8}/, '00000063') };
    expect((await told(exchanges.toSpliced(at, 0, gone))).out).toEqual(tool.out);
  });

  test('does not take the group for one that has read nothing', async () => {
    const { out, err } = await told(exchanges.filter(exchange => !isOffsetFetch(exchange)));
    expect([...out, ...err].join()).toContain('disconnected');
  });
});
