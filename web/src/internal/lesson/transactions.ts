/** Records that count together or not at all, for readers who care. */

import type { Lesson } from './lesson.js';
import { broker, ONE_COORDINATOR } from './worlds.js';

const [CAREFUL, HASTY] = [2, 3];
const reads = (visitor: number, group: string, more = '') =>
  `subscribe orders by=visitor-${visitor} group.id=${group} group.protocol=consumer auto.offset.reset=earliest${more}\n`;

export const transactions: Lesson = {
  id: 'transactions',
  world:
    broker(4, 'orders partitions=2', ONE_COORDINATOR) +
    'client visitor-1 transactional.id=shop\ntransaction init\n' +
    reads(CAREFUL, 'careful', ' isolation.level=read_committed') +
    reads(HASTY, 'hasty'),
  from: 10,
  isOfReaders: true,
  steps: [
    {
      lines: 'transaction begin\nproduce orders - tea partition=0\nproduce orders - paid partition=1',
      then: 1,
      isDone: seen => seen.consumer(HASTY)?.readCount === 2 && seen.consumer(CAREFUL)?.readCount === 0,
    },
    { lines: 'transaction commit', then: 1, isDone: seen => seen.consumer(CAREFUL)?.readCount === 2 },
    {
      lines: 'transaction begin\nproduce orders - salt partition=0\ntransaction abort',
      then: 2,
      isDone: seen => seen.records().some(({ marker }) => marker === 'abort'),
    },
    {
      lines: `transaction begin
produce orders - oil partition=0
client visitor-4 transactional.id=shop
transaction init by=visitor-4
transaction commit`,
      then: 3,
      isDone: seen => seen.all('answered', { index: 1 }).some(({ outcome }) => outcome !== 'ok'),
    },
  ],
  question: {
    before: 2,
    answers: ['removed', 'skipped', 'read'],
    right: 'skipped',
    shows: seen => seen.all('read'),
  },
};
