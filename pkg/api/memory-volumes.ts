import type { PodSpec, Volume } from '../generated/types/core-v1.ts';

export function isMemoryVolume({ emptyDir }: Volume): boolean {
  return emptyDir?.medium === 'Memory';
}

/** Returns the size limits of the pod's emptyDir volumes in memory, by name. 0 means no limit. */
export function memoryVolumeLimits({ volumes = [] }: PodSpec): Readonly<Record<string, string>> {
  return Object.fromEntries(
    volumes.filter(isMemoryVolume).map(({ name, emptyDir }) => [name, emptyDir?.sizeLimit ?? '0']),
  );
}
