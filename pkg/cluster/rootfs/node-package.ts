import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { link, mkdir, open, readdir, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ClusterError } from '../cluster-error.ts';
import { mustRun } from '../host/run-command.ts';
import { installRootfs } from './rootfs.ts';

/** The release artifact with the nodes' root filesystem and the built-in images: an npm package without code. */
export interface NodePackage {
  readonly directory: string;
  /** Of the bundle that its images contain. */
  readonly release: string;
  readonly rootfs: string;
}

export const nodePackageName = `coxswain-node-linux-${process.arch}`;

/** The build writes a hash of the sources to the bundle's second line. */
async function bundleRelease(bundle: string): Promise<string | undefined> {
  if (!existsSync(bundle)) return undefined;
  const handle = await open(bundle);
  const { buffer } = await handle.read(Buffer.alloc(256), 0, 256, 0).finally(() => handle.close());
  return /^\/\/release=(.*)$/m.exec(buffer.toString())?.[1];
}

/** Where npm puts a package that is installed with this one, globally or in a project. */
function installedBeside(deployDirectory: string): string | undefined {
  for (let parent = realpathSync(deployDirectory); parent !== path.dirname(parent); parent = path.dirname(parent)) {
    const directory = path.join(parent, 'node_modules', nodePackageName);
    if (existsSync(directory)) return directory;
  }
  return undefined;
}

/** Returns the installed node package, or undefined when there is none. Throws when it is for another release. */
export async function findNodePackage(deployDirectory: string, bundle: string): Promise<NodePackage | undefined> {
  const directory = installedBeside(deployDirectory);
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
    const [stamp, fresh] = [path.join(cache, 'package.inputs'), path.join(cache, 'images.new')];
    if (existsSync(stamp) && readFileSync(stamp, 'utf8') === release) return;
    // Without their stamps, a later local build replaces these images.
    for (const name of await readdir(cache)) if (/^state$|\.inputs$/.test(name)) await rm(path.join(cache, name));
    await rm(fresh, { recursive: true, force: true });
    await extract('images.tar', fresh);
    await mergeLayout(path.join(fresh, 'layout'), path.join(cache, 'layout'));
    await linkBaseLayer(cache);
    await rm(fresh, { recursive: true });
    await writeFile(stamp, release);
  };
  await Promise.all([installRootfs(cache, rootfs, (target) => extract('rootfs.tar', target)), extractImages()]);
}

/** The image of Docker nodes begins with the first layer of the control plane's image, and expects it under this name. */
async function linkBaseLayer(cache: string): Promise<void> {
  const [refs, base] = [path.join(cache, 'layout/refs'), path.join(cache, 'coxswain-base.tar.gz')];
  const blob = (digest = ''): string => path.join(cache, 'layout/blobs', digest.replace(':', '/'));
  const read = <T>(file: string): T => JSON.parse(readFileSync(file, 'utf8')) as T;
  const ref = (await readdir(refs)).find((name) => /^docker\.io_library_coxswain_[\d.]+\.json$/.test(name)) ?? '';
  const { layers } = read<{ layers: { digest: string }[] }>(
    blob(read<{ digest: string }>(path.join(refs, ref)).digest),
  );
  await rm(base, { force: true });
  await link(blob(layers[0]?.digest), base);
}

/** Moves the images of one OCI layout into another, which keeps those that have other names, such as loaded ones. */
async function mergeLayout(from: string, to: string): Promise<void> {
  for (const part of ['blobs/sha256', 'refs']) {
    await mkdir(path.join(to, part), { recursive: true });
    for (const name of await readdir(path.join(from, part)))
      await rename(path.join(from, part, name), path.join(to, part, name));
  }
  const refs = (await readdir(path.join(to, 'refs'))).filter((name) => name.endsWith('.json')).sort();
  const manifests = refs.map((name): unknown => JSON.parse(readFileSync(path.join(to, 'refs', name), 'utf8')));
  const index = { schemaVersion: 2, mediaType: 'application/vnd.oci.image.index.v1+json', manifests };
  await writeFile(path.join(from, 'index.json'), JSON.stringify(index));
  for (const name of ['oci-layout', 'index.json']) await rename(path.join(from, name), path.join(to, name));
}
