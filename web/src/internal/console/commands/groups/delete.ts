/** `kafka-consumer-groups --delete` and `--delete-offsets`. */

import { atCoordinator, metadata } from '../../cluster.js';
import type { Around } from '../../command.js';
import { DeleteGroups, OffsetDelete } from '../../../wire/apis.js';
import type { GroupOptions } from '../groups.js';
import { chosen } from './seen.js';
import { partitionsNamed } from './scope.js';
import { check, checkNotPassing, thrownOf, UNKNOWN_TOPIC } from '../../../wire/errors.js';
import { inTopics, lookUpIn, outOfTopics } from '../../../partitions.js';

export async function remove(options: GroupOptions, { asking, out }: Around): Promise<void> {
  const done: string[] = [];
  const failed: string[] = [];
  for (const id of await chosen(asking, options.all('group'), options.has('all-groups'))) {
    const { errorCode, errorMessage } = await atCoordinator(asking, id, async ({ nodeId }) => {
      const { results } = await asking.ask(DeleteGroups, { groups: [id] }, nodeId);
      results.forEach(checkNotPassing);
      return results[0]!;
    });
    if (errorCode === 0) done.push(`'${id}'`);
    else failed.push(`* Group '${id}' could not be deleted due to: ${thrownOf(errorCode, errorMessage)}`);
  }
  if (failed.length === 0) return out(`Deletion of requested consumer groups (${done.join(', ')}) was successful.`);
  out('\nError: Deletion of some consumer groups failed:');
  failed.forEach(out);
  if (done.length > 0) out(`\nThese consumer groups were deleted successfully: ${done.join(', ')}`);
}

export async function removeOffsets(options: GroupOptions, { asking, out }: Around): Promise<void> {
  const group = options.all('group').at(-1)!;
  const { topics } = await metadata(asking);
  const wanted = partitionsNamed(options.all('topic'), topics);
  const known = wanted.filter(({ isThere }) => isThere);
  const asked = inTopics(known, ({ partition }) => ({ partition }));
  const answer = await atCoordinator(asking, group, async ({ nodeId }) => {
    const answer = await asking.ask(OffsetDelete, { group, topics: asked }, nodeId);
    check(answer);
    return answer;
  });
  const told = lookUpIn(outOfTopics(answer.topics));
  const rows = wanted.map(({ topic, partition }) => {
    const code = told({ topic, partition })?.errorCode ?? UNKNOWN_TOPIC;
    return { topic, partition, status: code === 0 ? 'Successful' : `Error: ${thrownOf(code)}`, code };
  });
  out(
    rows.some(({ code }) => code !== 0)
      ? '\nError: Encountered some partition-level error, see the follow-up details.'
      : `Request succeeded for deleting offsets from group ${group}.`,
  );
  out('');
  const line = (topic: string, partition: string | number, status: string) =>
    out(`${topic.padEnd(15)} ${String(partition).padEnd(10)} ${status.padEnd(15)}`);
  line('TOPIC', 'PARTITION', 'STATUS');
  for (const { topic, partition, status } of rows) line(topic, partition < 0 ? 'Not Provided' : partition, status);
}
