import path from 'node:path';
import { OptionError } from '../../base/options.ts';
import { plainConf, type Entry, type HardState } from '../raft/types.ts';
import { bootstrapMarkerFile } from '../server/bootstrap-marker.ts';
import { identityInLog } from '../server/bootstrap.ts';
import type { Member } from '../snapshot/membership.ts';
import { DatabaseFormat, decodeDatabase } from '../snapshot/database-format.ts';
import type { MemberState } from '../snapshot/member-state.ts';
import { snapshotName, snapshotSource } from '../snapshot/snapshot-directory.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { beginsWithFrame, headerBytes } from '../wal/frame.ts';
import { listSegments, readSegments } from '../wal/wal-reader.ts';
import { replay, type WalIdentity } from '../wal/wal-replay.ts';
import { isUpstreamLog, readUpstreamLog } from './upstream-log.ts';
import { membersAt } from './upstream-members.ts';
import { changesStore, entryFrom } from './upstream-requests.ts';

/** The data of a member. */
export interface FoundData {
  readonly identity: WalIdentity;
  readonly hardState: HardState;
  readonly state: MemberState;
  /** The log entries after `state`. The other members decide which of them are committed. */
  readonly entries: readonly Entry[];
  /** The state lacks changes that are in the log. */
  readonly isBehind: boolean;
  /** It was restored from a snapshot, and no member has run on it since. */
  readonly isFresh: boolean;
}

/**
 * Returns the format of a data directory; undefined when it contains no member's data. The log decides, and then the
 * files that only Coxswain writes. member/snap/db comes last, because upstream's tools create it in any directory.
 */
export function formatIn(
  files: FileSystem,
  dataDirectory: string,
  walDirectory = walOf(dataDirectory),
): 'ours' | 'upstream' | undefined {
  if (isUpstreamLog(files, walDirectory)) return 'upstream';
  const segments = listSegments(files, walDirectory);
  const hasOwnLog = segments.some((segment) => beginsWithFrame(files.read(segment.path, 0, headerBytes)));
  const snapshotNames = files.list(path.join(dataDirectory, 'member', 'snap'));
  if (hasOwnLog || snapshotNames.some((name) => /^[0-9a-f]{16}-[0-9a-f]{16}\.db$/.test(name))) return 'ours';
  if (files.exists(databaseOf(dataDirectory)) && !files.exists(bootstrapMarkerFile(dataDirectory))) return 'upstream';
  return files.list(walDirectory).some((name) => name.endsWith('.wal')) ? 'ours' : undefined;
}

export function walOf(dataDirectory: string): string {
  return path.join(dataDirectory, 'member', 'wal');
}
export function databaseOf(dataDirectory: string): string {
  return path.join(dataDirectory, 'member', 'snap', 'db');
}

const restoreAgain = 'keep this directory, and restore a snapshot into a new one';

/**
 * Reads a data directory of upstream's etcd. Throws OptionError when its state is incomplete, WalError or SnapshotError
 * when a file is damaged.
 */
export function readUpstreamData(files: FileSystem, dataDirectory: string): FoundData {
  const database = databaseOf(dataDirectory);
  const walDirectory = walOf(dataDirectory);
  if (!files.exists(database))
    throw new OptionError(`it contains an upstream etcd log without its database, member/snap/db: ${restoreAgain}`);
  if (!isUpstreamLog(files, walDirectory))
    throw new OptionError(
      `it contains an upstream etcd database without its log, member/wal, because of an incomplete restore, a separate --wal-dir or a lost log; copy the log there, or ${restoreAgain}`,
    );
  const state = decodeDatabase(snapshotSource(files, database));
  const log = readUpstreamLog(files, walDirectory, state.mark.index);
  if (log.last < state.mark.index)
    throw new OptionError(
      `its log ends at entry ${log.last}, before its database (${state.mark.index}): the end of the log is lost; restore a snapshot of another member into a new directory`,
    );
  // A log that only adds members has had no client writes.
  const isFresh = log.entries[0]?.index === 1 && log.entries.every((entry) => entry.change !== undefined);
  const initial = log.entries[0]?.index === 1 ? log.entries.findIndex((entry) => entry.change === undefined) : 0;
  const index = isFresh ? log.last : Math.max(initial, state.mark.index);
  const { membership, term } = membersAt(files, dataDirectory, log, index);
  // A database restored by 3.4 still contains the members of the old cluster.
  if (!isFresh) for (const { id, name, clientUrls } of state.members) membership.publish(id, name, clientUrls);
  const members = membership.list();
  const ids = (learners: boolean): bigint[] =>
    members.filter((member) => member.isLearner === learners).map((member) => member.id);
  const later = log.entries.filter((entry) => entry.index > index);
  return {
    identity: log.identity,
    hardState: { term: log.term, vote: log.vote, commit: Math.min(log.last, Math.max(index, log.commit)) },
    state: {
      ...state,
      mark: { index, term, conf: plainConf(ids(false), ids(true)) },
      members,
      removed: [...membership.removed],
    },
    entries: later.map(entryFrom),
    isBehind: later.some(changesStore),
    isFresh,
  };
}

/**
 * Reads a data directory in our format without changing it. Throws OptionError when it contains more than the state of
 * one snapshot.
 */
export function readOwnData(files: FileSystem, dataDirectory: string): FoundData {
  const walDirectory = walOf(dataDirectory);
  const identity = identityInLog(files, walDirectory);
  if (identity === undefined)
    throw new OptionError(
      `it contains snapshots without a log, because of an incomplete restore or a lost log; ${restoreAgain}`,
    );
  const { hardState, entries, snapshots } = replay(readSegments(files, walDirectory), identity);
  const newest = snapshots.at(-1);
  if (newest === undefined || (entries.at(-1)?.index ?? 0) > newest.index) {
    throw new OptionError(
      'it is the data of a member that has run, and its log contains later changes: start that member, take a snapshot (etcdctl snapshot save), and restore it into a new directory',
    );
  }
  const state = new DatabaseFormat(() => Promise.resolve()).decode(
    snapshotSource(files, path.join(dataDirectory, 'member', 'snap', snapshotName(newest))),
  );
  return { identity, hardState, state, entries: [], isBehind: false, isFresh: true };
}

/** Returns the name of the member whose data this is; '' when it has none. */
export function nameIn({ identity, state }: FoundData): string {
  return state.members.find((member: Member) => member.id === identity.memberId)?.name ?? '';
}
