/**
 * What a guided lesson is: a world, what is done in it step by step, and how the engine shows that it happened.
 *
 * Its words are in the catalogue, under `lesson.<id>.`: `title`, `ask` (what it answers), `idea`, for each step `1`, `2`, … what
 * to do and `1.seen`, … what came of it, `question`, `answer.<answer>`, `why`, `belief` and `real`.
 */

import type { LabEvent } from '../../public/lab-types.js';
import type { Seen } from './seen.js';

export interface Lesson {
  id: string;
  /** A scenario: what the world is made of, and the script that makes it ready. */
  world: string;
  /** Seconds after which it is ready. */
  from: number;
  steps: readonly Step[];
  question: Question;
  /** It is about who decides, and not about records. */
  isOfQuorum?: boolean;
  /** The way of requests through the broker is shown, station by station. */
  isOfRequests?: boolean;
  /** Keys are shown with what their partition is chosen by. */
  isOfKeys?: boolean;
  /** It is about the files that a log is made of. */
  isOfSegments?: boolean;
  /** What consumers have read is shown with the log. */
  isOfReaders?: boolean;
  /** It is about how far groups have come. */
  isOfOffsets?: boolean;
  /** Records are told by what their producer stamped them with. */
  isOfProducers?: boolean;
}

export interface Step {
  /** What has the world do it, as lines of a script; missing where nothing but time is needed. */
  lines?: string;
  /** How time goes on then: so many seconds, or until one of these events, for a minute at most. */
  then: number | readonly string[];
  /** Whether the world has come to where the step leads, by whichever way. */
  isDone(seen: Seen): boolean;
}

/** What somebody is to foretell, before the step that decides it. */
export interface Question {
  /** Of the step, from 0. */
  before: number;
  answers: readonly string[];
  right: string;
  /** What happened in that step that answers it. */
  shows(seen: Seen): LabEvent[];
}
