import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { plainConf, type Entry } from '../raft/types.ts';
import { WalError } from './errors.ts';
import type { FileSystem } from './file-system.ts';
import { NodeFileSystem } from './node-file-system.ts';
import { Wal } from './wal.ts';
import type { WalContent } from './wal-replay.ts';

const identity = { clusterId: 0xfedcba9876543210n, memberId: 7n };
const segmentBytes = 4096;
const files = new NodeFileSystem();
afterAll(() => files.close());

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('wal-');
});

/** The real file system, with replaced functions. */
function withChanges(changes: Partial<FileSystem>): FileSystem {
  const methods = [
    'list',
    'exists',
    'size',
    'read',
    'makeDirectory',
    'remove',
    'rename',
    'truncate',
    'syncDirectory',
    'openLog',
    'create',
    'prepare',
    'close',
  ] as const;
  return {
    ...Object.fromEntries(methods.map((name) => [name, (files[name] as (...args: unknown[]) => unknown).bind(files)])),
    ...changes,
  } as FileSystem;
}
function diskFull(): Error {
  return Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
}

function entry(index: number, term = 1, size = 20): Entry {
  return { index, term, type: 'normal', data: Buffer.alloc(size, index) };
}
async function written(batches: readonly (readonly Entry[])[], disk: FileSystem = files): Promise<Wal> {
  const wal = await Wal.create({ directory, identity, files: disk, segmentBytes });
  for (const batch of batches)
    await wal.append({ term: batch[0]?.term ?? 0, vote: 7n, commit: (batch[0]?.index ?? 1) - 1 }, batch, true);
  return wal;
}
async function reopen(): Promise<WalContent & { readonly wal: Wal }> {
  const { wal, content } = await Wal.open({ directory, identity, files, segmentBytes });
  return { wal, ...content };
}
function segments(): string[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith('.wal'))
    .sort()
    .map((name) => path.join(directory, name));
}
/** Removes the record of the newest segment, as if the process had ended before it. */
function forgetNewest(): void {
  for (const name of readdirSync(directory)) if (name.startsWith('newest-')) rmSync(path.join(directory, name));
}
/** Returns the bounds of the frames in a file. */
function frames(bytes: Buffer): { readonly from: number; readonly to: number }[] {
  const found: { from: number; to: number }[] = [];
  for (let from = 0; from + 32 <= bytes.length && bytes.readUInt32LE(from) !== 0;) {
    const to = from + 32 + Math.ceil((bytes.readUInt32LE(from + 4) + 1) / 8) * 8;
    found.push({ from, to });
    from = to;
  }
  return found;
}
function lastFrame(file: string): { readonly bytes: Buffer; readonly from: number; readonly to: number } {
  const bytes = readFileSync(file);
  return { bytes, ...(frames(bytes).at(-1) as { from: number; to: number }) };
}

