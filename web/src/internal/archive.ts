/**
 * A cluster as one file: a plain tar behind an `ottla.json` that says what it is. Each broker's log dir is a folder of its
 * own; in format 1 there was one broker, and no folder.
 *
 * A tar notices no damage to what its files hold, and recovery would cut a damaged log short without a word. So `ottla.json`
 * has a `checksum`. Who changes files on purpose takes that out.
 */

import { createTarDecoder, createTarPacker, type TarPackController } from 'modern-tar';
import { crc32c } from './crc.js';
import type { Native, NativeCluster, NativeImport } from './native.js';

const ABOUT = 'ottla.json';
const FORMAT = 2;
const ABOUT_BYTES_MAX = 64 * 1024;
/** One of them says whose log dir it is, and without it nobody knows what the logs are called. */
const IDENTITIES = ['catalog', 'meta.properties'];
const FILES_MAX = 200_000;
/** Bytes that are held before they become part of a Blob, which need not be memory. */
const PART_BYTES = 8 * 1024 * 1024;

type Progress = (done: number, total: number) => void;
/** So many more bytes are done. */
type Count = (bytes: number) => void;

/** The sum, in 32 bits, of each file's CRC-32C over its path and its bytes: the same in whatever order they are packed. */
class Checksum {
  #before = 0;
  #crc = 0;

  file(path: string): void {
    this.#before = this.value;
    this.#crc = crc32c(new TextEncoder().encode(path));
  }

  bytes(bytes: Uint8Array): void {
    this.#crc = crc32c(bytes, this.#crc);
  }

  get value(): number {
    return (this.#before + this.#crc) >>> 0;
  }
}

/** Files as they come. Their bytes lie one behind the other: a Blob for each takes longer to make and to read than most files do. */
class Files {
  readonly checksum = new Checksum();
  readonly #listed: { name: string; size: number }[] = [];
  readonly #parts: Blob[] = [];
  #held: Uint8Array<ArrayBuffer>[] = [];
  #heldBytes = 0;

  file(name: string, size: number): void {
    this.#listed.push({ name, size });
    this.checksum.file(name);
  }

