/**
 * One lesson under way: which steps the world has come through, and what was foretold.
 *
 * A step is done when the engine shows it, whoever brought it about: by its button, by another part of the Lab, or by time.
 * What is done stays done when time is turned back, and the next step goes on from where that ended. Only a command in the
 * past takes steps back: those whose end it cuts off.
 */

import { Changing } from '../changing.js';
import { failureOf } from '../failure.js';
import type { Branch } from '../lab/branch.js';
import type { LabEvent, LabLog } from '../../public/lab-types.js';
import type { Lesson, Step } from './lesson.js';
import { Seen } from './seen.js';

const SECOND = 1_000_000;
/** Nothing in a lesson takes longer to happen. */
const PATIENCE = 60 * SECOND;
/** Commands come at whole tenths of a second, whenever exactly the step before had ended: journals say when. */
const BEAT = SECOND / 10;
/** What is kept of each kind of machine. */
const EVENTS = 1_000;

export class Course extends Changing {
  /** What was foretold. */
  chosen: string | undefined;
  /** What happened that answers the question; nothing before its step is done. */
  proof: readonly LabEvent[] = [];
  logs: readonly LabLog[] = [];
  /** What clients were answered and given, newest last. */
  told: readonly LabEvent[] = [];
  /** What brokers did, newest last. */
  traced: readonly LabEvent[] = [];
  isBusy = true;

  /** Of each step that is done: its last moment, and the number of its last event. */
  #ends: { at: number; event: number }[] = [];
  /** The newest that was heard of. */
  #command: Branch['given'][number] | undefined;
  #lookedAt = -1;
  #isLooking = false;
  readonly #unwatch: () => void;

  constructor(
    readonly lesson: Lesson,
    readonly number: number,
    readonly branch: Branch,
    readonly onFinished: () => void,
  ) {
    super();
    this.#unwatch = branch.watch(() => void this.#onMoved());
  }

  /** So many steps are done. */
  get done(): number {
    return this.#ends.length;
  }

  /** The one that is to be done next. */
  get step(): Step | undefined {
    return this.lesson.steps[this.done];
  }

  get isFinished(): boolean {
    return this.done === this.lesson.steps.length;
  }

  /** The question is next, and nothing was foretold. */
  get isAsking(): boolean {
    return this.done === this.lesson.question.before && this.chosen === undefined;
  }

  get isAnswered(): boolean {
    return this.done > this.lesson.question.before;
  }

  /** Goes to where the world is ready. */
  async begin(): Promise<void> {
    await this.branch.seek(this.lesson.from * SECOND);
    if (this.branch.isClosed) return;
    await this.#see();
    this.isBusy = false;
    this.changed();
  }

  choose(answer: string): void {
    if (this.isAnswered) return;
    this.chosen = answer;
    this.changed();
  }

  /** Does the next step. */
  async do(): Promise<void> {
    const { step, branch } = this;
    if (!step || this.isBusy || this.isAsking) return;
    this.isBusy = true;
    this.changed();
    try {
      await branch.pause();
      // A command in the past would cut off the steps that are done, and a world whose time is up takes none.
      const { now, duration } = branch.state;
      const isAstray = now < this.#from || now + BEAT + lengthOf(step) >= duration;
      if (isAstray && (await branch.seek(this.#from)) !== 'there') return;
      const begun = this.#begun(step);
      if (step.lines && begun === undefined) {
        await branch.seek(Math.ceil(branch.state.now / BEAT) * BEAT);
        await branch.command(step.lines, 'lesson');
      }
      const end = (begun ?? branch.state.now) + lengthOf(step);
      if (typeof step.then === 'number') await branch.seek(end);
      else await branch.runTo(step.then, end);
    } catch (error) {
      // Another world has taken its place.
      if (branch.isClosed) return;
      // The step before has ended that late: to go back in time, as the Lab advises, is of no use.
      throw failureOf(error).code === 'too-late' ? { code: 'lesson-over' } : error;
    } finally {
      this.isBusy = false;
      await this.#judge();
    }
  }

  close(): void {
    this.#unwatch();
  }

  /** The moment at which the step that is next begins. */
  get #from(): number {
    return this.#ends.at(-1)?.at ?? this.lesson.from * SECOND;
  }

  /** Of the last event of the steps that are done. */
  get #since(): number {
    return this.#ends.at(-1)?.event ?? -1;
  }

  /**
   * When the commands of a step were given that was stopped midway: only the rest of its time is to pass. One that has had all
   * its time and is not done is tried anew, or there would be no way on.
   */
  #begun(step: Step): number | undefined {
    const { given, state } = this.branch;
    const at = given.findLast(({ at, lines }) => lines === step.lines && at > this.#from && at <= state.now)?.at;
    return at !== undefined && state.now < at + lengthOf(step) ? at : undefined;
  }

  #takeBackWhatIsCutOff(): void {
    const command = this.branch.given.at(-1);
    if (!command || command === this.#command) return;
    this.#command = command;
    this.#ends = this.#ends.filter(({ at }) => at < command.at);
    if (!this.isAnswered) this.proof = [];
    this.changed();
  }

  async #onMoved(): Promise<void> {
    this.#takeBackWhatIsCutOff();
    if (this.#isLooking || this.isBusy || this.branch.state.step === this.#lookedAt) return;
    await this.#judge();
  }

  async #judge(): Promise<void> {
    if (this.branch.isClosed) return;
    this.#isLooking = true;
    try {
      const seen = await this.#see();
      const { step } = this;
      if (seen.state.now >= this.#from && step?.isDone(seen)) this.#finish(seen);
    } finally {
      this.#isLooking = false;
      this.changed();
    }
  }

  #finish(seen: Seen): void {
    const { question } = this.lesson;
    if (this.done === question.before) this.proof = question.shows(seen);
    this.#ends.push({ at: seen.state.now, event: seen.events.at(-1)?.number ?? this.#since });
    if (this.isFinished) this.onFinished();
  }

  async #see(): Promise<Seen> {
    const { lab } = this.branch;
    const [state, logs, brokers, visitors, world] = await Promise.all([
      lab.state(),
      lab.records(),
      lab.events(EVENTS, 'broker'),
      lab.events(EVENTS, 'visitor'),
      lab.events(EVENTS, 'world'),
    ]);
    this.#lookedAt = state.step;
    this.logs = logs;
    this.told = visitors;
    this.traced = brokers;
    const events = [...brokers, ...visitors, ...world].sort((a, b) => a.number - b.number);
    return new Seen(
      state,
      logs,
      // The beginning is told by its moment: a command before it gives its events other numbers.
      events.filter(({ at, number }) => at > this.lesson.from * SECOND && number > this.#since),
    );
  }
}

/** At most. */
function lengthOf({ then }: Step): number {
  return typeof then === 'number' ? then * SECOND : PATIENCE;
}
