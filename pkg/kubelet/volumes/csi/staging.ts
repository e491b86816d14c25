import { mkdir, readdir, rm, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { sha256 } from '../../../base/digest.ts';
import { ifMissing } from '../../../base/errors.ts';
import { isTemporaryName, replaceFile } from '../../../base/files/replace-file.ts';
import { entriesIn, removeIfEmpty } from '../../contracts/directory-entries.ts';
import { parseVolumeRecord, readRecordText, recordFile, type VolumeRecord } from './volume-records.ts';

const driversDirectory = 'plugins/kubernetes.io/csi';
const stagingName = 'globalmount';

/** Upstream's record next to a staging directory. It exists for as long as the volume may be staged. */
type StagingRecord = Pick<VolumeRecord, 'driverName' | 'volumeHandle' | 'seLinuxMountContext'>;

export function stagingDirectory(rootDir: string, driver: string, handle: string): string {
  return path.join(rootDir, driversDirectory, driver, sha256(handle).toString('hex'), stagingName);
}

export async function createStaging(directory: string, record: StagingRecord): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o750 });
  await replaceFile(path.join(path.dirname(directory), recordFile), JSON.stringify(record));
}

/** Rejects, and keeps the record, if the directory is still mounted or has contents. */
export async function removeStaging(directory: string): Promise<void> {
  const parent = path.dirname(directory);
  await rmdir(directory).catch(ifMissing(undefined));
  for (const name of (await entriesIn(parent)).filter(isTemporaryName)) await rm(path.join(parent, name));
  await rm(path.join(parent, recordFile), { force: true });
  await removeIfEmpty(parent);
}

/** Returns the records by their staging directories. A corrupt record is undefined. */
export async function readStagings(rootDir: string): Promise<ReadonlyMap<string, StagingRecord | undefined>> {
  const records = new Map<string, StagingRecord | undefined>();
  const drivers = await readdir(path.join(rootDir, driversDirectory), { withFileTypes: true }).catch(ifMissing([]));
  for (const driver of drivers.filter((entry) => entry.isDirectory())) {
    const parent = path.join(rootDir, driversDirectory, driver.name);
    for (const name of await entriesIn(parent)) {
      const text = await readRecordText(path.join(parent, name, recordFile));
      if (text !== undefined) records.set(path.join(parent, name, stagingName), parseVolumeRecord(text));
    }
  }
  return records;
}
