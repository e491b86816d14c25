import { existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { plainConf } from '../raft/types.ts';
import { DatabaseFormat } from '../snapshot/database-format.ts';
import { SnapshotDirectory } from '../snapshot/snapshot-directory.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';
import { Wal } from '../wal/wal.ts';
import { openDisk, type OpenedDisk } from './disk.ts';

const files = new NodeFileSystem();
const directory = temporaryDirectory('etcd-disk-');
afterAll(async () => {
  await files.close();
});

const identity = { clusterId: 5n, memberId: 1n };
const initialMembers = {
  clusterId: 5n,
  members: [{ id: 1n, name: 'e1', peerUrls: ['http://10.0.0.1:2380'], clientUrls: [], isLearner: false }],
};
function snapshots(): SnapshotDirectory {
  return new SnapshotDirectory({
    directory: path.join(directory, 'member', 'snap'),
    format: new DatabaseFormat(() => Promise.resolve()),
    files,
    logger: silentLogger,
  });
}
function open(): Promise<OpenedDisk> {
  return openDisk(directory, snapshots(), {
    identity,
    initialMembers,
    files,
    logger: silentLogger,
    mayBootstrap: true,
    segmentBytes: 16 * 1024,
  });
}

test('starts from the log after a crash between the first snapshot and its record in the log', async () => {
  const first = await open();
  await first.wal.append(
    { term: 2, vote: 1n, commit: 2 },
    [{ term: 2, index: 2, type: 'normal', data: Buffer.from('x') }],
    true,
  );
  await snapshots().save({
    mark: { index: 2, term: 2, conf: plainConf([1n]) },
    store: { revision: 1, compactRevision: -1, versions: [] },
    leases: [],
    members: initialMembers.members,
    removed: [],
    alarms: [],
  });
  await first.wal.close();
  const again = await open();
  expect(again.state).toBeUndefined();
  expect(again.restored.entries.map(({ index }) => index)).toEqual([1, 2]);
  await again.wal.close();
});

test('rejects a restore that was interrupted before the log named its snapshot, instead of starting empty', async () => {
  const half = path.join(directory, 'half');
  const inHalf = new SnapshotDirectory({
    directory: path.join(half, 'member', 'snap'),
    format: new DatabaseFormat(() => Promise.resolve()),
    files,
    logger: silentLogger,
  });
  await inHalf.save({
    mark: { index: 1, term: 1, conf: plainConf([1n]) },
    store: { revision: 5, compactRevision: -1, versions: [] },
    leases: [],
    members: initialMembers.members,
    removed: [],
    alarms: [],
  });
  await (
    await Wal.create({ directory: path.join(half, 'member', 'wal'), identity, files, segmentBytes: 16 * 1024 })
  ).close();
  await expect(
    openDisk(half, inHalf, {
      identity,
      initialMembers,
      files,
      logger: silentLogger,
      mayBootstrap: true,
      segmentBytes: 16 * 1024,
    }),
  ).rejects.toThrow('an incomplete restore');
});

test("does not start over when a member's log is gone or replaced by another's", async () => {
  const data = path.join(directory, 'moved');
  const elsewhere = path.join(directory, 'disk', 'wal');
  const openAt = (walDirectory: string, memberId = 1n): Promise<OpenedDisk> =>
    openDisk(
      data,
      new SnapshotDirectory({
        directory: path.join(data, 'member', 'snap'),
        format: new DatabaseFormat(() => Promise.resolve()),
        files,
        logger: silentLogger,
      }),
      {
        identity: { ...identity, memberId },
        initialMembers,
        files,
        logger: silentLogger,
        mayBootstrap: true,
        walDirectory,
        segmentBytes: 16 * 1024,
      },
    );
  await (await openAt(elsewhere)).wal.close();
  const unmounted = path.join(directory, 'unmounted');
  renameSync(path.join(directory, 'disk'), unmounted);
  await expect(openAt(elsewhere)).rejects.toThrow(`has no log, but ${path.join(data, 'member', 'begun')} shows`);
  const other = path.join(directory, 'other');
  await (await Wal.create({ directory: other, identity: { clusterId: 5n, memberId: 2n }, files })).close();
  await expect(openAt(other, 2n)).rejects.toThrow('set --wal-dir and --data-dir to the directories of the same member');
  // The log was moved to another directory.
  await (await openAt(path.join(unmounted, 'wal'))).wal.close();
});

test('opens data from a release without a bootstrap marker, even on a full disk', async () => {
  const data = path.join(directory, 'full');
  const started = path.join(data, 'member', 'begun');
  const openWith = async (disk: FileSystem): Promise<void> => {
    const inData = new SnapshotDirectory({
      directory: path.join(data, 'member', 'snap'),
      format: new DatabaseFormat(() => Promise.resolve()),
      files,
      logger: silentLogger,
    });
    const options = { identity, initialMembers, files: disk, logger: silentLogger, mayBootstrap: true };
    await (await openDisk(data, inData, { ...options, segmentBytes: 16 * 1024 })).wal.close();
  };
  await openWith(files);
  rmSync(started);
  const full = new NodeFileSystem();
  full.create = (file) => ({
    ...files.create(file),
    append: () => Promise.reject(Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' })),
  });
  await openWith(full);
  await full.close();
  expect(readdirSync(path.dirname(started)).sort()).toEqual(['snap', 'wal']);
  await openWith(files);
  expect(existsSync(started)).toBe(true);
});
