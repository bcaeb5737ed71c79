import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Grouping } from '../../src/internal/screen/groups/grouping.js';
import { FakeCluster, FakeError } from '../fake.js';

let cluster: FakeCluster;
let grouping: Grouping;

beforeEach(async () => {
  vi.useFakeTimers();
  cluster = new FakeCluster();
  grouping = new Grouping(cluster);
  grouping.show();
  await vi.advanceTimersByTimeAsync(0);
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const wait = () => vi.advanceTimersByTimeAsync(10_000);

test('groups of others are seen to come and go, as long as somebody looks', async () => {
  const { groups } = cluster.client;
  cluster.client.groups = [];
  await wait();
  expect(grouping.groups).toEqual([]);
  cluster.client.groups = groups;
  vi.stubGlobal('document', { hidden: true });
  await wait();
  expect(grouping.groups).toEqual([]);
  vi.stubGlobal('document', { hidden: false });
  await wait();
  expect(grouping.groups).toEqual(groups);
  void grouping.look();
  grouping.hide();
  await wait();
  expect(vi.getTimerCount()).toBe(0);
});

test('a look that fails is told of, until one succeeds', async () => {
  cluster.failing.set('topics', new FakeError('REQUEST_TIMED_OUT'));
  await wait();
  expect([grouping.unseen, grouping.groups.length]).toEqual([{ code: 'REQUEST_TIMED_OUT' }, 1]);
  cluster.failing.clear();
  await wait();
  expect(grouping.unseen).toBeUndefined();
});

test('so is one that is not answered; its failure does not count behind a later answer', async () => {
  let fail!: (why: Error) => void;
  vi.spyOn(cluster, 'topics').mockReturnValueOnce(new Promise((_, reject) => (fail = reject)));
  await wait();
  expect(grouping.unseen).toBe('late');
  await grouping.look();
  fail(new FakeError('REQUEST_TIMED_OUT'));
  await vi.advanceTimersByTimeAsync(0);
  expect(grouping.unseen).toBeUndefined();
});

test('a record that cannot be fetched hides no group', async () => {
  await cluster.createTopic({ name: 'orders', partitions: 3 });
  await cluster.produce({ topic: 'orders', partition: 0, records: [{ value: 'a' }, { value: 'b' }] });
  cluster.failing.set('fetch', new FakeError('OFFSET_OUT_OF_RANGE'));
  await grouping.look();
  expect([grouping.unseen, grouping.groups.length]).toEqual([undefined, 1]);
});

test('a deletion that has failed is no success by what is done after it', async () => {
  vi.spyOn(cluster, 'connect').mockRejectedValue(new FakeError('NETWORK_EXCEPTION'));
  vi.spyOn(cluster, 'topics').mockImplementation(() => new Promise(found => setTimeout(found, 1_000, [])));
  const deleting = grouping.delete(grouping.groups[0]!);
  await vi.waitUntil(() => grouping.failure);
  void grouping.join('orders');
  await wait();
  expect([await deleting, grouping.unanswered]).toEqual([false, 0]);
});

test('the page’s own group is shown however many stand before it', async () => {
  const like = cluster.client.groups[0]!;
  const ids = [...Array.from({ length: 30 }, (_, at) => `g${at}`), 'readers'];
  cluster.client.groups = ids.map(id => ({ ...like, id }));
  await wait();
  expect(grouping.shown.map(({ id }) => id)).toEqual([...ids.slice(0, 20), 'readers']);
});
