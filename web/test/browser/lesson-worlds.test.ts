/** Every lesson in the real engine, without a page: each step is done by what its button does, and not before. */

import { existsSync, readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import type { LabDoor } from '../../src/internal/lab.js';
import { Branch } from '../../src/internal/lab/branch.js';
import { LESSONS } from '../../src/internal/lesson/all.js';
import { Course } from '../../src/internal/lesson/course.js';
import { nodeDoor } from '../node-lab.js';

let door: LabDoor;
beforeAll(async () => void (door = await nodeDoor()));

const withoutEnd = (journal: string) => journal.replace(/ steps \d+ digest \w+$/m, '');

test.each(LESSONS.map((lesson, index) => [lesson.id, index + 1] as const))('%s', async (_, number) => {
  const lesson = LESSONS[number - 1]!;
  const branch = await Branch.of(await door.open(lesson.world), { number: 0 });
  let isFinished = false;
  const course = new Course(lesson, number, branch, () => (isFinished = true));
  await course.begin();
  for (const index of lesson.steps.keys()) {
    expect([index, course.done]).toEqual([index, index]);
    if (index === lesson.question.before) {
      expect(course.isAsking).toBe(true);
      course.choose(lesson.question.right);
    }
    await course.do();
    expect(course.branch.state.violation).toBeUndefined();
    if (process.env['SHOW']) console.log(index + 1, course.done, show(course));
  }
  expect(isFinished).toBe(true);
  const [journal, path] = [await branch.lab.journal(), `../../../tests/lessons/${lesson.id}.txt`];
  const file = new URL(path, import.meta.url);
  const before = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (withoutEnd(journal) === withoutEnd(before))
    expect(journal, 'an engine that ends elsewhere is another `BUILD`').toBe(before);
  await expect(journal).toMatchFileSnapshot(path);
  await branch.close();
});

async function courseOf(id: string): Promise<Course> {
  const lesson = LESSONS.find(lesson => lesson.id === id)!;
  return new Course(lesson, 1, await Branch.of(await door.open(lesson.world), { number: 0 }), () => {});
}

test.each(['log', 'acks'])('%s comes to the same end though time is turned back before each step', async id => {
  const course = await courseOf(id);
  const { lesson, branch } = course;
  await course.begin();
  course.choose(lesson.question.right);
  for (const index of lesson.steps.keys()) {
    await branch.seek(lesson.from * 1_000_000);
    await new Promise(looked => setTimeout(looked));
    expect(course.done).toBe(index);
    await course.do();
  }
  expect(course.isFinished).toBe(true);
  expect(await branch.lab.journal()).toBe(
    readFileSync(new URL(`../../../tests/lessons/${id}.txt`, import.meta.url), 'utf8'),
  );
  await branch.close();
});

test('a step is done though its world was run to the end', async () => {
  const course = await courseOf('log');
  const { lesson, branch } = course;
  await course.begin();
  course.choose(lesson.question.right);
  await course.do();
  await branch.runToEnd();
  for (const _ of lesson.steps.slice(1)) await course.do();
  expect(course.isFinished).toBe(true);
  expect(await branch.lab.journal()).toBe(
    readFileSync(new URL('../../../tests/lessons/log.txt', import.meta.url), 'utf8'),
  );
  await branch.close();
});

test('a lesson whose step was done only at the end of its world says so in its own words', async () => {
  const course = await courseOf('log');
  await course.begin();
  course.isBusy = true;
  await course.branch.command(course.step!.lines!);
  await course.branch.runToEnd();
  course.isBusy = false;
  await course.branch.step(0);
  await expect.poll(() => course.done).toBe(1);
  await expect(course.do()).rejects.toEqual({ code: 'lesson-over' });
  await course.branch.close();
});

/** Has the step stopped a moment after its commands, as "Stop here" does. */
async function stopMidway(course: Course): Promise<void> {
  const { lab } = course.branch;
  const { command, seek } = lab;
  lab.command = async lines => {
    const state = await command(lines);
    lab.seek = async () => {
      Object.assign(lab, { command, seek });
      const reached = await seek(state.now + 100);
      await course.branch.pause();
      return reached;
    };
    return state;
  };
  await course.do();
}

test.each(['where it stopped', 'before it'])('a step that was stopped is done once, from %s', async from => {
  const course = await courseOf('acks');
  const { lesson, branch } = course;
  await course.begin();
  course.choose(lesson.question.right);
  await stopMidway(course);
  expect(course.done).toBe(0);
  if (from === 'before it') await branch.seek(0);
  for (const _ of lesson.steps) await course.do();
  expect(await branch.lab.journal()).toBe(
    readFileSync(new URL('../../../tests/lessons/acks.txt', import.meta.url), 'utf8'),
  );
  await branch.close();
});

test('a step whose commands were cut off, or came to nothing in its time, gives them again', async () => {
  const course = await courseOf('acks');
  const { lesson, branch } = course;
  const given = async () => (await branch.lab.journal()).match(/- tea/g)?.length;
  await course.begin();
  await stopMidway(course);
  await branch.seek(lesson.from * 1_000_000);
  await branch.command('kill 2 for 1m\nkill 3 for 1m\nkill 4 for 1m');
  await course.do();
  expect([course.done, await given()]).toEqual([0, 1]);
  await course.do();
  expect(await given()).toBe(2);
  await branch.close();
});

test.each([
  [0.5, 0],
  [2, 0],
  [3.05, 1],
  [20, 4],
])('a command at %d s leaves %d steps done, and the others can be done again', async (seconds, left) => {
  const course = await courseOf('log');
  const { lesson, branch } = course;
  await course.begin();
  course.choose(lesson.question.right);
  for (const _ of lesson.steps) await course.do();
  await branch.seek(seconds * 1_000_000);
  await branch.command('heal');
  expect([course.done, course.proof.length > 0]).toEqual([left, left > lesson.question.before]);
  for (const _ of lesson.steps.slice(left)) await course.do();
  expect([course.isFinished, course.proof.length > 0]).toEqual([true, true]);
  expect((await branch.journal()).match(/- tea/g)).toHaveLength(1);
  await branch.close();
});

test('a lesson whose world is closed while it gets ready, or in a step, has nothing to complain of', async () => {
  const early = await courseOf('log');
  await Promise.all([early.begin(), early.branch.close()]);
  const late = await courseOf('log');
  await late.begin();
  await Promise.all([late.do(), late.branch.close()]);
  expect(late.done).toBe(0);
});

function show({ branch, logs, proof, told }: Course): string {
  const names = new Map(branch.state.topics.map(({ id, name }) => [id, name]));
  const partitions = branch.state.brokers.flatMap(({ id, state, partitions }) => [
    `broker ${id} ${state}`,
    ...partitions.map(
      p =>
        `  ${p.topic}-${p.partition} leader ${p.leader} e${p.leaderEpoch} isr ${p.inSync} hw ${p.highWatermark} leo ${p.logEnd} ` +
        logs
          .find(log => log.broker === id && log.topic === p.topic && log.partition === p.partition)
          ?.records.map(r => `${r.offset}:${r.key ?? ''}=${r.value ?? r.marker ?? '-'}`)
          .join(' '),
    ),
  ]);
  const words = (event: object) => JSON.stringify(event, (_, value) => names.get(value) ?? value);
  return [
    branch.state.now / 1e6,
    ...partitions,
    ...branch.state.visitors.map(words),
    ...told.slice(-3).map(words),
    'proof',
    ...proof.map(words),
  ].join('\n');
}
