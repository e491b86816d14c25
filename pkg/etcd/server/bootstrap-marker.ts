import path from 'node:path';
import { WalError } from '../wal/errors.ts';
import { isDiskFull, type FileSystem } from '../wal/file-system.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';

/**
 * Shows that a member has data, and where its log is. Without this file, a log on a disk that is not mounted could not be
 * distinguished from that of a new member. Releases that do not know it ignore it.
 */
export interface BootstrapMarker extends WalIdentity {
  readonly walDirectory: string;
}

/** The record in the data directory of a member. */
export function bootstrapMarkerFile(dataDirectory: string): string {
  return path.join(dataDirectory, 'member', 'begun');
}

/** Returns undefined when there is none. Throws WalError corrupt when it cannot be understood. */
export function readBootstrapMarker(files: FileSystem, file: string): BootstrapMarker | undefined {
  if (!files.exists(file)) return undefined;
  try {
    const { cluster, member, wal } = JSON.parse(files.read(file).toString()) as Readonly<Record<string, string>>;
    return { clusterId: idOf(cluster), memberId: idOf(member), walDirectory: String(wal) };
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).syscall !== undefined) throw cause;
    throw new WalError(
      'corrupt',
      `${file} is corrupt: it records which member this directory belongs to; remove that file if you know that the log is complete`,
      { cause },
    );
  }
}

/**
 * Writes the record unless it is there already. It is durable, and complete or absent, when this resolves. A full disk has
 * none until a later start: the member must run for clients to delete keys.
 */
export async function writeBootstrapMarker(files: FileSystem, file: string, record: BootstrapMarker): Promise<void> {
  const known = readBootstrapMarker(files, file);
  if (
    known?.memberId === record.memberId &&
    known.clusterId === record.clusterId &&
    known.walDirectory === record.walDirectory
  )
    return;
  const temporary = `${file}.tmp`;
  const content = {
    member: record.memberId.toString(16),
    cluster: record.clusterId.toString(16),
    wal: record.walDirectory,
  };
  try {
    await writeWhole(files, temporary, Buffer.from(`${JSON.stringify(content)}\n`));
  } catch (cause) {
    if (!isDiskFull(cause)) throw cause;
    files.remove(temporary);
    return;
  }
  files.rename(temporary, file);
  files.syncDirectory(path.dirname(file));
}

async function writeWhole(files: FileSystem, file: string, bytes: Buffer): Promise<void> {
  const out = files.create(file);
  try {
    await out.append(bytes);
    await out.sync();
  } finally {
    await out.close();
  }
}

/**
 * Throws WalError when the member of a data directory has had a log and `identity`, that of the log which is there now,
 * is missing or another one's.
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
      `${walDirectory} is the log of member ${identity.memberId.toString(16)}, but ${file} shows that this data directory belongs to member ${started.memberId.toString(16)}, whose log was in ${started.walDirectory}: give the --wal-dir and the --data-dir of one member`,
    );
  throw new WalError(
    'corrupt',
    `${walDirectory} has no log, but ${file} shows that this member has run, with its log in ${started.walDirectory}: mount that disk, or give the --wal-dir that it had. ` +
      'If the log is lost, remove the member from the cluster (etcdctl member remove), add it again, and start it with --initial-cluster-state=existing and an empty --data-dir; the last member of a cluster is restored from a snapshot',
  );
}

function idOf(text: string | undefined): bigint {
  return BigInt(`0x${text ?? ''}`);
}
