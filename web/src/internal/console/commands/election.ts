/** `kafka-leader-election`. */

import { TIMEOUT_MS } from '../cluster.js';
import type { Command } from '../command.js';
import { COMMON, parse, type Flags } from '../flags.js';
import { Misused } from '../thrown.js';
import { ElectLeaders } from '../../wire/apis.js';
import { check, ELECTION_NOT_NEEDED, Thrown, thrownOf } from '../../wire/errors.js';
import { persistently } from '../persistently.js';

const FLAGS = {
  'election-type': { takes: 'TYPE', proposes: ['preferred', 'unclean'] },
  'all-topic-partitions': {},
  topic: { takes: 'NAME', proposes: 'topic' },
  partition: { takes: 'N' },
  'path-to-json-file': { takes: 'FILE', isAbsent: true },
  'admin.config': { takes: 'FILE', isAbsent: true },
  ...COMMON,
} as const satisfies Flags;

const TYPES = ['PREFERRED', 'UNCLEAN'];

export const election: Command = {
  name: 'kafka-leader-election',
  flags: FLAGS,
  async run(words, { asking, out, err }) {
    const options = parse(FLAGS, words);
    if (!options.has('election-type')) throw new Misused('Missing required option(s): election-type');
    const type = options.text('election-type')!.toUpperCase();
    if (!TYPES.includes(type))
      throw new Thrown(
        'joptsimple.OptionArgumentConversionException',
        `Cannot parse argument '${options.text('election-type')}' of option election-type`,
      );
    const [topic, isAll] = [options.text('topic'), options.has('all-topic-partitions')];
    if ((topic === undefined) !== isAll)
      throw new Misused(
        'One and only one of the following options is required: topic, all-topic-partitions, path-to-json-file',
      );
    const partition = options.number('partition');
    if (topic !== undefined && partition === undefined) throw new Misused('Missing required option(s): partition');
    if (isAll && partition !== undefined) throw new Misused('Option partition is only allowed if topic is used');
    const question = {
      electionType: TYPES.indexOf(type),
      topics: topic === undefined ? null : [{ topic, partitions: [partition!] }],
      timeoutMs: TIMEOUT_MS,
    };
    const answer = await persistently(async () => {
      const answer = await asking.ask(ElectLeaders, question);
      check(answer);
      return answer;
    });
    const results = answer.topics.flatMap(({ topic, partitions }) =>
      partitions.map(each => ({ ...each, name: `${topic}-${each.partition}` })),
    );
    const names = (code: number) =>
      results
        .filter(({ errorCode }) => errorCode === code)
        .map(({ name }) => name)
        .join(', ');
    if (names(0)) out(`Successfully completed leader election (${type}) for partitions ${names(0)}`);
    if (names(ELECTION_NOT_NEEDED)) out(`Valid replica already elected for partitions ${names(ELECTION_NOT_NEEDED)}`);
    const failed = results.filter(({ errorCode }) => errorCode !== 0 && errorCode !== ELECTION_NOT_NEEDED);
    for (const { name, errorCode, errorMessage } of failed)
      out(`Error completing leader election (${type}) for partition: ${name}: ${thrownOf(errorCode, errorMessage)}`);
    if (failed.length > 0) err(`${failed.length} replica(s) could not be elected`);
    return failed.length > 0 ? 1 : 0;
  },
};