describe('Wal', () => {
  test('restores appended records from several segments', async () => {
    const batches = Array.from({ length: 60 }, (_, i) => [entry(2 * i + 1), entry(2 * i + 2)]);
    await (await written(batches)).close();
    expect(segments().length).toBeGreaterThan(2);
    const { wal, entries, hardState } = await reopen();
    expect(entries).toEqual(batches.flat());
    expect(hardState).toEqual({ term: 1, vote: 7n, commit: 118 });
    await wal.append(undefined, [entry(121)], true);
    await wal.close();
    const again = await reopen();
    expect(again.entries).toHaveLength(121);
    await again.wal.close();
  });

  test('a batch larger than a segment is split, and a crash between the parts leaves no commit index beyond the entries', async () => {
    const entries = Array.from({ length: 9 }, (_, i) => entry(i + 1, 1, 1000));
    const wal = await written([]);
    await wal.append({ term: 1, vote: 7n, commit: 9 }, entries, true);
    await wal.close();
    const { wal: again, ...whole } = await reopen();
    expect([whole.entries, whole.hardState.commit]).toEqual([entries, 9]);
    await again.close();
    expect(segments().length).toBeGreaterThan(3);
    while (segments().length > 1) {
      rmSync(segments().at(-1) as string);
      forgetNewest();
      const { wal: shorter, entries: left, hardState } = await reopen();
      expect(hardState.commit).toBeLessThanOrEqual(left.length);
      await shorter.close();
    }
  });

  test('restores a write of very many small entries, as a follower makes when it catches up', async () => {
    const log = path.join(directory, 'small');
    const wal = await Wal.create({ directory: log, identity, files });
    const count = 150_000;
    await wal.append(
      { term: 1, vote: 7n, commit: 0 },
      Array.from({ length: count }, (_, i) => entry(i + 1)),
      true,
    );
    await wal.close();
    const { wal: again, content } = await Wal.open({ directory: log, identity, files });
    await again.close();
    expect(content.entries).toHaveLength(count);
  });

  test('a later record of an index replaces that entry and all after it', async () => {
    await (await written([[entry(1), entry(2), entry(3)], [entry(2, 2)]])).close();
    const { wal, entries } = await reopen();
    expect(entries.map((one) => [one.index, one.term])).toEqual([
      [1, 1],
      [2, 2],
    ]);
    await wal.close();
  });

  test('restores a joint configuration', async () => {
    const mark = {
      index: 1,
      term: 1,
      conf: { voters: [1n, 2n], learners: [3n], votersOutgoing: [1n, 4n], learnersNext: [4n], autoLeave: true },
    };
    const wal = await written([[entry(1)]]);
    await wal.appendSnapshot(mark);
    await wal.close();
    const { wal: again, snapshots } = await reopen();
    expect(snapshots).toEqual([mark]);
    await again.close();
  });

  test("rejects a missing segment, another member's log and a foreign file", async () => {
    await (await written(Array.from({ length: 150 }, (_, i) => [entry(i + 1)]))).close();
    expect(segments().length).toBeGreaterThan(2);
    await expect(Wal.open({ directory, identity: { ...identity, memberId: 8n }, files })).rejects.toThrow(
      'belongs to member 7',
    );
    rmSync(segments()[1] as string);
    await expect(reopen()).rejects.toThrow('a segment is missing');
  });

  test('rejects a log whose newest segments are missing, whatever is left of them', async () => {
    const wal = await written(Array.from({ length: 12 }, (_, i) => [entry(i + 1, 1, 900)]));
    await wal.close();
    const paths = segments();
    expect(paths.length).toBeGreaterThan(2);
    const newest = readFileSync(paths.at(-1) as string);
    rmSync(paths.at(-1) as string);
    await expect(reopen()).rejects.toThrow('its end is lost');
    writeFileSync(paths.at(-1) as string, Buffer.alloc(newest.length));
    await expect(reopen()).rejects.toThrow('its end is lost');
    writeFileSync(paths.at(-1) as string, newest);
    const { wal: whole, entries } = await reopen();
    expect(entries).toHaveLength(12);
    await whole.close();
  });

  test('opens a log from a release without the newest-segment marker, and creates it', async () => {
    const wal = await written(Array.from({ length: 12 }, (_, i) => [entry(i + 1, 1, 900)]));
    await wal.close();
    forgetNewest();
    await (await reopen()).wal.close();
    rmSync(segments().at(-1) as string);
    await expect(reopen()).rejects.toThrow('its end is lost');
  });

  test('purges complete segments before a snapshot, and still opens', async () => {
    const wal = await written(Array.from({ length: 80 }, (_, i) => [entry(i + 1)]));
    const mark = { index: 60, term: 1, conf: plainConf([7n], [9n]) };
    await wal.appendSnapshot(mark);
    const before = segments().length;
    wal.purge(60);
    expect(segments().length).toBeLessThan(before);
    await wal.close();
    const { wal: again, entries, snapshots, hardState } = await reopen();
    expect(entries[0]?.index).toBeLessThanOrEqual(61);
    expect(entries.at(-1)?.index).toBe(80);
    expect(snapshots).toEqual([mark]);
    expect(hardState.commit).toBe(79);
    await again.close();
  });

  test('the log still names a snapshot when the segment with its first record is purged', async () => {
    // The record is the last of its segment, so no later entry keeps the segment.
    const wal = await written(Array.from({ length: 40 }, (_, i) => [entry(i + 1)]));
    const mark = { index: 40, term: 1, conf: plainConf([7n]) };
    await wal.appendSnapshot(mark);
    const named = segments().length;
    for (let commit = 0; segments().length === named; commit++)
      await wal.append({ term: 1, vote: 7n, commit: commit % 40 }, [], true);
    wal.purge(40);
    expect(segments()).toHaveLength(1);
    await wal.close();
    const { wal: again, snapshots } = await reopen();
    expect(snapshots).toEqual([mark]);
    await again.close();
  });

  test('after a crash before the first sync the log starts empty', async () => {
    await (await written([])).close();
    const file = segments()[0] as string;
    writeFileSync(file, Buffer.alloc(segmentBytes));
    forgetNewest();
    const { wal, entries } = await reopen();
    expect(entries).toEqual([]);
    await wal.append({ term: 1, vote: 7n, commit: 0 }, [entry(1)], true);
    await wal.close();
    const again = await reopen();
    expect(again.entries).toHaveLength(1);
    await again.wal.close();
  });
});

