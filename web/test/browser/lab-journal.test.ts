/** What a branch's journal holds, in the real engine and without a page. */

import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Branch } from '../../src/internal/lab/branch.js';
import { LabSession } from '../../src/internal/lab/session.js';
import { readLink } from '../../src/internal/link.js';
import { nodeDoor } from '../node-lab.js';

const SECOND = 1_000_000;
const KILL = 'kill 1 for 2s';
const door = await nodeDoor();

let lab: LabSession;
let branch: Branch;

beforeEach(async () => {
  // Newer Nodes have one.
  globalThis.sessionStorage?.clear();
  lab = new LabSession(door);
  await lab.openText('ottla 1\nseed 7\nfaults none\n');
  branch = lab.current!;
  await branch.seek(3 * SECOND);
});
afterEach(() => Promise.all(lab.branches.map(branch => branch.close())));

test('commands that lie ahead are saved and linked, until another cuts them off', async () => {
  await Promise.all([branch.command(KILL), branch.seek(SECOND)]);
  expect(branch.state.now).toBe(SECOND);
  expect(await lab.journal()).toContain(KILL);
  expect(await readLink((await lab.link())!)).toContain(KILL);
  await branch.command('heal');
  await branch.seek(0);
  expect(await lab.journal()).not.toContain(KILL);
  await branch.seek(4 * SECOND);
  expect(await lab.journal()).toContain('end at 4s');
});

test('a comment is no work, and cuts off as little as a refusal does', async () => {
  await branch.command('# nothing');
  expect(lab.holdsWork).toBe(false);
  await branch.command(KILL);
  await branch.seek(SECOND);
  await branch.command('# nothing');
  await expect(branch.command('kilt 1')).rejects.toMatchObject({ code: 'bad-scenario' });
  expect(branch.given.map(({ lines }) => lines)).toEqual([KILL]);
  expect(await lab.journal()).toContain(KILL);
});

test('a fork that is turned back has the commands from before it left', async () => {
  await branch.command(KILL);
  await lab.fork();
  await lab.current!.seek(0);
  expect(await lab.journal()).toContain(KILL);
});

test('after an engine that stopped, each branch is saved, and opened again to come to the same', async () => {
  await branch.command(KILL);
  await branch.seek(4 * SECOND);
  await lab.fork();
  await lab.current!.command('heal');
  const ends = async () => {
    for (const branch of lab.branches) await branch.seek(8 * SECOND);
    return lab.branches.map(({ origin, state }) => [origin, state.digest, state.notes]);
  };
  const before = await ends();
  for (const branch of lab.branches) await branch.lab.close();
  expect(await lab.journal()).toContain(KILL);
  await lab.reopen();
  expect([lab.current!.origin.number, lab.current!.state.now]).toEqual([1, 0]);
  expect(await ends()).toEqual(before);
});

test.each([
  ['between two events', () => lab.current!.seek(4 * SECOND)],
  ['at a command', () => lab.current!.seek(3 * SECOND + 1)],
  ['just before one', () => lab.current!.seek(5 * SECOND)],
  ['within a moment', () => lab.current!.step(2)],
])('a fork %s leaves later commands behind, also of a branch that was opened again', async (_, go) => {
  const forked = async () => {
    await lab.current!.seek(0);
    await go();
    await lab.fork();
    const fork = lab.current!;
    const { now, step, digest } = fork.state;
    await fork.seek(8 * SECOND);
    const journal = await lab.journal();
    await lab.drop(fork);
    return [now, step, digest, fork.state.notes, journal];
  };
  await branch.command(KILL);
  await branch.seek(5 * SECOND);
  await branch.command('heal');
  const before = await forked();
  await lab.reopen();
  expect(await forked()).toEqual(before);
});

test('a fork keeps the later commands of the journal that was opened', async () => {
  await branch.command(KILL);
  await lab.replace((await lab.journal())!);
  await lab.fork();
  expect(await lab.journal()).toContain(KILL);
});

test('a fork without a command of its own is closed unasked, unless it is the last to hold what it inherited', async () => {
  await branch.command(KILL);
  await branch.seek(4 * SECOND);
  for (let count = 0; count < 3; count++) await lab.fork();
  await lab.close(lab.current!);
  expect([lab.branches.length, lab.waiting]).toEqual([3, undefined]);
  await lab.reopen();
  // At the beginning, so that it cuts the kill off.
  await lab.branches[0]!.command('heal');
  await lab.close(lab.branches[2]!);
  expect([lab.branches.length, lab.waiting]).toEqual([2, undefined]);
  await lab.close(lab.branches[1]!);
  expect(lab.waiting?.branch).toBe(1);
});

test('a fork that has to go its way again says so, and no second one begins meanwhile', async () => {
  await branch.command(KILL);
  await lab.reopen();
  const again: Promise<void>[] = [];
  lab.watch(() => void (lab.isReplaying && again.length === 0 && again.push(lab.fork())));
  await lab.fork();
  await Promise.all(again);
  expect([again.length, lab.branches.length, lab.isReplaying]).toEqual([1, 2, false]);
});
