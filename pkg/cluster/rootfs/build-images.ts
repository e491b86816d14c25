import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readlink, rm } from 'node:fs/promises';
import path from 'node:path';
import { advice } from '../../base/advice.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { requireBuildHost } from '../host/namespace-checks.ts';
import { claimDirectories } from '../host/state-directory.ts';
import { toolboxFor } from '../host/toolbox.ts';
import { userCacheWarning } from '../host/user-cache.ts';
import { OciLayout } from '../images/oci/oci-layout.ts';
import type { Progress } from '../model/contracts/progress.ts';
import { adoptSharedBuild } from './adopt-shared-build.ts';
import { dropLostReferences } from './build-references.ts';
import { buildRootfs } from './build-rootfs.ts';
import { commandFiles, provideNodeCommands } from './bundle-files.ts';
import { provideBusybox } from './busybox.ts';
import { buildComponentImages, buildPauseImage, componentVersion } from './component-images.ts';
import { buildFallbacks } from './fallbacks.ts';
import { fingerprint } from './fingerprint.ts';
import { discardBuildPackages, fetchImagePackages, imagePackages } from './image-packages.ts';
import { finishAll } from '../host/in-parallel.ts';
import { findNodePackage, unpackNodePackage } from './node-package.ts';
import { packageSources, type SourceOptions } from './package-sources.ts';
import { currentRootfs } from '../host/rootfs.ts';
import { takeSharedCache, keepSharedCache } from './shared-cache.ts';
import { buildBusyboxImages, buildNginxImages } from './workload-images.ts';
import { cacheFiles, cacheOf, layoutOf, defaultStateDirectory } from '../model/state/layout.ts';
import { hasText } from '../model/state/stored-file.ts';
import { reportFullDisk } from '../model/state/disk-full.ts';
import { ImageStore } from '../images/node-images/image-store.ts';
import type { Installation } from '../host/package-directory.ts';

export interface ImageBuild extends Installation, SourceOptions {
  readonly stateDirectory: string;
  readonly progress: Progress;
  /** Keeps the Debian packages, so that the nodes and images can be built again offline. */
  readonly keepsPackages?: boolean | undefined;
}

function inputFingerprint(cache: string, { deployDirectory, bundle }: ImageBuild): string {
  const packages = imagePackages.map((name) => path.join(cache, name));
  const files = fingerprint([path.join(deployDirectory, 'images'), bundle, ...commandFiles(bundle), ...packages]);
  const rootfs = path.basename(realpathSync(currentRootfs(cache)));
  return [componentVersion(), process.env['COXSWAIN_BUSYBOX'], rootfs, files].join(' ');
}

function outputFingerprint(cache: string): string {
  const names = readdirSync(cache).filter((name) => /^layout$|^busybox-|\.inputs$/.test(name));
  return fingerprint([...names.sort().map((name) => path.join(cache, name)), cacheFiles.baseLayer.pathIn(cache)]);
}

/** Rebuilds the images whose inputs have changed. No registry is needed. */
async function updateImages(cache: string, build: ImageBuild, progress: (detail: string) => void): Promise<void> {
  const { deployDirectory, bundle } = build;
  if (!existsSync(bundle))
    throw new ClusterError('missing-program', `${bundle} does not exist`, 'install Coxswain again');
  // Taken before the build, so that an input that changes meanwhile causes another build.
  const inputs = inputFingerprint(cache, build);
  const stateFile = cacheFiles.state.pathIn(cache);
  const state = (): string => `${inputs}\n${outputFingerprint(cache)}\n`;
  if (hasText(stateFile, state())) return;

  const layout = new OciLayout(cacheFiles.layout.pathIn(cache));
  const isIntact = await layout.removeDamagedRefs();
  for (const name of await readdir(cache))
    if (/^(state|package\.inputs|\.build-\w+)$/.test(name) || (!isIntact && name.endsWith('.inputs')))
      await rm(path.join(cache, name), { recursive: true });
  // Each has steps that use only one CPU. The disk writes the root filesystem meanwhile.
  const compiling = provideBusybox(cache, deployDirectory, progress);
  await finishAll([compiling, provideNodeCommands(cache, bundle), toolboxFor(cache).sync(cache)]);
  const busybox = await compiling;
  const [rootfs, work] = [realpathSync(currentRootfs(cache)), await mkdtemp(path.join(cache, '.build-'))];
  try {
    const sources = packageSources(process.env, build);
    const context = { cache, deployDirectory, bundle, rootfs, work, layout, busybox, sources, progress };
    const builders = [buildComponentImages, buildPauseImage, buildBusyboxImages, buildNginxImages];
    await finishAll(builders.map(async (buildImage) => buildImage(context)));
  } finally {
    await rm(work, { recursive: true, force: true });
  }
  await layout.withLock(async () => {
    await layout.writeIndex();
    await layout.pruneBlobs();
  });
  await replaceFile(stateFile, state(), { mode: 0o644 });
}

