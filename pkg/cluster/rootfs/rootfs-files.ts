import { execFile } from 'node:child_process';
import { lstatSync, readlinkSync, statSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Layer } from '../images/oci/layer.ts';
import { hostArchitecture } from '../host/architecture.ts';
import { withOwnLibraries } from '../host/rootfs.ts';

/** The kernel's limit. */
const symlinksMax = 40;

/** Returns the host path of a file below `root`. Symbolic links resolve as they would in a chroot. */
export function resolveInRoot(root: string, file: string): string {
  const remaining = file.split('/');
  let resolved = '/';
  for (let links = 0, name = remaining.shift(); name !== undefined; name = remaining.shift()) {
    const next = path.posix.join(resolved, name);
    const isLink = lstatSync(path.join(root, next), { throwIfNoEntry: false })?.isSymbolicLink() === true;
    if (!isLink || ++links > symlinksMax) {
      resolved = next;
      continue;
    }
    const target = readlinkSync(path.join(root, next));
    if (target.startsWith('/')) resolved = '/';
    remaining.unshift(...target.split('/'));
  }
  return path.join(root, resolved);
}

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

/** Adds files of `root` to a layer under the same paths. Symbolic links are followed. */
export function copyFromRoot(layer: Layer, root: string, names: readonly string[]): void {
  for (const name of names) {
    const file = resolveInRoot(root, name);
    layer.addCopy(name, file, (statSync(file).mode & 0o100) === 0 ? 0o644 : 0o755);
  }
}
