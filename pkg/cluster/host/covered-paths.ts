/** The toolbox has its own /usr, and the sandbox its own /run. A cluster's files can be below either on the host. */
import { existsSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { isAtOrBelow } from '../model/config/cluster-settings.ts';
import { cacheFiles, cacheOf, ownedDirectoriesOf } from '../model/state/layout.ts';

/** Returns the path of an existing file, and what that becomes after each symbolic link on the way. */
function spellingsOf(file: string): readonly string[] {
  const names = file.split(path.sep);
  for (let count = 2; count <= names.length; count++) {
    const link = names.slice(0, count).join(path.sep);
    const target = attempt(() => readlinkSync(link));
    if (target === undefined) continue;
    return [file, ...spellingsOf(path.resolve(path.dirname(link), target, ...names.slice(count)))];
  }
  return [file];
}

/** Returns the paths that must be mounted below `cover` so that `files` are still there when it is covered. */
export function coveredPaths(cover: string, files: readonly string[]): readonly string[] {
  const spellings = files.filter((file) => existsSync(file)).flatMap((file) => spellingsOf(path.resolve(file)));
  const covered = [...new Set(spellings.filter((file) => file.startsWith(`${cover}/`)))];
  return covered.filter((file) => !covered.some((above) => above !== file && isAtOrBelow(file, above)));
}

/** A user can replace each of a cluster's directories with a link to another disk. The tree store is outside of them. */
export function clusterDirectories(stateDirectory: string): readonly string[] {
  return [stateDirectory, ...ownedDirectoriesOf(stateDirectory), cacheFiles.treeStore.pathIn(cacheOf(stateDirectory))];
}
