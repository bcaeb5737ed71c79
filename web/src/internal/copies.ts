/** The copies that second tabs have made of a cluster. They stay when their tabs are closed, and take room. */

import { Changing } from './changing.js';
import type { ClusterDoor } from './cluster.js';
import { failureOf } from './failure.js';
import type { Notices } from './notices.js';

export class Copies extends Changing {
  names: string[] = [];

  constructor(
    private readonly door: ClusterDoor,
    private readonly original = 'default',
    private readonly notices: Notices,
  ) {
    super();
  }

  async look(): Promise<void> {
    // Where nothing can be stored there are none.
    const all = await this.door.list().catch(() => []);
    const names = all.filter(name => name.startsWith(`${this.original}-copy-`));
    if (names.join() === this.names.join()) return;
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
