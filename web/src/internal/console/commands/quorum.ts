/** `kafka-metadata-quorum`. */

import type { Command } from '../command.js';
import { Absent, parse, type Flags } from '../flags.js';
import { Misused } from '../thrown.js';
import { DescribeQuorum, Metadata } from '../../wire/apis.js';
import { NO_ID, type Of } from '../../wire/types.js';
import { check, Thrown } from '../../wire/errors.js';
import { persistently } from '../persistently.js';

const FLAGS = {
  status: {},
  replication: {},
  'human-readable': {},
  'bootstrap-server': { takes: 'HOST:PORT' },
  'bootstrap-controller': { takes: 'HOST:PORT', isAbsent: true },
  'command-config': { takes: 'FILE', isAbsent: true },
  help: {},
} as const satisfies Flags;

type Quorum = Of<(typeof DescribeQuorum)['answer']>;
type Log = Quorum['topics'][number]['partitions'][number];
type Replica = Log['voters'][number];

const WORDS = ['describe', 'add-controller', 'remove-controller'];
const TOPICS = [{ name: '__cluster_metadata', partitions: [{ partition: 0 }] }];

export const quorum: Command = {
  name: 'kafka-metadata-quorum',
  flags: FLAGS,
  words: ['describe'],
  async run(words, { asking, out }) {
    const options = parse(FLAGS, words);
    const asked = words.filter((word, at) => !word.startsWith('-') && !/^--bootstrap[^=]*$/.test(words[at - 1] ?? ''));
    if (asked[0] === undefined) throw new Misused('kafka-metadata-quorum: error: too few arguments');
    if (!WORDS.includes(asked[0]))
      throw new Misused(
        `kafka-metadata-quorum: error: invalid choice: '${asked[0]}' (choose from 'describe', 'add-controller', 'remove-controller')`,
      );
    if (asked[0] !== 'describe') throw new Absent(asked[0]);
    const [isStatus, isReplication] = [options.has('status'), options.has('replication')];
    if (isStatus && isReplication)
      throw new Misused('Only one of --status or --replication should be specified with describe sub-command');
    if (isStatus && options.has('human-readable'))
      throw new Misused('The option --human-readable is only supported along with --replication');
    if (!isStatus && !isReplication)
      throw new Misused('One of --status or --replication must be specified with describe sub-command');
    const quorum = await persistently(async () => {
      const answer = await asking.ask(DescribeQuorum, { topics: TOPICS });
      check(answer);
      check(answer.topics[0]!.partitions[0]!);
      return answer;
    });
    if (isReplication) replication(quorum, options.has('human-readable')).forEach(out);
    else {
      const question = { topics: [], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: false };
      status(quorum, (await asking.ask(Metadata, question)).clusterId ?? NO_ID).forEach(out);
    }
    return 0;
  },
};

function status(quorum: Quorum, clusterId: string): string[] {
  const log = quorum.topics[0]!.partitions[0]!;
  const leader = leaderOf(log);
  const last = log.voters.reduce((last, voter) => (voter.logEndOffset < last.logEndOffset ? voter : last));
  const isKnown = leader.lastCaughtUpTimestamp >= 0n && last.lastCaughtUpTimestamp >= 0n;
  const behind = last === leader ? 0n : isKnown ? leader.lastCaughtUpTimestamp - last.lastCaughtUpTimestamp : -1n;
  return [
    `ClusterId:              ${clusterId}`,
    `LeaderId:               ${log.leader}`,
    `LeaderEpoch:            ${log.leaderEpoch}`,
    `HighWatermark:          ${log.highWatermark}`,
    `MaxFollowerLag:         ${leader.logEndOffset - last.logEndOffset}`,
    `MaxFollowerLagTimeMs:   ${behind}`,
    `CurrentVoters:          ${nodes(log.voters, quorum.nodes)}`,
    `CurrentObservers:       ${nodes(log.observers, [])}`,
  ];
}

function leaderOf({ voters, leader }: Log): Replica {
  return voters.find(({ id }) => id === leader) ?? voters[0]!;
}

function nodes(replicas: Replica[], known: Quorum['nodes']): string {
  const node = ({ id, directoryId }: Replica) => {
    const listeners = known.find(node => node.id === id)?.listeners ?? [];
    const endpoints = listeners.map(({ name, host, port }) => `"${name}://${host}:${port}"`);
    const fields = [`"id": ${id}`];
    if (directoryId !== NO_ID) fields.push(`"directoryId": "${directoryId}"`);
    if (endpoints.length > 0) fields.push(`"endpoints": [${endpoints.join(', ')}]`);
    return `{${fields.join(', ')}}`;
  };
  return `[${replicas.map(node).join(', ')}]`;
}

const COLUMNS = [
  'NodeId',
  'DirectoryId',
  'LogEndOffset',
  'Lag',
  'LastFetchTimestamp',
  'LastCaughtUpTimestamp',
  'Status',
];

function replication(quorum: Quorum, isHuman: boolean): string[] {
  const log = quorum.topics[0]!.partitions[0]!;
  const leader = leaderOf(log);
  const now = Date.now();
  const time = (at: bigint, of: string) => {
    if (!isHuman || at < 0n) return String(at);
    if (at <= now) return `${now - Number(at)} ms ago`;
    const why = 'Error while computing relative time, possible drift in system clock.';
    throw new Thrown(
      'org.apache.kafka.common.KafkaException',
      `${why}\nCurrent timestamp is ${now}, ${of} timestamp is ${at}`,
    );
  };
  const row = (replica: Replica, status: string) => [
    String(replica.id),
    replica.directoryId,
    String(replica.logEndOffset),
    String(leader.logEndOffset - replica.logEndOffset),
    time(replica.lastFetchTimestamp, 'last fetch'),
    time(replica.lastCaughtUpTimestamp, 'last caught up'),
    status,
  ];
  const rows = [
    COLUMNS,
    row(leader, 'Leader'),
    ...log.voters.filter(voter => voter !== leader).map(voter => row(voter, 'Follower')),
    ...log.observers.map(observer => row(observer, 'Observer')),
  ];
  const widths = COLUMNS.map((_, column) => Math.max(...rows.map(row => row[column]!.length)));
  return rows.map(row => row.map((cell, column) => `${cell.padEnd(widths[column]!)}\t`).join(''));
}
