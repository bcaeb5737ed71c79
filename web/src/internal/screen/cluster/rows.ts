/**
 * The partitions that are drawn. Of a broker that is down there is only what it told last: nothing, if another topic was shown
 * then, and perhaps of a topic that was deleted since. So Metadata says which partitions there are.
 */

import type { Topic } from '../../../public/types.js';
import { partitionsOf, type Host, type PartitionView } from '../../quorum.js';

export function rowsOf(hosts: readonly Host[], topic: Topic | undefined): PartitionView[] {
  const isUp = (broker: number) => hosts.some(({ id, state }) => id === broker && state !== 'down');
  const told = partitionsOf(hosts).map(view => ({
    ...view,
    on: new Map([...view.on].filter(([broker]) => isUp(broker) || view.replicas.includes(broker))),
  }));
  // Standings follow a moment after another topic is chosen.
  if (!topic || told.some(view => view.topic !== topic.name)) return told;
  const rows = new Map(told.filter(({ on }) => [...on.keys()].some(isUp)).map(view => [view.index, view]));
  for (const { partition: index, leader, leaderEpoch, replicas, inSync } of topic.partitions) {
    if (rows.has(index)) continue;
    const last = told.find(view => view.index === index);
    if (last) rows.set(index, last);
    else if (!replicas.some(isUp))
      rows.set(index, { topic: topic.name, index, leader, leaderEpoch, replicas, inSync, on: new Map() });
  }
  return [...rows.values()].sort((one, other) => one.index - other.index);
}
