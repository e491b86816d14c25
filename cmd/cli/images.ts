/** Commands that build images without starting a cluster. */
import { writeFile } from 'node:fs/promises';
import { replaceFile } from '../../pkg/base/files/replace-file.ts';
import { buildNodeImage } from '../../pkg/cluster/drivers/docker/image-recipe.ts';
import { buildImages, unpackImages, type ImageBuild } from '../../pkg/cluster/rootfs/build-images.ts';
import type { CommandLine } from './command-line.ts';
import { selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';
import { cacheFiles, cacheOf } from '../../pkg/cluster/state/layout.ts';
import { withoutGoneCas } from '../../pkg/cluster/host/host-paths.ts';

function imageBuildOf(line: CommandLine, session: Session): ImageBuild {
  const { cluster, host } = selectCluster(line, session);
  const caFiles = session.directory?.request.spec.caFiles ?? withoutGoneCas(cluster.spec).spec.caFiles;
  return { ...host, stateDirectory: cluster.stateDirectory, caFiles };
}

export async function buildAllImages(line: CommandLine, session: Session): Promise<void> {
  const target = imageBuildOf(line, session);
  const layout = await buildImages({ ...target, keepsPackages: true });
  await target.progress.phase('images unpacked', (detail) =>
    unpackImages(cacheOf(target.stateDirectory), layout, detail),
  );
}

export async function writeNodeImage(line: CommandLine, session: Session): Promise<void> {
  const target = imageBuildOf(line, session);
  const file = cacheFiles.nodeImage.pathIn(cacheOf(target.stateDirectory));
  await buildNodeImage(target, (archive) => replaceFile(file, (handle) => writeFile(handle, archive), { mode: 0o644 }));
  session.print(`for "docker load": ${file}`);
}
