import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Live } from '../../src/internal/live.js';
import { occupancy } from '../../src/internal/model.js';
import { FakeCluster } from '../fake.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function following() {
  const cluster = new FakeCluster();
  const live = new Live();
  live.follow(cluster, await cluster.topics());
  await vi.advanceTimersByTimeAsync(1_000);
  return { cluster, live };
}

test('an idle broker is left alone', async () => {
  const { cluster, live } = await following();
  const topics = vi.spyOn(cluster, 'topics');
  await vi.advanceTimersByTimeAsync(30_000);
  expect(topics).not.toHaveBeenCalled();
  expect(live.model.passed.sender).toBe(1);
  live.leave();
});

test('changes are looked up, not faster than twice a second', async () => {
  const { cluster, live } = await following();
  await cluster.createTopic({ name: 't' });
  const topics = vi.spyOn(cluster, 'topics');
  for (let at = 0; at < 50; at++) {
    await cluster.produce({ topic: 't', partition: 0, records: [{ value: 'x' }] });
    await vi.advanceTimersByTimeAsync(40);
  }
  await vi.advanceTimersByTimeAsync(1_000);
  expect(topics.mock.calls.length).toBeLessThanOrEqual(6);
  expect(live.topics[0]?.partitions[0]?.highWatermark).toBe(50n);
  live.leave();
});

test('those of thousands of partitions less often, and the last one all the same', async () => {
  const { cluster, live } = await following();
  await cluster.createTopic({ name: 't', partitions: 4_000 });
  const topics = vi.spyOn(cluster, 'topics');
  for (let at = 0; at < 50; at++) {
    await cluster.produce({ topic: 't', partition: 0, records: [{ value: 'x' }] });
    await vi.advanceTimersByTimeAsync(100);
  }
  await vi.advanceTimersByTimeAsync(2_500);
  expect(topics.mock.calls.length).toBeLessThanOrEqual(4);
  expect(live.topics[0]?.partitions[0]?.highWatermark).toBe(50n);
  live.leave();
});

test('a held strip stands still while the rest goes on', async () => {
  const { cluster, live } = await following();
  live.hold(true);
  await cluster.createTopic({ name: 't' });
  await vi.advanceTimersByTimeAsync(1_000);
  expect(live.shown.passed.sender).toBe(1);
  expect(live.topics).toHaveLength(1);
  live.hold(false);
  expect(live.shown.passed.sender).toBeGreaterThan(1);
  expect(occupancy(live.shown).handler).toBe(0);
  live.leave();
});

test('a change of the log dir shows at the next look', async () => {
  const { cluster, live } = await following();
  cluster.change({ state: 'read-only', why: 'no-space' });
  await vi.advanceTimersByTimeAsync(250);
  expect(live.status).toMatchObject({ state: 'read-only', why: 'no-space' });
  live.leave();
});

test('an answer that comes late does not take back what a newer one told', async () => {
  const { cluster, live } = await following();
  const before = await cluster.topics();
  let answerLate!: () => void;
  vi.spyOn(cluster, 'topics').mockReturnValueOnce(new Promise(late => (answerLate = () => late(before))));
  const old = live.lookAtTopics();
  await cluster.createTopic({ name: 't' });
  await live.lookAtTopics();
  answerLate();
  await old;
  expect(live.topics.map(({ name }) => name)).toContain('t');
  live.leave();
});

test('topics that are slow to come keep nothing else from being seen', async () => {
  const { cluster, live } = await following();
  vi.spyOn(cluster, 'topics').mockReturnValue(new Promise(() => {}));
  await cluster.createTopic({ name: 't' });
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.quorum.cut(1, 2, true);
  await vi.advanceTimersByTimeAsync(250);
  expect(live.standings[1]?.unheard).toEqual([1]);
  live.leave();
});

test('a hidden page has something to show when somebody comes to it, and then asks for nothing', async () => {
  vi.stubGlobal('document', { hidden: true });
  const { cluster, live } = await following();
  expect(live.standings).toHaveLength(cluster.brokers);
  const standings = vi.spyOn(cluster, 'standings');
  await vi.advanceTimersByTimeAsync(5_000);
  expect(standings).not.toHaveBeenCalled();
  vi.unstubAllGlobals();
  live.leave();
});

test('a metadata log that is slow to come keeps nothing else from being seen', async () => {
  const cluster = new FakeCluster();
  vi.spyOn(cluster, 'metadata').mockReturnValue(new Promise(() => {}));
  const live = new Live();
  const seen: number[] = [];
  live.watch(() => seen.push(live.standings.length));
  live.follow(cluster, []);
  await vi.advanceTimersByTimeAsync(300);
  expect(seen.at(-1)).toBe(cluster.brokers);
  live.leave();
});

test('what was decided while the metadata log was on its way is asked for, though nothing more happens', async () => {
  const { cluster, live } = await following();
  const standings = await cluster.standings();
  const metadata = vi.spyOn(cluster, 'metadata').mockReturnValue(new Promise(done => setTimeout(done, 1_000, [])));
  for (const logEnd of [100, 101]) {
    const now = standings.map(standing => ({ ...standing, quorum: { ...standing.quorum!, logEnd } }));
    vi.spyOn(cluster, 'standings').mockResolvedValue(now);
    await vi.advanceTimersByTimeAsync(300);
  }
  await vi.advanceTimersByTimeAsync(5_000);
  expect(metadata).toHaveBeenCalledTimes(2);
  live.leave();
});