describe('a damaged log', () => {
  test('truncated or zero from any byte of the last record: only that record is lost', async () => {
    await (await written([[entry(1)], [entry(2), entry(3)]])).close();
    const file = segments()[0] as string;
    const whole = lastFrame(file);
    for (let at = whole.from; at < whole.to; at++) {
      for (const end of ['zeros', 'nothing'] as const) {
        const bytes = Buffer.from(whole.bytes);
        writeFileSync(file, end === 'zeros' ? bytes.fill(0, at) : bytes.subarray(0, at));
        const { wal, entries } = await reopen();
        // Trailing zeros of the record, and the end mark and padding after it, may be lost without the record.
        const harmless =
          (end === 'zeros' || at >= whole.to - 8) && whole.bytes.subarray(at, whole.to - 1).every((byte) => byte === 0);
        expect(harmless ? [[1], [1, 2, 3]] : [[1]]).toContainEqual(entries.map((one) => one.index));
        if (at % 16 === 0) await wal.append({ term: 2, vote: 7n, commit: 1 }, [entry(2, 2)], true);
        await wal.close();
        if (at % 16 !== 0) continue;
        const again = await reopen();
        expect(again.entries.map((one) => one.term)).toEqual([1, 2]);
        await again.wal.close();
      }
    }
  });

  test('flipped bits in any record, including the last, are rejected with an error', async () => {
    const batches = Array.from({ length: 6 }, (_, i) => [entry(i + 1, 1, 7 * i + 1)]);
    await (await written(batches)).close();
    const file = segments()[0] as string;
    const bytes = readFileSync(file);
    const end = frames(bytes).at(-1)?.to as number;
    await fc.assert(
      fc.property(fc.nat(end * 8 - 1), async (bit) => {
        const hit = Buffer.from(bytes);
        hit[bit >> 3] = (hit[bit >> 3] as number) ^ (1 << (bit & 7));
        writeFileSync(file, hit);
        try {
          const { wal, entries, hardState } = await reopen();
          await wal.close();
          // Only the padding between records is not covered by a checksum.
          expect(entries).toEqual(batches.flat());
          expect(hardState.commit).toBe(5);
        } catch (cause) {
          if (!(cause instanceof WalError)) throw cause;
          expect(cause.message).toMatch(/\.wal: the record at offset \d+ is damaged/);
        }
      }),
      { numRuns: 500 },
    );
  });

  test('any lost sectors of an incomplete sync leave all earlier records intact', async () => {
    const synced = [[entry(1)], [entry(2, 1, 700)]];
    const wal = await written(synced);
    const file = segments()[0] as string;
    const durable = readFileSync(file);
    await wal.append({ term: 1, vote: 7n, commit: 2 }, [], false);
    await wal.append({ term: 1, vote: 7n, commit: 2 }, [entry(3, 1, 900), entry(4)], false);
    await wal.append(undefined, [entry(5, 1, 300)], false);
    await wal.close();
    const seen = readFileSync(file);
    const everything = synced.flat().concat([entry(3, 1, 900), entry(4), entry(5, 1, 300)]);
    await fc.assert(
      fc.property(fc.array(fc.boolean(), { minLength: 8, maxLength: 8 }), async (kept) => {
        const image = Buffer.from(durable);
        kept.forEach((keep, sector) => {
          if (keep) seen.copy(image, sector * 512, sector * 512, (sector + 1) * 512);
        });
        writeFileSync(file, image);
        const { wal: again, entries } = await reopen();
        await again.close();
        expect(entries.length).toBeGreaterThanOrEqual(2);
        expect(entries).toEqual(everything.slice(0, entries.length));
      }),
      { numRuns: 150 },
    );
  });
});

