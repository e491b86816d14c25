/** Adds, verifies and collects the entries of a tree store. cluster-model/state/tree-reference.ts has their layout. */
import { randomBytes } from 'node:crypto';
import { lstatSync, realpathSync, statSync } from 'node:fs';
import { link, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { isLockName } from '../model/state/cluster-lock.ts';
import { cacheFiles, treeStore } from '../model/state/layout.ts';
import { hasText } from '../model/state/stored-file.ts';
import { isIntact, recordContents } from '../model/state/tree-contents.ts';
import { contentsFile, entryLink } from '../model/state/tree-reference.ts';
import { dataDirectory, type Environment } from './host-user.ts';
import { makePrivate } from './private-state.ts';
import { currentBootId, listDirectory } from './proc.ts';
import { removePath } from './removal.ts';

/** Has the ID of the boot in which the store was last verified. */
const verifiedName = '.verified';
const verifiedMsMax = 24 * 3_600_000;

function entriesOf(store: string): readonly string[] {
  return listDirectory(store).flatMap((id) => (id === verifiedName || isLockName(id) ? [] : path.join(store, id)));
}

/** Returns the number of names of an entry's link, whose target may exist only on the nodes. */
function linkCount(entry: string): number {
  return attempt(() => lstatSync(entryLink.pathIn(entry)), 'ENOENT', 'ENOTDIR')?.nlink ?? 0;
}

export function userTreeStore(env: Environment): string {
  return treeStore.pathIn(dataDirectory(env));
}

/** Returns the store that a cluster's cache refers to, if there is one. */
export function treeStoreOfCache(cache: string): string | undefined {
  return attempt(() => realpathSync(cacheFiles.treeStore.pathIn(cache)));
}

export interface NewTree {
  /** The start of the entry's ID. */
  readonly label: string;
  /** Creates the entry's directory, with its files. */
  readonly fill: (entry: string) => Promise<void>;
  /** Returns the target of the entry's link. */
  readonly target: (entry: string) => string;
}

/** Adds an entry, and creates the first reference to it. The caller holds the lock of the store. */
export async function addTree(store: string, { label, fill, target }: NewTree, reference: string): Promise<void> {
  const entry = path.join(store, `${label}-${randomBytes(6).toString('hex')}`);
  await mkdir(store, { recursive: true });
  makePrivate(store);
  await rm(path.join(store, verifiedName), { force: true });
  await fill(entry);
  await recordContents(entry);
  await symlink(target(entry), entryLink.pathIn(entry));
  await link(entryLink.pathIn(entry), reference);
}

/** Marks the damaged entries. Their files stay for the nodes that run on them, but no reference to them is live. */
export async function verifyTrees(store: string): Promise<void> {
  // The store may be read-only, or the disk full.
  const ignore = (): void => undefined;
  for (const entry of entriesOf(store)) {
    // Another process may still be writing an entry that has no link.
    const isDamaged = linkCount(entry) > 0 && !(await isIntact(entry));
    if (isDamaged) await rm(contentsFile.pathIn(entry), { force: true }).catch(ignore);
  }
  await writeFile(path.join(store, verifiedName), currentBootId()).catch(ignore);
}

/** A power cut empties new files, and a cleaner removes old ones. So this verifies once per boot, and once a day. */
export async function verifyTreesIfDue(store: string): Promise<void> {
  const stamp = path.join(store, verifiedName);
  const ageMs = Date.now() - (attempt(() => statSync(stamp))?.mtimeMs ?? 0);
  if (Math.abs(ageMs) > verifiedMsMax || !hasText(stamp, currentBootId())) await verifyTrees(store);
}

/** Removes the entries without a reference, and returns their number. The caller holds the lock of the store. */
export async function removeUnusedTrees(store: string): Promise<number> {
  const unusedEntries = entriesOf(store).filter((entry) => linkCount(entry) <= 1);
  if (entriesOf(store).length === 0) await rm(path.join(store, verifiedName), { force: true });
  if (unusedEntries.length === 0) return 0;
  for (const entry of unusedEntries) await removePath(entry);
  // Those may have had the last references to others.
  return unusedEntries.length + (await removeUnusedTrees(store));
}
