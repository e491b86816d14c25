/**
 * Makes a tree removable whose directories belong to the user's subordinate IDs, or lack permissions. Only a process in
 * a user namespace can take those over. The probe needs no root filesystem, and Ubuntu's AppArmor lets it create that
 * namespace, unlike the host's unshare.
 */
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { walkTree } from '../../../base/files/file-tree.ts';
import { mappableRanges } from '../user-namespace.ts';
import { createUserNamespace, mapIds } from './probe-host.ts';
import { ProbeProcess, workingDirectory } from './probe-process.ts';

const noFollow = 0x100;

async function startProbeIn(parent: string): Promise<ProbeProcess> {
  const directory = await mkdtemp(path.join(parent, '.coxswain-probe-'));
  return ProbeProcess.start(directory).finally(() => rm(directory, { recursive: true }));
}

/** The probe follows the walk with its working directory, because a path can be longer than one of its calls. */
async function unlockDirectories(tree: string, probe?: ProbeProcess): Promise<void> {
  await walkTree(tree, {
    enter: async ({ stats, address }) => {
      if (!stats.isDirectory()) return;
      const name = Buffer.concat([address.subarray(address.lastIndexOf('/') + 1), Buffer.alloc(1)]);
      await probe?.call('take over a directory', 'fchownat', workingDirectory, name, 0, 0, noFollow);
      await chmod(address, 0o700);
      await probe?.call('enter a directory', 'chdir', name);
    },
    leave: async () => {
      await probe?.call('leave a directory', 'chdir', '..');
    },
  });
}

/** Gives this user all directories of `tree`, which is an absolute path, and all permissions on them. */
export async function unlockTree(tree: string): Promise<void> {
  if (mappableRanges() === undefined) return unlockDirectories(tree);
  const parent = path.dirname(tree);
  // Either directory can be full, or mounted with noexec.
  const probe = await startProbeIn(tmpdir()).catch(() => startProbeIn(parent));
  try {
    await createUserNamespace(probe);
    await mapIds(probe.pid);
    for (const name of parent.split(path.sep)) await probe.call(`enter ${parent}`, 'chdir', name || path.sep);
    await unlockDirectories(tree, probe);
  } finally {
    await probe.stop();
  }
}
