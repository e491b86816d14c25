/** Removes the entries that the layout no longer declares, and that a deletion would therefore keep. */
import path from 'node:path';
import {
  binOf,
  cacheOf,
  isDeclared,
  layoutOf,
  ownedDirectories,
  sandboxFiles,
  sandboxOf,
  type DirectoryName,
} from '../model/state/layout.ts';
import { removePath } from '../host/removal.ts';
import { isSharedLink, namesIn } from '../host/state-directory.ts';
import type { Migration } from './migration.ts';

/** Release 1.36.0 wrote all of these, except for `layers-converted`. */
const inSandbox = /^(begun\.json|registry\.key|layers-converted|uplink\.(ready|sock)|lab\.log\.1|page\.log(\.1)?)$/;
const inCache = /^(pulled|coxswain-base\.tar|docker|node|node-layout|\.(docker|node)\.\w{6})$/;
/** What a killed command left while it replaced a file that has another name now. */
const renamedFiles = /^(machines|page)\.json$/;

async function removeMatching(directory: string, names: RegExp): Promise<void> {
  for (const entry of await namesIn(directory)) {
    if (isDeclared(names, entry)) await removePath(path.join(directory, entry));
  }
}

/** Whether the cluster has written the directory, and no other cluster uses it. */
async function isOwned(stateDirectory: string, name: DirectoryName): Promise<boolean> {
  const { path: stored, markers } = ownedDirectories[name];
  const directory = stored.pathIn(stateDirectory);
  return !isSharedLink(directory) && (await namesIn(directory)).some((entry) => isDeclared(markers, entry));
}

async function removeAll(stateDirectory: string): Promise<void> {
  if (await isOwned(stateDirectory, 'sandbox')) {
    const root = sandboxOf(stateDirectory);
    await removeMatching(root, inSandbox);
    await removeMatching(root, renamedFiles);
    // Releases before 2.3.0 kept the template of a restored cluster here.
    await removeMatching(sandboxFiles.saved.pathIn(root), /^containerd$/);
  }
  if (await isOwned(stateDirectory, 'bin')) await removeMatching(binOf(stateDirectory), /^node$/);
  if (await isOwned(stateDirectory, 'cache')) {
    await removeMatching(cacheOf(stateDirectory), inCache);
    // Releases before 2.3.0 staged a load here.
    await removeMatching(layoutOf(stateDirectory), /^\.load\./);
  }
}

export const removeUnusedFiles: Migration = {
  migrate: ({ stateDirectory }) => removeAll(stateDirectory),
  prepareDeletion: removeAll,
};
