import { mkdir, readdir, readFile, rm, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { attempt, errorCode, ifMissing, isNotFound } from '../../../base/errors.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { entriesIn, removeIfEmpty } from '../../contracts/directory-entries.ts';
import { driverDeviceRecord, linkDevice, type PodDevice, unlinkDevice } from '../device-links.ts';
import type { CsiSource } from './csi-source.ts';

export const recordFile = 'vol_data.json';

/** The data needed to unmount a volume later, in upstream's file format. */
export interface VolumeRecord {
  readonly specVolID: string;
  readonly volumeHandle: string;
  readonly driverName: string;
  readonly nodeName: string;
  readonly attachmentID: string;
  readonly volumeLifecycleMode: 'Persistent' | 'Ephemeral';
  readonly seLinuxMountContext?: string;
}

/** The files of one pod's CSI volume. */
export interface PublishPaths {
  readonly uid: string;
  /** The name of the PersistentVolume, or of the pod's volume if it is inline. */
  readonly name: string;
  /** The record. All pods that use a block volume share it. */
  readonly file: string;
  /** Set for a block volume. */
  readonly device: PodDevice | undefined;
  readonly target: string;
}

interface FoundVolume {
  readonly paths: PublishPaths;
  /** Undefined if the file is corrupt. */
  readonly record: VolumeRecord | undefined;
}

function pluginDirectory(rootDir: string, uid: string, isBlock: boolean): string {
  return path.join(rootDir, 'pods', uid, isBlock ? 'volumeDevices' : 'volumes', 'kubernetes.io~csi');
}

export function publishPaths(
  rootDir: string,
  uid: string,
  { name, isBlock }: Pick<CsiSource, 'name' | 'isBlock'>,
): PublishPaths {
  if (isBlock) {
    const target = path.join(rootDir, 'plugins/kubernetes.io/csi/volumeDevices/publish', name, uid);
    return {
      uid,
      name,
      target,
      file: driverDeviceRecord(rootDir, name),
      device: { rootDir, uid, plugin: 'csi', name },
    };
  }
  const directory = path.join(pluginDirectory(rootDir, uid, isBlock), name);
  return {
    uid,
    name,
    target: path.join(directory, 'mount'),
    file: path.join(directory, recordFile),
    device: undefined,
  };
}

/** Creates everything but the target, which the driver creates. */
export async function createPublishFiles({ file, device, target }: PublishPaths, record: VolumeRecord): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true, mode: 0o750 });
  await replaceFile(file, JSON.stringify(record));
  if (device === undefined) return;
  await linkDevice(device, target);
  await mkdir(path.dirname(target), { recursive: true, mode: 0o750 });
}

/**
 * Rejects, and keeps the record, if the target is still mounted or has contents. `isLast` means that no other pod has
 * the volume.
 */
export async function removePublishFiles({ file, device, target }: PublishPaths, isLast: boolean): Promise<void> {
  // The target of a block volume is a file.
  await rm(target, { force: true }).catch(async () => rmdir(target));
  if (device === undefined) await rm(file, { force: true });
  await removeIfEmpty(path.dirname(target));
  if (device !== undefined) await unlinkDevice(device, isLast);
}

/** Returns the uids of the pods that have a directory. */
export async function podUids(rootDir: string): Promise<readonly string[]> {
  const entries = await readdir(path.join(rootDir, 'pods'), { withFileTypes: true }).catch(ifMissing([]));
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

/** Rejects if a record cannot be read, because the volume would otherwise count as unused. */
export async function readVolumes(rootDir: string, uid: string): Promise<readonly FoundVolume[]> {
  const volumes: FoundVolume[] = [];
  for (const isBlock of [false, true]) {
    const parent = pluginDirectory(rootDir, uid, isBlock);
    for (const name of await entriesIn(parent)) {
      const paths = publishPaths(rootDir, uid, { name, isBlock });
      // Coxswain 1.36.0 had a directory with the record instead of a block volume's link.
      const text = (await readRecordText(paths.file)) ?? (await readRecordText(path.join(parent, name, recordFile)));
      if (text !== undefined) volumes.push({ paths, record: parseVolumeRecord(text) });
    }
  }
  return volumes;
}

export function parseVolumeRecord(text: string): VolumeRecord | undefined {
  return attempt((): VolumeRecord | undefined => {
    const record = JSON.parse(text) as VolumeRecord;
    if (typeof record.driverName !== 'string' || typeof record.volumeHandle !== 'string') return undefined;
    // Upstream's records of block volumes have no lifecycle mode.
    return { ...record, volumeLifecycleMode: record.volumeLifecycleMode === 'Ephemeral' ? 'Ephemeral' : 'Persistent' };
  });
}

export async function readRecordText(file: string): Promise<string | undefined> {
  return readFile(file, 'utf8').catch((err: unknown) => {
    // ENOTDIR means that the path is a link to a device.
    if (isNotFound(err) || errorCode(err) === 'ENOTDIR') return undefined;
    throw err;
  });
}
