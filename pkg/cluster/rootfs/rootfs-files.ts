import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { resolveInRoot } from '../../base/files/resolve-in-root.ts';
import type { Layer } from '../images/oci/layer.ts';
import { hostArchitecture } from '../host/architecture.ts';
import { withOwnLibraries } from '../host/rootfs.ts';

/** Returns the directory of shared libraries, relative to a root filesystem. */
export function libraryDirectory(): string {
  return `usr/lib/${hostArchitecture().triplet}`;
}

/** Lists the file names of the shared libraries that an executable loads when it runs on the root filesystem. */
async function linkedLibraries(rootfs: string, executable: string): Promise<readonly string[]> {
  const [loader] = withOwnLibraries(rootfs, '');
  // The library path is relative, because the loader splits it at colons.
  const args = ['--inhibit-cache', '--library-path', `./${libraryDirectory()}`, '--list', executable];
  // The loader fails for static executables, which need no library.
  const { stdout } = await promisify(execFile)(loader, args, { cwd: rootfs, env: {} }).catch(() => ({ stdout: '' }));
  return [...stdout.matchAll(/^\s*[^/\s]\S* => (\S+)/gm)].map(([, file = '']) => path.basename(file));
}

/** Returns the paths, relative to the root filesystem, of the libraries that its `executables` load. */
export async function librariesOf(rootfs: string, executables: readonly string[]): Promise<readonly string[]> {
  const lists = await Promise.all(executables.map((name) => linkedLibraries(rootfs, resolveInRoot(rootfs, name))));
  const names = lists.flat().map((name) => `${libraryDirectory()}/${name}`);
  return [...new Set(names)];
}

/** Adds a file to a layer. It stays executable if it is. */
export function copyToLayer(layer: Layer, name: string, source: string): void {
  layer.addCopy(name, source, (statSync(source).mode & 0o100) === 0 ? 0o644 : 0o755);
}

/** Adds files of `root` to a layer under the same paths. Symbolic links are followed. */
export function copyFromRoot(layer: Layer, root: string, names: readonly string[]): void {
  for (const name of names) copyToLayer(layer, name, resolveInRoot(root, name));
}
