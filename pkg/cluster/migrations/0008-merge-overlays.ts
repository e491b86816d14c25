/**
 * A node of release 1.36.0 had an overlay over each of the host's file systems, and its own /home and /root. This moves
 * what it wrote there into its root overlay, except for what would hide the files that nodes need.
 */
import { lstatSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import path from 'node:path';
import { makeReadableDirectory } from '../../base/files/readable-directory.ts';
import { diskOverlays } from '../model/state/node-disk.ts';
import { listDirectory } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import type { Migration } from './migration.ts';

const mergedDirectories = new Set(['/usr', '/usr/local', '/var', '/opt']);
const systemDirectories = /^\/(usr\/(s?bin|lib.*|share|local\/bin)|var\/(lib|log|run)|opt\/cni)$/;

/** Creates the parents of a file in `upper`. A symbolic link among them could lead to the host's files. */
async function makeParents(upper: string, nodePath: string): Promise<void> {
  let directory = upper;
  for (const name of path.dirname(path.normalize(nodePath)).split('/')) {
    directory = path.join(directory, name);
    if (lstatSync(directory, { throwIfNoEntry: false })?.isDirectory() === false) await removePath(directory);
    makeReadableDirectory(directory);
  }
}

async function moveInto(upper: string, source: string, nodePath: string): Promise<void> {
  const stats = lstatSync(source, { throwIfNoEntry: false });
  const entries = stats?.isDirectory() === true ? listDirectory(source) : [];
  if (mergedDirectories.has(nodePath)) {
    for (const name of entries) await moveInto(upper, path.join(source, name), `${nodePath}/${name}`);
    return;
  }
  const hasContent = entries.length > 0 || stats?.isFile() === true;
  if (!hasContent || systemDirectories.test(nodePath) || nodePath === '/') return;
  await makeParents(upper, nodePath);
  // The mount has always hidden what the root overlay has there.
  const target = path.join(upper, nodePath);
  await removePath(target);
  await rename(source, target);
}

export const mergeOverlays: Migration = {
  async migrateDisk(disk) {
    const upper = path.join(disk, diskOverlays.root.upper);
    for (const nodePath of ['/home', '/root']) await moveInto(upper, path.join(disk, nodePath), nodePath);
    // An outer file system comes before those that were mounted in it.
    const overlays = listDirectory(path.join(disk, 'disk')).filter((name) => /^%./.test(name));
    for (const name of overlays.toSorted()) {
      await moveInto(upper, path.join(disk, 'disk', name, 'upper'), path.normalize(name.replaceAll('%', '/')));
    }
  },
};
