import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import { removeTree } from '../files/file-tree.ts';
import { extractTar, outputOf, tarCreateFlags } from './extract-tar.ts';

interface CopyTreeOptions {
  /** Whether to leave out the file systems that are mounted inside the source. */
  readonly skipsMounts?: boolean;
  readonly signal?: AbortSignal;
}

/**
 * Copies a directory with owners, modes, times and links to a target that does not exist yet. File systems with
 * reflinks (btrfs, XFS) share the blocks, which takes no time or space.
 */
export async function copyTree(
  source: string,
  target: string,
  { skipsMounts = false, ...options }: CopyTreeOptions,
): Promise<void> {
  const scope = skipsMounts ? ['--one-file-system'] : [];
  try {
    const flags = ['--archive', ...scope, '--reflink=auto', '--no-target-directory'];
    await promisify(execFile)('cp', [...flags, source, target], options);
  } catch {
    options.signal?.throwIfAborted();
    // cp fails on the very deep trees that pods can create. tar copes with those, and reports any other problem.
    await removeTree(target);
    await mkdir(target);
    await extractTar(outputOf(['tar', '-C', source, ...tarCreateFlags, ...scope, '--file=-', '.']), target, options);
  }
}
