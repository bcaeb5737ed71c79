/** Which partitions can be read now. A fetch from any other would be tried for half a minute, and hold up the rest. */

import type { BrokerStanding, Topic } from '../../../public/types.js';

type Standings = readonly Pick<BrokerStanding, 'id' | 'state'>[];

/** A broker that is down is still named as the leader until a controller has fenced it, and for good without a controller. */
export function leaderless({ partitions }: Topic, standings: Standings): number[] {
  const isDown = (broker: number) => standings.some(({ id, state }) => id === broker && state === 'down');
  return partitions.filter(({ leader }) => leader < 0 || isDown(leader)).map(({ partition }) => partition);
}

/** By partition, as its leader has it. One whose leader does not serve has none. */
export function watermarks(topic: Pick<Topic, 'id'>, standings: readonly BrokerStanding[]): Map<number, number> {
  const led = standings.flatMap(({ id, state, partitions }) =>
    state === 'serving' ? partitions.filter(({ topicId, leader }) => topicId === topic.id && leader === id) : [],
  );
  return new Map(led.map(({ partition, highWatermark }) => [partition, highWatermark]));
}

/** Is another whenever a read that has failed may succeed. */
export function leadership({ partitions }: Topic, standings: Standings): string {
  const serving = standings.filter(({ state }) => state === 'serving').map(({ id }) => id);
  return `${serving} ${partitions.map(({ leader, leaderEpoch }) => `${leader}@${leaderEpoch}`)}`;
}
