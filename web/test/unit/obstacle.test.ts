import { expect, test } from 'vitest';
import { obstacleOf } from '../../src/internal/obstacle.js';
import type { BrokerStanding, Replica } from '../../src/public/types.js';

interface Told {
  leader?: number;
  inSync?: number[];
  down?: number[];
  controller?: number;
}

function standings({ leader = 1, inSync = [1, 2, 3], down = [], controller = 2 }: Told): BrokerStanding[] {
  const replica: Replica = {
    ...{ topic: 't', topicId: 'T', partition: 0, leader, leaderEpoch: 0, replicas: [1, 2, 3], inSync },
    ...{ logStart: 0, highWatermark: 0, logEnd: 0, committedEnd: 0 },
  };
  return [1, 2, 3].map(id => ({
    ...{ id, state: down.includes(id) ? 'down' : 'serving', logDir: 'online', epoch: 1, unheard: [] },
    ...{ late: [], troubles: { isPaused: false, diskDelayMs: 0, isDiskFull: false, clockAheadMs: 0 } },
    quorum: { isController: id === controller } as BrokerStanding['quorum'] & {},
    partitions: [replica],
  }));
}

test.each<[string | undefined, Told, -1 | 1]>([
  [undefined, {}, -1],
  ['leaderless', { leader: -1 }, 1],
  ['leaderless', { down: [1] }, 1],
  ['too-few', { inSync: [1] }, -1],
  [undefined, { inSync: [1] }, 1],
  ['gone', { down: [3] }, -1],
  ['gone-for-good', { down: [2, 3] }, -1],
  [undefined, { down: [3], inSync: [1, 2] }, -1],
])('%s is in the way: %j, acks=%i', (key, told, acks) => {
  expect(obstacleOf(standings(told), { topic: 't', partition: 0, acks, inSyncMin: 2 })?.key).toBe(key);
});
