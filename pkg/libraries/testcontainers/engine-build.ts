/** Builds a Dockerfile with the container engine, whose cache outlives the cluster, and loads the result. */
import { randomUUID } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { errorMessage } from '../../base/errors.ts';
import type { BuildRequest } from '../../cluster/builder/build-request.ts';
import { listContext, type ContextFile } from '../../cluster/builder/context-files.ts';
import { dockerfileImages, replaceDockerfileImages } from '../../cluster/builder/dockerfile/dockerfile-images.ts';
import { readLibraryBuild } from '../../cluster/builder/library-options.ts';
import type { BuildImageOptions } from '../../cluster/model/contracts/workload-cluster.ts';
import { engineFacts, unlessMissing } from '../../cluster/drivers/docker/engine.ts';
import type { ListedImage } from '../../cluster/images/list-images.ts';
import { tarStream, type TarEntry } from '../../cluster/images/oci/tar-stream.ts';
import { defaultStateDirectory } from '../../cluster/model/state/layout.ts';
import { followBuild } from './engine-build-output.ts';
import type { ImageLoader } from './image-loader.ts';

export interface EngineBuilder {
  readonly docker: Docker;
  readonly loader: ImageLoader;
  /** Pulls an image with the user's login, and returns its name in the engine. Absent if the cluster is offline. */
  readonly pull: ((name: string) => Promise<string>) | undefined;
}

async function engineImageId(docker: Docker, name: string): Promise<string | undefined> {
  return (await unlessMissing(docker.getImage(name).inspect()))?.Id;
}

/** The copy has a name of its own, so that a built-in image never stands in for the real one in the user's engine. */
async function copyBaseImage({ docker, loader }: EngineBuilder, { name, id }: ListedImage): Promise<string> {
  const tag = `localhost/coxswain-base:${id.slice(-12)}`;
  if ((await engineImageId(docker, tag)) === undefined) await loader.copyToEngine(name, tag);
  return tag;
}

/**
 * Gives the engine a base image, and returns its name there if that is another one. As in a pod, a loaded image comes
 * first, and only an offline cluster uses a built-in one. The builder reports an image that is missing, unless its
 * stage is skipped.
 */
async function provideBaseImage(
  builder: EngineBuilder,
  name: string,
  clusterImages: readonly ListedImage[],
): Promise<string | undefined> {
  const engineId = await engineImageId(builder.docker, name);
  const loaded = clusterImages.find((image) => image.name === name && image.source === 'loaded');
  if (loaded !== undefined) {
    const isInEngine = engineId !== undefined && [loaded.id, loaded.digest].includes(engineId);
    return isInEngine ? undefined : copyBaseImage(builder, loaded);
  }
  if (engineId !== undefined) return undefined;
  if (builder.pull !== undefined) return builder.pull(name).catch(() => undefined);
  const builtIn = clusterImages.find((image) => image.name === name && image.source === 'built-in');
  if (builtIn !== undefined) return copyBaseImage(builder, builtIn);
  throw new Error(`the cluster is offline, and neither it nor the engine has ${name}; pull or load that image first`);
}

function contextEntry(directory: string, { name, stats }: ContextFile): TarEntry {
  const source = path.join(directory, name);
  // Windows has no executable bits, so Docker sets them on every file.
  const mode = process.platform === 'win32' ? 0o755 : stats.mode & 0o7777;
  if (stats.isSymbolicLink()) return { type: 'symlink', target: readlinkSync(source) };
  return stats.isDirectory() ? { type: 'directory', mode } : { type: 'copy', source, mode };
}

/** An engine reads the Dockerfile from the context, so `dockerfile` takes the place of the original, or is added. */
async function packContext(
  request: BuildRequest,
  dockerfile: string,
): Promise<{ readonly archive: Readable; readonly dockerfileName: string }> {
  const { directory } = request.context;
  const files = await listContext(request.context);
  const original = Buffer.from(request.dockerfile);
  const isOriginal = ({ name, stats }: ContextFile): boolean =>
    stats.isFile() && stats.size === original.length && original.equals(readFileSync(path.join(directory, name)));
  const dockerfileName = files.find(isOriginal)?.name ?? '.coxswain.Dockerfile';
  const entries = new Map(files.map((file) => [file.name, contextEntry(directory, file)]));
  entries.set(dockerfileName, { type: 'file', content: dockerfile, mode: 0o644 });
  return { archive: Readable.from(tarStream(entries, new Date()), { objectMode: false }), dockerfileName };
}

async function runBuild(
  builder: EngineBuilder,
  request: BuildRequest,
  { tag, buildArgs = {}, target }: BuildImageOptions,
): Promise<void> {
  const { docker, loader } = builder;
  const images = await loader.listImages();
  const engineNames = new Map<string, string | undefined>();
  for (const name of dockerfileImages(request.dockerfile, buildArgs)) {
    engineNames.set(name, await provideBaseImage(builder, name, images));
  }
  const dockerfile = replaceDockerfileImages(request.dockerfile, buildArgs, (name) => engineNames.get(name));
  const { archive, dockerfileName } = await packContext(request, dockerfile);
  const hasBuildKit = (await engineFacts(docker)).product === 'Docker';
  const response = await docker.buildImage(archive, {
    t: tag,
    dockerfile: dockerfileName,
    buildargs: buildArgs,
    forcerm: true,
    ...(target !== undefined && { target }),
    ...(hasBuildKit && { version: '2' }),
  });
  await followBuild(docker, response);
}

export async function buildWithEngine(builder: EngineBuilder, options: BuildImageOptions): Promise<void> {
  const request = await readLibraryBuild(options, path.resolve(defaultStateDirectory));
  // Parallel test files share the engine, and may build different images under one name.
  const tag = `localhost/coxswain-build:${randomUUID()}`;
  await runBuild(builder, request, { ...options, tag }).catch((cause: unknown) => {
    throw new Error(`cannot build ${options.tag}: ${errorMessage(cause)}`, { cause });
  });
  try {
    await builder.loader.loadFromEngine(tag, options.tag);
  } finally {
    await unlessMissing(builder.docker.getImage(tag).remove({ noprune: true }));
  }
}
