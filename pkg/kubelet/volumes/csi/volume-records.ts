import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { attempt, errorCode, ifMissing, isNotFound } from '../../../base/errors.ts';
import { entriesIn } from '../../contracts/directory-entries.ts';
import { driverDeviceRecord, type PodDevice } from '../device-links.ts';
import { recordFile } from './staging.ts';

export const csiPlugin = 'kubernetes.io~csi';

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

/** A CSI volume in a pod's directory. */
export interface FoundVolume {
  readonly file: string;
  /** Undefined if the file is corrupt. */
  readonly record: VolumeRecord | undefined;
  /** The pod's directory for the volume; a link for a block volume. */
  readonly directory: string;
  /** Set for a block volume. */
  readonly device: PodDevice | undefined;
  readonly target: string;
}

export function blockTarget(rootDir: string, name: string, uid: string): string {
  return path.join(rootDir, 'plugins/kubernetes.io/csi/volumeDevices/publish', name, uid);
}

/** Returns the uids of the pods that have a directory. */
export async function podUids(rootDir: string): Promise<readonly string[]> {
  const entries = await readdir(path.join(rootDir, 'pods'), { withFileTypes: true }).catch(ifMissing([]));
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

/** Rejects if a record cannot be read, because the volume would otherwise count as unused. */
export async function readVolumes(rootDir: string, uid: string): Promise<readonly FoundVolume[]> {
  const found: FoundVolume[] = [];
  for (const kind of ['volumes', 'volumeDevices']) {
    const parent = path.join(rootDir, 'pods', uid, kind, csiPlugin);
    for (const name of await entriesIn(parent)) {
      const directory = path.join(parent, name);
      const device = kind === 'volumes' ? undefined : ({ rootDir, uid, plugin: 'csi', name } as const);
      // Coxswain 1.36.0 had a directory with the record instead of a block volume's link.
      const files = [
        ...(device === undefined ? [] : [driverDeviceRecord(rootDir, name)]),
        path.join(directory, recordFile),
      ];
      for (const file of files) {
        const text = await readIfThere(file);
        if (text === undefined) continue;
        const target = device === undefined ? path.join(directory, 'mount') : blockTarget(rootDir, name, uid);
        found.push({ file, record: parseRecord(text), directory, target, device });
        break;
      }
    }
  }
  return found;
}

function parseRecord(text: string): VolumeRecord | undefined {
  return attempt((): VolumeRecord | undefined => {
    const record = JSON.parse(text) as VolumeRecord;
    if (typeof record.driverName !== 'string' || typeof record.volumeHandle !== 'string') return undefined;
    // Upstream's records of block volumes have no lifecycle mode.
    return { ...record, volumeLifecycleMode: record.volumeLifecycleMode === 'Ephemeral' ? 'Ephemeral' : 'Persistent' };
  });
}

async function readIfThere(file: string): Promise<string | undefined> {
  return readFile(file, 'utf8').catch((err: unknown) => {
    // ENOTDIR means that the path is a link to a device.
    if (isNotFound(err) || errorCode(err) === 'ENOTDIR') return undefined;
    throw err;
  });
}
