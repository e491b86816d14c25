import { formerImageTag } from '../../base/kubernetes-version.ts';
import type { ClusterBackend } from '../drivers/backend.ts';
import { shortHash } from '../drivers/docker/container-config.ts';
import { DockerBackend } from '../drivers/docker/docker-backend.ts';
import { removeIfUnused } from '../drivers/docker/engine.ts';
import { cacheOf } from '../model/state/layout.ts';

/** Completes the purge of a Docker cluster. Release 2.1.0 and older had a builder for each cache, and a base image. */
export async function removeFormerBuilds(
  backend: ClusterBackend,
  stateDirectory: string,
  keepsSharedImages = false,
): Promise<void> {
  if (!(backend instanceof DockerBackend)) return;
  const { docker } = backend.objects.engine;
  const builder = `coxswain-build-${shortHash(cacheOf(stateDirectory))}`;
  for (const object of [docker.getContainer(builder), docker.getVolume(builder)]) {
    await object.remove({ force: true }).catch(() => undefined);
  }
  if (!keepsSharedImages) await removeIfUnused(docker.getImage(`coxswain/base:${formerImageTag}`));
}
