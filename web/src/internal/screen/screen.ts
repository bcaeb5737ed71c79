/** A part that shows a cluster's life. */

import type { Changing } from '../changing.js';
import type { Failure } from '../failure.js';
import type { Unconfirmed } from '../notices.js';
import type { Session } from '../session.js';
import { Part } from './part.js';

export { guardComposition, showBelow } from './part.js';

export abstract class Screen extends Part {
  static override properties = { session: { attribute: false } };
  declare session: Session;

  protected override sources(): Changing[] {
    return [this.session, this.session.live];
  }

  /** Of what this part shows itself. Where the visitor has left it meanwhile, or the topic of that id, a notice shows it. */
  protected tellFailed(failure: Failure, topic?: string, unconfirmed?: Unconfirmed): void {
    const { notices, selectedTopic } = this.session;
    if (this.isConnected && (topic === undefined || topic === selectedTopic?.id)) notices.speak({ failure });
    else notices.failed(failure, unconfirmed);
  }
}
