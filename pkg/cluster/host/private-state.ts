/**
 * Keeps other users of the host out of clusters and caches. Pods choose the modes of their own files, and can leave
 * setuid programs, so only a closed directory above them protects anything. Nodes mount what is below that directory,
 * so their users are not affected.
 */
import { chmodSync, readdirSync, statSync } from 'node:fs';
import { attempt } from '../../base/errors.ts';
import { isAtOrBelow } from '../model/config/cluster-settings.ts';
import {
  isDeclared,
  isStateEntry,
  kubeconfigOf,
  ownedDirectories,
  transientFiles,
  forwarderFiles,
} from '../model/state/layout.ts';
import { cacheDirectory, type Environment } from './host-user.ts';
import { packageDirectory } from './package-directory.ts';
import { isTrustedCache } from './user-cache.ts';

const stickyBit = 0o1000;
const groupAndOthers = 0o077;

/**
 * Returns undefined if the entry is missing, or if this user may not read it. Any other error is thrown, because the
 * entry would otherwise stay open while the command succeeds.
 */
function readIfReachable<T>(read: () => T): T | undefined {
  return attempt(read, 'ENOENT', 'ENOTDIR', 'ELOOP', 'EACCES', 'EPERM');
}

function entriesOf(directory: string): readonly string[] {
  return readIfReachable(() => readdirSync(directory)) ?? [];
}

/** Leaves alone what is missing, is read-only, belongs to another user, or is meant to be shared, as /tmp is. */
function changeMode(entry: string, change: (mode: number) => number): void {
  const stats = readIfReachable(() => statSync(entry));
  if (stats === undefined || stats.uid !== process.getuid?.() || (stats.mode & stickyBit) !== 0) return;
  const mode = stats.mode & 0o7777;
  if (change(mode) !== mode)
    attempt(() => chmodSync(entry, change(mode)), 'ENOENT', 'EROFS', 'EPERM', 'ENOTSUP', 'ENOSPC');
}

export function makePrivate(entry: string): void {
  changeMode(entry, (mode) => mode & ~groupAndOthers);
}

/** A cache to which others could write keeps those bits. They now give no access, but still mark it as untrusted. */
export function protectUserCache(env: Environment): void {
  const cache = cacheDirectory(env);
  changeMode(cache, (mode) => mode & ~(isTrustedCache(cache) ? groupAndOthers : 0o055));
}

/** Whether other users must reach the kubeconfig, as after `sudo make up`, or the programs in `bin`. */
function needsPassage(stateDirectory: string): boolean {
  const kubeconfig = readIfReachable(() => statSync(kubeconfigOf(stateDirectory)));
  const isShared =
    kubeconfig !== undefined && (kubeconfig.uid !== process.getuid?.() || (kubeconfig.mode & 0o044) !== 0);
  // Nodes mount a whole clone, so the path of `bin` leads through its state directory.
  return isShared || isAtOrBelow(stateDirectory, packageDirectory());
}

/** Closes a state directory. One that also has the user's files keeps its mode, and only the cluster's are closed. */
export function protectStateDirectory(stateDirectory: string): void {
  const userEntries = new Set(entriesOf(stateDirectory).filter((name) => !isStateEntry(name)));
  for (const [name, { path: subdirectory, markers }] of Object.entries(ownedDirectories)) {
    const directory = subdirectory.pathIn(stateDirectory);
    if (!entriesOf(directory).some((entry) => isDeclared(markers, entry))) continue;
    userEntries.delete(subdirectory.name);
    if (name !== 'bin') makePrivate(directory);
  }
  for (const entry of [transientFiles.kubectlCache, forwarderFiles.log, forwarderFiles.rotatedLog]) {
    makePrivate(entry.pathIn(stateDirectory));
  }

  const passage = needsPassage(stateDirectory) ? 0o011 : 0;
  if (userEntries.size === 0) changeMode(stateDirectory, (mode) => (mode & ~groupAndOthers) | passage);
}
