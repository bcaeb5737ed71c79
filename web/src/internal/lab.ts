/** The part of the public API that the Lab's screens stand on, so that a test can hand them a world of its own making. */

import type { LabEvent, LabLog, LabOptions, LabState, LabUntil } from '../public/lab-types.js';
import type { MetadataRecord } from '../public/types.js';

export interface RunningLab {
  state(): Promise<LabState>;
  step(count?: number): Promise<LabState>;
  stepUntil(until: LabUntil, budgetMs?: number): Promise<LabState & { reached: boolean }>;
  seek(at: number, onProgress?: (now: number) => void): Promise<LabState>;
  command(lines: string): Promise<LabState>;
  events(limit?: number, who?: LabEvent['who']): Promise<LabEvent[]>;
  metadata(broker: number): Promise<MetadataRecord[]>;
  records(): Promise<LabLog[]>;
  fork(): Promise<RunningLab>;
  journal(): Promise<string>;
  close(): Promise<void>;
}

export interface LabDoor {
  open(text: string, options?: LabOptions): Promise<RunningLab>;
}
