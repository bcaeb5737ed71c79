/** `kafka-consumer-groups`. */

import type { Around, Command } from '../command.js';
import { apart, COMMON, oneOf, parse, type Flags, type Options } from '../flags.js';
import { Misused } from '../thrown.js';
import { remove, removeOffsets } from './groups/delete.js';
import { describe } from './groups/describe.js';
import { list } from './groups/list.js';
import { reset, SCENARIOS } from './groups/reset.js';
import { Thrown } from '../../wire/errors.js';

const FLAGS = {
  list: {},
  describe: {},
  delete: {},
  'reset-offsets': {},
  'delete-offsets': {},
  group: { takes: 'ID', proposes: 'group' },
  'all-groups': {},
  topic: { takes: 'NAME', proposes: 'topic' },
  'all-topics': {},
  offsets: {},
  members: {},
  state: { takes: 'STATE', isLoose: true, proposes: ['stable', 'empty'] },
  type: { takes: 'TYPE', isLoose: true, proposes: ['classic', 'consumer'] },
  verbose: {},
  'dry-run': {},
  execute: {},
  export: {},
  'to-earliest': {},
  'to-latest': {},
  'to-current': {},
  'to-offset': { takes: 'OFFSET' },
  'shift-by': { takes: 'N' },
  'to-datetime': { takes: 'YYYY-MM-DDThh:mm:ss.sss' },
  'by-duration': { takes: 'PnDTnHnMnS' },
  timeout: { takes: 'MS' },
  'from-file': { takes: 'FILE', isAbsent: true },
  'validate-regex': { takes: 'REGEX', isAbsent: true },
  ...COMMON,
} as const satisfies Flags;

export type GroupOptions = Options<keyof typeof FLAGS>;

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;
const DO: Record<(typeof ACTIONS)[number], (options: GroupOptions, around: Around) => Promise<void>> = {
  list,
  describe,
  delete: remove,
  'reset-offsets': reset,
  'delete-offsets': removeOffsets,
};
const NOT_EXECUTED =
  'WARN: No action will be performed as the --execute option is missing. In version 5.0, this command will require either --dry-run or --execute to be specified. You should add the --dry-run option explicitly if you are scripting this command and want to keep the current default behavior without prompting.';

export const groups: Command = {
  name: 'kafka-consumer-groups',
  flags: FLAGS,
  async run(words, around) {
    const options = parse(FLAGS, words);
    const action = oneOf(
      options,
      ACTIONS,
      'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, --delete-offsets, --validate-regex',
    );
    checkUse(options, action, around);
    try {
      await DO[action](options, around);
    } catch (error) {
      if (!(error instanceof Thrown)) throw error;
      const words = error.code && action === 'describe' ? `${error}` : error.message;
      around.out(`\nError: Executing consumer group command failed due to ${words}`);
      around.err(
        error.code && action === 'describe' ? `java.util.concurrent.ExecutionException: ${error}` : `${error}`,
      );
    }
    // As the tool has it: it says what went wrong and ends well.
    return 0;
  },
};

function checkUse(options: GroupOptions, action: (typeof ACTIONS)[number], { err }: Around): void {
  const hasGroup = options.has('group', 'all-groups');
  if (action === 'describe' && !hasGroup)
    throw new Misused('Option [describe] takes one of these options: [all-groups], [group]');
  if (action === 'delete' && !hasGroup)
    throw new Misused('Option [delete] takes one of these options: [group], [all-groups]');
  if (action === 'delete' && options.has('topic'))
    throw new Misused('The consumer does not support topic-specific offset deletion from a consumer group.');
  apart(options, 'group', 'all-groups');
  if (action === 'delete-offsets' && !(options.has('group') && options.has('topic')))
    throw new Misused('Option [delete-offsets] takes the following options: [group], [topic]');
  if (action !== 'reset-offsets') return;
  if (options.has('dry-run') && options.has('execute'))
    throw new Misused('Option [reset-offsets] only accepts one of [execute] and [dry-run]');
  if (!options.has('dry-run') && !options.has('execute')) err(NOT_EXECUTED);
  if (!hasGroup) throw new Misused('Option [reset-offsets] takes one of these options: [group], [all-groups]');
  const scenarios = SCENARIOS.filter(scenario => options.has(scenario));
  if (scenarios.length > 1)
    throw new Misused(
      `Option [${scenarios[0]}] takes at most one of these options: ${SCENARIOS.map(name => `[${name}]`).join(', ')}`,
    );
  if (!options.has('topic', 'all-topics'))
    throw new Misused('One of the reset scopes should be defined: --all-topics, --topic.');
  if (scenarios.length === 0)
    throw new Misused(
      "Option '[reset-offsets]' requires one of the following scenarios: [[to-datetime], [from-file], [shift-by], [to-offset], [to-earliest], [to-current], [to-latest], [by-duration]]",
    );
}
