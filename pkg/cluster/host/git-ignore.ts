import { readFile, rm, writeFile } from 'node:fs/promises';
import { ignoreErrno } from '../../base/errors.ts';
import { stateFiles } from '../state/layout.ts';

const rules = '# Coxswain created this directory. It has private keys and large images.\n*\n';

/** Keeps Git from adding a state directory. Call it only for a directory without files of the user. */
export async function ignoreInGit(stateDirectory: string): Promise<void> {
  const file = stateFiles.gitIgnore.pathIn(stateDirectory);
  await writeFile(file, rules, { flag: 'wx' }).catch(ignoreErrno('EEXIST', 'ENOENT', 'ENOSPC', 'EACCES', 'EROFS'));
}

/** Removes the file of `ignoreInGit`, but not one that the user has written. */
export async function removeGitIgnore(stateDirectory: string): Promise<void> {
  const file = stateFiles.gitIgnore.pathIn(stateDirectory);
  if ((await readFile(file, 'utf8').catch(() => undefined)) === rules) await rm(file, { force: true });
}
