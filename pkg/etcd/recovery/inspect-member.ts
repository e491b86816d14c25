import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { silentLogger } from '../../base/log.ts';
import { bootstrapMarkerFile, readBootstrapMarker, removedMarker } from '../server/bootstrap-marker.ts';
import { openDisk } from '../server/disk.ts';
import { readMembershipFile, type MembershipAt } from '../server/membership-file.ts';
import type { MemberState, SnapshotFormat } from '../snapshot/member-state.ts';
import { SnapshotDirectory } from '../snapshot/snapshot-directory.ts';
import { isDamagedData } from '../startup-errors.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { walExists } from '../wal/wal.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';
import { salvageLog, type SalvagedLog } from './salvage-log.ts';

export interface InspectedMember extends SalvagedLog {
  readonly dataDirectory: string;
  readonly identity: WalIdentity;
  /** The newest readable snapshot. */
  readonly snapshot: MemberState | undefined;
  readonly savedMembership: MembershipAt | undefined;
  readonly hasRemovedMarker: boolean;
  /** The error with which the member refuses to start. */
  readonly damage: string | undefined;
}

export interface InspectOptions {
  readonly files: FileSystem;
  readonly format: SnapshotFormat;
}

/** Reads all that is usable in the data directory of a stopped member. It changes no log and no snapshot. */
export async function inspectMember(dataDirectory: string, options: InspectOptions): Promise<InspectedMember> {
  const { files, format } = options;
  const walDirectory = path.join(dataDirectory, 'member', 'wal');
  const marker = attempt(() => readBootstrapMarker(files, bootstrapMarkerFile(dataDirectory)));
  const hasLogElsewhere = marker !== undefined && !marker.walDirectory.endsWith(path.join('member', 'wal'));
  if (hasLogElsewhere && !walExists(files, walDirectory)) {
    throw new Error(
      `the log of ${dataDirectory} is in ${marker.walDirectory}; move that directory to ${walDirectory}, and move it back after the recovery`,
    );
  }
  const directory = path.join(dataDirectory, 'member', 'snap');
  const snapshots = new SnapshotDirectory({ directory, format, files, logger: silentLogger });
  const snapshot = snapshots.salvage();
  const log = salvageLog(files, walDirectory);
  const identity = log.identity ?? marker;
  if (identity === undefined) {
    throw new Error(`${dataDirectory} has no readable data of Coxswain's etcd; restore a snapshot instead`);
  }
  const savedMembership = readMembershipFile(files, dataDirectory);
  const commit = Math.max(log.commit, snapshots.newestIndex, savedMembership?.index ?? 0);
  const lastIndexInLog = Math.max(log.commit, log.entries.at(-1)?.index ?? 0);
  return {
    ...log,
    dataDirectory,
    identity,
    snapshot,
    savedMembership,
    commit,
    isEndUnreadable: log.isEndUnreadable || commit > lastIndexInLog,
    hasRemovedMarker: files.exists(removedMarker(dataDirectory)),
    damage: await startupError(dataDirectory, snapshots, identity, files),
  };
}

async function startupError(
  dataDirectory: string,
  snapshots: SnapshotDirectory,
  identity: WalIdentity,
  files: FileSystem,
): Promise<string | undefined> {
  const initialMembers = { clusterId: identity.clusterId, members: [] };
  const options = { identity, initialMembers, files, logger: silentLogger, mayBootstrap: false, keepsTornTail: true };
  try {
    const { wal } = await openDisk(dataDirectory, snapshots, options);
    await wal.close();
    return undefined;
  } catch (cause) {
    if (isDamagedData(cause)) return cause.message;
    throw cause;
  }
}
