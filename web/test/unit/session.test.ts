import { afterEach, describe, expect, test, vi } from 'vitest';
import type { ReadRecord } from '../../src/internal/reader.js';
import { Session } from '../../src/internal/session.js';
import { FakeCluster, FakeDoor, FakeError } from '../fake.js';

const sessions: Session[] = [];
async function started(door = new FakeDoor()): Promise<{ session: Session; door: FakeDoor }> {
  const session = new Session(door);
  sessions.push(session);
  await session.start();
  return { session, door };
}

afterEach(() => {
  for (const session of sessions.splice(0)) session.live.leave();
});

test('a broker that answered makes the session ready', async () => {
  const { session } = await started();
  expect(session.life.at).toBe('running');
  expect(await session.ready).toBe(session.cluster);
  expect(session.canWrite).toBe(true);
});

describe('a second tab', () => {
  test('is told, and can open a copy', async () => {
    const door = new FakeDoor();
    door.refusals.push(new FakeError('in-use'));
    const { session } = await started(door);
    expect(session.life.at).toBe('in-use');
    await session.start('copy');
    expect(session.cluster?.name).toBe('default-copy-1');
    expect(session.canWrite).toBe(true);
  });

  test('stays with its copy over a reset and a crash, until that is deleted', async () => {
    const { session, door } = await started();
    await session.start('copy');
    await session.reset();
    door.started[2]!.cluster.end({ reason: 'panicked' });
    await expect.poll(() => door.started).toHaveLength(4);
    await expect.poll(() => session.cluster).toBe(door.started[3]!.cluster);
    await session.delete();
    await session.start();
    const copy = 'default-copy-1';
    expect(door.started.map(({ cluster }) => cluster.name)).toEqual(['default', copy, copy, copy, 'default']);
    expect(door.deleted).toEqual([copy, copy]);
  });

  test('deletes an earlier copy that does not open, and not the original', async () => {
    const door = new FakeDoor();
    await door.start({ open: 'copy' });
    door.refusals.push(new FakeError('in-use'), new FakeError('cannot-open'));
    const { session } = await started(door);
    await session.startCopy('default-copy-1');
    await session.delete();
    expect(door.deleted).toEqual(['default-copy-1']);
  });

  test.each(['copy', 'read-only'] as const)('is not offered to delete the original where %s fails', async open => {
    const door = new FakeDoor();
    door.refusals.push(new FakeError('in-use'), new FakeError('no-room'));
    const { session } = await started(door);
    await session.start(open);
    expect(session.life.at).toBe('in-use');
    expect(session.notices.shown).toMatchObject([{ kind: 'failed', failure: { code: 'no-room' } }]);
  });

  test('keeps the copy that it has open from the first, whose cluster runs on', async () => {
    const { session, door } = await started();
    await door.start({ open: 'copy' });
    door.refusals.push(new FakeError('in-use'));
    await session.startCopy('default-copy-1');
    expect(session.cluster).toBe(door.started[0]!.cluster);
    expect(session.notices.shown).toMatchObject([{ kind: 'failed', failure: { code: 'copy-in-use' } }]);
  });

  test('does not make anew a copy that was deleted meanwhile', async () => {
    const door = new FakeDoor();
    door.refusals.push(new FakeError('in-use'));
    const { session } = await started(door);
    await session.startCopy('default-copy-1');
    expect([session.life.at, door.started]).toEqual(['in-use', []]);
  });

  test('or look without writing', async () => {
    const door = new FakeDoor();
    door.refusals.push(new FakeError('in-use'));
    const { session } = await started(door);
    await session.start('read-only');
    expect(session.life.at).toBe('running');
    expect(session.canWrite).toBe(false);
  });
});

test('a start that fails says why', async () => {
  const door = new FakeDoor();
  door.refusals.push(new FakeError('no-storage', 'private window'));
  const { session } = await started(door);
  expect(session.life).toEqual({ at: 'failed', failure: { code: 'no-storage', detail: 'private window' } });
});

