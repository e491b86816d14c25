import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { advice, setting } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import { untilAborted } from '../../../base/signals.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { hostArchitecture } from '../../host/architecture.ts';
import { requireBuildHost } from '../../host/namespace-checks.ts';
import { withClusterLock } from '../../model/state/cluster-lock.ts';
import { buildInContainer, type ContainerBuild } from './container-build.ts';
import { engineFacts, followEngine, removeIfUnused, unlessMissing } from './engine.ts';
import { imageInputs, localImage, nodeImageName } from './image-names.ts';
import { buildNodeImage } from './image-recipe.ts';
import { hasImage, pullImage } from './pull-image.ts';

type BuildPlace = 'host' | 'container';

/**
 * Chooses where to build for an engine with the given architecture, in GOARCH notation. Throws if a build on the host
 * is requested but not possible.
 */
export async function buildPlace(
  { stateDirectory, architecture }: Pick<ContainerBuild, 'stateDirectory' | 'architecture'>,
  requested?: BuildPlace,
  tryHost = requireBuildHost,
): Promise<BuildPlace> {
  if (requested === 'container') return requested;
  try {
    if (process.platform !== 'linux' || process.getuid?.() !== 0 || !existsSync('/usr/bin/dpkg-deb'))
      throw new Error('it requires root on Debian or Ubuntu');
    if (architecture !== hostArchitecture().debian)
      throw new Error(`the engine runs on ${architecture}, and this host does not`);
    // Root in a container usually may not create namespaces.
    await tryHost(stateDirectory);
    return 'host';
  } catch (cause) {
    if (requested === undefined) return 'container';
    const message = `cannot build the node image without a container: ${errorMessage(cause)}`;
    throw new ClusterError('not-root', message, advice`omit ${setting('build', 'host')} (BUILD=host)`, { cause });
  }
}

/** Loads the image, and removes the previous build unless a container uses it. */
async function loadImage(docker: Docker, archive: AsyncIterable<Buffer>): Promise<void> {
  const lastBuild = async (): Promise<string | undefined> =>
    (await unlessMissing(docker.getImage(localImage).inspect()))?.Id;
  const previous = await lastBuild();
  try {
    await followEngine(docker, await docker.loadImage(Readable.from(archive, { objectMode: false }), { quiet: true }));
  } catch (cause) {
    const message = `Docker failed to load the node image: ${errorMessage(cause)}`;
    throw new ClusterError('command-failed', message, 'check that Docker has 2 GB of free disk space', { cause });
  }
  if (previous !== undefined && previous !== (await lastBuild())) await removeIfUnused(docker.getImage(previous));
}

/**
 * Returns the name of this installation's node image, once the engine has it. The image is built if it cannot be
 * pulled, or if `requested` says where. Of several processes, one does the work and the others wait.
 */
export async function ensureNodeImage(
  docker: Docker,
  options: Omit<ContainerBuild, 'architecture'>,
  requested?: BuildPlace,
): Promise<string> {
  const { progress, signal } = options;
  const { architecture } = await engineFacts(docker);
  const build = { ...options, architecture };
  const name = nodeImageName(await imageInputs(options));
  const isPresent = (): Promise<boolean> => hasImage(docker, name, architecture);
  if (await isPresent()) return name;
  const load = (archive: AsyncIterable<Buffer>, detail: (text: string) => void): Promise<void> => {
    detail('loading it into the engine');
    return loadImage(docker, archive);
  };
  const provide = async (): Promise<void> => {
    if (requested === undefined && !name.startsWith('localhost/') && !(await isPresent()))
      await progress
        .phase('node image pulled', (detail) => untilAborted(pullImage(docker, name, detail, architecture), signal))
        .catch((err: unknown) => {
          signal?.throwIfAborted();
          progress.note(`${errorMessage(err)}; building the image instead`);
        });
    // The lock does not cover another host or container that shares the engine, so its builder may be running.
    while (!(await isPresent())) {
      if ((await buildPlace(build, requested)) === 'host') return buildNodeImage(build, load);
      if (await buildInContainer(docker, build, load)) return;
    }
  };
  // Test runners start their files in parallel, and the projects of one user share the image.
  const lock = path.join(tmpdir(), `coxswain-node-image-${process.getuid?.() ?? ''}`);
  const onWait = (pid: number): void => progress.note(`Waiting for process ${pid} to get the node image`);
  await withClusterLock(lock, onWait, provide, { signal });
  return name;
}
