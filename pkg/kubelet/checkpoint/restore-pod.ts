/** Puts the saved files of one pod in place, before its containers start or while they run. */
import { chmod, chown, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { removeEntries } from '../../base/files/file-tree.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { SandboxStatus } from '../../cri/client/messages.ts';
import { unpackArchive } from './archives.ts';
import { listMountPoints, listOpenFiles, listProcesses } from './container-processes.ts';
import { restoreLate, StateFileError } from './late-files.ts';
import {
  type Directories,
  findContainerDirectories,
  findMemoryDirectories,
  findNetworkFiles,
  type PodDirectoriesDeps,
} from './pod-directories.ts';
import { archivePath, containerRoot, type SavedPod } from './saved-pod.ts';

export interface PodArchives {
  readonly directory: string;
  readonly saved: SavedPod;
}

/** Returns the archives of one container, or those that the containers share, with the directory of each. */
function pairArchives(
  { directory, saved }: PodArchives,
  container: string | undefined,
  targets: Directories,
): readonly { readonly name: string; readonly archive: string; readonly target: string }[] {
  return saved.archives.flatMap(({ name, container: owner }, index) => {
    if (owner !== container) return [];
    const target = targets.get(name);
    if (target === undefined) throw new Error(`it no longer has the volume ${name}`);
    return [{ name, archive: archivePath(directory, index), target }];
  });
}

export async function restoreMemory(
  deps: PodDirectoriesDeps,
  archives: PodArchives,
  pod: Pod,
  sandboxId: string,
): Promise<void> {
  if (archives.saved.archives.every(({ container }) => container !== undefined)) return;
  const targets = await findMemoryDirectories(deps, pod, sandboxId);
  for (const { archive, target } of pairArchives(archives, undefined, targets)) await unpackArchive(archive, target);
}

/** The container must have been created, and not yet started. */
export async function restoreContainer(
  deps: PodDirectoriesDeps,
  archives: PodArchives,
  container: { readonly name: string; readonly id: string },
): Promise<void> {
  const targets = await findContainerDirectories(deps, container.id);
  for (const { name, archive, target } of pairArchives(archives, container.name, targets)) {
    // The runtime has filled an image's volume from the image.
    if (name !== containerRoot) await removeEntries(target);
    await unpackArchive(archive, target);
  }
}

/** The kubelet writes the file hosts again for each container, so this follows each creation. */
export async function restoreNetworkFiles(
  deps: PodDirectoriesDeps,
  { networkFiles, addresses }: SavedPod,
  pod: Pod,
  sandbox: Pick<SandboxStatus, 'id' | 'ips'>,
): Promise<void> {
  if (Object.keys(networkFiles).length === 0) return;
  const currentAddress = (word: string): string => sandbox.ips[addresses.indexOf(word)] ?? word;
  for (const [name, file] of await findNetworkFiles(deps, pod, sandbox.id)) {
    const saved = networkFiles[name];
    if (saved === undefined) continue;
    await writeFile(file, saved.text.replace(/^\S+/gm, currentAddress), 'latin1');
    await chown(file, saved.uid, saved.gid);
    await chmod(file, saved.mode);
  }
}

/** Returns the paths at which the pod's containers see a saved directory. */
function mountPaths(pod: Pod, name: string): readonly string[] {
  if (path.isAbsolute(name)) return [name];
  const containers = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
  const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  return mounts.filter((mount) => mount.name === name).map(({ mountPath }) => mountPath);
}

export interface RunningTarget {
  /** Undefined for the files that the containers share. */
  readonly container?: string;
  readonly targets: Directories;
  /** A process of each container that can use the files. */
  readonly pids: readonly [number, ...number[]];
}

export async function restoreWhileRunning(
  archives: PodArchives,
  pod: Pod,
  { container, targets, pids }: RunningTarget,
): Promise<void> {
  const openFiles = await listOpenFiles(await listProcesses(pids));
  const mountPoints = await listMountPoints(pids[0]);
  for (const { name, archive, target } of pairArchives(archives, container, targets)) {
    const isRoot = name === containerRoot;
    const paths = mountPaths(pod, name);
    try {
      await restoreLate(archive, {
        directory: isRoot ? `/proc/${pids[0]}/root` : target,
        layer: isRoot ? target : undefined,
        isMountPoint: (file) => paths.some((parent) => mountPoints.has(path.join(parent, file))),
        isOpen: (file) => paths.some((parent) => openFiles.has(path.join(parent, file))),
        stoppedAtMs: archives.saved.stoppedAtMs,
      });
    } catch (cause) {
      if (!(cause instanceof StateFileError)) throw cause;
      const file = path.join(paths[0] ?? '', cause.file);
      const reason = `it does not start while its files exist, and cannot get ${file} once it runs`;
      throw new Error(`${reason}; the node keeps them in ${archive}`, { cause });
    }
  }
}
