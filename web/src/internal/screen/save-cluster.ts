/** An exported cluster goes to the visitor's downloads. */

import { size } from '../format.js';
import type { Notices } from '../notices.js';

export function saveCluster({ name, file }: { name: string; file: Blob }, notices: Notices): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([file], { type: 'application/x-tar' }));
  link.download = `ottla-${name}.tar`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  notices.say('notice.exported', { size: size(file.size) });
}
