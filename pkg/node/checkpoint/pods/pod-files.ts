/** The files that belong to a pod, and that a reboot keeps: its emptyDir volumes on disk, and a finished pod's logs. */
import path from 'node:path';
import { removeTree } from '../../../base/files/file-tree.ts';
import { mountPoints } from '../../../cluster/host/mount-points.ts';
import { entriesIn } from '../../../kubelet/contracts/directory-entries.ts';
import { markSetUp } from '../../../kubelet/volumes/ready-markers.ts';
import { kubeletRoot } from '../../saved/volume-paths.ts';
import type { CheckpointPlan, CheckpointSummary } from '../../../cluster/checkpoint/contracts.ts';
import type { VolumeCopies } from './volume-copies.ts';

const logsRoot = '/var/log/pods';

function podDirectory(uid: string): string {
  return `${kubeletRoot}/pods/${uid}`;
}

function emptyDirRoot(uid: string): string {
  return `${podDirectory(uid)}/volumes/kubernetes.io~empty-dir`;
}

/** The directory's name is NAMESPACE_NAME_UID. */
function hasLogsOf(directory: string, uids: readonly string[]): boolean {
  return path.dirname(directory) === logsRoot && uids.some((uid) => directory.endsWith(`_${uid}`));
}

/** Leaves out those in memory, which are mount points. */
async function listEmptyDirs(uids: readonly string[]): Promise<readonly string[]> {
  const directories: string[] = [];
  for (const root of uids.map(emptyDirRoot)) {
    directories.push(...(await entriesIn(root)).map((name) => path.join(root, name)));
  }
  const mounts = directories.length === 0 ? [] : mountPoints().map((mount) => mount.path);
  return directories.filter((directory) => !mounts.includes(directory));
}

/** Returns the directories to copy. */
export async function listPodDirectories({ activePods, finishedPods }: CheckpointPlan): Promise<readonly string[]> {
  const logs = (await entriesIn(logsRoot)).map((name) => path.join(logsRoot, name));
  const finishedLogs = logs.filter((directory) => hasLogsOf(directory, finishedPods));
  return [...finishedLogs, ...(await listEmptyDirs(activePods))];
}

/** The kubelet removes the files of a pod that it does not know, so `awaitKubelet` runs before any are restored. */
export async function restorePodDirectories(
  copies: VolumeCopies,
  { volumesId, hasEmptyDirs }: Pick<CheckpointSummary, 'volumesId' | 'hasEmptyDirs'>,
  uids: readonly string[],
  awaitKubelet: () => Promise<unknown>,
): Promise<void> {
  const ownerOf = (directory: string): string | undefined =>
    uids.find((uid) => path.dirname(directory) === emptyDirRoot(uid));
  const saved = (await copies.listSaved(volumesId)).volumes.filter(
    (directory) => ownerOf(directory) !== undefined || hasLogsOf(directory, uids),
  );
  for (const directory of hasEmptyDirs ? await listEmptyDirs(uids) : []) {
    if (!saved.includes(directory)) await removeTree(directory);
  }
  if (saved.length === 0) return;
  await awaitKubelet();
  await copies.restore(volumesId, saved);
  for (const directory of saved) {
    const uid = ownerOf(directory);
    // Without the marker, the kubelet would change the owners and modes of the files.
    if (uid !== undefined) await markSetUp(podDirectory(uid), 'kubernetes.io/empty-dir', path.basename(directory));
  }
}