test('a cluster that starts and does not answer is not left to hold its lock', async () => {
  const cluster = new FakeCluster();
  vi.spyOn(cluster, 'topics').mockRejectedValue(new FakeError('REQUEST_TIMED_OUT'));
  const stop = vi.spyOn(cluster, 'stop');
  const { session } = await started(Object.assign(new FakeDoor(), { start: async () => cluster }));
  expect([session.life.at, stop.mock.calls.length]).toEqual(['failed', 1]);
});

describe('a worker that dies', () => {
  test('is started again once, and the page says so', async () => {
    const { session, door } = await started();
    door.started[0]!.cluster.end({ reason: 'panicked', message: 'assertion failed: watermark' });
    await expect.poll(() => door.started).toHaveLength(2);
    await expect.poll(() => session.life.at).toBe('running');
    expect(session.notices.shown[0]).toMatchObject({
      kind: 'crashed',
      ended: { message: 'assertion failed: watermark' },
    });

    door.started[1]!.cluster.end({ reason: 'panicked', message: 'again' });
    await expect.poll(() => session.life).toMatchObject({ at: 'ended', ended: { message: 'again' } });
    expect(door.started).toHaveLength(2);
  });

  test('because it was killed stays dead until it is asked for', async () => {
    const { session, door } = await started();
    door.started[0]!.cluster.end({ reason: 'killed' });
    await expect.poll(() => session.life.at).toBe('ended');
    await session.start();
    expect(session.life.at).toBe('running');
  });
});

test('reset deletes this cluster and starts an empty one', async () => {
  const { session, door } = await started();
  await session.cluster!.createTopic({ name: 't' });
  await session.reset();
  expect(door.deleted).toEqual(['default']);
  expect(session.life.at).toBe('running');
  expect(await session.cluster!.topics()).toEqual([]);
});

test('delete leaves nothing running', async () => {
  const { session, door } = await started();
  await session.delete();
  expect(session.life.at).toBe('deleted');
  expect(door.started).toHaveLength(1);
});

test('a cluster in memory takes no stored one along, and is not ended for an import', async () => {
  const door = new FakeDoor();
  const session = new Session(door, { storage: 'memory' });
  await session.start();
  await session.import(new Blob(['x']));
  expect([session.life.at, door.started.length]).toEqual(['running', 1]);
  await session.reset();
  expect([session.life.at, door.deleted]).toEqual(['running', []]);
  await session.delete();
});

test('who has chosen memory stays there over a reset, and what is stored is not deleted for it', async () => {
  const door = new FakeDoor();
  door.refusals.push(new FakeError('no-storage'));
  const { session } = await started(door);
  await session.startInMemory();
  await session.reset();
  expect([door.started.map(({ options }) => options.storage), door.deleted]).toEqual([['memory', 'memory'], []]);
});

test('who has chosen memory has no copy to go on with, which would end what is there', async () => {
  const door = new FakeDoor();
  await door.start({ open: 'copy' });
  door.refusals.push(new FakeError('no-storage'));
  const { session } = await started(door);
  await session.copies.look();
  await session.startInMemory();
  const { cluster } = session;
  await session.startCopy('default-copy-1');
  expect(session.cluster).toBe(cluster);
  expect(session.copies.names).toEqual([]);
});

test('a file that is refused leaves the cluster as it was', async () => {
  const { session, door } = await started();
  door.refusals.push(new FakeError('bad-file', 'no ottla.json'));
  await session.import(new Blob(['x']));
  expect(session.life.at).toBe('running');
  expect(session.notices.shown[0]).toMatchObject({ kind: 'failed', failure: { code: 'bad-file' } });
  expect(session.job).toBeUndefined();
});

test('a file that has no room beside the cluster is told of as that, and nothing is deleted for it', async () => {
  const { session, door } = await started();
  door.refusals.push(new FakeError('no-room'));
  await session.import(new Blob(['too large']));
  expect([session.life.at, door.deleted]).toEqual(['running', []]);
  expect(session.notices.shown).toMatchObject([{ kind: 'failed', failure: { code: 'no-room-for-both' } }]);
});

test('an import that another tab is in the way of is told of', async () => {
  const { session, door } = await started();
  door.refusals.push(new FakeError('in-use'));
  await session.import(new Blob(['x']));
  expect(session.notices.shown).toMatchObject([{ kind: 'failed', failure: { code: 'in-use' } }]);
});

