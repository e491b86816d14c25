import { readlink } from 'node:fs/promises';
import { ifMissing } from '../../base/errors.ts';

/**
 * Whether a process has exited or is exiting. It leaves its namespaces before the kernel kills the other processes of
 * its PID namespace, and before its parent hears of the exit.
 */
export async function hasExited(pid: number): Promise<boolean> {
  const namespace = await readlink(`/proc/${pid}/ns/ipc`).catch(ifMissing(undefined));
  return namespace === undefined;
}
