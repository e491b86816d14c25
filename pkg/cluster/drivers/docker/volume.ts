import path from 'node:path';
import type Docker from 'dockerode';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { clusterDirectory, volumeMount, volumeName } from './container-config.ts';
import { removeIfUnused, unlessMissing } from './engine.ts';
import { hasImage, officialImage, pullImage } from './pull-image.ts';

/** Runs a command in a temporary container that has the volume, and returns its exit code. */
export async function runOnVolume(docker: Docker, Image: string, Entrypoint: string[]): Promise<number> {
  const HostConfig = { Mounts: [volumeMount], NetworkMode: 'none', SecurityOpt: ['label=disable'] };
  const container = await docker.createContainer({ Image, Entrypoint, Cmd: [], HostConfig });
  try {
    await container.start();
    return ((await container.wait()) as { readonly StatusCode: number }).StatusCode;
  } finally {
    await container.remove({ force: true, v: true });
  }
}

/**
 * Removes a cluster's files from the volume, after its container is gone. With `purge`, it also removes the volume,
 * unless another cluster has files there.
 */
export async function removeClusterData(docker: Docker, label: string, used: string, purge: boolean): Promise<void> {
  if ((await unlessMissing(docker.getVolume(volumeName).inspect())) === undefined) return;
  const image = (await hasImage(docker, used)) ? used : officialImage;
  if (image !== used) await pullImage(docker, image, () => undefined);
  const directory = clusterDirectory(label);
  if ((await runOnVolume(docker, image, ['rm', '-rf', directory])) !== 0)
    throw new ClusterError(
      'command-failed',
      `cannot remove ${directory} from the volume ${volumeName}`,
      'restart the engine, and run the command again',
    );
  if (!purge || (await runOnVolume(docker, image, ['rmdir', path.posix.dirname(directory)])) !== 0) return;
  // The engine keeps what a cluster that is being created already uses.
  await removeIfUnused(docker.getVolume(volumeName));
}
