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
 * Returns the images that no container has used for longer than the maximum age. None before the kubelet, which began at
 * `beganMs`, is older than that itself: it does not know when they were used. After that, an image that it never saw in
 * use is too old, however recently it was pulled.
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

/** Returns the images that can go, the longest unused first: none in use, pinned or younger than the minimum age. */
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

/** Returns how much has to go from a disk that is too full, or undefined for one that is not. */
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

/** Says that the disk is still too full after `freed` bytes of images have gone. */
export function fullDiskMessage(disk: Disk, freed: number): string {
  return (
    `Insufficient free disk space on the node's image filesystem (${usedPercent(disk)}% of ` +
    `${sizeText(disk.capacityBytes)} used). Failed to free sufficient space by deleting unused images (freed ${freed} ` +
    'bytes). Investigate disk usage, as it could be used by active images, logs, volumes, or other data.'
  );
}
