/** The image of a cluster's container. It supplies only Node.js, Bash and the tools that unpack Debian packages. */
import { existsSync, realpathSync } from 'node:fs';
import type Docker from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { imageTag } from '../../../base/kubernetes-version.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { readCacheArchive } from './cache-archive.ts';
import { followEngine, type EngineProgress } from './engine-progress.ts';
import { unlessMissing } from './engine.ts';

/** Where the nodes' root filesystem and images are built. */
export type BuildPlace = 'host' | 'container';

/** An official image for amd64 and arm64. */
export const officialImage = 'node:24-trixie-slim';
/** The root filesystem of a build on the host, which needs no registry. */
export const importedImage = `coxswain/base:${imageTag}`;

/** Chooses where to build. Throws if a build on the host is requested but not possible. */
export function buildPlace(requested?: BuildPlace): BuildPlace {
  const isPossible = process.platform === 'linux' && process.getuid?.() === 0 && existsSync('/usr/bin/dpkg-deb');
  if (requested !== 'host' || isPossible) return requested ?? (isPossible ? 'host' : 'container');
  throw new ClusterError(
    'not-root',
    'building the node image without a container requires root on Debian or Ubuntu',
    'omit --build=host (BUILD=host), or run the command with sudo on such a host',
  );
}

export async function hasImage(docker: Pick<Docker, 'getImage'>, name: string): Promise<boolean> {
  return (await unlessMissing(docker.getImage(name).inspect())) !== undefined;
}

/** Pulls the official image unless the engine has it. */
export async function pullOfficialImage(
  docker: Pick<Docker, 'getImage' | 'modem' | 'pull'>,
  progress: (detail: string) => void,
): Promise<void> {
  if (await hasImage(docker, officialImage)) return;
  progress(`pulling ${officialImage}`);
  const report = ({ id, progressDetail: { current, total } = {} }: EngineProgress): void => {
    if (current !== undefined && total !== undefined && total > 0)
      progress(`pulling ${officialImage}: layer ${id ?? ''} ${Math.round((100 * current) / total)} %`);
  };
  try {
    await followEngine(docker, await docker.pull(officialImage), report);
  } catch (cause) {
    throw new ClusterError(
      'missing-program',
      `Docker cannot pull ${officialImage}: ${errorMessage(cause)}`,
      `check that "docker pull ${officialImage}" works; it needs access to Docker Hub, or a mirror or proxy in Docker's settings`,
      { cause },
    );
  }
}

/** Makes `importedImage` from the root filesystem in a cache of the host. */
export async function importRootfs(docker: Docker, cache: string): Promise<void> {
  const [repo = '', tag = ''] = importedImage.split(':');
  await readCacheArchive(realpathSync(currentRootfs(cache)), ['.'], async (archive) =>
    followEngine(docker, await docker.importImage(archive, { repo, tag })),
  ).catch((cause: unknown) => {
    const message = `Docker failed to import ${importedImage}: ${errorMessage(cause)}`;
    throw new ClusterError('command-failed', message, 'check that Docker has 2 GB of free disk space', { cause });
  });
}
