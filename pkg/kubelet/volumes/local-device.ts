import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { entriesIn, exists, removeIfEmpty } from '../contracts/directory-entries.ts';
import type { Mounter } from './mounts.ts';

export interface LocalDevice {
  /** The PersistentVolume name. */
  readonly name: string;
  readonly device: string;
  readonly fsType: string;
  readonly options: readonly string[];
}

/** Returns where a pod's local volume is mounted. Backup tools look for it there. */
export function localVolumeDirectory(rootDir: string, uid: string, name: string): string {
  return path.join(rootDir, 'pods', uid, 'volumes', 'kubernetes.io~local-volume', name);
}

const deviceMounts = (rootDir: string): string => path.join(rootDir, 'plugins/kubernetes.io/local-volume/mounts');

async function directoriesInPods(rootDir: string, name: string): Promise<readonly string[]> {
  const uids = await entriesIn(path.join(rootDir, 'pods'));
  return uids.map((uid) => localVolumeDirectory(rootDir, uid, name));
}

/** Mounts the file system of a local block device once for the node, as upstream does, and binds it to `directory`. */
export async function mountLocalDevice(
  mounter: Pick<Mounter, 'below' | 'bind' | 'device'>,
  rootDir: string,
  { name, device, fsType, options }: LocalDevice,
  directory: string,
): Promise<void> {
  const onNode = path.join(deviceMounts(rootDir), name);
  const mounted = await mounter.below(rootDir);
  // Release 2.1.0 mounted the device only in pods' directories. The kernel does not mount it again with other flags.
  const shared = [onNode, ...(await directoriesInPods(rootDir, name))].find((point) => mounted.includes(point));
  if (shared === undefined) {
    await mkdir(onNode, { recursive: true, mode: 0o750 });
    await mounter.device(device, onNode, fsType, options);
  }
  // A bind mount inherits the read-only flag of its source unless it is given its own.
  await mounter.bind(shared ?? onNode, directory, [options.includes('ro') ? 'ro' : 'rw']);
}

/** Returns the names of the volumes whose devices may be mounted for the node. */
export async function mountedLocalDevices(rootDir: string): Promise<readonly string[]> {
  return entriesIn(deviceMounts(rootDir));
}

/** Unmounts the device, unless a pod uses it. */
export async function releaseLocalDevice(
  mounter: Pick<Mounter, 'below' | 'unmount'>,
  rootDir: string,
  name: string,
): Promise<void> {
  for (const directory of await directoriesInPods(rootDir, name)) if (await exists(directory)) return;
  const onNode = path.join(deviceMounts(rootDir), name);
  for (const point of await mounter.below(onNode)) await mounter.unmount(point);
  await removeIfEmpty(onNode);
}
