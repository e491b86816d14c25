/** Commands that build images without starting a cluster. */
import { writeFile } from 'node:fs/promises';
import { replaceFile } from '../../pkg/base/files/replace-file.ts';
import { buildNodeImage } from '../../pkg/cluster/drivers/docker/image-recipe.ts';
import { buildImages, unpackImages, type ImageBuild } from '../../pkg/rootfs/build-images.ts';
import type { CommandLine } from './command-line.ts';
import { selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';
import { cacheFiles, cacheOf } from '../../pkg/cluster-model/state/layout.ts';
import { withoutGoneCas } from '../../pkg/host/host-paths.ts';

/** Runs a build in the cluster's cache, while no other command writes to it. */
function withImageBuild(
  line: CommandLine,
  session: Session,
  build: (target: ImageBuild) => Promise<void>,
): Promise<void> {
  const { cluster, host } = selectCluster(line, session);
  const caFiles = session.directory?.request.spec.caFiles ?? withoutGoneCas(cluster.spec).spec.caFiles;
  return cluster.locked(() => build({ ...host, stateDirectory: cluster.stateDirectory, caFiles }));
}

export function buildAllImages(line: CommandLine, session: Session): Promise<void> {
  return withImageBuild(line, session, async (target) => {
    const layout = await buildImages({ ...target, keepsPackages: true });
    await target.progress.phase('images unpacked', (detail) =>
      unpackImages(cacheOf(target.stateDirectory), layout, detail),
    );
  });
}

export function writeNodeImage(line: CommandLine, session: Session): Promise<void> {
  return withImageBuild(line, session, async (target) => {
    const file = cacheFiles.nodeImage.pathIn(cacheOf(target.stateDirectory));
    await buildNodeImage(target, (archive) =>
      replaceFile(file, (handle) => writeFile(handle, archive), { mode: 0o644 }),
    );
    session.print(`for "docker load": ${file}`);
  });
}
