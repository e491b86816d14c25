import { constants } from 'node:fs';
import { chmod, lchown, lstat, open, realpath } from 'node:fs/promises';
import type { Clock } from '../../base/clock.ts';
import { errorCode } from '../../base/errors.ts';
import { type TreeEntry, walkTree } from '../../base/files/file-tree.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodEvents } from '../contracts/events.ts';
import type { ProjectedFile } from './atomic-writer.ts';

export interface OwnershipReporter {
  readonly clock: Clock;
  readonly events: Pick<PodEvents, 'pod'>;
}

const slowMs = 30_000;

/** Applies the pod's fsGroup, if any, to the volume. With a reporter, an event says why the pod waits for long. */
export async function ownVolume(pod: Pod, directory: string, reporter?: OwnershipReporter): Promise<void> {
  const { fsGroup, fsGroupChangePolicy } = pod.spec.securityContext ?? {};
  if (fsGroup === undefined) return;
  const timer = reporter?.clock.after(slowMs, () => {
    const message = `Setting volume ownership for ${directory} is taking longer than expected, consider using OnRootMismatch`;
    reporter.events.pod(pod, 'Warning', 'VolumePermissionChangeInProgress', message);
  });
  await giveToGroup(directory, fsGroup, fsGroupChangePolicy === 'OnRootMismatch').finally(() => timer?.cancel());
}

/**
 * Makes fsGroup the group of a volume, with read and write access, and makes new files inherit it. The volume itself
 * may be a link; links inside it are not followed.
 */
export async function giveToGroup(volume: string, group: number, onlyOnMismatch: boolean): Promise<void> {
  const directory = await realpath(volume);
  const root = await lstat(directory);
  if (onlyOnMismatch && root.gid === group && (root.mode & 0o2770) === 0o2770) return;
  // Change the root last, because OnRootMismatch treats it as proof that the rest is done.
  await walkTree(directory, {
    enter: async (entry) => (entry.stats.isDirectory() ? undefined : giveOne(entry, group)),
    leave: async (entry) => giveOne(entry, group),
  });
}

/**
 * Permanent errors: an immutable file, a read-only snapshot directory, an export with root_squash, or a file that
 * another pod has removed. The pod starts anyway, as it does upstream.
 */
const tolerated = new Set(['ENOENT', 'EPERM', 'EACCES', 'EROFS', 'ENOTSUP', 'EINVAL', 'ESTALE', 'EDQUOT']);

function tolerate(err: unknown): void {
  if (!tolerated.has(errorCode(err) ?? '')) throw err;
}

async function giveOne({ stats, address }: TreeEntry, group: number): Promise<void> {
  const mode = (stats.mode & 0o7777) | (stats.isDirectory() ? 0o2770 : 0o660);
  if (stats.gid !== group) await lchown(address, -1, group).catch(tolerate);
  // A change of the group clears the setuid and setgid bits.
  const isRight = mode === (stats.mode & 0o7777) && (stats.gid === group || (mode & 0o6000) === 0);
  if (!stats.isSymbolicLink() && !isRight) await chmodUnlessLink(address, mode).catch(tolerate);
}

/** O_PATH: opens any file without reading it or blocking. */
const pathOnly = 0o10000000;

/** A running pod that shares the volume could replace the file with a symlink to a host file. */
async function chmodUnlessLink(address: Buffer, mode: number): Promise<void> {
  if (process.platform !== 'linux') return chmod(address, mode);
  const handle = await open(address, constants.O_NOFOLLOW | pathOnly);
  try {
    if (!(await handle.stat()).isSymbolicLink()) await chmod(`/proc/self/fd/${handle.fd}`, mode);
  } finally {
    await handle.close();
  }
}

/**
 * Returns mode and owner of a token, key or certificate file. If all containers run as the same user, only this user
 * (and the fsGroup, which is added to every file later) can read it. Otherwise all users in the containers can.
 */
export function tokenOwner({ spec }: Pod, mode: number): Pick<ProjectedFile, 'mode' | 'user'> {
  const users = new Set(
    [...(spec.initContainers ?? []), ...spec.containers].map(
      ({ securityContext }) => securityContext?.runAsUser ?? spec.securityContext?.runAsUser,
    ),
  );
  const [user] = users.size === 1 ? users : [];
  return user === undefined && spec.securityContext?.fsGroup === undefined
    ? { mode }
    : { mode: 0o600, ...(user === undefined ? {} : { user }) };
}
