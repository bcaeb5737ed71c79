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
    private readonly original: () => ClusterOptions,
    private readonly notices: Notices,
  ) {
    super();
  }

  async look(): Promise<void> {
    const { name: original = 'default' } = this.original();
    // Where storage does not answer, none has come or gone.
    const all = this.#isStored ? await this.door.list().catch(() => this.names) : [];
    const isCopy = (name: string) => name.startsWith(original) && /^(-copy-\d+)+$/.test(name.slice(original.length));
    const names = this.#isStored ? all.filter(isCopy) : [];
    if (names.join() === this.names.join()) return;
    this.names = names;
    this.changed();
  }

  /** One in memory has none: what is stored under its name is another cluster's. It may move there at any moment. */
  get #isStored(): boolean {
    return this.original().storage !== 'memory';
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
