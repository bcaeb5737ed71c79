import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { LabSession } from '../../src/internal/lab/session.js';
import { BRANCHES_MAX } from '../../src/internal/lab/work.js';
import { FILE_BYTES_MAX, LINK_BYTES_MAX, readLink, writeLink } from '../../src/internal/link.js';
import { FakeLabDoor } from '../fake-lab.js';

const SECOND = 1_000_000;
const TEXT = 'ottla 1\nseed 7\nkill 1 for 300ms\n';

function session() {
  const door = new FakeLabDoor();
  return { door, lab: new LabSession(door) };
}

test('several brokers are several voters', async () => {
  const { lab } = session();
  await lab.openSeed('7', 3);
  expect(lab.text).toBe('ottla 1\nseed 7\nbrokers 3\nvoters 3\n');
});

test('whatever is opened can be found again by its address', async () => {
  const { lab } = session();
  const ways = [
    () => lab.openSeed('42'),
    () => lab.openFile(new Blob([TEXT])),
    () => lab.openText('ottla 1\nseed 9\n'),
    async () => lab.openAddress(await writeLink('ottla 1\nseed 11\n')),
  ];
  const seeds = [];
  for (const way of ways) {
    await way();
    expect(lab.failure).toBeUndefined();
    seeds.push(lab.current?.state.seed);
    expect(await readLink(lab.address)).toBe(lab.text);
    expect(lab.current?.state.now).toBe(0);
  }
  expect(seeds).toEqual(['42', '7', '9', '11']);
});

test('a file that was written on Windows has the same address', async () => {
  const { lab } = session();
  await lab.openFile(new Blob([TEXT]));
  const { address } = lab;
  await lab.openSeed('1');
  await lab.openFile(new Blob([TEXT.replaceAll('\n', '\r\n')]));
  expect(lab.address).toBe(address);
  await lab.openFile(new Blob([`\ufeff${TEXT}`]));
  expect(lab.address).toBe(address);
});

test('what takes its place closes what was open', async () => {
  const { lab, door } = session();
  await lab.openSeed('1');
  await lab.fork();
  await lab.openSeed('2');
  await lab.discard();
  expect(lab.branches).toHaveLength(1);
  expect(door.opened[0]?.isClosed).toBe(true);
});

test.each<[string, (lab: LabSession) => Promise<void>]>([
  ['a seed', lab => lab.openSeed('7')],
  ['a file', lab => lab.openFile(new Blob([TEXT]))],
  ['a text', lab => lab.openText(TEXT)],
  ['a link', async lab => lab.openAddress(await writeLink(TEXT))],
])('%s takes the place of commands only once they are given up', async (_, open) => {
  const { lab, door } = session();
  await lab.openSeed('1');
  const { current, address } = lab;
  await current!.command('kill 1 for 2s');
  await open(lab);
  expect([lab.current === current, lab.address, lab.isOpening]).toEqual([true, address, false]);
  expect(door.opened.map(({ isClosed }) => isClosed)).toEqual([false, true]);
  lab.keep();
  await lab.discard();
  expect(lab.current).toBe(current);
  await open(lab);
  await lab.discard();
  expect([lab.current?.state.seed, lab.waiting]).toEqual(['7', undefined]);
  expect(await readLink(lab.address)).toBe(lab.text);
});

test('nothing is asked of what cannot be opened, after the way back, or where the engine has stopped', async () => {
  const { lab } = session();
  await lab.openSeed('1');
  await lab.fork();
  await lab.openText('ottla 2\n');
  expect([lab.failure?.code, lab.waiting]).toEqual(['bad-scenario', undefined]);
  await lab.openSeed('2');
  await lab.openAddress(lab.address);
  expect([lab.branches.length, lab.waiting]).toEqual([2, undefined]);
  await lab.reopen();
  expect([lab.branches.length, lab.waiting]).toEqual([2, undefined]);
});

test('what cannot be opened says why, once, and leaves open what was', async () => {
  const { lab } = session();
  await lab.openSeed('1');
  const { address } = lab;
  const cases: [string, () => Promise<void>, string | undefined][] = [
    ['link-damaged', () => lab.openAddress('#s=1.AAAA'), undefined],
    ['link-version', () => lab.openAddress('#s=2.AAAA'), undefined],
    ['file-too-large', () => lab.openFile(new Blob(['x'.repeat((2 << 20) + 1)])), undefined],
    ['file-damaged', () => lab.openFile(new Blob([Uint8Array.of(0xff, 0xfe, 0x00)])), undefined],
    ['bad-scenario', () => lab.openText('ottla 2\nseed 1\n'), 'line 1: version 2'],
    ['bad-scenario', () => lab.openText('ottla 1\nseed 1\nkilt 1\n'), 'line 3: nobody knows how to `kilt`'],
    ['bad-scenario', () => lab.openText('seed 1\n'), 'line 1:'],
  ];
  for (const [code, open, detail] of cases) {
    await open();
    expect(lab.failure).toMatchObject({ code });
    if (detail) expect(lab.failure?.detail).toContain(detail);
    expect(lab.current?.state.seed).toBe('1');
    expect(lab.address).toBe(address);
    expect(lab.isOpening).toBe(false);
  }
  await lab.openSeed('2');
  expect(lab.failure).toBeUndefined();
});

