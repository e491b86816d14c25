/**
 * Up to release 2.5.0, the sandbox's directory was `lab`. The files that have its absolute path are written again at
 * each boot, and a rename keeps the inodes that overlays and hard links depend on.
 */
import { lstatSync, readdirSync } from 'node:fs';
import { rename, symlink } from 'node:fs/promises';
import path from 'node:path';
import { attempt, errorCode, ignoreErrno } from '../../base/errors.ts';
import { syncDirectory } from '../../base/files/replace-file.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { NodeSpec } from '../model/contracts/topology.ts';
import { listFormat } from '../model/state/formats.ts';
import { isDeclared, ownedDirectories, sandboxFiles, sandboxLog, sandboxOf } from '../model/state/layout.ts';
import { StoredFile } from '../model/state/stored-file.ts';
import { signalProcess } from '../host/proc.ts';
import { removeEmpty } from '../host/removal.ts';
import { uplinkPid } from '../host/sandbox-process.ts';
import { cleanUpSandbox, killSandbox } from '../drivers/namespaces/boot.ts';
import type { Migration } from './migration.ts';

const formerName = 'lab';
const formerNodeList = new StoredFile('machines.json', listFormat<NodeSpec>('ip'), {
  fix: 'restore the file, or delete the cluster',
});

const entriesOf = (directory: string): readonly string[] =>
  attempt(() => readdirSync(directory), 'ENOENT', 'ENOTDIR') ?? [];

/** The user may have a directory of either name. */
function isSandbox(directory: string): boolean {
  const { markers } = ownedDirectories.sandbox;
  return entriesOf(directory).some((entry) => isDeclared(markers, entry) || entry === formerNodeList.name);
}

export interface SandboxLocation {
  readonly root: string;
  readonly nodeList: StoredFile<readonly NodeSpec[]>;
}

/** Returns the sandbox of a directory that still needs this migration. */
export function formerSandbox(stateDirectory: string): SandboxLocation | undefined {
  const root = path.join(stateDirectory, formerName);
  if (!isSandbox(root) || isSandbox(sandboxOf(stateDirectory))) return undefined;
  // The directory is renamed after its files.
  return { root, nodeList: sandboxFiles.nodeList.existsIn(root) ? sandboxFiles.nodeList : formerNodeList };
}

/** Kills all processes of that sandbox. They would no longer be found after the rename. */
export async function haltFormerSandbox(root: string): Promise<void> {
  const uplink = uplinkPid(root);
  if (uplink !== undefined) signalProcess(uplink, 'SIGTERM');
  await killSandbox(root);
  await cleanUpSandbox(root);
}

function requireFreeName(stateDirectory: string): void {
  const target = sandboxOf(stateDirectory);
  const stats = lstatSync(target, { throwIfNoEntry: false });
  if (formerSandbox(stateDirectory) === undefined || stats === undefined) return;
  if (stats.isDirectory() && entriesOf(target).length === 0) return;
  throw new ClusterError(
    'bad-file',
    `${target} does not belong to the cluster, which now needs that name`,
    'move it elsewhere, and run the command again',
  );
}

async function renameAll(stateDirectory: string): Promise<void> {
  const root = formerSandbox(stateDirectory)?.root;
  if (root === undefined) return;
  requireFreeName(stateDirectory);
  await haltFormerSandbox(root);
  const files = {
    [formerNodeList.name]: sandboxFiles.nodeList.pathIn(root),
    'page.json': sandboxFiles.dashboard.pathIn(root),
    'lab.log': sandboxLog(root, 'sandbox'),
  };
  for (const [name, target] of Object.entries(files)) {
    await rename(path.join(root, name), target).catch(ignoreErrno('ENOENT'));
  }
  await syncDirectory(root);

  const target = sandboxOf(stateDirectory);
  await removeEmpty(target);
  await rename(root, target).catch((err: unknown) => {
    // Neither a mount point can be renamed, nor a directory in the image of a container.
    if (!['EBUSY', 'EXDEV'].includes(errorCode(err) ?? '')) throw err;
    return symlink(formerName, target);
  });
  await syncDirectory(stateDirectory);
}

export const renameSandbox: Migration = {
  check: ({ stateDirectory }) => requireFreeName(stateDirectory),
  migrate: ({ stateDirectory }) => renameAll(stateDirectory),
  prepareDeletion: renameAll,
};
