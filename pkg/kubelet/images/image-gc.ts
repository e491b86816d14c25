import type { Image } from '../../cri/client/messages.ts';
import type { DiskUse } from '../host/host-info.ts';

export interface ImageUse {
  readonly image: Pick<Image, 'id' | 'sizeBytes' | 'pinned'>;
  readonly firstSeenMs: number;
  /** Undefined if no container has used it since the kubelet started. */
  readonly lastUsedMs: number | undefined;
  readonly inUse: boolean;
}

const isRemovable = ({ inUse, image }: ImageUse): boolean => !inUse && !image.pinned;

/**
 * Returns the images that have been unused for longer than the maximum age. Returns none until the kubelet, started at
 * `beganMs`, is that old itself, because earlier use is unknown. After that, an image never seen in use is outdated,
 * however recently it was pulled.
 */
export function outdatedImages(
  images: readonly ImageUse[],
  nowMs: number,
  maximumAgeMs: number,
  beganMs: number,
): readonly ImageUse[] {
  if (nowMs - beganMs <= maximumAgeMs) return [];
  return images.filter((use) => isRemovable(use) && nowMs - (use.lastUsedMs ?? -Infinity) > maximumAgeMs);
}

/** Returns the removable images, least recently used first. Excludes those in use, pinned or below the minimum age. */
export function removableImages(
  images: readonly ImageUse[],
  nowMs: number,
  minimumAgeMs: number,
): readonly ImageUse['image'][] {
  const never = -Infinity;
  return images
    .filter((use) => isRemovable(use) && nowMs - use.firstSeenMs >= minimumAgeMs && (use.lastUsedMs ?? never) < nowMs)
    .sort((a, b) =>
      a.lastUsedMs === b.lastUsedMs ? a.firstSeenMs - b.firstSeenMs : (a.lastUsedMs ?? never) - (b.lastUsedMs ?? never),
    )
    .map(({ image }) => image);
}

type Disk = Pick<DiskUse, 'availableBytes' | 'capacityBytes'>;

const usedPercent = ({ availableBytes, capacityBytes }: Disk): number =>
  100 - Math.floor((availableBytes * 100) / capacityBytes);

/** Returns the bytes to free if disk usage is above the threshold, otherwise undefined. */
export function bytesToFree(
  disk: Disk,
  { imageGcHighPercent, imageGcLowPercent }: Readonly<Record<'imageGcHighPercent' | 'imageGcLowPercent', number>>,
): number | undefined {
  if (usedPercent(disk) < imageGcHighPercent) return undefined;
  return Math.floor((disk.capacityBytes * (100 - imageGcLowPercent)) / 100) - disk.availableBytes;
}

const sizeUnits = ['KiB', 'MiB', 'GiB', 'TiB'] as const;

function sizeText(bytes: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), sizeUnits.length);
  return power === 0 ? `${bytes} B` : `${(bytes / 1024 ** power).toFixed(1)} ${sizeUnits[power - 1] ?? ''}`;
}

/** Returns the message for a disk that is still too full after `freed` bytes of images were removed. */
export function fullDiskMessage(disk: Disk, freed: number): string {
  return (
    `Insufficient free disk space on the node's image filesystem (${usedPercent(disk)}% of ` +
    `${sizeText(disk.capacityBytes)} used). Failed to free sufficient space by deleting unused images (freed ${freed} ` +
    'bytes). Investigate disk usage, as it could be used by active images, logs, volumes, or other data.'
  );
}