test('an address that names no text opens nothing, and its own nothing again', async () => {
  const { lab, door } = session();
  await lab.openAddress('#lab');
  expect(door.opened).toHaveLength(0);
  await lab.openSeed('1');
  await lab.openAddress(lab.address);
  await lab.openAddress('#lab');
  expect(door.opened).toHaveLength(1);
});

test('of two that are opened at once the later one is shown', async () => {
  const { lab } = session();
  await Promise.all([lab.openSeed('1'), lab.openSeed('2')]);
  expect(lab.current?.state.seed).toBe('2');
  expect(lab.isOpening).toBe(false);
});

test('a fork goes its own way and can be compared', async () => {
  const { lab } = session();
  await lab.openSeed('42');
  const original = lab.current!;
  await original.seek(5 * SECOND);
  await lab.fork();
  const fork = lab.current!;
  expect(fork).not.toBe(original);
  expect(fork.origin).toEqual({ number: 1, from: { number: 0, at: 5 * SECOND } });
  expect(fork.state.digest).toBe(original.state.digest);

  await fork.command('kill 1 for 2s');
  await fork.seek(9 * SECOND);
  await lab.align();
  expect(original.state.now).toBe(9 * SECOND);
  expect(original.state.digest).not.toBe(fork.state.digest);

  lab.show(original);
  expect(lab.current).toBe(original);
  await lab.drop(fork);
  expect(lab.branches).toEqual([original]);
  await lab.drop(original);
  expect(lab.branches).toEqual([original]);
});

test('forks are bounded', async () => {
  const { lab } = session();
  await lab.openSeed('42');
  for (let count = 0; count < BRANCHES_MAX + 3; count++) await lab.fork();
  expect(lab.branches).toHaveLength(BRANCHES_MAX);
});

test('the link is to what happened, and opens as that', async () => {
  const { lab } = session();
  await lab.openSeed('42');
  await lab.current!.seek(5 * SECOND);
  await lab.current!.command('kill 1 for 2s');
  const link = (await lab.link())!;
  // In another tab.
  storage();
  const { lab: other } = session();
  await other.openAddress(link);
  await other.current!.runToEnd();
  expect(other.current!.faults.at(-1)).toMatchObject({ command: 'kill 1 for 2s' });
});

test('forks that are asked for at once are bounded too', async () => {
  const { lab } = session();
  await lab.openSeed('42');
  await Promise.all(Array.from({ length: BRANCHES_MAX + 3 }, () => lab.fork()));
  expect(lab.branches).toHaveLength(BRANCHES_MAX);
});

test('a fork of a world that has given way meanwhile is let go', async () => {
  const { lab, door } = session();
  await lab.openSeed('1');
  const fork = await door.opened[0]!.fork();
  door.opened[0]!.fork = () => lab.openSeed('2').then(() => fork);
  await lab.fork();
  expect(lab.branches.map(({ state }) => state.seed)).toEqual(['2']);
  expect(fork.isClosed).toBe(true);
});

test('who comes back to the address of what is open stays with it', async () => {
  const { lab } = session();
  await lab.openSeed('1');
  const { address } = lab;
  await Promise.all([lab.openAddress(await writeLink(TEXT)), lab.openAddress(address)]);
  expect([lab.current?.state.seed, lab.address, lab.isOpening]).toEqual(['1', address, false]);
  await lab.openAddress('#s=1.AAAA');
  await lab.openAddress(address);
  expect(lab.failure).toBeUndefined();
});

function storage(room = Infinity): void {
  const kept = new Map<string, string>();
  vi.stubGlobal('sessionStorage', {
    getItem: (key: string) => kept.get(key) ?? null,
    removeItem: (key: string) => kept.delete(key),
    setItem(key: string, value: string) {
      if (value.length > room) throw new DOMException('full', 'QuotaExceededError');
      kept.set(key, value);
    },
  });
}

async function reloaded(hash = '#lab'): Promise<LabSession> {
  const { lab } = session();
  await lab.openAddress(hash);
  return lab;
}

// Newer Nodes have one of their own, which would go from test to test.
beforeEach(() => storage());
afterEach(() => vi.unstubAllGlobals());

