import { walkTree } from '../../../base/files/file-tree.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { hasEntriesUsedAtBoot, isUsedAtBoot } from '../../model/state/node-disk.ts';

/** Throws if a stopped node has a symbolic link where the host is about to write. A pod with a hostPath can make one. */
export async function rejectHostLinks(disk: string): Promise<void> {
  await walkTree(disk, {
    enter: ({ stats, path }) => {
      const file = path().toString();
      const inNode = file.slice(disk.length + 1);
      if (!isUsedAtBoot(inNode)) return false;
      if (stats.isSymbolicLink())
        throw new ClusterError(
          'boot-failed',
          `${file} is a symbolic link, which the host will not write through`,
          'replace it with a regular file or directory',
        );
      // An ordinary user can neither read nor write an overlay's work directory, or a private one of a subordinate ID.
      const isOpen =
        process.getuid?.() === 0 || (stats.mode & (stats.uid === process.getuid?.() ? 0o400 : 0o004)) !== 0;
      return isOpen && hasEntriesUsedAtBoot(inNode);
    },
  });
}
