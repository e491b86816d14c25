import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../base/assert.ts';
import { until } from '../../base/testing/until.ts';
import type { EtcdServer } from '../server/etcd-server.ts';
import { put, Servers } from '../server/testing/servers.ts';
import { decodeFrame, type WalFrame } from '../wal/frame.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';
import { recoverCluster } from './recover-cluster.ts';

const keys = Array.from({ length: 10 }, (_, index) => `key-${index}`);
let servers: Servers;
let files: NodeFileSystem;

beforeEach(() => {
  files = new NodeFileSystem();
});
afterEach(async () => {
  await servers.destroy();
  await files.close();
});

const dataDirectory = (id: bigint) => path.join(servers.directory, String(id));
const segment = (id: bigint, member = 'member') =>
  path.join(dataDirectory(id), member, 'wal/0000000000000000-0000000000000001.wal');
const recover = (...ids: bigint[]) => recoverCluster(ids.map(dataDirectory), files, 0);
const storedKeys = (server: EtcdServer) => keys.filter((key) => server.state.store.get(key) !== undefined);
const hasKey = (key: string) => (frame: WalFrame) =>
  frame.records.some((record) => record.kind === 'entry' && record.entry.data.includes(key));

/** Writes the keys to every member, and stops the cluster. */
async function writeKeys(ids: bigint[], snapshotCount = 1000) {
  servers = new Servers(ids);
  const members = await Promise.all(ids.map((id) => servers.start(id, { limits: { snapshotCount } })));
  const first = must(members[0], 'a member');
  for (const key of keys) {
    // An election on a busy host can lose a proposal.
    await until(key, () => put(first, key), { retriesErrors: true });
    await until('all members to apply it', () => members.every((member) => storedKeys(member).includes(key)));
  }
  if (snapshotCount < keys.length) await until('a snapshot', () => first.options.disk.wal.snapshots.length > 0);
  for (const id of ids) await servers.stop(id);
}

/** Leaves zeros in place of a frame, as a skipped write does. */
function skipWrite(id: bigint, matches: (frame: WalFrame) => boolean) {
  const bytes = readFileSync(segment(id));
  for (let offset = 0; ; ) {
    const frame = decodeFrame(bytes, offset);
    if (typeof frame === 'string') throw new Error('no frame matches');
    if (matches(frame)) return writeFileSync(segment(id), bytes.fill(0, offset, frame.end));
    offset = frame.end;
  }
}

test('a member returns to the state before a skipped write, at a higher revision, and its files are kept', async () => {
  await writeKeys([1n]);
  skipWrite(1n, hasKey('key-6'));
  const damaged = readFileSync(segment(1n));
  const recovery = await recover(1n);
  expect(recovery).toMatchObject({
    lostEntries: 4,
    recoveredRevision: 7,
    damage: [expect.stringContaining('is damaged')],
  });
  expect(recovery?.backups).toEqual([path.join(dataDirectory(1n), 'member.replaced')]);
  expect(readFileSync(segment(1n, 'member.replaced')).equals(damaged)).toBe(true);
  expect(await recover(1n)).toBeUndefined();

  const server = await servers.start(1n);
  await put(server, 'later');
  expect(storedKeys(server)).toEqual(keys.slice(0, 6));
  expect(server.state.store.compactRevision).toBeGreaterThan(1 + keys.length);
});

test.each([
  ['a snapshot covers the damage', 8, hasKey('key-1')],
  ['the first frame is damaged', 1000, (frame: WalFrame) => frame.sequence === 0],
  [
    'the damaged frame has only a vote',
    1000,
    (frame: WalFrame) => frame.records.every(({ kind }) => kind === 'hardState'),
  ],
])('nothing is lost if %s', async (_, snapshotCount, matches) => {
  await writeKeys([1n], snapshotCount);
  skipWrite(1n, matches);
  expect(await recover(1n)).toMatchObject({ lostEntries: 0 });
  expect(storedKeys(await servers.start(1n))).toEqual(keys);
});

test('without its log, a member returns to its snapshot', async () => {
  await writeKeys([1n], 8);
  rmSync(segment(1n));
  expect(await recover(1n)).toMatchObject({ recoveredRevision: 7 });
  expect(storedKeys(await servers.start(1n))).toEqual(keys.slice(0, 6));
});

test('nothing is replaced if there is nothing to recover from', async () => {
  await writeKeys([1n]);
  writeFileSync(segment(1n), 'not a log, and longer than the header of a frame');
  await expect(recover(1n)).rejects.toThrow('restore a backup instead');
  expect(readdirSync(dataDirectory(1n))).toEqual(['member']);
});

describe('with three members', () => {
  beforeEach(async () => {
    await writeKeys([1n, 2n, 3n]);
    skipWrite(1n, hasKey('key-2'));
  });

  async function expectOnAllMembers(expected: string[]) {
    const members = await Promise.all([1n, 2n, 3n].map((id) => servers.start(id)));
    for (const member of members) {
      await member.linearize();
      expect(storedKeys(member)).toEqual(expected);
    }
    expect(new Set(members.map(({ state }) => state.store.revision)).size).toBe(1);
  }

  test('one member is not recovered without the others', async () => {
    await expect(recover(1n)).rejects.toThrow('the cluster also has the members e2, e3');
    expect(readdirSync(dataDirectory(1n))).toEqual(['member']);
  });

  test('all members get the longest consistent history', async () => {
    skipWrite(2n, hasKey('key-7'));
    skipWrite(3n, hasKey('key-4'));
    await recover(1n, 2n, 3n);
    await expectOnAllMembers(keys.slice(0, 7));
  });

  test.each([2n, 3n, 1n])('a recovery that fails at member %s can be repeated', async (id) => {
    const makeDirectory = files.makeDirectory.bind(files);
    const failing = jest.spyOn(files, 'makeDirectory').mockImplementation((directory) => {
      if (directory === path.join(dataDirectory(id), 'member.building', 'wal')) throw new Error('the disk is full');
      makeDirectory(directory);
    });
    await expect(recover(1n, 2n, 3n)).rejects.toThrow('the disk is full');
    failing.mockRestore();
    await recover(1n, 2n, 3n);
    await expectOnAllMembers(keys);
  });
});
