import path from 'node:path';
import { entryPattern, everything, ignoreInGit, stopIgnoringInGit } from '../../base/files/git-ignore.ts';
import {
  defaultStateDirectory,
  forwarderFiles,
  isDeclared,
  ownedDirectories,
  stateFiles,
  transientFiles,
  type OwnedDirectory,
} from '../model/state/layout.ts';
import { listDirectory } from './proc.ts';

const filePatterns = [
  ...[...Object.values(stateFiles), ...Object.values(transientFiles), ...Object.values(forwarderFiles)]
    .filter((file) => file !== stateFiles.gitIgnore)
    .map(({ name }) => entryPattern(name)),
  // The locks, and what a command leaves if it is killed while it replaces a file or the cache.
  '/.coxswain-lock-*',
  '/.*.[0-9]*-[0-9]*-[0-9]*.tmp',
  '/cache.new-[0-9]*',
  '/cache.former-[0-9]*',
];

const subdirectories: readonly OwnedDirectory[] = Object.values(ownedDirectories);
const subdirectoryPattern = (subdirectory: OwnedDirectory): string => entryPattern(subdirectory.path.name);

function belongsToUser(stateDirectory: string, { path: subdirectory, markers }: OwnedDirectory): boolean {
  const entries = listDirectory(subdirectory.pathIn(stateDirectory));
  return entries.length > 0 && !entries.some((entry) => isDeclared(markers, entry));
}

/** Keeps Git from adding a cluster's keys and images. Git still sees the user's files in the same directory. */
export function ignoreStateInGit(stateDirectory: string): void {
  if (path.basename(stateDirectory) === defaultStateDirectory) return ignoreInGit(stateDirectory, [everything]);
  const ownSubdirectories = subdirectories.filter((subdirectory) => !belongsToUser(stateDirectory, subdirectory));
  ignoreInGit(stateDirectory, [...filePatterns, ...ownSubdirectories.map(subdirectoryPattern)]);
}

/** Removes the rules of `ignoreStateInGit`, but none that the user has written. */
export function stopIgnoringStateInGit(stateDirectory: string): void {
  stopIgnoringInGit(stateDirectory, [everything, ...filePatterns, ...subdirectories.map(subdirectoryPattern)]);
}

/** A deleted cluster leaves its images and its kubeconfig, if it had any. Without them, the rules hide nothing. */
export function stopIgnoringEmptyState(stateDirectory: string): void {
  const entries = listDirectory(stateDirectory);
  if (entries.every((entry) => entry === stateFiles.gitIgnore.name)) stopIgnoringStateInGit(stateDirectory);
}
