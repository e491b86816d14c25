/** The image of a cluster's container. It supplies only Node.js, Bash and the tools that unpack Debian packages. */
import { existsSync, realpathSync } from 'node:fs';
import type Docker from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { imageTag } from '../../../base/kubernetes-version.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { hostArchitecture } from '../../host/architecture.ts';
import { invokingUser } from '../../host/host-user.ts';
import { requireBuildHost } from '../../host/namespace-checks.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { hostCredentials } from '../../images/host-credentials.ts';
import { readCacheArchive } from './cache-archive.ts';
import { followEngine, type EngineProgress } from './engine-progress.ts';
import { unlessMissing } from './engine.ts';

/** Where the nodes' root filesystem and images are built. */
export type BuildPlace = 'host' | 'container';

/** An official image for amd64 and arm64. */
export const officialImage = 'node:24-trixie-slim';
/** The root filesystem of a build on the host, which needs no registry. */
export const importedImage = `coxswain/base:${imageTag}`;

/**
 * Chooses where to build for an engine with the given architecture, in GOARCH notation. Throws if a build on the host
 * is requested but not possible.
 */
export async function buildPlace(
  { stateDirectory, architecture }: { readonly stateDirectory: string; readonly architecture: string },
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
    throw new ClusterError('not-root', message, 'omit --build=host (BUILD=host)', { cause });
  }
}

/** Whether an image would run under emulation on an engine with this architecture. */
export function isForeign(image: { readonly Architecture?: string }, architecture: string | undefined): boolean {
  return architecture !== undefined && (image.Architecture ?? architecture) !== architecture;
}

/** Whether the engine has an image, for `architecture` if that is given. */
export async function hasImage(
  docker: Pick<Docker, 'getImage'>,
  name: string,
  architecture?: string,
): Promise<boolean> {
  const image = await unlessMissing(docker.getImage(name).inspect());
  return image !== undefined && !isForeign(image, architecture);
}

export interface OfficialImageOptions {
  /** The engine's architecture. If absent, a copy for any architecture will do. */
  readonly architecture?: string | undefined;
  /** The image's name in a registry that replaces Docker Hub. */
  readonly baseImage?: string | undefined;
}

/** Pulls the official image unless the engine has it. It tries the user's login, and then no login. */
export async function pullOfficialImage(
  docker: Pick<Docker, 'getImage' | 'modem' | 'pull'>,
  progress: (detail: string) => void,
  { architecture, baseImage: name = officialImage }: OfficialImageOptions = {},
): Promise<void> {
  if (await hasImage(docker, name, architecture)) return;
  progress(`pulling ${name}`);
  const report = ({ id, progressDetail: { current, total } = {} }: EngineProgress): void => {
    if (current !== undefined && total !== undefined && total > 0)
      progress(`pulling ${name}: layer ${id ?? ''} ${Math.round((100 * current) / total)} %`);
  };
  const platform = architecture === undefined ? {} : { platform: `linux/${architecture}` };
  const pull = async (options: object): Promise<void> => {
    await followEngine(docker, await docker.pull(name, { ...platform, ...options }), report);
  };
  try {
    const registry = name === officialImage ? 'docker.io' : (name.split('/')[0] ?? '');
    const authconfig = await hostCredentials(registry, invokingUser(process.env));
    if (authconfig === undefined) await pull({});
    else await pull({ authconfig }).catch((err: unknown) => pull({}).catch(() => Promise.reject(err)));
    const pulled = await unlessMissing(docker.getImage(name).inspect());
    if (pulled !== undefined && isForeign(pulled, architecture))
      throw new Error(
        `the registry returned an image for ${pulled.Architecture}, but the engine runs on ${architecture}`,
      );
  } catch (cause) {
    throw new ClusterError(
      'missing-program',
      `Docker cannot pull ${name}: ${errorMessage(cause)}`,
      `check that "docker pull ${name}" works; it needs access to Docker Hub, or a mirror or proxy in Docker's settings`,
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
