import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, statSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/**
 * Returns Git's hash of a working tree, with its uncommitted and untracked files, or undefined if it is not a clone.
 * The repository is only read.
 */
export function treeHash(checkout: string): string | undefined {
  const scratch = mkdtempSync(path.join(tmpdir(), 'coxswain-tree-'));
  const git = (args: readonly string[], env?: NodeJS.ProcessEnv): string =>
    execFileSync('git', args, {
      cwd: checkout,
      env: { ...process.env, ...env },
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
  try {
    // Another repository may contain the checkout, and ignore it.
    if (git(['rev-parse', '--show-prefix']) !== '') return undefined;
    const index = path.resolve(checkout, git(['rev-parse', '--git-path', 'index']));
    const env = { GIT_INDEX_FILE: path.join(scratch, 'index'), GIT_OBJECT_DIRECTORY: scratch };
    copyFileSync(index, env.GIT_INDEX_FILE);
    // Git reads a file again if it is as new as the index.
    const { atime, mtime } = statSync(index);
    utimesSync(env.GIT_INDEX_FILE, atime, mtime);
    const objects = path.resolve(checkout, git(['rev-parse', '--git-path', 'objects']));
    git(['add', '--all'], { ...env, GIT_ALTERNATE_OBJECT_DIRECTORIES: objects });
    return git(['write-tree'], { ...env, GIT_ALTERNATE_OBJECT_DIRECTORIES: objects });
  } catch {
    return undefined;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
