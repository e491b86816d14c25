import path from 'node:path';
import type { Logger } from '../../base/log.ts';
import type { Entry, HardState } from '../raft/types.ts';
import { DatabaseFormat } from '../snapshot/database-format.ts';
import type { MemberState } from '../snapshot/member-state.ts';
import { writeMember } from '../snapshot/restore-directory.ts';
import type { FileSystem } from '../wal/file-system.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';

/** A file system that can also remove directories. */
export interface DirectoryFileSystem extends FileSystem {
  /** Removes the directory with its content, if it exists. */
  removeDirectory(path: string): void;
}

/**
 * A member's files are created under another name and renamed into place, so that an interrupted start can be repeated:
 *
 *   member.building --(everything is synced)--> member.ready --(the old directory is moved away)--> member
 */
const building = 'member.building';
const ready = 'member.ready';
/** The former files are kept here and never read again. */
const replaced = 'member.replaced';

export interface Installation {
  readonly identity: WalIdentity;
  readonly hardState: HardState;
  readonly state: MemberState;
  /** The log after `state`. */
  readonly entries?: readonly Entry[];
}

/**
 * Creates the files of a member that starts from `state`. Existing upstream etcd files are kept as a backup, whose path
 * is returned.
 */
export async function installMember(
  files: DirectoryFileSystem,
  dataDirectory: string,
  member: Installation,
  { logger, pause }: { readonly logger: Logger; readonly pause: () => Promise<void> },
): Promise<string | undefined> {
  const directory = path.join(dataDirectory, building);
  await writeMember(member.state, {
    directory,
    walDirectory: path.join(directory, 'wal'),
    identity: member.identity,
    hardState: member.hardState,
    entries: member.entries ?? [],
    format: new DatabaseFormat(pause),
    files,
    logger,
  });
  files.rename(directory, path.join(dataDirectory, ready));
  files.syncDirectory(dataDirectory);
  return finishInstallation(files, dataDirectory);
}

/** Completes or undoes an installation that was interrupted. */
export function finishInstallation(files: DirectoryFileSystem, dataDirectory: string): string | undefined {
  const place = path.join(dataDirectory, 'member');
  let kept: string | undefined;
  files.removeDirectory(path.join(dataDirectory, building));
  if (!files.exists(path.join(dataDirectory, ready))) return undefined;
  if (files.list(place).length > 0) {
    kept = freeName(files, path.join(dataDirectory, replaced));
    files.rename(place, kept);
    files.syncDirectory(dataDirectory);
  }
  files.rename(path.join(dataDirectory, ready), place);
  files.syncDirectory(dataDirectory);
  return kept;
}

/** Returns true when an installation into this directory is in progress or was interrupted. */
export function isBeingInstalled(files: FileSystem, dataDirectory: string): boolean {
  return files.exists(path.join(dataDirectory, building)) || files.exists(path.join(dataDirectory, ready));
}

function freeName(files: FileSystem, wanted: string): string {
  let name = wanted;
  for (let i = 2; files.exists(name); i++) name = `${wanted}-${i}`;
  return name;
}
