import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import type { EtcdServer } from '../../../pkg/etcd/server/etcd-server.ts';
import { membershipFile, MembershipWriter } from '../../../pkg/etcd/server/membership-file.ts';
import { memberOf, put, Servers } from '../../../pkg/etcd/server/testing/servers.ts';
import { decodeFrame, type WalFrame } from '../../../pkg/etcd/wal/frame.ts';
import { NodeFileSystem } from '../../../pkg/etcd/wal/node-file-system.ts';
import { recoverCluster } from '../../../pkg/etcd/recovery/recover-cluster.ts';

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

function damageFrame(
  id: bigint,
  matches: (frame: WalFrame) => boolean,
  damage: (rest: Buffer, length: number) => void,
) {
  const bytes = readFileSync(segment(id));
  for (let offset = 0; ;) {
    const frame = decodeFrame(bytes, offset);
    if (typeof frame === 'string') throw new Error('no frame matches');
    if (matches(frame)) {
      damage(bytes.subarray(offset), frame.end - offset);
      return writeFileSync(segment(id), bytes);
    }
    offset = frame.end;
  }
}

/** Leaves zeros in place of a frame, as a skipped write does. */
function skipWrite(id: bigint, matches: (frame: WalFrame) => boolean) {
  damageFrame(id, matches, (rest, length) => rest.fill(0, 0, length));
}

/** Overwrites the log from within the frame that has this text. */
function destroyEnd(id: bigint, text: string, byte = 0x5a) {
  damageFrame(id, hasKey(text), (rest) => rest.fill(byte, 40));
}

const unreadableEnd: unknown = expect.stringContaining('the end of the log is unreadable');

