import { accessSync, constants, readFileSync } from 'node:fs';

function isWritable(file: string): boolean {
  try {
    accessSync(file, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Detects the node's capabilities. They can differ between starts, so they are not flags that a snapshot would store.
 */
export function nodeCapabilities(): { readonly inUserNamespace: boolean; readonly hasCgroups: boolean } {
  const inUserNamespace = !readFileSync('/proc/self/uid_map', 'utf8').includes('4294967295');
  const files = ['/sys/fs/cgroup/cgroup.procs', '/sys/fs/cgroup/memory/tasks'];
  return { inUserNamespace, hasCgroups: !inUserNamespace || files.some(isWritable) };
}
