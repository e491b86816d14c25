import { execFileSync } from 'node:child_process';
import { devNull } from 'node:os';
import { temporaryDirectory } from './temporary-directory.ts';

const git = (directory: string, ...args: readonly string[]): string =>
  execFileSync('git', ['-c', `core.excludesFile=${devNull}`, ...args], { cwd: directory, encoding: 'utf8' });

/** Returns a temporary directory with an empty Git repository. */
export function gitProject(): string {
  const directory = temporaryDirectory('project-');
  git(directory, 'init', '--quiet');
  return directory;
}

/** Returns the files that `git add .` would take. */
export function untrackedFiles(project: string): readonly string[] {
  return git(project, 'ls-files', '--others', '--exclude-standard', '-z').split('\0').slice(0, -1);
}
