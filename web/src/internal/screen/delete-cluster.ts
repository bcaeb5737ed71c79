/** The question before a cluster is deleted. */

import { text } from '../locale.js';
import type { Session } from '../session.js';
import { confirm } from './dialog.js';

export async function deleteCluster(from: HTMLElement, session: Session): Promise<void> {
  const question = {
    title: text('storage.delete.title'),
    words: text('storage.delete.words'),
    yes: text('storage.delete'),
  };
  if (await confirm(from, question)) await session.delete();
}
