import { existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import path from 'node:path';
import { advice, coxswain } from '../../base/advice.ts';
import { must } from '../../base/assert.ts';
import { ignoreErrno } from '../../base/errors.ts';
import type { NetworkSettings } from '../model/config/cluster-settings.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { removePath } from '../host/removal.ts';
import { namedRow } from '../images/oci/image-archives.ts';
import { layoutImages } from '../images/oci/layout-index.ts';
import { imagePlaces } from '../images/store/cluster-images.ts';
import { pulledTags, validPins } from './base-images.ts';
import { BuildCache, contextCopyName } from './build-cache.ts';
import { BuildOutput } from './build-output.ts';
import type { BuildRequest, BuiltImage, LoadLayout } from './build-request.ts';
import { requireSandbox, type BuildTarget } from './build-target.ts';
import { directoryContexts } from './buildx-arguments.ts';
import { claimContextKey } from './context-keys.ts';
import { adaptDockerfile } from './dockerfile/adapt-dockerfile.ts';
import { withEngine, type EngineLease } from './engine-client.ts';
import { createEngineLayout, engineBlobs, loadEngineImages } from './engine/engine-blobs.ts';
import { prepareBuilder } from './install-buildkit.ts';
import { withLoginServer } from './registry-logins.ts';
import { runBuildx } from './run-buildx.ts';

interface BuildSetup extends BuildTarget, EngineLease {
  readonly cache: BuildCache;
  readonly network: NetworkSettings;
  readonly programs: string;
  /** The build's own directory. */
  readonly directory: string;
  readonly load: LoadLayout;
}

/** Keeps the copies that the docker driver has uploaded for the next build, unless a concurrent one has done so. */
async function keepUploads(request: BuildRequest, cache: BuildCache): Promise<void> {
  for (const context of directoryContexts(request)) {
    if (context.upload !== undefined) {
      const { store } = context.upload;
      await rename(store, cache.pathOf(contextCopyName(context))).catch(ignoreErrno('ENOTEMPTY', 'EEXIST', 'ENOENT'));
      await removePath(store);
    }
  }
}

async function runSteps(request: BuildRequest, setup: BuildSetup): Promise<void> {
  const { stateDirectory, cache, store, network, directory, progress, signal } = setup;
  const places = imagePlaces(stateDirectory);
  const checksRegistries = request.pulls || request.platform !== undefined;
  const earlierPulls = validPins(cache.record.baseImages, store, places, network.offline);
  const pins = checksRegistries ? {} : { ...earlierPulls, ...pulledTags(places) };
  const contextKey = await claimContextKey(cache, store, directoryContexts(request), signal);
  const dockerfile = adaptDockerfile(request.dockerfile);
  const output = new BuildOutput();
  const onOutput = (text: string): void => {
    output.read(text);
    progress.write(text);
  };
  const exitCode = await withLoginServer(directory, { ...setup, ...request }, () =>
    runBuildx({ ...request, dockerfile }, { ...setup, contextKey, pins, onOutput }),
  );
  if (exitCode !== 0) {
    throw output.failure(exitCode);
  }
  await cache.locked(() => {
    const baseImages = { ...cache.record.baseImages, ...output.baseImages };
    return cache.updateRecord({ baseImages: validPins(baseImages, store, places, network.offline) });
  }, signal);
}

async function buildAndLoad(request: BuildRequest, setup: BuildSetup): Promise<BuiltImage> {
  const { stateDirectory, cache, store, directory } = setup;
  // Buildx finds that this layout has every blob already, and so writes only its index.
  const layout = path.join(directory, 'output');
  await createEngineLayout(store, layout);
  await runSteps(request, setup).finally(() => keepUploads(request, cache));
  const built = must(layoutImages(layout)[0], 'Buildx has written an image');
  const image = must(engineBlobs(store).image(namedRow('', built)), 'the engine has all blobs of its build');
  const images = request.tags.map((name) => ({ ...image, name }));
  const load: LoadLayout = (exported) => {
    // Another cluster may be waiting for the store.
    setup.release();
    return setup.load(exported);
  };
  return { id: image.config.digest, loaded: await loadEngineImages(stateDirectory, store, images, load) };
}

/** Builds a Dockerfile with BuildKit, and loads the image. Other commands can use the cluster until the load. */
export async function buildInCluster(
  request: BuildRequest,
  target: BuildTarget & { readonly load: LoadLayout },
): Promise<BuiltImage> {
  const sandbox = requireSandbox(target.stateDirectory);
  const { network } = sandbox.config;
  const cache = new BuildCache(target.stateDirectory);
  const programs = await prepareBuilder(cache, { ...target, caFiles: network.caFiles });
  const build = (lease: EngineLease): Promise<BuiltImage> =>
    cache.withDirectory((directory) =>
      buildAndLoad(request, { ...target, ...lease, cache, network, programs, directory }),
    );
  try {
    return await withEngine(target, request.cacheBytesMax, build);
  } catch (cause) {
    // A process loses its root directory as soon as it begins to exit.
    if (existsSync(`/proc/${sandbox.pid}/root`)) {
      throw cause;
    }
    throw new ClusterError('not-up', 'the cluster stopped during the build', advice`run ${coxswain('start')}`, {
      cause,
    });
  }
}