test('the cluster is started again when an import that never ends is given up', async () => {
  const { session, door } = await started();
  door.import = async (_, options = {}) => {
    expect(session.job!.giveUp).toBeUndefined();
    options.onRecovery!(0, 0);
    session.job!.giveUp!();
    throw new FakeError(options.signal?.aborted ? 'aborted' : 'it was not told');
  };
  await session.import(new Blob(['elects nobody']));
  expect([session.life.at, door.started.length, door.deleted]).toEqual(['running', 2, []]);
  expect(session.notices.shown).toMatchObject([{ kind: 'failed', failure: { code: 'aborted' } }]);
});

test('the selected topic is one that exists', async () => {
  const { session } = await started();
  const cluster = session.cluster!;
  await cluster.createTopic({ name: 'a' });
  await cluster.createTopic({ name: 'b' });
  await session.live.lookAtTopics();
  expect(session.selected).toBe('a');
  session.select('b');
  await cluster.deleteTopic('b');
  await session.live.lookAtTopics();
  expect(session.selected).toBe('a');
});

test('a topic of the brokers’ own is selected only for want of another, or by hand', async () => {
  const { session } = await started();
  const cluster = session.cluster!;
  await cluster.createTopic({ name: '__consumer_offsets' });
  await session.live.lookAtTopics();
  expect(session.selected).toBe('__consumer_offsets');
  await cluster.createTopic({ name: 'orders' });
  await session.live.lookAtTopics();
  expect(session.selected).toBe('orders');
  session.select('__consumer_offsets');
  await session.live.lookAtTopics();
  expect(session.selected).toBe('__consumer_offsets');
});

test('a topic that was just made stays selected until a list has it, and is left when it is gone', async () => {
  const { session } = await started();
  await session.cluster!.createTopic({ name: 'first' });
  await session.live.lookAtTopics();
  session.select('second');
  await session.live.lookAtTopics();
  expect(session.selected).toBe('second');
  await session.cluster!.createTopic({ name: 'second' });
  await session.live.lookAtTopics();
  await session.cluster!.deleteTopic('second');
  await session.live.lookAtTopics();
  expect(session.selected).toBe('first');
});

test('the topic that an address names is selected once the cluster runs, and said to be missing where it is', async () => {
  const { session } = await started();
  for (const name of ['a', 'b']) await session.cluster!.createTopic({ name });
  // No list has it yet.
  await session.open('b');
  expect(session.topic).toBe('b');
  await session.open('c');
  expect(session.topic).toBe('b');
  expect(session.notices.shown[0]).toMatchObject({ key: 'notice.no-topic', of: { topic: 'c' } });

  // What is sought in a topic is forgotten with the next one.
  const record = { partition: 0, offset: 3n };
  await session.open('a', record);
  expect([session.topic, session.sought]).toEqual(['a', record]);
  session.select('b');
  expect(session.record).toBeUndefined();

  const early = new Session(new FakeDoor());
  sessions.push(early);
  await early.open('gone');
  expect(early.topic).toBe('gone');
  await early.start();
  expect(early.topic).toBeUndefined();
});

test('an address does not wait for the topics while no broker serves', async () => {
  const { session } = await started();
  const cluster = session.cluster!;
  for (const name of ['a', 'b']) await cluster.createTopic({ name });
  await session.live.lookAtTopics();
  for (const id of [1, 2, 3]) await cluster.killBroker(id);
  await expect.poll(() => session.live.state).toBe('down');
  cluster.topics = () => new Promise(() => {});
  await session.open('b', { partition: 0, offset: 0n });
  expect(session.selected).toBe('b');
});

test('a record is inspected no more once its topic is made anew, even between two looks', async () => {
  const { session } = await started();
  const cluster = session.cluster!;
  await cluster.createTopic({ name: 'tea' });
  await session.live.lookAtTopics();
  session.inspect({ partition: 0 } as ReadRecord);
  await session.live.lookAtTopics();
  expect(session.inspected).toBeDefined();
  const anew = { ...session.selectedTopic!, id: 'another' };
  cluster.topics = async () => [anew];
  await session.live.lookAtTopics();
  expect([session.selected, session.inspected]).toEqual(['tea', undefined]);
});
