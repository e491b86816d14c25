import { walkTree } from '../../../base/files/file-tree.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';

/**
 * Paths in a node's directory that the host creates, replaces, removes, reads or mounts from outside the node. A
 * symbolic link there could point to the host's own files. Extend this list when a driver starts to use another path.
 * The parent of each path must match too.
 */
const usedByHost: readonly RegExp[] = [
  /^[^/]*$/,
  /^(etc|cni)\/[^/]+$/,
  /^disk(\/[^/]+){1,2}$/,
  /^disk\/%\/upper\/(dev|etc|mnt|proc|run|srv|sys|var(\/(lib|log))?|opt(\/cni(\/bin)?)?)$/,
  /^etc\/upper\/(containerd|keepalived|docker|coxswain)(\/|$)/,
  /^etc\/upper\/(kubernetes(\/(lab-)?admin\.conf)?|ssl(\/certs)?)$/,
  /^var-lib\/((containerd|docker)(\.images)?|cni|root|kubelet(\/(config\.yaml|saved-at))?)$/,
  /^var-log\/pods$/,
];
/** Snapshots omit the runtime's data, but a later save reads images from it. */
const runtimeData = /^var-lib\/(containerd|docker)\//;

/** Reports whether the host uses this path below `lab/nodes`. A snapshot may have only a file or directory there. */
export function isUsedByHost(path: string): boolean {
  const inNode = path.split('/').slice(1).join('/');
  return runtimeData.test(inNode) || usedByHost.some((pattern) => pattern.test(inNode));
}

/** Throws if a stopped node has a symbolic link where the host is about to write. A pod with a hostPath can make one. */
export async function rejectHostLinks(disk: string): Promise<void> {
  await walkTree(disk, {
    enter: ({ stats, path }) => {
      const file = path().toString();
      const inNode = file.slice(disk.length + 1);
      if (!usedByHost.some((pattern) => pattern.test(inNode))) return false;
      if (stats.isSymbolicLink())
        throw new ClusterError(
          'boot-failed',
          `${file} is a symbolic link, which the host will not write through`,
          'replace it with a regular file or directory',
        );
      // An ordinary user can neither read nor write an overlay's work directory, or a private one of a subordinate ID.
      const isOpen =
        process.getuid?.() === 0 || (stats.mode & (stats.uid === process.getuid?.() ? 0o400 : 0o004)) !== 0;
      return isOpen && /^($|etc|cni|disk|var-log$|var-lib(\/kubelet)?$)/.test(inNode);
    },
  });
}