test('a member returns to the state before a skipped write, at a higher revision, and its files are kept', async () => {
  await writeKeys([1n]);
  skipWrite(1n, hasKey('key-6'));
  const damaged = readFileSync(segment(1n));
  const recovery = await recover(1n);
  expect(recovery).toMatchObject({
    lostEntries: 4,
    unknownLoss: undefined,
    losesAuthChanges: false,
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
  expect(await recover(1n)).toMatchObject({ lostEntries: 0, unknownLoss: undefined });
  expect(storedKeys(await servers.start(1n))).toEqual(keys);
});

test('without its log, a member returns to its snapshot', async () => {
  await writeKeys([1n], 8);
  rmSync(segment(1n));
  expect(await recover(1n)).toMatchObject({ recoveredRevision: 7, unknownLoss: unreadableEnd });
  expect(storedKeys(await servers.start(1n))).toEqual(keys.slice(0, 6));
});

test('nothing is replaced if there is nothing to recover from', async () => {
  await writeKeys([1n]);
  writeFileSync(segment(1n), 'not a log, and longer than the header of a frame');
  await expect(recover(1n)).rejects.toThrow('restore a backup instead');
  expect(readdirSync(dataDirectory(1n))).toEqual(['member']);
});

test.each([
  ['the end of the log is garbage', () => destroyEnd(1n, 'key-6')],
  ['the newest segment is missing', () => writeFileSync(path.join(segment(1n), '../newest-0000000000000001'), '')],
])('the loss is unknown if %s', async (_, damage) => {
  await writeKeys([1n]);
  damage();
  expect(await recover(1n)).toMatchObject({ unknownLoss: unreadableEnd, isMembershipInDoubt: true });
});

test('a torn tail is reported, and left as it is', async () => {
  await writeKeys([1n]);
  destroyEnd(1n, 'key-6', 0);
  const before = readFileSync(segment(1n));
  const onTornTail = jest.fn();
  expect(await recoverCluster([dataDirectory(1n)], files, 0, { onTornTail })).toBeUndefined();
  expect(onTornTail).toHaveBeenCalledWith(dataDirectory(1n));
  expect(readFileSync(segment(1n)).equals(before)).toBe(true);
});

test('torn tails are damage if another member proves that a majority has lost committed entries', async () => {
  await writeKeys([1n, 2n, 3n]);
  destroyEnd(1n, 'key-6', 0);
  expect(await recover(1n, 2n, 3n)).toBeUndefined();
  destroyEnd(2n, 'key-6', 0);
  expect(await recover(1n, 2n, 3n)).toMatchObject({ lostEntries: 0, unknownLoss: unreadableEnd });
  expect(storedKeys(await servers.start(1n))).toEqual(keys);
});

test('lost changes of the authentication are reported', async () => {
  await writeKeys([1n]);
  await (await servers.start(1n)).propose({ auth_role_add: { name: 'reader' } });
  await servers.stop(1n);
  skipWrite(1n, hasKey('key-6'));
  expect(await recover(1n)).toMatchObject({ losesAuthChanges: true });
});

describe('after a second member has joined', () => {
  /** Only the first member writes the membership file. */
  async function grow({ hasFile = false, shrinksAgain = false } = {}) {
    await writeKeys([1n]);
    const first = await servers.start(1n);
    const writer = new MembershipWriter(files, dataDirectory(1n), silentLogger);
    if (hasFile) first.followMembership((membership) => writer.save(membership));
    await first.proposeMemberChange({ kind: 'add', member: { ...memberOf(2n, true), name: '' }, learnersMax: 1 });
    const second = await servers.start(2n);
    await first.propose({ cluster_member_attr_set: { member_ID: '2', member_attributes: { name: 'second' } } });
    await until('the second member to catch up', () => second.appliedIndex === first.appliedIndex);
    await servers.stop(2n);
    if (shrinksAgain) await first.proposeMemberChange({ kind: 'remove', id: 2n });
    await put(first, 'last');
    await servers.stop(1n);
    await writer.flush();
  }

  test.each([
    ['an earlier entry', 'key-2'],
    ['the entry that adds it', '10.0.0.2'],
    ['the entry with its name', 'second'],
  ])('the first is not recovered alone if %s is damaged', async (_, text) => {
    await grow();
    skipWrite(1n, hasKey(text));
    await expect(recover(1n)).rejects.toThrow('the cluster also has the members');
    expect(await recover(1n, 2n)).toMatchObject({ lostEntries: 0 });
  });

  test.each([0x5a, 0])('the membership file remembers it if the rest of the log is filled with %i', async (byte) => {
    await grow({ hasFile: true });
    destroyEnd(1n, 'key-2', byte);
    await expect(servers.start(1n)).rejects.toMatchObject({ code: 'corrupt' });
    await servers.stop(1n);
    await expect(recover(1n)).rejects.toThrow('the cluster also has the members second.');
  });

  test('a damaged membership file is ignored', async () => {
    await grow({ hasFile: true });
    const file = membershipFile(dataDirectory(1n));
    writeFileSync(file, readFileSync(file, 'utf8').replace('"index":', '"index":9'));
    expect(storedKeys(await servers.start(1n))).toEqual(keys);
  });

  test('it stays a member although the data goes back', async () => {
    await grow();
    for (const id of [1n, 2n]) skipWrite(id, hasKey('key-2'));
    await recover(1n, 2n);
    const first = await servers.start(1n);
    expect(storedKeys(first)).toEqual(keys.slice(0, 2));
    expect(first.state.membership.get(2n)).toMatchObject({ name: 'second', isLearner: true });
  });

  test.each(['key-2', '10.0.0.2', 'second'])('its removal counts beyond damage at %s', async (text) => {
    await grow({ shrinksAgain: true });
    skipWrite(1n, hasKey(text));
    await expect(recover(1n, 2n)).rejects.toThrow('was removed from its cluster');
    await recover(1n);
    expect((await servers.start(1n)).state.membership.size).toBe(1);
  });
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

  test('the others are removed on request', async () => {
    const recovery = await recoverCluster([dataDirectory(1n)], files, 0, { removesMissingMembers: true });
    expect(recovery).toMatchObject({ removedMembers: ['e2', 'e3'], unknownLoss: expect.stringContaining('missing') });
    await put(await servers.start(1n), 'alone');
  });

  test('a copy of a member is rejected', async () => {
    cpSync(dataDirectory(1n), dataDirectory(4n), { recursive: true });
    await expect(recover(1n, 2n, 3n, 4n)).rejects.toThrow('belong to the same member');
  });

  test('the logs fill the gaps of each other', async () => {
    skipWrite(2n, hasKey('key-7'));
    destroyEnd(3n, 'key-4');
    expect(await recover(1n, 2n, 3n)).toMatchObject({ lostEntries: 0, unknownLoss: undefined });
    await expectOnAllMembers(keys);
  });

  test('the loss is unknown if a majority has lost the end of its log', async () => {
    destroyEnd(2n, 'key-7');
    destroyEnd(3n, 'key-4');
    expect(await recover(1n, 2n, 3n)).toMatchObject({ unknownLoss: unreadableEnd });
  });

  test.each([2n, 3n, 1n])('a recovery that fails at member %s can be repeated', async (id) => {
    const makeDirectory = files.makeDirectory.bind(files);
    const failing = jest.spyOn(files, 'makeDirectory').mockImplementation((directory) => {
      if (directory === path.join(dataDirectory(id), 'member.building', 'wal')) throw new Error('the disk is full');
      makeDirectory(directory);
    });
    await expect(recover(1n, 2n, 3n)).rejects.toThrow('the disk is full');
    failing.mockRestore();
    const unknownLoss: unknown = id === 2n ? undefined : expect.stringContaining('an interrupted recovery');
    expect(await recover(1n, 2n, 3n)).toMatchObject({ unknownLoss });
    await expectOnAllMembers(keys);
  });
});
