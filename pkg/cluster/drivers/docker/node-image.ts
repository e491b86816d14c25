import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type Docker from 'dockerode';
import type { ImageInspectInfo } from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { nodeImage } from '../../contracts/topology.ts';
import { withClusterLock } from '../../state/cluster-lock.ts';
import { buildPlace, isForeign, type OfficialImageOptions } from './base-image.ts';
import { buildInContainer, type BuildEngine } from './container-build.ts';
import { followEngine } from './engine-progress.ts';
import { engineFacts, unlessMissing } from './engine.ts';
import { nodeImageScripts, writeNodeArchive } from './node-archive.ts';
import type { Installation } from '../../host/package-directory.ts';

export interface NodeImageParts extends Installation {
  /** Caches packages and built images between calls. */
  readonly cacheDirectory: string;
  /** Returns an OCI layout with the cluster's images; called only when the image must be built. */
  readonly layout: () => Promise<string>;
  readonly signal?: AbortSignal | undefined;
}

/** The subset of dockerode that this file uses. The client may come from another version of the library. */
export type ImageEngine = BuildEngine & Pick<Docker, 'info' | 'loadImage' | 'version'>;

/** This label holds the hash of the image's inputs. */
const inputsLabel = 'io.coxswain.inputs';

/**
 * Builds the node image and loads it into Docker, unless Docker has it already. A build on the host needs no registry.
 * A build in a container needs only the official Node.js image. Of several processes, one builds and the others wait.
 */
export async function ensureNodeImage(
  docker: ImageEngine,
  parts: NodeImageParts & Pick<OfficialImageOptions, 'baseImage'>,
  progress: (detail: string) => void,
): Promise<void> {
  const { architecture } = await engineFacts(docker);
  const inputs = inputsOf(parts);
  const isCurrent = async (): Promise<boolean> => {
    const image = await inspectNodeImage(docker);
    return image?.Config.Labels?.[inputsLabel] === inputs && !isForeign(image, architecture);
  };
  if (await isCurrent()) return;
  const load = async (archive: NodeJS.ReadableStream): Promise<void> => {
    progress('loading the node image into Docker');
    const previous = await inspectNodeImage(docker);
    await loadArchive(docker, archive);
    // The previous image is now untagged. Docker keeps it as long as a node uses it.
    if (previous !== undefined && previous.Id !== (await inspectNodeImage(docker))?.Id)
      await docker
        .getImage(previous.Id)
        .remove()
        .catch(() => undefined);
  };
  const build = async (): Promise<void> => {
    // The lock does not cover another host or container that shares the engine, so its builder may be running.
    while (!(await isCurrent())) {
      const place = await buildPlace({ stateDirectory: parts.cacheDirectory, architecture });
      if (place === 'host') return load(createReadStream(await buildNodeArchive(parts, progress)));
      if (await buildInContainer(docker, { ...parts, architecture }, progress, load)) return;
    }
  };
  // Test runners start their files in parallel, and the projects of one user share the image.
  const lock = path.join(tmpdir(), `coxswain-node-image-${process.getuid?.() ?? ''}`);
  await withClusterLock(
    lock,
    (pid) => progress(`waiting for process ${pid} to build the node image`),
    build,
    parts.signal,
  );
}

/** Builds the node image on this host, and returns the path of its archive for `docker load`. */
export async function buildNodeArchive(parts: NodeImageParts, progress: (detail: string) => void): Promise<string> {
  const labels = { [inputsLabel]: inputsOf(parts) };
  return writeNodeArchive({ ...parts, layout: await parts.layout(), labels }, progress);
}

/** Loads an image archive, as `docker load` does. */
async function loadArchive(docker: ImageEngine, archive: NodeJS.ReadableStream): Promise<void> {
  await followEngine(docker, await docker.loadImage(archive, { quiet: true })).catch((cause: unknown) => {
    const message = `Docker failed to load the node image: ${errorMessage(cause)}`;
    throw new ClusterError('command-failed', message, 'check that Docker has 2 GB of free disk space', { cause });
  });
}

function inspectNodeImage(docker: ImageEngine): Promise<ImageInspectInfo | undefined> {
  return unlessMissing(docker.getImage(nodeImage).inspect());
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
