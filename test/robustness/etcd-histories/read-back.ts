import assert from 'node:assert/strict';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { applyEntries } from '../../../pkg/etcd/recovery/recover-cluster.ts';
import { identityInLog } from '../../../pkg/etcd/server/bootstrap.ts';
import { DatabaseFormat } from '../../../pkg/etcd/snapshot/database-format.ts';
import { SnapshotDirectory } from '../../../pkg/etcd/snapshot/snapshot-directory.ts';
import { NodeFileSystem } from '../../../pkg/etcd/wal/node-file-system.ts';
import { readSegments } from '../../../pkg/etcd/wal/wal-reader.ts';
import { replay } from '../../../pkg/etcd/wal/wal-replay.ts';
import type * as etcd from '../../../pkg/generated/grpc/etcd.ts';
import { stopKinds, type Cluster } from './cluster.ts';
import type { MemberProcess } from './member-process.ts';
import type { Model } from './model.ts';

export const allKeys = { key: Buffer.from([0]), range_end: Buffer.from([0]) };
const sortedText = (items: Iterable<string> = []): string => [...items].sort().join();
export const text = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString();

/** Stops all members, reads their disks, starts them again, and compares each one with the model. */
export async function restartAndReadBack(cluster: Cluster, model: Model, lastWriter: MemberProcess): Promise<void> {
  const kind = cluster.pick(stopKinds);
  await cluster.stop(cluster.members, kind);
  for (const member of cluster.members) checkDisk(model, member);

  // On its own, the member that acknowledged the last operation has nothing but its disk.
  cluster.start(lastWriter);
  const knowsLastCommit = kind === 'clean stop' || cluster.members.length === 1;
  if (knowsLastCommit && model.isAuthEnabled) {
    await expectError(cluster, lastWriter, { ...allKeys, serializable: true }, 'user name is empty');
  } else if (knowsLastCommit) {
    await checkKeys(cluster, model, lastWriter, true);
  }
  if (!model.isAuthEnabled) await checkMembers(cluster, lastWriter, false);

  for (const member of cluster.members.filter(({ isRunning }) => !isRunning)) cluster.start(member);
  for (const member of cluster.members) await checkState(cluster, model, member);
}

/** Throws if the files of a stopped member are damaged, or lack a put that this member has acknowledged. */
export function checkDisk(model: Model, member: MemberProcess): void {
  const files = new NodeFileSystem();
  const walDirectory = path.join(member.dataDirectory, 'member/wal');
  const identity = must(identityInLog(files, walDirectory), 'a log');
  const log = replay(readSegments(files, walDirectory), identity);
  const directory = path.join(member.dataDirectory, 'member/snap');
  const format = new DatabaseFormat(() => Promise.resolve());
  const snapshot = new SnapshotDirectory({ directory, format, files, logger: silentLogger }).loadNewest(log.snapshots);
  const entries = log.entries.filter(({ index }) => index > (snapshot?.mark.index ?? 0));
  const { store } = applyEntries({ identity, snapshot, entries });
  for (const [key, put] of model.keys) {
    if (put.member !== member) continue;
    const stored = store.get(key);
    const isStored = stored?.modRevision === put.revision && stored.value.toString() === put.value;
    assert(isStored, `${member.name} acknowledged ${key} at revision ${put.revision}, but its disk lacks it`);
  }
}

async function checkState(cluster: Cluster, model: Model, member: MemberProcess): Promise<void> {
  if (model.isAuthEnabled) await cluster.waitFor('a login', () => member.client.logIn().then(() => true));
  await checkKeys(cluster, model, member, false);
  await checkMembers(cluster, member, true);
  const { leases } = await cluster.call<etcd.LeaseLeasesResponse>(member, 'Lease/LeaseLeases');
  assert.equal(sortedText(leases?.map(({ ID }) => String(ID))), sortedText(model.leases), 'the leases differ');
  const { users } = await cluster.call<etcd.AuthUserListResponse>(member, 'Auth/UserList');
  assert.equal(sortedText(users), sortedText(model.users), 'the users differ');
  const { alarms } = await cluster.call<etcd.AlarmResponse>(member, 'Maintenance/Alarm');
  const alarmedMembers = alarms?.map(({ memberID }) => String(memberID));
  assert.equal(sortedText(alarmedMembers), sortedText(model.alarms), 'the alarms differ');
  if (model.compactedRevision === 0) return;
  await expectError(cluster, member, { ...allKeys, revision: model.compactedRevision - 1 }, 'has been compacted');
}

export async function checkKeys(
  cluster: Cluster,
  model: Model,
  member: MemberProcess,
  serializable: boolean,
): Promise<void> {
  const { kvs = [] } = await cluster.call<etcd.RangeResponse>(member, 'KV/Range', { ...allKeys, serializable });
  const served = new Map(kvs.map((kv) => [text(kv.key), kv]));
  for (const [key, { value, revision }] of model.keys) {
    const kv = served.get(key);
    const isServed = Number(kv?.mod_revision) === revision && text(kv?.value) === value;
    assert(isServed, `${member.name} has lost ${key}, which was acknowledged at revision ${revision}`);
  }
  for (const key of model.deletedKeys) assert(!served.has(key), `${member.name} has the deleted ${key}`);
}

export async function checkMembers(cluster: Cluster, member: MemberProcess, linearizable: boolean): Promise<void> {
  const { members } = await cluster.call<etcd.MemberListResponse>(member, 'Cluster/MemberList', { linearizable });
  const listed = sortedText(
    members?.map(({ peerURLs, isLearner }) => `${peerURLs?.join()}${isLearner ? ' (learner)' : ''}`),
  );
  const expected = sortedText(cluster.members.map(({ peerUrl }) => peerUrl));
  assert.equal(listed, expected, `after a restart, ${member.name} lists the members ${listed} instead of ${expected}`);
}

async function expectError(cluster: Cluster, member: MemberProcess, range: object, error: string): Promise<void> {
  await cluster.waitFor(`the error "${error}" from ${member.name}`, () =>
    member.client.call('KV/Range', range).then(
      () => assert.fail(`${member.name} has served a read instead of the error "${error}"`),
      (cause: unknown) => errorMessage(cause).includes(error),
    ),
  );
}
