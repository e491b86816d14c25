import path from 'node:path';
import type { Logger } from '../../base/log.ts';
import { plainConf, type RestoredState } from '../raft/types.ts';
import { SnapshotError, type MemberState } from '../snapshot/member-state.ts';
import type { SnapshotDirectory } from '../snapshot/snapshot-directory.ts';
import { WalError } from '../wal/errors.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { Wal, walExists } from '../wal/wal.ts';
import type { WalContent, WalIdentity } from '../wal/wal-replay.ts';
import { bootstrapMarkerFile, assertLogMatchesMarker, writeBootstrapMarker } from './bootstrap-marker.ts';
import { bootstrapState, identityInLog } from './bootstrap.ts';
import { membershipFile, readMembershipFile } from './membership-file.ts';
import type { InitialMembers } from '../snapshot/membership.ts';

export interface OpenedDisk {
  readonly wal: Wal;
  /** The state that Raft starts from. */
  readonly restored: RestoredState;
  /** The replicated state to start from; undefined without a snapshot. */
  readonly state: MemberState | undefined;
}

export interface DiskOptions {
  readonly identity: WalIdentity;
  readonly initialMembers: InitialMembers;
  readonly files: FileSystem;
  readonly logger: Logger;
  /** Allows creating a new log when there is none. */
  readonly mayBootstrap: boolean;
  /** The directory of the log, if it is not in the data directory. */
  readonly walDirectory?: string | undefined;
  readonly segmentBytes?: number;
  /** See WalOptions. */
  readonly keepsTornTail?: boolean;
}

/**
 * Opens the data of a member, or creates a new log with the initial members. Throws WalError or SnapshotError when the
 * data is damaged, missing, or belongs to another member.
 */
export async function openDisk(
  dataDirectory: string,
  snapshots: SnapshotDirectory,
  options: DiskOptions,
): Promise<OpenedDisk> {
  const { files, identity } = options;
  const walDirectory = options.walDirectory ?? path.join(dataDirectory, 'member', 'wal');
  assertLogMatchesMarker(files, dataDirectory, walDirectory, identityInLog(files, walDirectory));
  const opened = await openLog(dataDirectory, walDirectory, snapshots, options);
  await writeBootstrapMarker(files, bootstrapMarkerFile(dataDirectory), { ...identity, walDirectory });
  return opened;
}

async function openLog(
  dataDirectory: string,
  directory: string,
  snapshots: SnapshotDirectory,
  options: DiskOptions,
): Promise<OpenedDisk> {
  const { files, initialMembers, logger } = options;
  const walOptions = {
    directory,
    identity: options.identity,
    files,
    keepsTornTail: options.keepsTornTail,
    ...(options.segmentBytes === undefined ? {} : { segmentBytes: options.segmentBytes }),
  };
  if (!walExists(files, directory)) {
    if (!snapshots.isEmpty)
      throw new WalError(
        'corrupt',
        `${dataDirectory} contains snapshots but ${directory} contains no log: set --wal-dir to its previous value`,
      );
    if (!options.mayBootstrap) throw new WalError('corrupt', `${dataDirectory} contains no data of a member`);
    const wal = await Wal.create(walOptions);
    return { wal, state: undefined, restored: await writeInitialEntries(wal, initialMembers) };
  }
  let state: MemberState | undefined;
  const { wal, content } = await Wal.open(walOptions, (log) => {
    requireAppliedEntries(files, dataDirectory, log);
    state = snapshots.loadNewest(log.snapshots);
  });
  const snapshot = state?.mark ?? { index: 0, term: 0, conf: plainConf([]) };
  const entries = content.entries.filter((entry) => entry.index > snapshot.index);
  // The first start was interrupted between creating the log and writing its first entries.
  if (state === undefined && entries.length === 0 && content.hardState.term === 0) {
    if (!snapshots.isEmpty)
      throw new SnapshotError(
        'corrupt',
        `${dataDirectory} contains a snapshot that ${directory} does not refer to, because of an incomplete restore or a lost log`,
      );
    return { wal, state: undefined, restored: await writeInitialEntries(wal, initialMembers) };
  }
  const lastIndex = entries.at(-1)?.index ?? snapshot.index;
  // A snapshot without a record in the log is ignored: the process ended between writing the two. A log from the first
  // entry on does not need it.
  if (state === undefined && !snapshots.isEmpty && (entries[0]?.index ?? 1) !== 1)
    throw new SnapshotError(
      'corrupt',
      `${directory} refers to none of the snapshots in ${dataDirectory}: the two do not belong together`,
    );
  if ((entries[0]?.index ?? snapshot.index + 1) !== snapshot.index + 1)
    throw new WalError(
      'corrupt',
      `${directory}: the log begins at entry ${entries[0]?.index}, and the snapshot before it ends at ${snapshot.index}`,
    );
  if (content.hardState.commit > lastIndex)
    throw new WalError(
      'corrupt',
      `${directory}: the log ends at entry ${lastIndex}, but entries up to ${content.hardState.commit} were committed: its end is lost`,
    );
  logger.info(
    { snapshot: snapshot.index, entries: entries.length, term: content.hardState.term },
    'member restored from disk',
  );
  return { wal, state, restored: { hardState: content.hardState, snapshot, entries } };
}

/** An end that has turned into zeros looks like a torn tail. A member that started anyway could forget its peers. */
function requireAppliedEntries(files: FileSystem, dataDirectory: string, { entries, snapshots }: WalContent): void {
  const lastIndex = Math.max(entries.at(-1)?.index ?? 0, ...snapshots.map(({ index }) => index));
  const appliedIndex = readMembershipFile(files, dataDirectory)?.index ?? 0;
  if (appliedIndex <= lastIndex) return;
  throw new WalError(
    'corrupt',
    `the log ends at entry ${lastIndex}, but ${membershipFile(dataDirectory)} shows that entry ${appliedIndex} was applied: its end is lost`,
  );
}

/** Writes the first entries of a new log. */
async function writeInitialEntries(wal: Wal, initialMembers: InitialMembers): Promise<RestoredState> {
  const initial = bootstrapState(initialMembers);
  if (initial.entries.length > 0) await wal.append(initial.hardState, initial.entries, true);
  return initial;
}
