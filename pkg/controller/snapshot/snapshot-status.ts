import { isZeroQuantity, quantityOfInteger } from '../../api/quantity.ts';
import { formatTime } from '../../api/meta/time.ts';
import type { VolumeGroupSnapshotContent, VolumeGroupSnapshotStatus } from './group-types.ts';
import type { VolumeSnapshotContent, VolumeSnapshotStatus } from './types.ts';

/**
 * Returns the status of a snapshot that is bound to this content. The creation time and size never change once known,
 * because PVCs rely on them. Readiness always follows the driver.
 */
export function followContent(
  before: VolumeSnapshotStatus | undefined,
  { metadata, status = {} }: VolumeSnapshotContent,
  groupName = before?.volumeGroupSnapshotName,
): VolumeSnapshotStatus {
  const { readyToUse = false, creationTime, restoreSize, error } = status;
  const isSized = before?.restoreSize !== undefined && !isZeroQuantity(before.restoreSize);
  return {
    boundVolumeSnapshotContentName: before?.boundVolumeSnapshotContentName ?? metadata.name ?? '',
    ...(before?.creationTime !== undefined && { creationTime: before.creationTime }),
    ...(before?.creationTime === undefined &&
      creationTime !== undefined && { creationTime: formatTime(Number(BigInt(creationTime) / 1_000_000n)) }),
    readyToUse,
    ...(isSized && { restoreSize: before.restoreSize }),
    ...(!isSized && restoreSize !== undefined && { restoreSize: quantityOfInteger(restoreSize, 'BinarySI') }),
    ...(error !== undefined && { error }),
    ...(groupName !== undefined && { volumeGroupSnapshotName: groupName }),
  };
}

/** Returns the status of a group that is bound to this content. The creation time is kept once it is known. */
export function followGroupContent(
  before: VolumeGroupSnapshotStatus | undefined,
  { metadata, status = {} }: VolumeGroupSnapshotContent,
): VolumeGroupSnapshotStatus {
  const { readyToUse = false, error } = status;
  const creationTime = before?.creationTime ?? status.creationTime;
  return {
    boundVolumeGroupSnapshotContentName: before?.boundVolumeGroupSnapshotContentName ?? metadata.name ?? '',
    readyToUse,
    ...(creationTime !== undefined && { creationTime }),
    ...(error !== undefined && { error }),
  };
}
