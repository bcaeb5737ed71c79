/** Reading removes nothing. */

import type { Lesson } from './lesson.js';
import { broker } from './worlds.js';

const FROM_START = 'auto.offset.reset=earliest';

export const log: Lesson = {
  id: 'log',
  world: broker(3, 'orders partitions=1'),
  from: 2,
  isOfReaders: true,
  steps: [
    { lines: 'produce orders - tea', then: 1, isDone: seen => seen.end() >= 1 },
    {
      lines: ['milk', 'bread', 'rice', 'salt'].map(what => `produce orders - ${what}`).join('\n'),
      then: 1,
      isDone: seen => seen.end() >= 5,
    },
    {
      lines: `subscribe orders by=visitor-2 ${FROM_START}`,
      then: 1,
      isDone: seen => (seen.consumer(2)?.readCount ?? 0) >= 5,
    },
    {
      lines: `subscribe orders by=visitor-3 ${FROM_START}`,
      then: 1,
      isDone: seen => (seen.consumer(3)?.readCount ?? 0) >= 5,
    },
  ],
  question: {
    before: 3,
    answers: ['none', 'all', 'new'],
    right: 'all',
    shows: seen => seen.all('read', { index: 3 }),
  },
};