describe('disk errors', () => {
  test('a failed sync is reported with its consequences', async () => {
    let fails = false;
    const failing = withChanges({
      openLog: (file) => {
        const log = files.openLog(file);
        const failure = Object.assign(new Error('EIO: i/o error, fdatasync'), { code: 'EIO' });
        return {
          close: () => log.close(),
          write: (bytes, position, sync) => (fails ? Promise.reject(failure) : log.write(bytes, position, sync)),
        };
      },
    });
    await (await written([[entry(1)]])).close();
    const { wal } = await Wal.open({ directory, identity, files: failing, segmentBytes });
    fails = true;
    await expect(wal.append(undefined, [entry(2)], true)).rejects.toMatchObject({
      code: 'ioFailed',
      message: expect.stringMatching(/EIO: i\/o error, fdatasync.*this member stops/) as string,
    });
    await wal.close();
    const log = files.openLog(segments()[0] as string);
    log.close();
    await expect((async () => log.write(Buffer.allocUnsafeSlow(8), 0, true))()).rejects.toThrow('EBADF');
  });

  test('a full disk is reported while one free segment remains, and free space is reported again', async () => {
    let full = false;
    const disk = withChanges({
      prepare: (file, size) => (full ? Promise.reject(diskFull()) : files.prepare(file, size)),
    });
    const wal = await written([], disk);
    expect(await wal.ensureSpare()).toBe(true);
    full = true;
    let index = 0;
    while (wal.hasSpare) await wal.append({ term: 1, vote: 7n, commit: 0 }, [entry(++index)], true);
    const whenSeen = index;
    expect(await wal.ensureSpare()).toBe(false);
    for (let i = 0; i < 10; i++) await wal.append({ term: 1, vote: 7n, commit: 0 }, [entry(++index)], true);
    full = false;
    expect(await wal.ensureSpare()).toBe(true);
    expect(wal.hasSpare).toBe(true);
    for (let i = 0; i < 100; i++) await wal.append({ term: 1, vote: 7n, commit: 0 }, [entry(++index)], true);
    await wal.close();
    expect(whenSeen).toBeGreaterThan(10);
    const again = await reopen();
    expect(again.entries).toHaveLength(index);
    await again.wal.close();
  });

  test('a completely full disk is an error, and no acknowledged record is lost', async () => {
    const disk = withChanges({
      prepare: (file, size) => (segments().length > 0 ? Promise.reject(diskFull()) : files.prepare(file, size)),
    });
    const wal = await written([], disk);
    let index = 0;
    const fill = async (): Promise<void> => {
      for (;;) {
        await wal.append({ term: 1, vote: 7n, commit: 0 }, [entry(index + 1)], true);
        index++;
      }
    };
    await expect(fill()).rejects.toMatchObject({
      code: 'noSpace',
      message: expect.stringMatching(/is full.*free space/) as string,
    });
    await wal.close();
    const again = await reopen();
    expect(again.entries).toHaveLength(index);
    await again.wal.close();
  });

  test('uses the spare segment of an earlier process, but not an incomplete one', async () => {
    await (await written([[entry(1)]])).close();
    const spare = path.join(directory, 'spare.tmp');
    expect(readFileSync(spare)).toHaveLength(segmentBytes);
    const fullDisk = withChanges({ prepare: () => Promise.reject(diskFull()) });
    const first = await Wal.open({ directory, identity, files: fullDisk, segmentBytes });
    expect(await first.wal.ensureSpare()).toBe(true);
    await first.wal.close();
    writeFileSync(spare, Buffer.alloc(100));
    const second = await Wal.open({ directory, identity, files: fullDisk, segmentBytes });
    expect(await second.wal.ensureSpare()).toBe(false);
    await second.wal.close();
  });

  test('syncs the unsynced writes of an earlier process before the records are used', async () => {
    await (await written([[entry(1)]])).close();
    const synced: string[] = [];
    const watching = withChanges({
      openLog: (name) => {
        const file = files.openLog(name);
        return {
          close: () => file.close(),
          write: (bytes, position, sync) => {
            if (sync) synced.push(path.basename(name));
            return file.write(bytes, position, sync);
          },
        };
      },
      syncDirectory: (name) => {
        synced.push('directory');
        files.syncDirectory(name);
      },
    });
    const { wal } = await Wal.open({ directory, identity, files: watching, segmentBytes });
    expect(synced).toEqual([path.basename(segments()[0] as string), 'directory']);
    await wal.close();
  });

  test('writes nothing after a failed write', async () => {
    let writes = 0;
    let fails = false;
    const failing = withChanges({
      openLog: (name) => {
        const file = files.openLog(name);
        return {
          close: () => file.close(),
          write: (bytes, position, sync) => {
            writes++;
            return fails ? Promise.reject(new Error('EIO: i/o error, fsync')) : file.write(bytes, position, sync);
          },
        };
      },
    });
    const wal = await written([[entry(1)]], failing);
    fails = true;
    await expect(wal.append(undefined, [entry(2, 1, 300)], true)).rejects.toMatchObject({ code: 'ioFailed' });
    fails = false;
    writes = 0;
    await expect(wal.appendSnapshot({ index: 1, term: 1, conf: plainConf([7n]) })).rejects.toMatchObject({
      code: 'ioFailed',
    });
    expect(writes).toBe(0);
    await wal.close();
  });
});

describe('NodeFileSystem', () => {
  test('a missing directory is empty, and files can be read in parts', async () => {
    expect(files.list(path.join(directory, 'none'))).toEqual([]);
    mkdirSync(path.join(directory, 'd'));
    const file = files.create(path.join(directory, 'd', 'f'));
    await file.append(Buffer.from('abc'));
    await file.append(Buffer.from('def'));
    await file.sync();
    await file.close();
    expect(files.read(path.join(directory, 'd', 'f'), 2, 3).toString()).toBe('cde');
    expect(files.read(path.join(directory, 'd', 'f'), 4, 100).toString()).toBe('ef');
    expect(files.read(path.join(directory, 'd', 'f'), 40, 100)).toHaveLength(0);
    await expect(files.prepare(path.join(directory, 'none', 'x'), 10)).rejects.toMatchObject({ code: 'ENOENT' });
  });
});
