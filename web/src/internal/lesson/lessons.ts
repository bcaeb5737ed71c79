/** The guided lessons: their words, their styles and their screens, which are loaded when somebody takes one. */

import { Changing } from '../changing.js';
import type { LabSession } from '../lab/session.js';
import { addWords } from '../locale.js';
import { lessonEn } from '../locale/lesson/en.js';
import { lessonZhHans } from '../locale/lesson/zh-Hans.js';
import { finishedLessons, finishLesson } from '../preferences.js';
import { defineElements } from '../screen/define.js';
import { LESSON_SCREENS, lessonPage } from '../screen/lesson/page.js';
import { LESSONS } from './all.js';
import { Course } from './course.js';

export { default as lessonStyles } from '../style/lesson.css?inline';

/** The hash of a lesson; the list has any other. */
const ADDRESS = /^#lesson\/(\d+)$/;

export class Lessons extends Changing {
  /** The one that is open, if any. */
  course: Course | undefined;

  /** Of the one that is open, or on its way. */
  #number: number | undefined;
  /** The one that was begun last. Behind the list it still follows its world, so that it can go on. */
  #last: Course | undefined;

  constructor(readonly lab: LabSession) {
    super();
    addWords({ en: lessonEn, 'zh-Hans': lessonZhHans });
    defineElements(LESSON_SCREENS);
  }

  get finished(): ReadonlySet<number> {
    return finishedLessons();
  }

  /** The one that begins only if somebody gives up what they did in the Lab: both have the one world. */
  get waiting(): number | undefined {
    return this.lab.waiting?.lesson;
  }

  /** The hash that leads back to what is shown. */
  get address(): string {
    const number = this.waiting ?? this.#number;
    return number === undefined ? '#lessons' : `#lesson/${number}`;
  }

  /** The lesson that an address names, or the list of them. */
  async openAddress(hash: string): Promise<void> {
    const number = Number(ADDRESS.exec(hash)?.[1]);
    if (!LESSONS[number - 1]) return this.leave();
    const course = this.course ?? (this.#last?.isFinished ? undefined : this.#last);
    // Somebody may have opened another world in the Lab meanwhile.
    if (course?.number !== number || !this.lab.branches.includes(course.branch)) return this.open(number);
    this.#show(number, course);
    if (this.lab.current !== course.branch) this.lab.show(course.branch);
    // Or be about to: that is called off.
    await this.lab.openAddress(this.lab.address);
  }

  /** Anew, if it is open. */
  async open(number: number): Promise<void> {
    if (this.lab.holdsWork) this.lab.ask({ lesson: number, go: () => this.replace(number) });
    else await this.replace(number);
  }

  /** In the place of whatever the Lab has open. */
  async replace(number: number): Promise<void> {
    const lesson = LESSONS[number - 1];
    if (!lesson) return;
    this.#last?.close();
    this.#last = undefined;
    this.#show(number);
    const before = this.lab.current;
    await this.lab.replace(lesson.world);
    const { current: branch, text } = this.lab;
    // Called off, or failed: the world that is still there may have the same text, from when the lesson was last taken.
    if (branch === before) return;
    if (!branch || text !== lesson.world || this.#number !== number || this.course) return;
    this.course = this.#last = new Course(lesson, number, branch, () => finishLesson(number));
    this.changed();
    await this.course.begin();
  }

  /** Nothing but the list. */
  leave(): void {
    // The list has nothing to stop time with.
    void this.lab.current?.pause();
    this.#show(undefined);
  }

  shown() {
    return lessonPage(this);
  }

  #show(number: number | undefined, course?: Course): void {
    this.course = course;
    this.#number = number;
    this.lab.keep();
    this.changed();
  }
}
