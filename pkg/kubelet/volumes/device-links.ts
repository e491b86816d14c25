import { mkdir, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { errorCode } from '../../base/errors.ts';
import { entriesIn, removeIfEmpty } from '../contracts/directory-entries.ts';

/** A block volume of one pod. */
export interface PodDevice {
  readonly rootDir: string;
  readonly uid: string;
  readonly plugin: 'csi' | 'local-volume';
  /** The PersistentVolume name. */
  readonly name: string;
}

/** Returns upstream's node-wide directory for a CSI block volume. */
function driverDeviceDirectory(rootDir: string, name: string): string {
  return path.join(rootDir, 'plugins/kubernetes.io/csi/volumeDevices', name);
}

/** Returns the file that records the volume's driver. */
export function driverDeviceRecord(rootDir: string, name: string): string {
  return path.join(driverDeviceDirectory(rootDir, name), 'data/vol_data.json');
}

/** Returns the link in the pod's directory. */
export function podDeviceLink({ rootDir, uid, plugin, name }: PodDevice): string {
  return path.join(rootDir, 'pods', uid, 'volumeDevices', `kubernetes.io~${plugin}`, name);
}

function volumeLink({ rootDir, uid, plugin, name }: PodDevice): string {
  return plugin === 'csi'
    ? path.join(driverDeviceDirectory(rootDir, name), 'dev', uid)
    : path.join(rootDir, 'plugins/kubernetes.io/local-volume/volumeDevices', name, uid);
}

/**
 * Creates links to the device, which need not exist yet, at upstream's paths. Replaces leftovers from a previous
 * kubelet:
 *
 *   pods/UID/volumeDevices/kubernetes.io~local-volume/NAME
 *   plugins/kubernetes.io/local-volume/volumeDevices/NAME/UID
 */
export async function linkDevice(volume: PodDevice, device: string): Promise<void> {
  for (const link of [volumeLink(volume), podDeviceLink(volume)]) {
    await mkdir(path.dirname(link), { recursive: true, mode: 0o750 });
    try {
      await rm(link, { recursive: true, force: true });
    } catch (err) {
      // Upstream's kubelet bind-mounts the device there, which works too.
      if (errorCode(err) === 'EBUSY') continue;
      throw err;
    }
    await symlink(device, link);
  }
}

/** `isLast` means that no other pod uses this CSI volume, so its record is removed too. */
export async function unlinkDevice(volume: PodDevice, isLast = false): Promise<void> {
  const link = volumeLink(volume);
  await rm(link, { force: true });
  await removeIfEmpty(path.dirname(link));
  if (isLast) await forgetDriverDevice(volume.rootDir, volume.name);
  await rm(podDeviceLink(volume), { recursive: true, force: true });
}

/** Whether upstream's kubelet has mounted a device of the pod there instead of a link. */
export function isMountedDevice(rootDir: string, uid: string, point: string): boolean {
  const [plugin, directory, ...rest] = path.relative(path.join(rootDir, 'plugins/kubernetes.io'), point).split('/');
  return plugin !== '..' && directory === 'volumeDevices' && rest[0] !== 'publish' && rest.at(-1) === uid;
}

/** Removes the leftovers of a CSI block volume that no pod uses. */
async function forgetDriverDevice(rootDir: string, name: string): Promise<void> {
  const directory = driverDeviceDirectory(rootDir, name);
  await rm(driverDeviceRecord(rootDir, name), { force: true });
  for (const each of ['data', 'dev', '']) await removeIfEmpty(path.join(directory, each));
}

/** Removes the links to all local devices of a pod. */
export async function unlinkLocalDevices(rootDir: string, uid: string): Promise<void> {
  const volume = { rootDir, uid, plugin: 'local-volume', name: '' } as const;
  for (const name of await entriesIn(podDeviceLink(volume))) await unlinkDevice({ ...volume, name });
}
