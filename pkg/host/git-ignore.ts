import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../base/errors.ts';
import { defaultStateDirectory, stateFiles } from '../cluster-model/state/layout.ts';

const rules = '# Coxswain created this directory. It has private keys and large images.\n*\n';

/** Keeps Git from adding a state directory. Call it only for a directory without files of the user. */
export async function ignoreInGit(stateDirectory: string): Promise<void> {
  const file = stateFiles.gitIgnore.pathIn(stateDirectory);
  await writeFile(file, rules, { flag: 'wx' }).catch(ignoreErrno('EEXIST', 'ENOENT', 'ENOSPC', 'EACCES', 'EROFS'));
}

/** Starts a cluster in a user's project, and then hides its directory from Git unless the user has created it. */
export async function keepingOutOfGit<T>(stateDirectory: string, start: () => Promise<T>): Promise<T> {
  const isDedicated = !existsSync(stateDirectory) || path.basename(stateDirectory) === defaultStateDirectory;
  try {
    return await start();
  } finally {
    if (isDedicated) await ignoreInGit(stateDirectory);
  }
}

/** Removes the file of `ignoreInGit`, but not one that the user has written. */
export async function removeGitIgnore(stateDirectory: string): Promise<void> {
  const file = stateFiles.gitIgnore.pathIn(stateDirectory);
  if ((await readFile(file, 'utf8').catch(() => undefined)) === rules) await rm(file, { force: true });
}
