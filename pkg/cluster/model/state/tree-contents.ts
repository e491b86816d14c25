/**
 * Lists the names and sizes in a cached tree. A cleaner removes files by their age, and a power cut leaves new ones
 * empty, so a tree is not complete just because it exists.
 */
import { lstatSync, readdirSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { attempt } from '../../../base/errors.ts';
import { contentsFile, isLiveReference, referencedEntry } from './tree-reference.ts';

/** Asynchronous calls would take ten times as long, so the loops yield only after this many entries. */
const sliceEntries = 1000;

function namesBelow(directory: string): readonly string[] {
  // A directory of an image can belong to one of the user's subordinate IDs.
  return attempt(() => readdirSync(directory), 'EACCES') ?? [];
}

/** Marks a tree as complete. Its files must not change afterwards. */
export async function recordContents(tree: string): Promise<void> {
  const lines: string[] = [];
  const pending = namesBelow(tree).filter((name) => name !== contentsFile.name);
  for (const name of pending) {
    const stats = lstatSync(`${tree}/${name}`);
    // An overlay leaves an empty work directory that only root can read. Copies of the tree omit it.
    if (stats.isDirectory() && (stats.mode & 0o777) === 0) continue;
    if (stats.isDirectory()) pending.push(...namesBelow(`${tree}/${name}`).map((entry) => `${name}/${entry}`));
    if (lines.push(`${stats.isFile() ? stats.size : '-'} ${name}`) % sliceEntries === 0) await setImmediate();
  }
  await contentsFile.write(tree, lines);
}

function hasEntry(tree: string, line: string): boolean {
  const space = line.indexOf(' ');
  const stats = attempt(() => lstatSync(`${tree}/${line.slice(space + 1)}`));
  return stats !== undefined && line.slice(0, space) === (stats.isFile() ? String(stats.size) : '-');
}

/** Returns `unknown` for a tree without a list: it is missing or incomplete. The tree store verifies its own trees. */
export async function checkContents(tree: string): Promise<'intact' | 'damaged' | 'unknown'> {
  if (referencedEntry(tree) !== undefined) return isLiveReference(tree) ? 'intact' : 'damaged';
  const lines = contentsFile.read(tree);
  if (lines === undefined) return 'unknown';
  for (const [index, line] of lines.entries()) {
    if (!hasEntry(tree, line)) return 'damaged';
    if (index % sliceEntries === 0) await setImmediate();
  }
  return 'intact';
}

export async function isIntact(tree: string): Promise<boolean> {
  return (await checkContents(tree)) === 'intact';
}
