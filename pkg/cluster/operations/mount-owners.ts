import { statSync } from 'node:fs';
import { driverTraits } from '../model/contracts/driver-features.ts';
import { isRoot, mappableRanges } from '../host/user-namespace.ts';
import type { CompleteSpec } from '../model/settings/cluster-spec.ts';

/** With a single user ID, every container runs as the user, so owners never matter. */
const mapsOwners = (): boolean => !isRoot() && mappableRanges() !== undefined;

/** Says who owns the user's mounted directories in a rootless cluster, where that differs from kind on Docker. */
export function mountOwnersNotice(
  { driver, mounts }: Pick<CompleteSpec, 'driver' | 'mounts'>,
  hasOtherOwners = mapsOwners,
): string | undefined {
  const directories = mounts.filter(({ hostPath }) => {
    const stats = statSync(hostPath, { throwIfNoEntry: false });
    return stats?.isDirectory() === true && stats.uid === process.getuid?.();
  });
  if (!driverTraits[driver].isSelfContained || directories.length === 0 || !hasOtherOwners()) return undefined;
  const paths = [...new Set(directories.map(({ nodePath }) => nodePath))].join(', ');
  return [
    `The cluster is rootless, so your files in the mounted ${paths} belong to root in pods.`,
    'To access them as yourself, a pod needs runAsUser: 0. See "Share a host directory" in docs/storage.md.',
  ].join('\n');
}
