import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { findExecutable } from '../host/find-executable.ts';
import { requireUsableHost } from '../drivers/namespaces/host-checks.ts';
import { toolboxFor } from '../drivers/namespaces/toolbox.ts';
import { ClusterError } from '../cluster-error.ts';
import { claimDirectories } from '../host/state-directory.ts';
import type { Progress } from '../progress.ts';
import { mustRun } from '../host/run-command.ts';
import { buildRootfs } from './build-rootfs.ts';
import { download, fetchPackages, packageSources } from './fetch-packages.ts';
import { findNodePackage, unpackNodePackage } from './node-package.ts';
import { pinnedPackages } from './package-list.ts';
import { takeSharedCache } from './shared-cache.ts';

export interface ImageBuild {
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  readonly bundle: string;
  readonly progress: Progress;
}

const busyboxSource = {
  path: 'pool/main/b/busybox/busybox_1.35.0.orig.tar.bz2',
  sha256: 'faeeb244c35a348a334f4a59e44626ee870fb07b6884d68c10ae8bc19f83a694',
};

/** Downloads what the nginx and busybox images are made of. A newer nginx stands in for one that is unpublished. */
async function fetchImagePackages(debs: string, deployDirectory: string): Promise<void> {
  const sources = packageSources(process.env);
  for (const suite of ['trixie', 'bookworm', 'bullseye'] as const) {
    const [directory, pinned] = [path.join(debs, suite), pinnedPackages(deployDirectory, suite)];
    const gone = path.join(directory, '.gone');
    if (existsSync(gone) || (await fetchPackages(directory, { suite, pinned }, sources, () => undefined))) continue;
    if (suite === 'trixie')
      throw new ClusterError('command-failed', `${sources.mirror} does not have Debian trixie`, 'set DEBIAN_MIRROR');
    await writeFile(gone, '');
  }
  // Without the source, the images get Debian's build of busybox.
  if (process.env['COXSWAIN_BUSYBOX'] === 'debian' || existsSync(path.join(debs, path.basename(busyboxSource.path))))
    return;
  await download(sources.mirror, busyboxSource, debs, sources);
}

/** For COXSWAIN_BUSYBOX=source. This is the one step that uses the host's compiler. */
async function compileBusybox(cache: string, scripts: string, detail: (text: string) => void): Promise<void> {
  const script = path.join(scripts, 'build-busybox.sh');
  const source = path.join(cache, 'debs', path.basename(busyboxSource.path));
  const program = `${cache}/busybox-${createHash('sha256').update(readFileSync(script)).digest('hex').slice(0, 12)}`;
  const hasTools = ['gcc', 'make', 'bzip2'].every((name) => findExecutable(name) !== undefined);
  if (existsSync(program) || !existsSync(source) || !hasTools || !existsSync('/usr/include/stdio.h')) return;
  detail('compiling busybox');
  await mustRun(script, [source, program], { fix: 'unset COXSWAIN_BUSYBOX to use the bundled compiler' });
}

/**
 * Provides the nodes' root filesystem and the built-in images in the state directory's cache, and returns the images'
 * OCI layout. They come from the node package if it is installed. Otherwise whatever is out of date is built.
 */
export async function buildImages({ stateDirectory, deployDirectory, bundle, progress }: ImageBuild): Promise<string> {
  // Before anything is downloaded.
  requireUsableHost(['kernel', 'user namespaces']);
  const cache = path.join(stateDirectory, 'cache');
  const [debs, layout] = [path.join(cache, 'debs'), path.join(cache, 'layout')];
  await claimDirectories(stateDirectory, 'cache');
  await mkdir(stateDirectory, { recursive: true });
  await takeSharedCache(cache);
  await mkdir(debs, { recursive: true });
  const nodePackage = await findNodePackage(deployDirectory, bundle);
  if (nodePackage !== undefined) {
    await progress.phase('root filesystem and images', () => unpackNodePackage(nodePackage, cache));
    return layout;
  }
  await progress.phase('root filesystem and packages', async (detail) => {
    const results = await Promise.allSettled([
      buildRootfs({ cache, deployDirectory, progress: detail }),
      fetchImagePackages(debs, deployDirectory),
    ]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  });
  const scripts = path.join(deployDirectory, 'images');
  await progress.phase('images', async (detail) => {
    if (process.env['COXSWAIN_BUSYBOX'] === 'source') await compileBusybox(cache, scripts, detail);
    await toolboxFor(cache).mustRun([path.join(scripts, 'build-images.sh'), cache, bundle], {
      onLine: detail,
      fix: 'check that the disk has 2 GB free',
    });
  });
  return layout;
}
