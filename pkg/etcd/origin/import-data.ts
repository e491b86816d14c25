import path from 'node:path';
import { sleep, type Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import { OptionError } from '../../base/options.ts';
import type { MemberConfig } from '../config.ts';
import { writeBootstrapMarker } from '../server/bootstrap-marker.ts';
import type { InitialMembers } from '../snapshot/membership.ts';
import { raisedStore, restoredMark, restoredState } from '../snapshot/restore-directory.ts';
import type { FileSystem } from '../wal/file-system.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';
import { databaseOf, formatIn, nameIn, readOwnData, readUpstreamData, walOf, type FoundData } from './existing-data.ts';
import { finishInstallation, installMember, type DirectoryFileSystem } from './install.ts';
import { siblingLayout, readSibling, type Sibling } from './sibling-directories.ts';

/** Attempts to read a sibling's files, which it may be writing at the same time. */
const readAttempts = 5;
const readRetryMs = 100;

export interface ImportOptions {
  readonly config: MemberConfig;
  readonly files: DirectoryFileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly pause: () => Promise<void>;
}

/** Runs `work` and converts any error to an OptionError that names --data-dir. */
async function withDataDirError<T>(dataDirectory: string, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    throw new OptionError(`--data-dir=${dataDirectory}: ${errorMessage(cause)}`, { cause });
  }
}

/**
 * Converts an upstream etcd data directory, either created by `etcdctl snapshot restore` or left by a member that
 * stopped or crashed. Keys, history, leases, users, members, IDs and the tail of the log are preserved. Throws
 * OptionError if anything would be lost.
 */
export async function takeOverDirectory({ config, files, logger, pause }: ImportOptions): Promise<void> {
  const { dataDirectory, walDirectory, name } = config;
  finishInstallation(files, dataDirectory);
  const format = formatIn(files, dataDirectory, walDirectory);
  if (format === 'ours' && files.exists(databaseOf(dataDirectory))) {
    logger.warn(
      { file: databaseOf(dataDirectory) },
      "ignoring a database that is not part of this member's data; to use a snapshot, restore it into a new directory",
    );
  }
  if (format !== 'upstream') return;
  if (walDirectory !== walOf(dataDirectory))
    throw new OptionError(
      `--wal-dir=${walDirectory}: upstream etcd data can be converted only if its log is in the data directory; restore the snapshot without --wal-dir`,
    );
  const found = await withDataDirError(dataDirectory, () => readUpstreamData(files, dataDirectory));
  const owner = nameIn(found);
  if (owner !== '' && owner !== name) {
    throw new OptionError(
      `--data-dir=${dataDirectory} was restored for a member named "${owner}", and this one is "${name}": restore it with --name=${name} and the --initial-cluster and --initial-advertise-peer-urls of this member` +
        `${config.cluster.initialCluster.size > 1 ? `, or restore once into ${siblingLayout(dataDirectory, name)?.parent ?? 'the directory above'} for all members` : ''}`,
    );
  }
  const { identity, hardState, state, entries, isFresh } = found;
  const store = raisedStore(state.store, isFresh ? config.restoredBumpRevision : 0);
  const mark = isFresh ? restoredMark(state.mark.index, state.mark.conf) : state.mark;
  const kept = await withDataDirError(dataDirectory, () =>
    installMember(
      files,
      dataDirectory,
      {
        identity,
        hardState: isFresh ? { ...hardState, commit: mark.index } : hardState,
        state: { ...state, mark, store },
        entries,
      },
      { logger, pause },
    ),
  );
  logger.info(
    {
      member: identity.memberId.toString(16),
      cluster: identity.clusterId.toString(16),
      revision: store.revision,
      kept,
    },
    'converted an upstream etcd data directory, and kept its original files',
  );
}

/**
 * Looks for data in the sibling and parent directories of an empty data directory, before the member bootstraps a new
 * cluster. A restored parent directory is the common source for all members; returns true after copying it. Returns
 * false if there is no other data. Throws OptionError if other members have data, because this one would silently join
 * empty, and two empty members would outvote the one with the data.
 */