/**
 * Provides the nodes' root filesystem and the built-in images in the state directory's cache, and returns the images'
 * OCI layout. They come from the node package if it is installed. Otherwise whatever is out of date is built.
 */
export async function buildImages(build: ImageBuild): Promise<string> {
  const { stateDirectory, deployDirectory, bundle, progress, keepsPackages = false } = build;
  const cache = cacheOf(stateDirectory);
  const layout = layoutOf(stateDirectory);
  await claimDirectories(stateDirectory, 'cache');
  await mkdir(stateDirectory, { recursive: true });
  const cacheWarning = userCacheWarning(process.env);
  if (cacheWarning !== undefined) progress.note(advice`Warning: ${cacheWarning.detail}; ${cacheWarning.fix ?? ''}`);
  // A clone has all files itself, because its tests copy them. It also keeps its packages, because a change to the
  // sources can require another root filesystem.
  const isSelfContained = keepsPackages || path.basename(stateDirectory) === defaultStateDirectory;
  const sharing = isSelfContained ? 'files' : 'references';
  await dropLostReferences(cache);
  await takeSharedCache(cache, bundle, sharing);
  // Checked before anything is downloaded.
  if (!existsSync(currentRootfs(cache))) await requireBuildHost(stateDirectory);
  await mkdir(cacheFiles.debs.pathIn(cache), { recursive: true });
  const nodePackage = await findNodePackage(deployDirectory, bundle);
  if (nodePackage !== undefined) {
    await progress.phase('root filesystem and images', () => unpackNodePackage(nodePackage, cache, bundle));
    return layout;
  }
  await adoptSharedBuild(cache, bundle, sharing);
  const downgrades = new Set<string>();
  const sources = { ...packageSources(process.env, build), onWarning: (text: string) => void downgrades.add(text) };
  const earlierRootfs = await readlink(currentRootfs(cache)).catch(() => undefined);
  const warnings = await progress.phase('root filesystem and packages', async (detail) => {
    const fetching = fetchImagePackages(cache, deployDirectory, sources, keepsPackages);
    const building = buildRootfs({ cache, deployDirectory, progress: detail, sources, keepsPackages });
    await finishAll([building, fetching]);
    return [await building, ...(await fetching), ...downgrades].filter((warning) => warning !== undefined);
  });
  for (const warning of warnings) progress.note(`Warning: ${warning}`);
  build.signal?.throwIfAborted();
  await progress.phase('images', (detail) => reportFullDisk(cache, updateImages(path.resolve(cache), build, detail)));
  for (const warning of buildFallbacks(cache, deployDirectory)) progress.note(`Warning: ${warning}`);
  if (!isSelfContained && earlierRootfs !== (await readlink(currentRootfs(cache))))
    await discardBuildPackages(cache, sources);
  return layout;
}

/** Unpacks the images for the nodes' containerd, which their first boot would otherwise do. */
export async function unpackImages(cache: string, layout: string, progress: (detail: string) => void): Promise<void> {
  await new ImageStore(cacheFiles.containerd.pathIn(cache)).prepare(layout, progress);
  await keepSharedCache(cache);
}
