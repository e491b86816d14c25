import path from 'node:path';
import type { Logger } from '../../base/log.ts';
import { plainConf, type ConfState, type Entry, type HardState, type SnapshotMark } from '../raft/types.ts';
import type { StoreState } from '../mvcc/store.ts';
import type { InitialMembers } from './membership.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { Wal, walExists } from '../wal/wal.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';
import { SnapshotError, type MemberState, type SnapshotFormat } from './member-state.ts';
import { SnapshotDirectory } from './snapshot-directory.ts';

/** The term in which the log of a restored cluster begins, on all of its members. */
const restoredTerm = 1;

/**
 * Returns the mark of a restored snapshot: the index after the entries that add the initial members, in their term. A
 * cluster without restored data has no such entry. So the log of a member that was not restored does not match its
 * leader's, and it gets a snapshot instead of silently continuing without data.
 */
export function restoredMark(initialCount: number, conf: ConfState): SnapshotMark {
  return { index: initialCount + 1, term: restoredTerm, conf };
}

export interface RestoreOptions {
  readonly dataDirectory: string;
  readonly walDirectory?: string | undefined;
  readonly initialMembers: InitialMembers;
  readonly memberId: bigint;
  readonly format: SnapshotFormat;
  readonly files: FileSystem;
  readonly logger: Logger;
  /**
   * Added to the revision; all earlier revisions become compacted. Clients that have seen later revisions than the
   * snapshot contains then have to list again.
   */
  readonly bumpRevision?: number;
}

/**
 * Creates the data directory of a member of a new cluster with the keys, leases, users and alarms of `state`. Members,
 * their ids and the log are new. Every initial member needs its own directory from the same snapshot. Throws
 * SnapshotError notEmpty.
 */
export async function restoreDirectory(state: MemberState, options: RestoreOptions): Promise<void> {
  const { dataDirectory, files, initialMembers, memberId, format, logger } = options;
  const walDirectory = options.walDirectory ?? path.join(dataDirectory, 'member', 'wal');
  if (files.list(dataDirectory).length > 0)
    throw new SnapshotError('notEmpty', `data-dir "${dataDirectory}" not empty or could not be read`);
  if (walExists(files, walDirectory) || files.list(walDirectory).length > 0)
    throw new SnapshotError('notEmpty', `wal-dir "${walDirectory}" not empty or could not be read`);
  const restored = restoredState(state, initialMembers, options.bumpRevision ?? 0);
  await writeMember(restored.state, {
    directory: path.join(dataDirectory, 'member'),
    walDirectory,
    identity: { clusterId: initialMembers.clusterId, memberId },
    hardState: restored.hardState,
    format,
    files,
    logger,
  });
}

export interface MemberFiles {
  /** The snapshot is written to its subdirectory `snap`. */
  readonly directory: string;
  readonly walDirectory: string;
  readonly identity: WalIdentity;
  readonly hardState: HardState;
  /** The log after the state. */
  readonly entries?: readonly Entry[];
  readonly format: SnapshotFormat;
  readonly files: FileSystem;
  readonly logger: Logger;
}

/** Writes the files of a member that starts from `state`: first the snapshot, then the log that refers to it. */
export async function writeMember(
  state: MemberState,
  { directory, walDirectory, identity, hardState, entries = [], format, files, logger }: MemberFiles,
): Promise<void> {
  const snapshots = new SnapshotDirectory({ directory: path.join(directory, 'snap'), format, files, logger });
  await snapshots.save(state);
  const wal = await Wal.create({ directory: walDirectory, identity, files });
  await wal.append(hardState, [], false);
  await wal.appendSnapshot(state.mark);
  if (entries.length > 0) await wal.append(hardState, entries, true);
  await wal.close();
}

/** Returns the initial state of the members of a new cluster with the data of `state`, the same for all of them. */
export function restoredState(
  state: MemberState,
  initialMembers: InitialMembers,
  bump: number,
): { readonly state: MemberState; readonly hardState: HardState } {
  const members = [...initialMembers.members].sort((a, b) => (a.id < b.id ? -1 : 1));
  const { clusterVersion: _, ...rest } = state;
  const mark = restoredMark(members.length, plainConf(members.map((member) => member.id)));
  return {
    state: { ...rest, mark, members, removed: [], store: raisedStore(state.store, bump) },
    hardState: { term: restoredTerm, vote: 0n, commit: mark.index },
  };
}

/** Returns the store with its revision increased by `bump` and all earlier revisions compacted. */
export function raisedStore(store: StoreState, bump: number): StoreState {
  const revision = store.revision + bump;
  return bump === 0 ? store : { ...store, revision, compactRevision: revision };
}
