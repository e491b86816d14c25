import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

/**
 * Returns the directory that contains deploy/ and dist/, by searching the parents of this file. In an npm package, the
 * bundles are unpacked first.
 */
export function packageDirectory(): string {
  let directory = import.meta.dirname;
  while (!existsSync(path.join(directory, 'deploy', 'node'))) {
    const parent = path.dirname(directory);
    if (parent === directory)
      throw new Error(`cannot find deploy/ above ${import.meta.dirname}; reinstall the package`);
    directory = parent;
  }
  const holds = (name: string): boolean => existsSync(path.join(directory, 'dist', name));
  if (holds('coxswain.cjs') || !holds('programs.br')) return directory;
  const unpack = path.join(directory, 'deploy', 'package', 'unpack.cjs');
  return (createRequire(import.meta.filename)(unpack) as { readonly installation: () => string }).installation();
}

/** The files of Coxswain from which nodes are built. */
export interface Installation {
  readonly deployDirectory: string;
  /** dist/coxswain.cjs, of which nodes run a copy. */
  readonly bundle: string;
}

export function ownInstallation(): Installation {
  const root = packageDirectory();
  return { deployDirectory: path.join(root, 'deploy'), bundle: path.join(root, 'dist', 'coxswain.cjs') };
}
