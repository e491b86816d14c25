import path from 'node:path';
import { WalError } from '../wal/errors.ts';
import { isDiskFull, type FileSystem } from '../wal/file-system.ts';
import { replaceDurably } from '../wal/replace-file.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';

/**
 * Records that a member has data, and where its log is. Without this file, a member whose WAL disk is not mounted would
 * look like a new member. Coxswain 1.36.0 ignores it.
 */
export interface BootstrapMarker extends WalIdentity {
  readonly walDirectory: string;
}

/** Returns the path of the marker in a member's data directory. */
export function bootstrapMarkerFile(dataDirectory: string): string {
  return path.join(dataDirectory, 'member', 'begun');
}

/** Returns the path of the file that a member leaves when it is removed from its cluster. */
export function removedMarker(dataDirectory: string): string {
  return path.join(dataDirectory, 'member', 'removed');
}

/** Returns undefined if there is no marker. Throws WalError corrupt if it cannot be parsed. */
export function readBootstrapMarker(files: FileSystem, file: string): BootstrapMarker | undefined {
  if (!files.exists(file)) return undefined;
  try {
    const { cluster, member, wal } = JSON.parse(files.read(file).toString()) as Readonly<Record<string, string>>;
    return { clusterId: idOf(cluster), memberId: idOf(member), walDirectory: String(wal) };
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).syscall !== undefined) throw cause;
    throw new WalError('corrupt', `${file} is corrupt: it records which member this directory belongs to`, { cause });
  }
}

/**
 * Writes the marker atomically and durably, unless it already exists. On a full disk it is skipped until a later start,
 * because the member must run for clients to delete keys.
 */
export async function writeBootstrapMarker(files: FileSystem, file: string, record: BootstrapMarker): Promise<void> {
  const known = readBootstrapMarker(files, file);
  if (
    known?.memberId === record.memberId &&
    known.clusterId === record.clusterId &&
    known.walDirectory === record.walDirectory
  )
    return;
  const content = {
    member: record.memberId.toString(16),
    cluster: record.clusterId.toString(16),
    wal: record.walDirectory,
  };
  try {
    await replaceDurably(files, file, Buffer.from(`${JSON.stringify(content)}\n`));
  } catch (cause) {
    if (!isDiskFull(cause)) throw cause;
  }
}

/**
 * Throws WalError if the marker shows that the member had a log, but the current log (`identity`) is missing or belongs
 * to another member.
 */
export function assertLogMatchesMarker(
  files: FileSystem,
  dataDirectory: string,
  walDirectory: string,
  identity: WalIdentity | undefined,
): void {
  const file = bootstrapMarkerFile(dataDirectory);
  const started = readBootstrapMarker(files, file);
  if (started === undefined || (started.memberId === identity?.memberId && started.clusterId === identity.clusterId))
    return;
  if (identity !== undefined)
    throw new WalError(
      'wrongMember',
      `${walDirectory} is the log of member ${identity.memberId.toString(16)}, but ${file} shows that this data directory belongs to member ${started.memberId.toString(16)}, whose log was in ${started.walDirectory}: set --wal-dir and --data-dir to the directories of the same member`,
    );
  throw new WalError(
    'corrupt',
    `${walDirectory} has no log, but ${file} shows that this member has run, with its log in ${started.walDirectory}: mount that disk, or set --wal-dir to its previous value. ` +
      'If the log is lost, remove the member from the cluster (etcdctl member remove), add it again, and start it with --initial-cluster-state=existing and a new --data-dir',
  );
}

function idOf(text: string | undefined): bigint {
  return BigInt(`0x${text ?? ''}`);
}
