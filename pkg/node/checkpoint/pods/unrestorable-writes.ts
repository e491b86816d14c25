/**
 * A pod can mount paths that no rollback restores, such as the node's programs or a mount of the host. Most pods only
 * read them. If one writes, no earlier checkpoint can be restored any more. What pods write while they boot does not
 * count, because they do so at every boot.
 */
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { ignoreErrno } from '../../../base/errors.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import { runCommand } from '../../../cluster/host/run-command.ts';
import { checkpointsRoot } from '../../../kubelet/contracts/checkpoint-images.ts';
import { isRemoteStorageUrl } from '../../../kubelet/contracts/remote-storage.ts';
import { keepRunningLabel } from '../../../kubelet/contracts/rollback-calls.ts';
import { type WrittenPath, writtenPathsDirectory } from '../../../kubelet/contracts/written-paths.ts';
import { kubeletRoot } from '../../saved/volume-paths.ts';
import { cannotRollBack } from '../../../cluster/checkpoint/contracts.ts';

/** Its time is that at which the last checkpoint or rollback ended. */
const checkedFile = `${checkpointsRoot}/checked-until`;
const lastWriteFile = `${checkpointsRoot}/unrestorable-write.json`;
/** Plugins create directories for their sockets in these. */
const socketDirectories = [kubeletRoot, '/run'];

interface UnrestorableWrite {
  readonly file: string;
  readonly foundAtMs: number;
}

export async function readCheckedUntilMs(): Promise<number | undefined> {
  return (await stat(checkedFile).catch(ignoreErrno('ENOENT')))?.mtimeMs;
}

/** From now on, the kubelet notes the paths that pods mount, and their writes count. */
export async function beginWatching(): Promise<void> {
  await mkdir(writtenPathsDirectory, { recursive: true, mode: 0o700 });
  await writeFile(checkedFile, 'Writes before the time of this file have been checked.\n');
}

async function findChangedFile(paths: readonly string[], types: string): Promise<string | undefined> {
  if (paths.length === 0) return undefined;
  // Clusters share the node's programs through hard links, and a new link changes a file's ctime.
  const hasChanged = ['(', '-newer', checkedFile, '-o', '-cnewer', checkedFile, '-links', '1', ')'];
  const { stdout } = await runCommand('find', [...paths, '-xdev', '-type', types, ...hasChanged, '-print', '-quit']);
  return stdout === '' ? undefined : stdout.slice(0, -1);
}

/** Remembers a write to one of these paths since the last call of `beginWatching`. */
export async function noteUnrestorableWrites(paths: readonly string[], nowMs: number): Promise<void> {
  if (paths.length === 0 || (await readCheckedUntilMs()) === undefined) return;
  const hasSockets = (file: string): boolean => socketDirectories.some((directory) => isAtOrBelow(file, directory));
  const otherPaths = paths.filter((file) => !hasSockets(file));
  // A removed file shows only in its directory.
  const file = (await findChangedFile(paths, 'f,l')) ?? (await findChangedFile(otherPaths, 'd'));
  if (file === undefined) return;
  const write: UnrestorableWrite = { file, foundAtMs: nowMs };
  await replaceFile(lastWriteFile, JSON.stringify(write));
}

function exemptionAdvice(): Advice {
  return advice`mount it read-only, or give the pod the label ${keepRunningLabel}=true; then run ${coxswain('checkpoint')}`;
}

export async function requireNoUnrestorableWrite(nodeName: string, takenAtMs: number): Promise<void> {
  const text = await readFile(lastWriteFile, 'utf8').catch(ignoreErrno('ENOENT'));
  const write = text === undefined ? undefined : (JSON.parse(text) as UnrestorableWrite);
  if (write === undefined || write.foundAtMs <= takenAtMs) return;
  throw cannotRollBack(
    `${write.file} on ${nodeName} has changed while a pod could write to it, and no checkpoint has a copy of it`,
    exemptionAdvice(),
  );
}

/** Storage outside the nodes is gone from them with its last pod, so a writable mount counts as a write. */
export function requireNoRemoteWriter(
  written: readonly WrittenPath[],
  takenAtMs: number,
  exemptStorage: readonly string[],
): void {
  for (const { path: url, mountedAtMs } of written) {
    if (!isRemoteStorageUrl(url) || mountedAtMs <= takenAtMs || exemptStorage.includes(url)) continue;
    throw cannotRollBack(`a pod could write to ${url}, and no checkpoint has a copy of it`, exemptionAdvice());
  }
}
