/** The copies that second tabs have made of a cluster. They stay when their tabs are closed, and take room. */

import { Changing } from './changing.js';
import type { ClusterDoor } from './cluster.js';
import { failureOf } from './failure.js';
import type { Notices } from './notices.js';
import type { ClusterOptions } from '../public/types.js';

export class Copies extends Changing {
  names: string[] = [];

  constructor(
    private readonly door: ClusterDoor,
    private original: ClusterOptions,
    private readonly notices: Notices,
  ) {
    super();
  }

  /** The cluster runs in memory from here on, and has none. */
  leaveStorage(): void {
    this.original = { ...this.original, storage: 'memory' };
    this.names = [];
    this.changed();
  }

  async look(): Promise<void> {
    const { name: original = 'default', storage } = this.original;
    // What is stored under its name is another cluster's.
    if (storage === 'memory') return;
    // Where storage does not answer, none has come or gone.
    const all = await this.door.list().catch(() => this.names);
    const names = all.filter(name => name.startsWith(original) && /^(-copy-\d+)+$/.test(name.slice(original.length)));
    if (names.join() === this.names.join() || this.original.storage === 'memory') return;
    this.names = names;
    this.changed();
  }

  async delete(name: string): Promise<void> {
    try {
      await this.door.delete(name);
      this.notices.say('notice.copy-deleted', { name });
    } catch (error) {
      this.notices.failed(failureOf(error));
    }
    await this.look();
  }
}