  bytes(bytes: Uint8Array<ArrayBuffer>): void {
    this.checksum.bytes(bytes);
    this.#held.push(bytes);
    this.#heldBytes += bytes.length;
    if (this.#heldBytes < PART_BYTES) return;
    this.#parts.push(new Blob(this.#held));
    [this.#held, this.#heldBytes] = [[], 0];
  }

  async addTo(tar: TarPackController, count: Count): Promise<void> {
    const reader = new Blob([...this.#parts, ...this.#held]).stream().getReader();
    let read = new Uint8Array();
    for (const { name, size } of this.#listed) {
      const body = tar.add({ name, size, type: 'file', mode: 0o644 }).getWriter();
      for (let left = size; left > 0;) {
        if (read.length === 0) read = (await reader.read()).value!;
        const own = read.subarray(0, left);
        [read, left] = [read.subarray(own.length), left - own.length];
        await body.write(own);
        count(own.length);
      }
      await body.close();
    }
  }
}

export async function exportCluster(cluster: NativeCluster, onProgress: Progress): Promise<Blob> {
  // Many short files take longer to pack than to read.
  const total = 2 * (await cluster.status()).storedBytes;
  const count = inPercentages(total, onProgress);
  const { clusterId, build, brokers } = cluster.about();
  const dirs = Array.from({ length: brokers }, () => new Files());
  await cluster.export({
    file: (broker, name, size) => dirs[broker - 1]!.file(`broker-${broker}/${name}`, size),
    bytes(broker, bytes) {
      dirs[broker - 1]!.bytes(bytes);
      count(bytes.length);
    },
  });
  const checksum = dirs.reduce((sum, dir) => (sum + dir.checksum.value) >>> 0, 0);
  const text = new TextEncoder().encode(JSON.stringify({ format: FORMAT, clusterId, build, brokers, checksum }));
  const about = new Files();
  about.file(ABOUT, text.length);
  about.bytes(text);
  const packed = await pack([about, ...dirs], count);
  onProgress(total, total);
  return packed;
}

/** Tells of each percentage once, short of the last: a cluster that runs may have grown since its `total` was taken. */
function inPercentages(total: number, onProgress: Progress): Count {
  let [done, told] = [0, 0];
  return bytes => {
    done += bytes;
    const percent = Math.floor((100 * done) / total);
    if (percent > told && done < total) onProgress(done, total);
    told = percent;
  };
}

async function pack(all: Files[], count: Count): Promise<Blob> {
  const { readable, controller } = createTarPacker();
  const packed = new Response(readable).blob();
  for (const files of all) await files.addTo(controller, count);
  controller.finalize();
  return new Blob([await packed], { type: 'application/x-tar' });
}

/**
 * Reads the file twice: what is wrong with it as a whole, or with the options, is found before anything is written. `start` opens
 * what was imported, beside the cluster that it is to replace; where that fails, it is removed. What an engine leaves that was
 * ended meanwhile goes when the name is next opened or deleted.
 */
export async function importCluster(
  native: Native,
  file: unknown,
  replace: boolean,
  options: unknown,
  { start, signal }: { start: (importing: NativeImport) => Promise<unknown>; signal: AbortSignal },
): Promise<void> {
  if (!(file instanceof Blob)) throw badFile('an import takes a Blob');
  const { storage = 'indexeddb' } = (options ?? {}) as { storage?: string };
  if (storage !== 'indexeddb') throw { code: 'no-storage', retriable: false, detail: 'an import needs IndexedDB' };
  const about = await check(native, file);
  signal.throwIfAborted();
  const importing = await native.beginImport({ ...(options ?? {}), workers: 'one' }, about.brokers, replace);
  try {
    for await (const { header, body } of entries(file)) {
      if (header.name === ABOUT) {
        // Read, not cancelled: a decoder whose entry is cancelled may never come to the next.
        for await (const _ of chunks(body));
        continue;
      }
      const { broker, name } = placeOf(about, header.name);
      await importing.file(broker, name, header.size);
      for await (const bytes of chunks(body)) await importing.write(bytes);
    }
    await start(importing);
  } catch (error) {
    await importing.giveUp();
    const { code, detail = 'it cannot be opened' } = error as { code?: unknown; detail?: string };
    throw code === 'cannot-open' ? badFile(detail) : asBadFile(error);
  }
}

interface About {
  format: number;
  brokers: number;
  checksum: number | undefined;
}

async function check(native: Native, file: Blob): Promise<About> {
  const names = new Set<string>();
  const checksum = new Checksum();
  let about: About | undefined;
  try {
    for await (const { header, body } of entries(file)) {
      const { name, size, type } = header;
      if (about === undefined) about = await readAbout(name, size, body);
      else {
        native.checkFileName(placeOf(about, name).name);
        checksum.file(name);
        for await (const bytes of chunks(body)) checksum.bytes(bytes);
      }
      if (type !== undefined && type !== 'file') throw badFile(`'${name}' is a ${type}`);
      if (names.has(name)) throw badFile(`'${name}' is there twice`);
      if (names.size >= FILES_MAX) throw badFile(`more than ${FILES_MAX} files`);
      names.add(name);
    }
  } catch (error) {
    throw asBadFile(error);
  }
  const folders =
    about?.format === 1 ? [''] : Array.from({ length: about?.brokers ?? 1 }, (_, at) => `broker-${at + 1}/`);
  const there = folders.filter(folder => IDENTITIES.some(identity => names.has(folder + identity))).length;
  // A broker may have lost its log dir before the export. Only the checksum tells that from a file that was cut short.
  const isWhole = about?.checksum === undefined ? there === folders.length : there * 2 > folders.length;
  if (about === undefined || !isWhole) throw badFile('it holds no cluster');
  if ((about.checksum ?? checksum.value) !== checksum.value) throw badFile('it is not as it was exported');
  return about;
}

async function readAbout(name: string, size: number, body: ReadableStream<Uint8Array>): Promise<About> {
  const words = 'it was not exported by Ottla';
  if (name !== ABOUT || size > ABOUT_BYTES_MAX) throw badFile(words);
  let about: Partial<About> | null;
  try {
    about = (await new Response(body).json()) as Partial<About> | null;
  } catch {
    throw badFile(words);
  }
  const { format, brokers = 1, checksum } = about ?? {};
  if (format !== 1 && format !== FORMAT) {
    throw badFile(`its format is ${String(format)}, this is for format ${FORMAT}`);
  }
  if (!Number.isInteger(brokers) || brokers < 1 || brokers > 100) throw badFile(words);
  return { format, brokers, checksum };
}

/** Whose file it is, and its name in that log dir. */
function placeOf({ format, brokers }: About, path: string): { broker: number; name: string } {
  if (format === 1) return { broker: 1, name: path };
  const found = /^broker-(\d{1,3})\/(.+)$/s.exec(path);
  const broker = Number(found?.[1]);
  if (!found || broker < 1 || broker > brokers) throw badFile(`'${path}' is of no broker`);
  return { broker, name: found[2]! };
}

async function* entries(file: Blob) {
  const reader = file
    .stream()
    .pipeThrough(createTarDecoder({ strict: true }))
    .getReader();
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    yield value;
  }
}

/** Not every browser iterates over a stream by itself. */
async function* chunks(body: ReadableStream<Uint8Array>) {
  const reader = body.getReader();
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    yield value;
  }
}

function badFile(detail: string) {
  return { code: 'bad-file', retriable: false, detail };
}

/** What a decoder threw is about the file; what has a code says itself what it is about. */
function asBadFile(error: unknown) {
  const hasCode = typeof error === 'object' && error !== null && 'code' in error && typeof error.code === 'string';
  return hasCode ? error : badFile(error instanceof Error ? error.message : String(error));
}
