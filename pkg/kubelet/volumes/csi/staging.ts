import { mkdir, readFile, rm, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { isNotFound } from '../../../base/errors.ts';
import { isTemporaryName, replaceFile } from '../../../base/replace-file.ts';
import { CriError } from '../../../cri/client/cri-error.ts';
import type { NodeStageVolumeRequest } from '../../../generated/grpc/csi.ts';
import { entriesIn } from '../../contracts/directory-entries.ts';
import type { CsiDriver } from './csi-driver.ts';

export const recordFile = 'vol_data.json';

/**
 * Upstream's file beside the folder of a staged volume, with upstream's keys and whether the driver has answered with
 * success.
 */
interface StagingRecord {
  readonly driverName: string;
  readonly volumeHandle: string;
  readonly isStaged?: 'true';
}

/** A driver that gives another code may be at work still, or may have finished. */
const finalCodes: ReadonlySet<string> = new Set<CriError['code']>([
  'notFound',
  'unimplemented',
  'invalidArgument',
  'outOfRange',
  'failedPrecondition',
  'failed',
]);

/**
 * Has the driver stage a volume for this node. By the record, `unstageVolume` of this or a later kubelet sees that the
 * driver may have it. After a refusal it has nothing, unless it had staged the volume for another pod before.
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

/** Has the driver give back what it may have staged. Without a driver, after a reboot, only the folders go. */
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
  const text = await readFile(file, 'utf8').catch((err: unknown) => {
    if (isNotFound(err)) return undefined;
    throw err;
  });
  if (text === undefined) return undefined;
  try {
    return (JSON.parse(text) as StagingRecord | null) ?? {};
  } catch {
    // Earlier kubelets wrote it in place. The driver may have the volume.
    return { isStaged: 'true' };
  }
}

/** Never removes content: what is still in the folder may be mounted. */
export async function removeEmptyDirectory(directory: string): Promise<void> {
  await rmdir(directory).catch((err: unknown) => {
    if (!isNotFound(err)) throw err;
  });
}
