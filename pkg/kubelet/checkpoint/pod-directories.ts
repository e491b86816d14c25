/** Finds the places on the node in which a pod has files that a restart of its containers, or a reboot, would lose. */
import path from 'node:path';
import type { SnapshotClient } from '../../cri/client/snapshot-client.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { exists } from '../contracts/directory-entries.ts';
import { podUid } from '../contracts/labels.ts';
import { findShmMount, sandboxFileNames, sandboxFilePaths } from '../contracts/sandbox-files.ts';
import { containerRoot, sharedMemory } from './saved-pod.ts';

export interface PodDirectoriesDeps {
  readonly rootDir: string;
  readonly cri: Pick<ContainerRuntime, 'containerStorage'>;
  readonly snapshots: Pick<SnapshotClient, 'upperDirectory'>;
  readonly mounter: { below(directory: string): Promise<readonly string[]> };
}

/** Paths on the node, by the `name` of a `SavedDirectory`. */
export type Directories = ReadonlyMap<string, string>;

export function podDirectory({ rootDir }: Pick<PodDirectoriesDeps, 'rootDir'>, pod: Pod): string {
  return path.join(rootDir, 'pods', podUid(pod));
}

export async function findContainerDirectories(deps: PodDirectoriesDeps, containerId: string): Promise<Directories> {
  const { upperDirectory, snapshot, imageVolumes } = await deps.cri.containerStorage(containerId);
  const layer =
    upperDirectory ?? (snapshot && (await deps.snapshots.upperDirectory(snapshot.snapshotter, snapshot.key)));
  if (layer === undefined) throw new Error('the container runtime does not keep them in an overlay');
  return new Map([[containerRoot, layer], ...Object.entries(imageVolumes)]);
}

function findMemoryVolumes(deps: PodDirectoriesDeps, pod: Pod): Directories {
  const parent = path.join(podDirectory(deps, pod), 'volumes/kubernetes.io~empty-dir');
  const volumes = (pod.spec.volumes ?? []).filter(({ emptyDir }) => emptyDir?.medium === 'Memory');
  return new Map(volumes.map(({ name }) => [name, path.join(parent, name)]));
}

/** Returns the memory volumes and /dev/shm. */
export async function findMemoryDirectories(
  deps: PodDirectoriesDeps,
  pod: Pod,
  sandboxId: string,
): Promise<Directories> {
  const directories = new Map(findMemoryVolumes(deps, pod));
  const runtimeMounts = await Promise.all(['/run', '/var/lib/docker'].map((root) => deps.mounter.below(root)));
  const shm = findShmMount(runtimeMounts.flat(), sandboxId);
  return shm === undefined ? directories : directories.set(sharedMemory, shm);
}

/** Returns the files that are mounted into /etc, by their names there. */
export async function findNetworkFiles(deps: PodDirectoriesDeps, pod: Pod, sandboxId: string): Promise<Directories> {
  const files = new Map([['hosts', path.join(podDirectory(deps, pod), 'etc-hosts')]]);
  for (const name of sandboxFileNames) {
    for (const file of sandboxFilePaths(sandboxId, name)) {
      if (await exists(file)) files.set(name, file);
    }
  }
  return files;
}
