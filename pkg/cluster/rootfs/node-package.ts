/**
 * The node package is an npm package without code. It holds everything that is the same in each host's cache, and each
 * large file only once:
 *
 * - `layout` is the OCI layout of the built-in images. The cache gets hard links to its blobs.
 * - `files-N.tar.zst` have the files of the root filesystem, of the commands and of a containerd root with the unpacked
 *   images, unless a layer of those images has the same file.
 * - `links.tar.zst` completes those three trees, with hard links to the extracted layers.
 * - `tools` has BusyBox and zstd, which extract the archives. The host may have neither tar nor zstd.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { finishAll, inParallel } from '../host/in-parallel.ts';
import { hasRootfs, installRootfs, selectRootfs, withOwnLibraries } from '../host/rootfs.ts';
import { mustRun } from '../host/run-command.ts';
import { toolboxFor } from '../host/toolbox.ts';
import { scriptCommand } from '../host/shell-script.ts';
import { isBuiltComponent } from '../images/store/built-in-images.ts';
import { ImageStore } from '../images/node-images/image-store.ts';
import { imagesHash, layoutImages, type LayoutImage } from '../images/oci/layout-index.ts';
import { linkDuplicates } from '../images/node-images/link-duplicates.ts';
import { OciLayout } from '../images/oci/oci-layout.ts';
import { blobFile } from '../images/oci/oci.ts';
import { cacheFiles } from '../model/state/layout.ts';
import { hasText } from '../model/state/stored-file.ts';
import { bundleRelease, commandFiles, replaceNodeCommands } from './bundle-files.ts';

export interface PackedTrees {
  /** The digests of the images' layers, the largest first. */
  readonly layers: readonly string[];
  /** The names of the archives with regular files. */
  readonly parts: readonly string[];
}

/** The field `coxswain` of the package's package.json. */
export interface NodePackageManifest {
  /** The release of the bundle in its images. */
  readonly release: string;
  /** The ID of the root filesystem. */
  readonly rootfs: string;
  /** The name of the commands' directory in a cache. */
  readonly commands: string;
  /** The package in the node image has no archives, but the directories that they would yield. */
  readonly packed?: PackedTrees;
}

export interface NodePackage extends NodePackageManifest {
  readonly directory: string;
}

export const nodePackageName = `coxswain-node-linux-${process.arch}`;

/** Where npm puts a package that is installed with this one, globally or in a project. */
function findInstalledPackage(deployDirectory: string): string | undefined {
  for (let parent = realpathSync(deployDirectory); parent !== path.dirname(parent); parent = path.dirname(parent)) {
    const directory = path.join(parent, 'node_modules', nodePackageName);
    if (existsSync(directory)) return directory;
  }
  return undefined;
}

/** Returns the installed node package, or undefined when there is none. Throws when it is for another release. */
export async function findNodePackage(deployDirectory: string, bundle: string): Promise<NodePackage | undefined> {
  const directory = findInstalledPackage(deployDirectory);
  if (directory === undefined) return undefined;
  const { coxswain: found } = JSON.parse(readFileSync(path.join(directory, 'package.json'), 'utf8')) as {
    readonly coxswain?: NodePackageManifest;
  };
  const release = await bundleRelease(bundle);
  if (found === undefined || found.release !== release)
    throw new ClusterError(
      'bad-file',
      `${directory} is for release ${found?.release ?? 'unknown'}, and this is release ${release ?? 'unknown'}`,
      `install the ${nodePackageName} archive of the same release, or uninstall it so that nodes are built locally`,
    );
  return { ...found, directory };
}

const fix = `check that the disk has 2 GB free, or install ${nodePackageName} again`;

/** Writes the directories `rootfs`, `commands` and `containerd` into `target`, and the blobs of `layout`. */
export async function extractNodePackage(directory: string, packed: PackedTrees, target: string): Promise<void> {
  const { layers, parts } = packed;
  const busybox = path.join(directory, 'tools/usr/bin/busybox');
  const zstd = withOwnLibraries(path.join(directory, 'tools'), 'usr/bin/zstd');
  const extract = async (file: string, into: string): Promise<void> => {
    await mkdir(into, { recursive: true });
    await mustRun(busybox, scriptCommand('unpack-node-archive.sh', [busybox, file, into, ...zstd]), { fix });
  };
  const source = new OciLayout(path.join(directory, 'layout'));
  const archives = [
    ...parts.map((name) => () => extract(path.join(directory, name), target)),
    ...layers.map((digest) => () => extract(blobFile(source.blobs, digest), blobFile(`${target}/layers`, digest))),
  ];
  await inParallel(archives, availableParallelism(), (run) => run());
  await new OciLayout(path.join(target, 'layout')).copyBlobs(source, await source.refs());
  await extract(path.join(directory, 'links.tar.zst'), target);
  await mustRun(busybox, ['rm', '-rf', `${target}/layers`], { fix });
}

/** Adds the package's images to the cache's layout, which keeps its other images, such as loaded ones. */
async function mergeLayout(source: OciLayout, images: readonly LayoutImage[], layout: OciLayout): Promise<void> {
  await layout.withLock(async () => {
    // The names of component images include their release.
    await layout.removeRefs(isBuiltComponent);
    await layout.copyImages(source, images);
    await layout.writeIndex();
    await layout.pruneBlobs();
  });
}

/** Fills a cache from the package. Does nothing the second time, unless the cache is damaged. */
export async function unpackNodePackage(nodePackage: NodePackage, cache: string, bundle: string): Promise<void> {
  const { directory, release, rootfs, commands, packed } = nodePackage;
  const stamp = path.join(cache, 'package.inputs');
  const layout = new OciLayout(cacheFiles.layout.pathIn(cache));
  const hasImages = (await layout.removeDamagedRefs()) && hasText(stamp, release);
  const fresh = cacheFiles.packagedImages.pathIn(cache);
  const isComplete = hasImages && (await hasRootfs(cache, rootfs));
  await rm(fresh, { recursive: true, force: true });
  if (isComplete) return selectRootfs(cache, rootfs);

  // Without their stamps, a later local build replaces these images.
  for (const name of await readdir(cache)) if (/^state$|\.inputs$/.test(name)) await rm(path.join(cache, name));
  if (packed === undefined) await mustRun('cp', ['-aT', directory, fresh], { fix });
  else await extractNodePackage(directory, packed, fresh);
  // The installation has the same bundles.
  const copies = [path.join(fresh, 'commands'), path.join(fresh, 'containerd')];
  await finishAll([
    linkDuplicates(copies, [bundle, ...commandFiles(bundle)]),
    installRootfs(cache, rootfs, (target) => rename(path.join(fresh, 'rootfs'), target)),
  ]);
  await replaceNodeCommands(path.join(cache, commands), (target) => rename(path.join(fresh, 'commands'), target));
  const packaged = path.join(directory, 'layout');
  await mergeLayout(new OciLayout(path.join(fresh, 'layout')), layoutImages(packaged), layout);
  // Nodes get hard links to the unpacked images, and never check them.
  await toolboxFor(cache).sync(cache);
  const store = new ImageStore(cacheFiles.containerd.pathIn(cache));
  await store.install(path.join(fresh, 'containerd'), imagesHash(layoutImages(packaged)));
  await rm(fresh, { recursive: true });
  await replaceFile(stamp, release);
}
