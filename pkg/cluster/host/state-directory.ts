import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { advice, setting } from '../../base/advice.ts';
import { ignoreErrno } from '../../base/errors.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { ownedDirectories, type DirectoryName, type OwnedDirectory, isDeclared } from '../model/state/layout.ts';
import { adminEntries } from './admin-kubeconfig.ts';

/** Lists a directory, or returns nothing if there is none. */
export async function namesIn(directory: string): Promise<readonly string[]> {
  return (await readdir(directory).catch(ignoreErrno('ENOENT', 'ENOTDIR'))) ?? [];
}

/**
 * Whether a state directory is a copy of `original`, the one for which containers or VMs were created. It is not if it
 * was moved from there, or is named through a symbolic link.
 */
export function isCopyOf(stateDirectory: string, original: string): boolean {
  return existsSync(original) && realpathSync(original) !== realpathSync(stateDirectory);
}

/** Whether this is a symbolic link that another cluster has too, as after a copy with hard links. */
export function isSharedLink(entry: string): boolean {
  const stats = lstatSync(entry, { throwIfNoEntry: false });
  return stats?.isSymbolicLink() === true && stats.nlink > 1;
}

/** Throws if a directory that the cluster would write to contains the user's files. */
export async function claimDirectories(stateDirectory: string, ...wanted: readonly DirectoryName[]): Promise<void> {
  for (const name of wanted) {
    const { path: directory, markers }: OwnedDirectory = ownedDirectories[name];
    const present = await namesIn(directory.pathIn(stateDirectory));
    if (present.some((entry) => isDeclared(markers, entry)) || present.length === 0) continue;
    throw new ClusterError(
      'boot-failed',
      `${directory.pathIn(stateDirectory)} contains files that do not belong to the cluster, such as ${present[0]}`,
      advice`use a dedicated state directory (${setting('state-dir', 'DIR')})`,
    );
  }
}

/** Reports whether "up" wrote a kubeconfig: it is for this server, or for a cluster administrator at 127.0.0.1. */
export function isOwnKubeconfig(kubeconfig: string, server?: string): boolean {
  const text = adminEntries(kubeconfig) ?? kubeconfig;
  const found = /^ *server: *(\S+)/m.exec(text)?.[1];
  if (found === undefined) return /^[\s\0]*$/.test(text);
  return (
    found === server || (/^https:\/\/127\.0\.0\.1:\d+$/.test(found) && /kubernetes-admin|admin@embedded/.test(text))
  );
}
