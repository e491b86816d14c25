import { mkdir, readFile, rm, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { attempt, ifMissing } from '../../../base/errors.ts';
import { isTemporaryName, replaceFile } from '../../../base/files/replace-file.ts';
import { CriError } from '../../../cri/client/cri-error.ts';
import type { NodeStageVolumeRequest } from '../../../generated/grpc/csi.ts';
import { entriesIn } from '../../contracts/directory-entries.ts';
import type { CsiDriver } from './csi-driver.ts';

export const recordFile = 'vol_data.json';

/** Upstream's record file next to a staging directory, with upstream's keys plus whether staging succeeded. */
interface StagingRecord {
  readonly driverName: string;
  readonly volumeHandle: string;
  readonly isStaged?: 'true';
}

/** After any other code, the operation may still be running or may have succeeded. */
const finalCodes: ReadonlySet<string> = new Set<CriError['code']>([
  'notFound',
  'unimplemented',
  'invalidArgument',
  'outOfRange',
  'failedPrecondition',
  'failed',
]);

/**
 * Stages a volume on this node. The record tells `unstageVolume`, even after a restart, that the volume may be staged.
 * After a final error it is not, unless it was already staged for another pod.
 */
export async function stageVolume(
  driverName: string,
  driver: CsiDriver,
  request: NodeStageVolumeRequest,
): Promise<void> {
  const { volume_id: volumeHandle = '', staging_target_path: directory = '' } = request;
  const file = path.join(path.dirname(directory), recordFile);
  const known = await readRecord(file);
  await mkdir(directory, { recursive: true, mode: 0o750 });
  if (known === undefined)
    await replaceFile(file, JSON.stringify({ driverName, volumeHandle } satisfies StagingRecord));
  try {
    await driver.stage(request);
  } catch (err) {
    if (known?.isStaged === undefined && err instanceof CriError && finalCodes.has(err.code)) await rm(file);
    throw err;
  }
  const record: StagingRecord = { driverName, volumeHandle, isStaged: 'true' };
  if (known?.isStaged === undefined) await replaceFile(file, JSON.stringify(record));
}

/** Unstages a volume that may be staged. Without a driver, only removes the directories. */
export async function unstageVolume(driver: CsiDriver | undefined, handle: string, directory: string): Promise<void> {
  const file = path.join(path.dirname(directory), recordFile);
  if (driver !== undefined && (await readRecord(file)) !== undefined) await driver.unstage(handle, directory);
  await removeEmptyDirectory(directory);
  await rm(file, { force: true });
  const parent = path.dirname(directory);
  for (const name of (await entriesIn(parent)).filter(isTemporaryName)) await rm(path.join(parent, name));
  await removeEmptyDirectory(parent);
}

async function readRecord(file: string): Promise<Pick<StagingRecord, 'isStaged'> | undefined> {
  const text = await readFile(file, 'utf8').catch(ifMissing(undefined));
  if (text === undefined) return undefined;
  // Coxswain 1.36.0 did not write the record atomically, so assume that the volume of a damaged one is staged.
  return attempt(() => (JSON.parse(text) as StagingRecord | null) ?? {}) ?? { isStaged: 'true' };
}

/** Never removes contents, which may still be mounted. */
export async function removeEmptyDirectory(directory: string): Promise<void> {
  await rmdir(directory).catch(ifMissing(undefined));
}