export async function importFromSiblings(
  options: ImportOptions,
  memberId: bigint,
  initialMembers: InitialMembers,
): Promise<boolean> {
  const { config, files } = options;
  const { dataDirectory, walDirectory, name } = config;
  // A log without an identity is left over from an interrupted first start.
  if (formatIn(files, dataDirectory, walDirectory) === undefined) rejectUnknownFiles(files, dataDirectory);
  const place = siblingLayout(dataDirectory, name);
  if (place === undefined) return false;
  const siblings: Sibling[] = [];
  for (const other of config.cluster.initialCluster.keys()) {
    const sibling = other === name ? undefined : await readWithRetry(options, other, place.of(other));
    if (sibling !== undefined) siblings.push(sibling);
  }
  const informed = siblings.find((one) => one.knows(memberId));
  if (informed !== undefined) {
    throw new OptionError(
      `--data-dir=${dataDirectory} is empty, but ${informed.dataDirectory} shows that "${name}" has run in this cluster: its data is lost; ` +
        'remove the member from the cluster (etcdctl member remove), add it again, and start it with --initial-cluster-state=existing',
    );
  }
  rejectMemberFiles(files, place.parent);
  const source = formatIn(files, place.parent);
  const foreign = siblings.find(
    (one) => !one.isRestored || (one.clusterId !== undefined && one.clusterId !== initialMembers.clusterId),
  );
  const restored = siblings.find((one) => one.isRestored);
  if (source !== undefined) {
    rejectSecondImport(files, dataDirectory, place.parent);
    if (foreign !== undefined)
      throw new OptionError(
        `--data-dir=${dataDirectory} is empty, ${place.parent}/member contains restored data, and ${foreign.dataDirectory} contains data of another cluster: move the one that should not be used to another place`,
      );
    if (walDirectory !== walOf(dataDirectory))
      throw new OptionError(
        `--wal-dir=${walDirectory}: ${place.parent} contains restored data, which requires the log to be in the data directory`,
      );
    const found = await withDataDirError(place.parent, () =>
      source === 'ours' ? readOwnData(files, place.parent) : readUpstreamData(files, place.parent),
    );
    if (found.isBehind)
      throw new OptionError(
        `--data-dir=${place.parent} belongs to an upstream etcd whose log is ahead of its database: start and stop that etcd once more, or restore a snapshot of it into a new directory`,
      );
    await seed(options, found, place.parent, memberId, initialMembers);
    return true;
  }
  if (restored !== undefined || (foreign !== undefined && foreign.clusterId !== initialMembers.clusterId)) {
    throw new OptionError(
      `--data-dir=${dataDirectory} is empty, but ${(restored ?? foreign)?.dataDirectory} contains data ${restored === undefined ? 'of another cluster' : 'that was restored from a snapshot'}: ` +
        `restore the same snapshot for "${name}" too, or restore it once into ${place.parent} for all members`,
    );
  }
  return false;
}

/**
 * A marker next to the directory of a member that started from restored data in its parent. That data is stale from
 * then on.
 */
function importMarkerFile(dataDirectory: string): string {
  return `${path.resolve(dataDirectory)}.begun`;
}

/** Records that a member has started from the data in its parent directory, if there is any. */
export async function recordImport(
  { config: { dataDirectory, name, walDirectory }, files }: Pick<ImportOptions, 'config' | 'files'>,
  identity: WalIdentity,
): Promise<void> {
  const place = siblingLayout(dataDirectory, name);
  if (place !== undefined && formatIn(files, place.parent) !== undefined)
    await writeBootstrapMarker(files, importMarkerFile(dataDirectory), { ...identity, walDirectory });
}

function rejectSecondImport(files: FileSystem, dataDirectory: string, parent: string): void {
  const file = importMarkerFile(dataDirectory);
  if (files.exists(file))
    throw new OptionError(
      `--data-dir=${dataDirectory} is empty, but ${file} shows that this member already started from the data in ${parent} and has run since: ` +
        'if its disk is not mounted, mount it; to discard all later changes and start from the restored data again, remove that file',
    );
}

/**
 * Rejects a directory that contains snapshots or logs but no member data. They were probably put there to be restored,
 * and an empty member would ignore them.
 */
function rejectUnknownFiles(files: FileSystem, dataDirectory: string): void {
  rejectMemberFiles(files, dataDirectory);
  const odd = [
    ...files.list(dataDirectory).filter((name) => /\.(db|snap|wal)$/.test(name)),
    ...['snap', 'wal'].flatMap((dir) =>
      files
        .list(path.join(dataDirectory, 'member', dir))
        .filter((name) => !name.endsWith('.tmp'))
        .map((name) => path.join('member', dir, name)),
    ),
  ][0];
  if (odd !== undefined)
    throw new OptionError(
      `--data-dir=${dataDirectory} contains ${odd}, which a member cannot start from: restore the snapshot into a new directory first (etcdctl snapshot restore FILE --data-dir=NEW)`,
    );
}
function rejectMemberFiles(files: FileSystem, directory: string): void {
  if (
    !files.exists(path.join(directory, 'snap', 'db')) &&
    !files.list(path.join(directory, 'wal')).some((name) => name.endsWith('.wal'))
  )
    return;
  throw new OptionError(
    `${directory} is inside a data directory (it contains snap and wal): use ${path.dirname(directory)} instead`,
  );
}

async function readWithRetry(
  { files, clock }: ImportOptions,
  name: string,
  dataDirectory: string,
): Promise<Sibling | undefined> {
  for (let left = readAttempts - 1; left > 0; left--) {
    try {
      return readSibling(files, name, dataDirectory);
    } catch {
      // The files are being written or are damaged; the last attempt reports the error.
      await sleep(clock, readRetryMs);
    }
  }
  return withDataDirError(dataDirectory, () => readSibling(files, name, dataDirectory));
}

async function seed(
  { config, files, logger, pause }: ImportOptions,
  found: FoundData,
  from: string,
  memberId: bigint,
  initialMembers: InitialMembers,
): Promise<void> {
  const { state, hardState } = restoredState(found.state, initialMembers, config.restoredBumpRevision);
  await withDataDirError(config.dataDirectory, () =>
    installMember(
      files,
      config.dataDirectory,
      { identity: { clusterId: initialMembers.clusterId, memberId }, hardState, state },
      { logger, pause },
    ),
  );
  await recordImport({ config, files }, { clusterId: initialMembers.clusterId, memberId });
  logger.info(
    {
      from,
      member: memberId.toString(16),
      cluster: initialMembers.clusterId.toString(16),
      revision: state.store.revision,
      members: initialMembers.members.map(({ name }) => name),
    },
    'started from the data restored in the parent directory',
  );
}
