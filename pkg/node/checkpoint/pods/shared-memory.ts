/** Shared memory, message queues and semaphores belong to a pod's sandbox, so they outlive its containers. */
import { readlinkSync } from 'node:fs';
import { chmod, chown } from 'node:fs/promises';
import { attempt } from '../../../base/errors.ts';
import { removeEntries } from '../../../base/files/file-tree.ts';
import { mountPoints } from '../../../cluster/host/mount-points.ts';
import { mustRun } from '../../../cluster/host/run-command.ts';
import { findShmMount, shmMode } from '../../../kubelet/contracts/sandbox-files.ts';
import { listPodProcesses } from './pod-processes.ts';

function ipcNamespace(pid: number): string | undefined {
  return attempt(() => readlinkSync(`/proc/${pid}/ns/ipc`));
}

async function resetDirectory(shmMount: string): Promise<void> {
  await removeEntries(shmMount);
  await chown(shmMount, 0, 0);
  await chmod(shmMount, shmMode);
}

/** It skips a sandbox with `hostIPC`, which has neither its own mount nor its own namespace. */
export async function clearSharedMemory(sandboxIds: readonly string[]): Promise<void> {
  const mounts = mountPoints().map(({ path }) => path);
  const processes = listPodProcesses();
  const namespaces: string[] = [];
  for (const id of sandboxIds) {
    const mount = findShmMount(mounts, id);
    if (mount !== undefined) await resetDirectory(mount);
    const pid = processes.find(({ containerId }) => containerId === id)?.pid;
    if (pid === undefined || [undefined, ipcNamespace(process.pid)].includes(ipcNamespace(pid))) continue;
    await removeEntries(`/proc/${pid}/root/dev/mqueue`);
    namespaces.push(`/proc/${pid}/ns/ipc`);
  }
  if (namespaces.length === 0) return;
  // A large process takes much longer to start another than xargs does.
  await mustRun('xargs', ['-I{}', 'nsenter', '--ipc={}', 'ipcrm', '--all'], { input: namespaces.join('\n') });
}
