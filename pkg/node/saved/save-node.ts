import { execFile } from 'node:child_process';
import { createReadStream } from 'node:fs';
import { mkdir, mkdtempDisposable, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import { tarCreateFlags, tarEnvironment } from '../../base/archive/extract-tar.ts';
import { freezeCgroup, thawCgroup } from '../../cluster/host/cgroups.ts';
import type { ClusterRanges } from '../../cluster/model/config/address-ranges.ts';
import { containerNodeNetwork } from '../container/container-balancers.ts';
import { manifestRoomBytes, writeClusterFile, writeManifest } from '../../cluster/saved-files/cluster-directory.ts';
import {
  type ContainerDetails,
  containerManifest,
  writeContainerDisk,
} from '../../cluster/saved-files/container/container-disk.ts';
import type { SaveResult } from '../../cluster/service/cluster-service.ts';
import { exists } from '../../kubelet/contracts/directory-entries.ts';
import { listWrittenPaths } from '../../kubelet/contracts/written-paths.ts';
import { ObjectPacker } from '../../libraries/saved-state/packed-objects.ts';
import { imagesDirectory, type LocalImages } from '../images/local-images.ts';
import { stateManifest, stateMembers, type StateParts } from './state-writer.ts';
import { isArchivedRecursively, volumePaths, writtenSince } from './volume-paths.ts';

export interface SavedParts extends StateParts, Pick<ContainerDetails, 'flags'> {
  readonly images: Pick<LocalImages, 'builtIn' | 'save'>;
  readonly ranges: ClusterRanges;
  /** When this container started. */
  readonly bootMs: number;
}

const podsCgroup = 'kubepods';
const run = promisify(execFile);

/** tar's exit code if a file changed while it was being read. */
const changedCode = 1;

/** Formats paths for tar --null: relative, and each terminated by a zero byte. */
const listed = (paths: readonly (string | Buffer)[]): Buffer =>
  Buffer.from(
    [...new Set(paths.map((name) => `${path.join('.', Buffer.from(name).toString('latin1'))}\0`))].join(''),
    'latin1',
  );

/** Archives the volumes while the pods are frozen, and returns the objects of the same moment. */
async function copyVolumes(
  folder: string,
  { snapshot, bootMs }: SavedParts,
): Promise<{ readonly objects: MemorySnapshot; readonly leftOut: readonly string[] }> {
  try {
    await freezeCgroup(podsCgroup);
    const objects = snapshot();
    const mountedEarlier = (await listWrittenPaths()).map((written) => written.path);
    const { whole, ofNode, leftOut } = volumePaths(objects, mountedEarlier);
    const written = (await Promise.all(ofNode.map((place) => writtenSince(place, bootMs)))).flat();
    const treeList = path.join(folder, 'whole');
    const entryList = path.join(folder, 'each');
    const present = await Promise.all(whole.map(async (name) => ((await exists(name)) ? [name] : [])));
    await writeFile(treeList, listed([...present.flat(), ...written.filter(isArchivedRecursively)]));
    await writeFile(entryList, listed(written.filter((name) => !isArchivedRecursively(name))));
    const copied = run(
      'tar',
      [
        ...['-C', '/', ...tarCreateFlags, `--file=${path.join(folder, 'volumes.tar')}`, '--null'],
        ...['--no-recursion', `--files-from=${entryList}`, '--recursion', `--files-from=${treeList}`],
      ],
      { env: tarEnvironment() },
    );
    await copied.catch((err: unknown) => {
      // The node's own components are not frozen, and may write to a directory that a pod mounts.
      if ((err as { readonly code?: unknown }).code !== changedCode) throw err;
    });
    return { objects, leftOut };
  } finally {
    thawCgroup(podsCgroup);
  }
}

/** Saves a node that is a container, in the format of `coxswain save`. */
export async function saveNode(parts: SavedParts, file: string): Promise<SaveResult> {
  // The images are linked, which needs their file system.
  await mkdir(imagesDirectory, { recursive: true });
  await using work = await mkdtempDisposable(path.join(imagesDirectory, 'save-'));
  const folder = work.path;
  const startMs = performance.now();
  const { objects, leftOut: leftOutVolumes } = await copyVolumes(folder, parts);
  const pausedMs = Math.round(performance.now() - startMs);
  // Export the images after the objects, so that every image that a pod used is included.
  const { builtImages, ownImages, incomplete } = await parts.images.save(path.join(folder, 'images'));
  const leftOut = [
    ...leftOutVolumes,
    ...incomplete.map(
      (name) => `image ${name}: it is incomplete on the node, and will be pulled again from its registry`,
    ),
  ];

  const manifest = await stateManifest(parts, leftOut);
  const state = stateMembers(manifest, parts.keys, await new ObjectPacker().pack(objects));
  const volumes = path.join(folder, 'volumes.tar');
  await writeContainerDisk(folder, { state, volumes: createReadStream(volumes) }, manifestRoomBytes);
  const diskBytes = state.reduce((sum, { bytes }) => sum + bytes, (await stat(volumes)).size);
  const nodeNetwork = containerNodeNetwork(parts.ranges);
  const details = { flags: parts.flags, nodeNetwork, diskBytes, builtImages, ownImages: [...ownImages] };
  await writeManifest(folder, containerManifest(manifest, details));
  await writeClusterFile(folder, file);
  return { bytes: (await stat(file)).size, pausedMs, leftOut };
}
