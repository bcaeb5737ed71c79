import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, constants } from 'node:zlib';

const QUALITY = 11;
const WEIGHED = new URL('../../../node_modules/.cache/ottla-brotli/', import.meta.url);

/** A module takes a quarter of a minute at this quality, so the same bytes are weighed once. */
export function brotliWeight(bytes: Buffer): number {
  const digest = createHash('sha256').update(bytes).digest('hex');
  const note = new URL(`${process.versions['brotli']}-${QUALITY}-${digest}`, WEIGHED);
  // A run that was ended may have left it empty.
  const known = existsSync(note) && Number(readFileSync(note, 'utf8'));
  if (known) return known;
  const { length } = brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: QUALITY } });
  mkdirSync(WEIGHED, { recursive: true });
  writeFileSync(note, String(length));
  return length;
}