describe('a text that no link holds', () => {
  const LARGE = TEXT + '#'.repeat(LINK_BYTES_MAX);

  test('is there after a reload, until another is opened', async () => {
    await session().lab.openText(LARGE);
    const lab = await reloaded();
    expect([lab.text === LARGE, lab.address, lab.lostOnReload]).toEqual([true, '#lab', 'nothing']);
    const { current } = lab;
    await lab.openAddress('#lab');
    expect(lab.current).toBe(current);
    await lab.openSeed('1');
    expect((await reloaded()).current).toBeUndefined();
  });

  test('is said to be lost where the browser has no room, and no older one comes in its place', async () => {
    storage(LARGE.length + 500);
    const { lab } = session();
    await lab.openText(LARGE);
    expect(lab.lostOnReload).toBe('nothing');
    await lab.openText(LARGE + '#'.repeat(501));
    expect(lab.lostOnReload).toBe('all');
    expect((await reloaded()).current).toBeUndefined();
    await lab.openSeed('1');
    expect(lab.lostOnReload).toBe('nothing');
  });

  test('is kept by itself where there is no room for its forks', async () => {
    storage(LARGE.length + 200);
    const { lab } = session();
    await lab.openText(LARGE);
    await lab.fork();
    await lab.fork();
    expect([lab.lostOnReload, (await reloaded()).text === LARGE]).toEqual(['work', true]);
  });

  test('opens without any storage, too', async () => {
    vi.stubGlobal('sessionStorage', undefined);
    const lab = await reloaded();
    expect(lab.failure).toBeUndefined();
    await lab.openText(LARGE);
    expect([lab.current?.state.seed, lab.lostOnReload]).toEqual(['7', 'all']);
  });
});

describe('commands and forks', () => {
  async function worked(room?: number): Promise<LabSession> {
    storage(room);
    const { lab } = session();
    await lab.openSeed('1');
    await lab.fork();
    await lab.current!.seek(SECOND);
    await lab.current!.command('kill 1 for 2s');
    return lab;
  }

  test('are there after each reload, at the beginning', async () => {
    const { address, text } = await worked();
    for (const hash of [address, '#lab']) {
      const lab = await reloaded(hash);
      expect([lab.address, lab.text, lab.branches.length, lab.current?.state.now]).toEqual([address, text, 2, 0]);
      expect(await lab.journal()).toContain('kill 1 for 2s');
    }
    const lab = await reloaded();
    await lab.fork();
    await lab.drop(lab.branches[0]!);
    expect((await reloaded()).branches.map(({ origin }) => origin.number)).toEqual([1, 2]);
  });

  test('that are not open yet give way only once they are given up', async () => {
    await worked();
    const lab = await reloaded(await writeLink(TEXT));
    expect((await reloaded()).branches).toHaveLength(2);
    await lab.discard();
    expect([lab.text, lab.holdsWork, (await reloaded()).text]).toEqual([TEXT, false, undefined]);
  });

  test('stay kept if one of them does not open', async () => {
    await worked();
    const { lab, door } = session();
    const open = door.open.bind(door);
    vi.spyOn(door, 'open').mockImplementationOnce(open).mockRejectedValueOnce({ code: 'no-engine' });
    await lab.openAddress('#lab');
    expect([lab.failure?.code, door.opened[0]?.isClosed]).toEqual(['no-engine', true]);
    await lab.openAddress('#lab');
    expect(lab.branches).toHaveLength(2);
  });

  test('that this build refuses cost no other branch its own', async () => {
    const { address, branches } = await worked();
    await branches[0]!.command('heal');
    sessionStorage.setItem('ottla.lab', sessionStorage.getItem('ottla.lab')!.replace('kill', 'kilt'));
    const lab = await reloaded(address);
    expect(lab.branches.map(({ isChangedByHand }) => isChangedByHand)).toEqual([true, false]);
    expect(lab.notices.shown).toMatchObject([{ failure: { code: 'kept-refused' } }]);
  });

  test('are said to be lost where the browser has no room', async () => {
    expect((await worked(10)).lostOnReload).toBe('work');
  });

  const BRANCH = { origin: { number: 0 }, isChangedByHand: true };
  test.each([
    { text: '#'.repeat(FILE_BYTES_MAX + 1) },
    { address: 'javascript:0' },
    { shown: 2 },
    { branches: [null, null] },
    { branches: Array(BRANCHES_MAX + 1).fill(BRANCH) },
    { branches: [BRANCH, { ...BRANCH, written: { at: 1, journal: 1 } }] },
    { branches: [BRANCH, { ...BRANCH, origin: { number: 1, from: {} } }] },
  ])('are not read from what has another shape: %#', async damage => {
    await worked();
    const kept = JSON.parse(sessionStorage.getItem('ottla.lab')!) as object;
    sessionStorage.setItem('ottla.lab', JSON.stringify({ ...kept, ...damage }));
    const lab = await reloaded();
    expect([lab.current, lab.failure, lab.holdsWork]).toEqual([undefined, undefined, false]);
  });
});

test('a branch without commands is closed unasked, and nothing is asked of the last one', async () => {
  const { lab } = session();
  await lab.openSeed('1');
  await lab.fork();
  const fork = lab.current!;
  await fork.command('heal');
  await lab.close(fork);
  expect(lab.waiting?.branch).toBe(1);
  await lab.close(lab.branches[0]!);
  expect([lab.branches, lab.waiting]).toEqual([[fork], undefined]);
});
