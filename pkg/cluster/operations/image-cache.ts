import path from 'node:path';
import { withClusterLock } from '../model/state/cluster-lock.ts';
import { reportFullDisk } from '../model/state/disk-full.ts';
import { stateFiles } from '../model/state/layout.ts';
import { withoutGoneCas } from '../host/host-paths.ts';
import type { ImageBuild } from '../rootfs/build-images.ts';

/** Runs a build in the cache of a state directory, while no other command writes to it. It needs no cluster. */
export function withImageCache(request: ImageBuild, build: (target: ImageBuild) => Promise<void>): Promise<void> {
  const stateDirectory = path.resolve(request.stateDirectory);
  const recorded = stateFiles.record.readUnlessDamaged(stateDirectory)?.spec ?? {};
  const caFiles = request.caFiles ?? withoutGoneCas(recorded).spec.caFiles;
  const onWait = (pid: number): void =>
    request.progress.note(`Waiting for another command on this cluster (pid ${pid})`);
  const building = withClusterLock(stateDirectory, onWait, () => build({ ...request, stateDirectory, caFiles }));
  return reportFullDisk(stateDirectory, building);
}
