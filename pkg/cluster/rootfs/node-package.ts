import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { ClusterError } from '../contracts/cluster-error.ts';
import { finishAll } from '../host/in-parallel.ts';
import { mustRun } from '../host/run-command.ts';
import { imageName } from '../images/layout-index.ts';
import { linkOrCopy, OciLayout } from '../images/oci-layout.ts';
import { blobFile } from '../images/oci.ts';
import { bundleRelease } from './bundle-files.ts';
import { baseLayerFile } from './component-images.ts';
import { installRootfs } from '../host/rootfs.ts';
import { cacheFiles } from '../state/layout.ts';
import { hasContent, hasText } from '../state/stored-file.ts';
import { replaceFile } from '../../base/files/replace-file.ts';

/** The release artifact with the nodes' root filesystem and the built-in images: an npm package without code. */
export interface NodePackage {
  readonly directory: string;
  /** The release of the bundle in its images. */
  readonly release: string;
  readonly rootfs: string;
}

const nodePackageName = `coxswain-node-linux-${process.arch}`;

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
  const manifest = JSON.parse(readFileSync(path.join(directory, 'package.json'), 'utf8')) as {
    readonly coxswain?: Omit<NodePackage, 'directory'>;
  };
  const [found, release] = [manifest.coxswain, await bundleRelease(bundle)];
  if (found === undefined || found.release !== release)
    throw new ClusterError(
      'bad-file',
      `${directory} is for release ${found?.release ?? 'unknown'}, and this is release ${release ?? 'unknown'}`,
      `install the ${nodePackageName} archive of the same release, or uninstall it so that nodes are built locally`,
    );
  return { ...found, directory };
}

/** Extracts the package into a cache, with the static busybox that it contains. Does nothing the second time. */
export async function unpackNodePackage({ directory, release, rootfs }: NodePackage, cache: string): Promise<void> {
  const extract = async (archive: string, target: string): Promise<void> => {
    await mkdir(target, { recursive: true });
    await mustRun(path.join(directory, 'busybox'), ['tar', '-xof', path.join(directory, archive), '-C', target], {
      fix: `check that the disk has 2 GB free, or install ${nodePackageName} again`,
    });
  };
  const extractImages = async (): Promise<void> => {
    const stamp = path.join(cache, 'package.inputs');
    const fresh = cacheFiles.packagedImages.pathIn(cache);
    const layout = new OciLayout(cacheFiles.layout.pathIn(cache));
    if ((await layout.removeDamagedRefs()) && hasText(stamp, release) && hasContent(baseLayerFile(cache))) return;
    // Without their stamps, a later local build replaces these images.
    for (const name of await readdir(cache)) if (/^state$|\.inputs$/.test(name)) await rm(path.join(cache, name));
    await rm(fresh, { recursive: true, force: true });
    await extract('images.tar', fresh);
    await mergeLayout(new OciLayout(path.join(fresh, 'layout')), layout, cache);
    await rm(fresh, { recursive: true });
    await replaceFile(stamp, release);
  };
  await finishAll([installRootfs(cache, rootfs, (target) => extract('rootfs.tar', target)), extractImages()]);
}

/** Adds the package's images to the cache's layout, which keeps its other images, such as loaded ones. */
async function mergeLayout(source: OciLayout, layout: OciLayout, cache: string): Promise<void> {
  const images = await source.refs();
  await layout.copyImages(source, images);
  await layout.withLock(() => layout.writeIndex());
  const controlPlane = images.find((image) => imageName(image).startsWith('docker.io/library/coxswain:'));
  const [base] = controlPlane === undefined ? [] : layout.layersOf(controlPlane);
  if (base === undefined)
    throw new ClusterError('bad-file', `${nodePackageName} lacks the control plane image`, 'install it again');
  await linkOrCopy(blobFile(layout.blobs, base.descriptor.digest), baseLayerFile(cache));
}
