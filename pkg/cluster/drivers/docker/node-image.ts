import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync } from 'node:fs';
import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type Docker from 'dockerode';
import type { ImageInspectInfo } from 'dockerode';
import { containerdConfig } from '../../config/containerd-config.ts';
import { nodeImageSettings } from '../../images/built-in-images.ts';
import { ImageStore } from '../namespaces/image-store.ts';
import { imageName, type LayoutImage } from '../../images/layout-index.ts';
import { toolboxFor } from '../namespaces/toolbox.ts';
import { ClusterError } from '../../cluster-error.ts';
import { mustRun } from '../../host/run-command.ts';
import { nodeImage } from '../../topology.ts';
import { buildInContainer, type BuildEngine } from './container-build.ts';
import { followEngine } from './engine-progress.ts';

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

const ownImages =
  /^(docker\.io\/library\/(busybox|coxswain(-ingress)?|nginx)|registry\.k8s\.io\/(coredns\/coredns|pause)):/;

/** Whether an image comes with the project. Docker would take the marks of deleted files in others for its own. */
export function isPackagedImage(name: string): boolean {
  return ownImages.test(name);
}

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
  const layout = await onlyOwn(await parts.layout(), path.join(parts.cacheDirectory, 'node-layout'));
  const store = new ImageStore(path.join(parts.cacheDirectory, 'containerd'));
  await store.prepare(layout, progress);
  progress('building the image of a node');
  await toolboxFor(parts.cacheDirectory).mustRun(
    [
      path.join(parts.deployDirectory, 'node/docker/build-node.sh'),
      parts.cacheDirectory,
      parts.bundle,
      store.template,
      nodeImage,
      inputsOf(parts),
      path.join(layout, 'index.json'),
      nodeImageSettings({ layout, offline: false }),
    ],
    {
      input: containerdConfig({ restrictOomScoreAdjust: true, ociRuntime: 'crun' }),
      fix: 'check that the disk has 2 GB free',
    },
  );
  return path.join(parts.cacheDirectory, 'node.tar');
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

/** The same layout if it has no images of users; otherwise one without them. */
async function onlyOwn(layout: string, target: string): Promise<string> {
  const index = JSON.parse(readFileSync(path.join(layout, 'index.json'), 'utf8')) as {
    readonly manifests: readonly LayoutImage[];
  };
  const manifests = index.manifests.filter((image) => isPackagedImage(imageName(image)));
  if (manifests.length === index.manifests.length) return layout;
  await rm(target, { recursive: true, force: true });
  await mkdir(target, { recursive: true });
  await mustRun('cp', ['-al', path.join(layout, 'blobs'), target]);
  await cp(path.join(layout, 'oci-layout'), path.join(target, 'oci-layout'));
  await writeFile(path.join(target, 'index.json'), JSON.stringify({ ...index, manifests }));
  return target;
}

/** Gives Docker an archive of images, as `docker load` does. */
async function loadArchive(docker: ImageEngine, archive: NodeJS.ReadableStream): Promise<void> {
  await followEngine(docker, await docker.loadImage(archive, { quiet: true })).catch((cause: unknown) => {
    throw new Error(`Docker does not take the image: ${(cause as Error).message}`, { cause });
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
  const folders = [path.join(deployDirectory, 'node/docker'), path.join(deployDirectory, 'images')];
  const files = folders
    .filter((folder) => existsSync(folder))
    .flatMap((folder) =>
      readdirSync(folder, { withFileTypes: true })
        // Archives of npm come without tests.
        .filter((entry) => entry.isFile() && !entry.name.endsWith('.test.ts'))
        .map(({ name }) => path.join(folder, name))
        .sort(),
    );
  for (const file of [bundle, ...files]) hash.update(readFileSync(file));
  return hash.digest('hex');
}
