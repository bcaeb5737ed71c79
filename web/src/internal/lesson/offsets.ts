/** When a reader commits decides whether a crash repeats work or loses it. */

import type { Lesson } from './lesson.js';
import type { Seen } from './seen.js';
import { broker, ONE_COORDINATOR } from './worlds.js';

const READER = 2;
const joins = `subscribe orders by=visitor-${READER} group.id=shop group.protocol=consumer enable.auto.commit=false auto.offset.reset=earliest`;
/** The group waits for a member that is gone until its session is over. */
const CRASH = `client visitor-${READER}\nwait 46s\n${joins}`;

const committed = (seen: Seen) => seen.state.committed.find(({ group }) => group === 'shop')?.offset ?? 0;
const count = (seen: Seen) => seen.consumer(READER)?.readCount ?? -1;

export const offsets: Lesson = {
  id: 'offsets',
  world: `${broker(2, 'orders partitions=1', ONE_COORDINATOR)}produce orders - tea\nproduce orders - milk\nproduce orders - bread\n`,
  from: 2,
  isOfOffsets: true,
  isOfReaders: true,
  steps: [
    { lines: joins, then: 1, isDone: seen => count(seen) === 3 && committed(seen) === 0 },
    { lines: CRASH, then: 60, isDone: seen => seen.has('read', { records: 3 }) && count(seen) === 3 },
    { lines: `commit by=visitor-${READER}`, then: 1, isDone: seen => committed(seen) === 3 },
    {
      lines: `produce orders - rice\nwait 1s\ncommit by=visitor-${READER}\nwait 1s\n${CRASH}`,
      then: 60,
      isDone: seen => committed(seen) === 4 && count(seen) === 0 && seen.consumer(READER)?.assigned.length === 1,
    },
  ],
  question: {
    before: 1,
    answers: ['none', 'again', 'next'],
    right: 'again',
    shows: seen => seen.all('read'),
  },
};
