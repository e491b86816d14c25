import { existsSync, readlinkSync, realpathSync } from 'node:fs';
import path from 'node:path';
import type { MountPoint } from '../../../base/mountinfo.ts';
import { mountPoints } from '../../host/mount-points.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { runCommand } from '../../host/run-command.ts';
import { moduleMounts, savedMounts } from './host-mounts.ts';
import { Toolbox } from '../../host/toolbox.ts';
import { cacheFiles, cacheOf, binOf } from '../../model/state/layout.ts';
import { isAtOrBelow } from '../../model/config/cluster-settings.ts';

const systemDirectories = ['/dev', '/etc', '/proc', '/run', '/sys', '/tmp', '/usr'];
/** Where the toolbox has the host's root directory. */
const hostRoot = '/.host';

/**
 * Returns what to unmount in a copy of the host's mounts so that it keeps no other file system in use than those of the
 * `needed` paths. In a user namespace, only a whole tree that was mounted there can be unmounted, so it returns the
 * topmost mount that is not needed.
 */
export function unneededMounts(mounts: readonly MountPoint[], needed: readonly string[]): readonly string[] {
  const isNeeded = ({ path: point }: MountPoint): boolean =>
    [...systemDirectories, ...needed].some((file) => isAtOrBelow(file, point) || isAtOrBelow(point, file));
  const others = mounts.filter((mount) => !isNeeded(mount));
  const rootDevice = mounts.find((mount) => mount.path === hostRoot)?.device;
  const pinning = others.filter(({ isSlave, device }) => !isSlave && device !== rootDevice);
  return others
    .map((mount) => mount.path)
    .filter((point) => pinning.some((mount) => isAtOrBelow(mount.path, point)))
    .filter((point, _, all) => !all.some((above) => above !== point && isAtOrBelow(point, above)));
}

/**
 * Keeps a long-running process of the toolbox from holding on to the host's other file systems, such as a removable
 * disk. There is nothing to do where the host's mounts are shared, as under systemd: its unmounts reach the copies.
 */
export async function releaseHostMounts(root: string, pid: number, needed: readonly string[]): Promise<void> {
  const points = unneededMounts(mountPoints(pid), needed);
  if (points.length === 0) return;
  // Without a root filesystem, the toolbox creates no namespace, so these are the host's own mounts.
  if (readlinkSync(`/proc/${pid}/ns/mnt`) === readlinkSync('/proc/self/ns/mnt')) return;
  // umount reads /proc/self, which exists only in the PID namespace of the process's /proc.
  const joinsPids = readlinkSync(`/proc/${pid}/ns/pid`) !== readlinkSync('/proc/self/ns/pid');
  const umount = ['/usr/bin/umount', '--lazy', '--no-canonicalize', ...points];
  const [program, ...args] = new Toolbox(path.dirname(root)).enter(
    pid,
    joinsPids ? ['mount', 'pid'] : ['mount'],
    umount,
  );
  // A user namespace cannot unmount a file system that is below a needed directory.
  await runCommand(program, args);
}

/** The host's paths that the sandbox needs, to boot nodes and to run the port forwarder. */
export function sandboxNeeds(root: string): readonly string[] {
  const withTargets = (file: string): readonly string[] => (existsSync(file) ? [file, realpathSync(file)] : [file]);
  const cache = cacheOf(path.dirname(root));
  const own = [root, binOf(path.dirname(root)), cache, currentRootfs(cache), cacheFiles.treeStore.pathIn(cache)];
  const shared = [...moduleMounts(), ...savedMounts(root)].flatMap(({ hostPath }) => withTargets(hostPath));
  return [...own.flatMap(withTargets), process.execPath, ...shared, ...shared.map((file) => path.join(hostRoot, file))];
}
