import { unpackTar } from 'modern-tar';
import { expect, test } from 'vitest';
import { exportCluster } from '../../src/internal/archive.js';
import type { NativeCluster } from '../../src/internal/native.js';

type Sink = Parameters<NativeCluster['export']>[0];

/** File n is all of the byte n. */
async function exported(sizes: number[], storedBytes: number) {
  const told: { share: number; isRead: boolean }[] = [];
  let isRead = false;
  const cluster = {
    status: async () => ({ storedBytes }),
    about: () => ({ clusterId: 'id', build: 'build', brokers: 1 }),
    async export(sink: Sink) {
      for (const [index, size] of sizes.entries()) {
        sink.file(1, `t-${index}/log`, size);
        if (size > 0) sink.bytes(1, new Uint8Array(size).fill(index));
      }
      isRead = true;
    },
  };
  const onProgress = (done: number, total: number) => told.push({ share: done / total, isRead });
  return { told, file: await exportCluster(cluster as unknown as NativeCluster, onProgress) };
}

test('an export of many files tells each percentage once, also while it packs them', async () => {
  const { told } = await exported(Array<number>(500).fill(100), 50_000);
  expect(told.map(({ share }) => Math.floor(100 * share + 1e-9))).toEqual(
    Array.from({ length: 100 }, (_, at) => at + 1),
  );
  expect(told.filter(({ isRead }) => isRead)).toHaveLength(50);
});

test('an export of a cluster that has grown meanwhile is said to be done only at its end', async () => {
  const { told } = await exported([100, 100, 100], 100);
  expect(told).toEqual([
    { share: 0.5, isRead: false },
    { share: 1, isRead: true },
  ]);
});

test('an export holds every file, across the parts that it is made of', async () => {
  const sizes = [3, 5 << 20, 0, 5 << 20, 700];
  const { file } = await exported(sizes, 1);
  const [, ...files] = await unpackTar(await file.arrayBuffer(), { strict: true });
  const found = files.map(({ header, data }, index) => [header.size, (data ?? []).every(byte => byte === index)]);
  expect(found).toEqual(sizes.map(size => [size, true]));
  expect(file.type).toBe('application/x-tar');
});
