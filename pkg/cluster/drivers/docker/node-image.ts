import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type Docker from 'dockerode';
import type { ImageInspectInfo } from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../cluster-error.ts';
import { nodeImage } from '../../topology.ts';
import { buildInContainer, type BuildEngine } from './container-build.ts';
import { followEngine } from './engine-progress.ts';
import { nodeImageScripts, writeNodeArchive } from './node-archive.ts';

/** Where the image of a node is built: by this machine's programs, or in a container. */
export type BuildPlace = 'host' | 'container';

export interface NodeImageParts {
  /** Holds packages and built images between calls. */
  readonly cacheDirectory: string;
  readonly deployDirectory: string;
  readonly bundle: string;
  /** Returns an OCI layout with the cluster's images; called only when the image must be built. */
  readonly layout: () => Promise<string>;
  /** Default: here, if this is Debian or Ubuntu, and root. */
  readonly buildIn?: BuildPlace | undefined;
}

/** What is asked of a Docker Engine's client, whose version may be another library's. */
export type ImageEngine = BuildEngine & Pick<Docker, 'loadImage'>;

/** Under this label the image names what it was made of. */
const inputsLabel = 'io.coxswain.inputs';

/** Whether Docker has the image of this very build. */
export async function hasNodeImage(
  docker: ImageEngine,
  parts: Pick<NodeImageParts, 'deployDirectory' | 'bundle'>,
): Promise<boolean> {
  return (await inspectNodeImage(docker))?.Config.Labels?.[inputsLabel] === inputsOf(parts);
}

/**
 * Builds the image of a node and gives it to the Docker Engine, unless that has it already. Needs no image registry
 * where the build runs on this machine, and only the official image of Node.js where it runs in a container.
 */
export async function ensureNodeImage(
  docker: ImageEngine,
  parts: NodeImageParts,
  progress: (detail: string) => void,
): Promise<void> {
  if (await hasNodeImage(docker, parts)) return;
  const load = async (archive: NodeJS.ReadableStream): Promise<void> => {
    progress('loading it into Docker');
    const former = await inspectNodeImage(docker);
    await loadArchive(docker, archive);
    // It has lost its name. Docker keeps it while a machine uses it.
    if (former !== undefined)
      await docker
        .getImage(former.Id)
        .remove()
        .catch(() => undefined);
  };
  if (buildPlace(parts.buildIn) === 'container') await buildInContainer(docker, parts, progress, load);
  else await load(createReadStream(await buildNodeArchive(parts, progress)));
}

/** Returns the path of an archive for `docker load`, made of this machine's own programs. */
export async function buildNodeArchive(
  parts: Omit<NodeImageParts, 'buildIn'>,
  progress: (detail: string) => void,
): Promise<string> {
  const labels = { [inputsLabel]: inputsOf(parts) };
  return writeNodeArchive({ ...parts, layout: await parts.layout(), labels }, progress);
}

/** Throws before anything is built where what is asked for is impossible. */
export function buildPlace(asked?: BuildPlace): BuildPlace {
  const isPossible = process.platform === 'linux' && process.getuid?.() === 0 && existsSync('/usr/bin/dpkg-deb');
  if (asked !== 'host' || isPossible) return asked ?? (isPossible ? 'host' : 'container');
  throw new ClusterError(
    'not-root',
    'without a container, the image of a node is built only on Debian or Ubuntu, as root',
    'leave out BUILD=host (--build=host), or run the command with sudo on such a machine',
  );
}

/** Gives Docker an archive of images, as `docker load` does. */
async function loadArchive(docker: ImageEngine, archive: NodeJS.ReadableStream): Promise<void> {
  await followEngine(docker, await docker.loadImage(archive, { quiet: true })).catch((cause: unknown) => {
    const message = `Docker failed to load the node image: ${errorMessage(cause)}`;
    throw new ClusterError('command-failed', message, 'check that Docker has 2 GB of free disk space', { cause });
  });
}

async function inspectNodeImage(docker: ImageEngine): Promise<ImageInspectInfo | undefined> {
  try {
    return await docker.getImage(nodeImage).inspect();
  } catch (err) {
    if ((err as { readonly statusCode?: number }).statusCode === 404) return undefined;
    throw err;
  }
}

function inputsOf({ deployDirectory, bundle }: Pick<NodeImageParts, 'deployDirectory' | 'bundle'>): string {
  const hash = createHash('sha256');
  const images = path.join(deployDirectory, 'images');
  // The npm archive has no tests.
  const names = existsSync(images) ? readdirSync(images).filter((name) => !name.endsWith('.test.ts')) : [];
  const files = [
    ...names.sort().map((name) => path.join(images, name)),
    ...nodeImageScripts.map((name) => path.join(deployDirectory, 'node', name)),
  ].filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile());
  for (const file of [bundle, ...files]) hash.update(readFileSync(file));
  return hash.digest('hex');
}
