/** Reads the API objects of a cluster snapshot. They are on the disk of its first control-plane node. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Features } from '../../api/features/features.ts';
import { silentLogger } from '../../base/log.ts';
import { Lessor } from '../../etcd/lease/lessor.ts';
import { Store } from '../../etcd/mvcc/store.ts';
import { createRules } from '../../etcd/optional-services.ts';
import { identityInLog } from '../../etcd/server/bootstrap.ts';
import { requestCodec } from '../../etcd/server/proposals.ts';
import { applyRequest } from '../../etcd/server/state-machine.ts';
import { DatabaseFormat } from '../../etcd/snapshot/database-format.ts';
import { Membership } from '../../etcd/snapshot/membership.ts';
import { SnapshotDirectory } from '../../etcd/snapshot/snapshot-directory.ts';
import type { FileSystem } from '../../etcd/wal/file-system.ts';
import { NodeFileSystem } from '../../etcd/wal/node-file-system.ts';
import { readSegments } from '../../etcd/wal/wal-reader.ts';
import { replay, type WalContent } from '../../etcd/wal/wal-replay.ts';
import type { ClusterFile } from '../../cluster/saved-files/cluster-file.ts';
import { extractDiskFile, extractDiskFiles } from '../../cluster/saved-files/disk-files.ts';
import { readNodeFile, readPart } from '../../cluster/saved-files/node-file.ts';
import { damaged } from '../../cluster/saved-files/saved-file-error.ts';
import { stateOfStore } from './etcd-state.ts';
import { unpackObjects } from './packed-objects.ts';
import type { SavedState } from './saved-state.ts';

const quickStateFile = 'nodes/m-k8s/var-lib/coxswain/state.tar';
const etcdFiles = /^nodes\/m\d*-k8s\/var-lib\/etcd\/([\w-]+\/)?member\/(wal\/[\w-]+\.wal|snap\/[\w-]+\.db)$/;

interface MemberLog extends WalContent {
  readonly directory: string;
}

function readLog(files: FileSystem, directory: string): readonly MemberLog[] {
  const wal = path.join(directory, 'wal');
  const identity = identityInLog(files, wal);
  return identity === undefined ? [] : [{ directory, ...replay(readSegments(files, wal), identity) }];
}

/** Orders logs as a Raft election does. The winner has every write that was acknowledged. */
function newestFirst(a: MemberLog, b: MemberLog): number {
  const [lastOfA, lastOfB] = [a, b].map(({ entries, snapshots }) => entries.at(-1) ?? snapshots.at(-1));
  return (lastOfB?.term ?? 0) - (lastOfA?.term ?? 0) || (lastOfB?.index ?? 0) - (lastOfA?.index ?? 0);
}

/** Rebuilds the key-value store of a member from its newest snapshot and the log entries after it. */
function rebuildStore(file: string, files: FileSystem, { directory, entries, snapshots }: MemberLog): Store {
  const [store, lessor, auth] = [new Store(() => undefined), new Lessor(1), createRules()];
  const format = new DatabaseFormat(() => Promise.resolve());
  const options = { directory: path.join(directory, 'snap'), format, files, logger: silentLogger };
  const snapshot = new SnapshotDirectory(options).loadNewest(snapshots);
  if (snapshot !== undefined) {
    store.restore(snapshot.store);
    lessor.restore(snapshot.leases, store.leased());
    auth.restore(snapshot.auth);
  }
  const state = { store, lessor, auth, membership: new Membership(0n), alarms: new Set(snapshot?.alarms) };
  const applied = snapshot?.mark.index ?? 0;
  if ((entries[0]?.index ?? 0) > applied + 1) throw damaged(file, 'its etcd log does not follow a snapshot');
  for (const { index, type, data } of entries) {
    if (index <= applied || type === 'confChange' || data.length === 0) continue;
    const request = requestCodec.decode(data);
    // Membership is not rebuilt, and does not affect keys.
    if (request.cluster_member_attr_set === undefined) applyRequest(state, request, 0, index);
  }
  return store;
}

async function readEtcdMembers(saved: ClusterFile, directory: string, features?: Features): Promise<SavedState> {
  const names = await extractDiskFiles(saved, etcdFiles, directory);
  const members = new Set(names.map((name) => path.join(directory, name, '../..')));
  const files = new NodeFileSystem();
  try {
    const [newest] = [...members].flatMap((member) => readLog(files, member)).sort(newestFirst);
    if (newest === undefined) throw damaged(saved.file, 'it has no etcd data');
    return stateOfStore(rebuildStore(saved.file, files, newest), features);
  } finally {
    await files.close();
  }
}

export async function readClusterState(saved: ClusterFile, nowMs: number, features?: Features): Promise<SavedState> {
  const directory = await mkdtemp(path.join(tmpdir(), 'coxswain-state-'));
  try {
    if (saved.manifest.quick === undefined) return await readEtcdMembers(saved, directory, features);
    const state = await readNodeFile(await extractDiskFile(saved, quickStateFile, directory));
    return unpackObjects(await readPart(state, 'objects.json.gz'), nowMs, false, features);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
